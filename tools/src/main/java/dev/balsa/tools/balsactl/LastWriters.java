package dev.balsa.tools.balsactl;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The users who last wrote to keys, up to a revision; only known if the cluster requires
 * authentication.
 */
final class LastWriters {

  static final LastWriters NONE = new LastWriters();

  private static final int PAGE = 1_000;

  /** Names among more changes than this are of no use to a reader. */
  private static final int MAX_CHANGES = 20_000;

  private final Map<Bytes, String> users = new HashMap<>();

  private LastWriters() {}

  /**
   * The writers of the selected keys after one revision and up to another. Empty for etcd, for a
   * server that does not offer its history, and without authentication; a refusal is reported.
   */
  static LastWriters of(CtlCommand command, KeySelection keys, long after, long upTo) {
    LastWriters writers = new LastWriters();
    JsonCalls calls = new JsonCalls(command.ctl());
    try {
      Optional<JsonObject> about = calls.find("about", new JsonObject());
      if (about.isPresent() && about.get().get("auth_enabled").getAsBoolean()) {
        keys.ranges().forEach(range -> writers.read(calls, range, after, upTo));
      }
    } catch (UserError | BalsaException error) {
      command.terminal().printError("cannot determine who made the changes: " + error.getMessage());
    }
    return writers;
  }

  private void read(JsonCalls calls, Ranges range, long after, long upTo) {
    JsonObject request = new JsonObject();
    request.addProperty("key", HistoryCommand.base64(range.key()));
    request.addProperty("range_end", HistoryCommand.base64(range.end()));
    request.addProperty("limit", PAGE);
    request.addProperty("preview", 1);
    long before = upTo + 1;
    for (int seen = 0; before > after + 1 && seen < MAX_CHANGES; seen += PAGE) {
      request.addProperty("before", before);
      JsonObject response = calls.post("changes", request);
      for (JsonElement each : response.getAsJsonArray("changes")) {
        JsonObject change = each.getAsJsonObject();
        JsonObject kv = change.getAsJsonObject("kv");
        if (kv.get("mod_revision").getAsLong() > after) {
          String user = change.has("user") ? change.get("user").getAsString() : "";
          users.putIfAbsent(Bytes.from(HistoryCommand.bytes(kv, "key")), user);
        }
      }
      before = response.has("next") ? response.get("next").getAsLong() : 0;
    }
  }

  Optional<String> of(Bytes key) {
    return Optional.ofNullable(users.get(key)).filter(user -> !user.isEmpty());
  }
}

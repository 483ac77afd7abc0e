package dev.balsa.tools.balsactl;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.balsa.server.state.history.Moment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "history",
    description =
        "Prints the changes of a key, or of the keys of a range, newest first (Balsa "
            + "servers only).")
final class HistoryCommand extends CtlCommand {

  @Mixin private SelectionArguments keys;

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description = "Approximate maximum number of changes (default: ${DEFAULT-VALUE}).")
  private int limit = 50;

  @Option(names = "--before", paramLabel = "REVISION", description = "Only what happened before.")
  private long before;

  @Option(
      names = "--from",
      paramLabel = "MOMENT",
      description = "Only what happened since: " + Moment.EXAMPLES + ".")
  private String from;

  @Option(names = "--to", paramLabel = "MOMENT", description = "Only what happened up to then.")
  private String to;

  @Override
  public Integer call() {
    KeySelection selection = keys.selection("history");
    Ranges range = selection.first();
    MomentResolver past = new MomentResolver(this);
    long after = from == null ? 0 : past.revision("--from", from, range);
    if (to != null) {
      long end = past.revision("--to", to, range) + 1;
      before = before == 0 ? end : Math.min(before, end);
    }
    JsonObject answer = new ChangeReader(ctl(), selection).read(before, after, limit);
    if (answer.getAsJsonArray("changes").isEmpty()) {
      keys.hintAtFlags(this, selection);
      past.hintAtCompaction(answer);
    }
    return print(CommandOutput.of(() -> answer).simple(() -> lines(answer, past)));
  }

  private List<String> lines(JsonObject answer, MomentResolver past) {
    List<String> lines = new ArrayList<>();
    ValueFormatter values = new ValueFormatter();
    List<JsonElement> changes = answer.getAsJsonArray("changes").asList();
    for (int i = 0; i < changes.size(); i++) {
      JsonObject change = changes.get(i).getAsJsonObject();
      JsonObject kv = change.getAsJsonObject("kv");
      boolean deleted = change.get("type").getAsString().equals("DELETE");
      boolean created = kv.get("version").getAsString().equals("1");
      ByteString value = deleted ? ByteString.EMPTY : bytes(change, "preview");
      Optional<String> object = values.summary(value);
      lines.add(
          String.format(
              "%-8s %-19s %s%-7s %s%s",
              kv.get("mod_revision").getAsString(),
              change.has("time_ms")
                  ? past.shown(Instant.ofEpochMilli(change.get("time_ms").getAsLong()))
                  : "-",
              change.has("user") ? RawBytes.name(change.get("user").getAsString()) + " " : "",
              deleted ? "deleted" : created ? "created" : "changed",
              keyName(bytes(kv, "key")),
              deleted ? "" : " " + object.orElseGet(() -> RawBytes.quoted(value))));
      if (object.isPresent() && !created) {
        previous(kv.get("key"), changes.subList(i + 1, changes.size()))
            .ifPresent(old -> lines.addAll(values.changedLines(old, value)));
      }
    }
    return lines;
  }

  /** The newest value of a key among older changes. */
  private static Optional<ByteString> previous(JsonElement key, List<JsonElement> older) {
    return older.stream()
        .map(JsonElement::getAsJsonObject)
        .filter(change -> change.getAsJsonObject("kv").get("key").equals(key))
        .findFirst()
        .filter(change -> change.has("preview"))
        .map(change -> bytes(change, "preview"));
  }

  static ByteString bytes(JsonObject json, String name) {
    return ByteString.copyFrom(Base64.getDecoder().decode(json.get(name).getAsString()));
  }

  static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }
}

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

  @Option(
      names = "--before",
      paramLabel = "REVISION",
      description = "Only changes before this revision.")
  private long before;

  @Option(
      names = "--from",
      paramLabel = "MOMENT",
      description = "Only changes since this point in time: " + Moment.EXAMPLES + ".")
  private String from;

  @Option(
      names = "--to",
      paramLabel = "MOMENT",
      description = "Only changes up to this point in time.")
  private String to;

  @Override
  public Integer call() {
    KeySelection selection = keys.selection("history");
    Ranges range = selection.first();
    MomentResolver resolver = new MomentResolver(this);
    long after = from == null ? 0 : resolver.revision("--from", from, range);
    if (to != null) {
      long end = resolver.revision("--to", to, range) + 1;
      before = before == 0 ? end : Math.min(before, end);
    }
    JsonObject response = new ChangeReader(ctl(), selection).read(before, after, limit);
    if (response.getAsJsonArray("changes").isEmpty()) {
      keys.hintAtFlags(this, selection);
      resolver.hintAtCompaction(response);
    }
    return print(CommandOutput.of(() -> response).simple(() -> lines(response, resolver)));
  }

  private List<String> lines(JsonObject response, MomentResolver resolver) {
    List<String> lines = new ArrayList<>();
    ValueFormatter values = new ValueFormatter();
    List<JsonElement> changes = response.getAsJsonArray("changes").asList();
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
                  ? resolver.shown(Instant.ofEpochMilli(change.get("time_ms").getAsLong()))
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

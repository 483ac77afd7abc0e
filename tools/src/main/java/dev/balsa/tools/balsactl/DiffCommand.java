package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.balsa.client.KeyValue;
import dev.balsa.server.state.history.Moment;
import dev.balsa.tools.history.Difference;
import dev.balsa.tools.history.State;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "diff",
    description =
        "Prints the keys created, changed and deleted between two points in time; compares"
            + " all keys if none is given.")
final class DiffCommand extends CtlCommand {

  @Mixin private SelectionArguments keys;

  @Option(
      names = "--from",
      paramLabel = "MOMENT",
      required = true,
      description = "The earlier point in time: " + Moment.EXAMPLES + ".")
  private String from;

  @Option(
      names = "--to",
      paramLabel = "MOMENT",
      description = "The later point in time (default: now).")
  private String to = "now";

  @Override
  public Integer call() {
    KeySelection selection = keys.selectionOrAll("diff");
    Ranges range = selection.first();
    MomentResolver resolver = new MomentResolver(this);
    long older = resolver.revision("--from", from, range);
    long newer = resolver.revision("--to", to, range);
    if (older > newer) {
      throw new UserError(
          UserError.BAD_ARGS,
          "--from (revision " + older + ") is later than --to (revision " + newer + ")");
    }
    Iterator<Difference> comparison =
        selection.differences(new State(client(), older), new State(client(), newer));
    return resolver.reading(
        () -> {
          LastWriters writers = LastWriters.NONE;
          if (comparison.hasNext()) {
            writers = LastWriters.of(this, selection, older, newer);
          } else {
            keys.hintAtFlags(this, selection);
          }
          return ctl().flags().format() == CommandOutput.Format.json
              ? printJson(comparison, writers, older, newer)
              : printLines(comparison, writers, resolver, older, newer);
        });
  }

  private int printLines(
      Iterator<Difference> comparison,
      LastWriters writers,
      MomentResolver resolver,
      long older,
      long newer) {
    if (ctl().flags().format() != CommandOutput.Format.simple) {
      return print(CommandOutput.of(() -> null)); // reports that this command has no such format
    }
    ValueFormatter values = new ValueFormatter();
    Map<Difference.Kind, Integer> counts = new EnumMap<>(Difference.Kind.class);
    while (comparison.hasNext()) {
      Difference next = comparison.next();
      counts.merge(next.kind(), 1, Integer::sum);
      String title =
          writers.of(next.key()).map(user -> RawBytes.name(user) + " ").orElse("")
              + label(next.kind())
              + " "
              + keyName(next.key().toByteString());
      values.lines(title, next).forEach(terminal()::println);
    }
    terminal()
        .println(
            "%d created, %d changed, %d deleted from %s to %s"
                .formatted(
                    counts.getOrDefault(Difference.Kind.CREATED, 0),
                    counts.getOrDefault(Difference.Kind.CHANGED, 0),
                    counts.getOrDefault(Difference.Kind.DELETED, 0),
                    resolver.described(older),
                    resolver.described(newer)));
    return 0;
  }

  private static String label(Difference.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  private int printJson(
      Iterator<Difference> comparison, LastWriters writers, long older, long newer) {
    JsonArray changes = new JsonArray();
    while (comparison.hasNext()) {
      Difference next = comparison.next();
      JsonObject change = new JsonObject();
      change.addProperty("change", label(next.kind()));
      change.add("key", GoJson.base64(next.key().toByteString()));
      if (next.before() != null) {
        change.add("before", state(next.before()));
      }
      if (next.after() != null) {
        change.add("after", state(next.after()));
      }
      writers.of(next.key()).ifPresent(user -> change.addProperty("user", user));
      changes.add(change);
    }
    JsonObject json = new JsonObject();
    json.addProperty("from_revision", older);
    json.addProperty("to_revision", newer);
    json.add("changes", changes);
    return print(CommandOutput.of(() -> json));
  }

  private static JsonObject state(KeyValue kv) {
    JsonObject json = new JsonObject();
    json.add("value", GoJson.base64(kv.value().toByteString()));
    json.addProperty("mod_revision", kv.modRevision());
    if (kv.lease() != 0) {
      json.addProperty("lease", kv.lease());
    }
    return json;
  }
}

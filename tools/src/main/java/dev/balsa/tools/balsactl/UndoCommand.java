package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Bytes;
import dev.balsa.client.CompactedException;
import dev.balsa.client.KeyValue;
import dev.balsa.server.state.history.Moment;
import dev.balsa.tools.history.Difference;
import dev.balsa.tools.history.State;
import dev.balsa.tools.history.Undo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "undo",
    description =
        "Reverts a key, or the keys of a range, to an earlier point in time: deleted keys"
            + " are restored, changed keys get their old value, and new keys are deleted. Shows"
            + " the changes first and asks for confirmation.",
    footer = {
      "",
      "Keys are written in transactions of up to --max-txn-ops. A key that another client"
          + " changes meanwhile is skipped and reported; run the command again to revert it too,"
          + " or to resume after an interruption. Keys keep their leases; a key whose lease is"
          + " gone is skipped, or restored without a lease (--without-leases)."
    })
final class UndoCommand extends CtlCommand {

  private static final int MAX_SHOWN = 20;
  private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(30);

  @Mixin private SelectionArguments keys;

  @Option(
      names = "--to",
      paramLabel = "MOMENT",
      description = "The point in time to revert to: " + Moment.EXAMPLES + ".")
  private String to;

  @Option(
      names = "--from-server",
      paramLabel = "ENDPOINTS",
      description =
          "Read the old values from this server, such as one restored from a backup; --to"
              + " then refers to its history and defaults to its current revision. With"
              + " http://, it gets neither the secret nor a certificate.")
  private String source;

  @Option(names = "--dry-run", description = "Only show the changes.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--without-leases",
      description = "Restore keys whose lease is gone as permanent keys.")
  private boolean withoutLeases;

  @Option(
      names = "--max-txn-ops",
      paramLabel = "N",
      description = "The server's limit on operations per transaction (default: ${DEFAULT-VALUE}).")
  private int maxTxnOps = 128;

  /** A key that is not changed, and the reason. */
  private record Left(Bytes key, String reason) {}

  private final List<Left> left = new ArrayList<>();
  private final ValueFormatter values = new ValueFormatter();
  private long totalSkipped;

  @Override
  public Integer call() {
    KeySelection selection = keys.selection("undo");
    if (maxTxnOps < 1) {
      throw new UserError(UserError.BAD_ARGS, "--max-txn-ops must be at least 1");
    }
    if (to == null && source == null) {
      throw new UserError(UserError.BAD_ARGS, "undo needs a point in time, such as --to 10m");
    }
    if (source == null) {
      return undoFrom(client(), selection);
    }
    SourceEndpoints chosen = new SourceEndpoints(ctl().flags(), source);
    List<String> endpoints = chosen.urls();
    try (BalsaClient other = chosen.connect(endpoints, terminal(), SOURCE_TIMEOUT)) {
      return new SecondServer(other, source, loginAdvice(endpoints.get(0)))
          .run(ctl().flags(), () -> undoFrom(other, selection));
    }
  }

  private String loginAdvice(String url) {
    String user = ctl().flags().login(terminal()).map(GlobalFlags.Login::name).orElse("USER");
    return ("undo uses one login for both servers, and a restored server has the passwords of its"
            + " backup. Give it the current one: balsactl --endpoints %s --user root user passwd %s")
        .formatted(url, user);
  }

  private int undoFrom(BalsaClient past, KeySelection selection) {
    MomentResolver times = new MomentResolver(this, () -> past);
    State then =
        new State(past, times.revision("--to", to == null ? "now" : to, selection.first()));
    State now = new State(client(), new MomentResolver(this).newest(selection.first()));
    return times.reading(
        () -> {
          if (dryRun || !yes) {
            boolean needed = show(selection, then, now, times);
            if (!needed || dryRun) {
              return 0;
            }
            confirm();
          }
          return undo(selection, then, now);
        });
  }

  private Undo undoing() {
    return new Undo(client(), maxTxnOps, withoutLeases, this::leave);
  }

  private void leave(Bytes key, String reason) {
    totalSkipped++;
    if (left.size() < MAX_SHOWN) {
      left.add(new Left(key, reason));
    }
  }

  /** Prints the planned changes; returns whether there are any. */
  private boolean show(KeySelection selection, State then, State now, MomentResolver past) {
    Undo undo = undoing();
    Map<Difference.Kind, Long> counts = new EnumMap<>(Difference.Kind.class);
    long shown = 0;
    long impossible = 0;
    Iterator<Difference> comparison = selection.differences(then, now);
    while (comparison.hasNext()) {
      Difference next = comparison.next();
      if (!undo.isNeeded(next)) {
        continue;
      }
      Optional<String> obstacle = undo.obstacle(next);
      if (obstacle.isPresent()) {
        impossible++;
      } else {
        counts.merge(next.kind(), 1L, Long::sum);
      }
      if (++shown <= MAX_SHOWN) {
        String key = keyName(next.key().toByteString());
        if (obstacle.isPresent()) {
          terminal().println("leave " + key + ": " + obstacle.get());
        } else {
          preview(verb(next.kind()) + " " + key, next).forEach(terminal()::println);
        }
      }
    }
    if (shown > MAX_SHOWN) {
      terminal().println("... and " + (shown - MAX_SHOWN) + " more");
    }
    terminal()
        .println(
            (shown == 0 ? "nothing to undo" : summary(counts, impossible))
                + ": back to "
                + past.described(then.revision()));
    if (shown == 0) {
      hintAtLastChange(selection, then, past);
    }
    return !counts.isEmpty();
  }

  /** The lines about reverting a difference; a whole Kubernetes object is only named. */
  private List<String> preview(String title, Difference difference) {
    KeyValue value = difference.before() == null ? difference.after() : difference.before();
    Optional<String> object = values.summary(value.value().toByteString());
    return object.isPresent() && difference.kind() != Difference.Kind.CHANGED
        ? List.of(title + " " + object.get())
        : values.lines(
            title, new Difference(difference.key(), difference.after(), difference.before()));
  }

  private static String verb(Difference.Kind happened) {
    return switch (happened) {
      case CREATED -> "delete";
      case CHANGED -> "change back";
      case DELETED -> "restore";
    };
  }

  private static String summary(Map<Difference.Kind, Long> counts, long untouched) {
    return String.format(
        Locale.ROOT,
        "%d to restore, %d to change back, %d to delete%s",
        counts.getOrDefault(Difference.Kind.DELETED, 0L),
        counts.getOrDefault(Difference.Kind.CHANGED, 0L),
        counts.getOrDefault(Difference.Kind.CREATED, 0L),
        untouched == 0 ? "" : ", " + untouched + " to leave as they are");
  }

  private void confirm() {
    terminal().printError("Proceed? [y/N]");
    String answer = terminal().readLine();
    if (answer == null) {
      throw new UserError(
          UserError.FAILED,
          "nothing was changed: no answer on the standard input, and --yes is not set");
    }
    if (!answer.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
      throw new UserError(UserError.FAILED, "nothing was changed");
    }
  }

  private int undo(KeySelection selection, State then, State now) {
    Undo undo = undoing();
    BalsaException stopped = null;
    try {
      Iterator<Difference> comparison = selection.differences(then, now);
      long count = 0;
      while (comparison.hasNext()) {
        undo.add(comparison.next());
        if (++count % 1_000 == 0) {
          terminal().progress(count + " keys checked");
        }
      }
      undo.flush();
    } catch (BalsaException e) {
      if (e instanceof CompactedException && isNothingDone(undo)) {
        throw e;
      }
      stopped = e;
    }
    terminal().progress("");
    printResult(undo, then.revision(), now.revision());
    if (totalSkipped == 0 && isNothingDone(undo)) {
      hintAtLastChange(selection, then, new MomentResolver(this));
    }
    if (stopped != null) {
      throw new UserError(
          UserError.FAILED,
          "undo is incomplete; run the same command again to resume: " + stopped.getMessage());
    }
    return totalSkipped == 0 ? 0 : UserError.FAILED;
  }

  /**
   * Hints at the right revision if the user named the moment of the mistake instead of the one
   * before.
   */
  private void hintAtLastChange(KeySelection selection, State then, MomentResolver past) {
    if (source != null) {
      keys.hintAtFlags(this, selection);
      return;
    }
    JsonObject answer;
    try {
      answer = new ChangeReader(ctl(), selection).read(0, 0, 1);
    } catch (UserError | BalsaException unknown) {
      keys.hintAtFlags(this, selection); // etcd has no list of changes
      return;
    }
    JsonArray changes = answer.getAsJsonArray("changes");
    if (changes.isEmpty()) {
      keys.hintAtFlags(this, selection);
      past.hintAtCompaction(answer);
      return;
    }
    JsonObject kv = changes.get(0).getAsJsonObject().getAsJsonObject("kv");
    long last = kv.get("mod_revision").getAsLong();
    if (last <= then.revision()) {
      terminal()
          .printError(
              "nothing has changed since then; the last change is %s. To revert it:%n  %s"
                  .formatted(
                      past.described(last),
                      "balsactl undo " + keys.typed() + " --to " + (last - 1)));
    }
  }

  private static boolean isNothingDone(Undo undo) {
    for (Difference.Kind kind : Difference.Kind.values()) {
      if (undo.done(kind) > 0) {
        return false;
      }
    }
    return true;
  }

  private void printResult(Undo undo, long then, long now) {
    long restored = undo.done(Difference.Kind.DELETED);
    long changed = undo.done(Difference.Kind.CHANGED);
    long deleted = undo.done(Difference.Kind.CREATED);
    print(
        CommandOutput.of(() -> json(restored, changed, deleted, then, now))
            .simple(
                () -> {
                  List<String> lines = new ArrayList<>();
                  for (Left each : left) {
                    lines.add("left " + keyName(each.key().toByteString()) + ": " + each.reason());
                  }
                  if (totalSkipped > left.size()) {
                    lines.add("... and " + (totalSkipped - left.size()) + " more");
                  }
                  lines.add(
                      "%d restored, %d changed back, %d deleted, %d left as they are"
                          .formatted(restored, changed, deleted, totalSkipped));
                  if (restored + changed + deleted > 0) {
                    lines.add(
                        "the state before this undo is revision " + now + ": undo --to " + now);
                  }
                  return lines;
                }));
  }

  private JsonObject json(long restored, long changed, long deleted, long then, long now) {
    JsonObject json = new JsonObject();
    json.addProperty("to_revision", then);
    json.addProperty("from_revision", now);
    json.addProperty("restored", restored);
    json.addProperty("changed_back", changed);
    json.addProperty("deleted", deleted);
    json.addProperty("left", totalSkipped);
    JsonArray some = new JsonArray();
    for (Left each : left) {
      JsonObject one = new JsonObject();
      ByteString key = each.key().toByteString();
      one.add("key", GoJson.base64(key));
      one.addProperty("reason", each.reason());
      some.add(one);
    }
    json.add("left_keys", some);
    return json;
  }
}

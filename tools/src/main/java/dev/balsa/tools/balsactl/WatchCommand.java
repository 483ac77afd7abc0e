package dev.balsa.tools.balsactl;

import dev.balsa.client.BalsaException;
import dev.balsa.client.Bytes;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.tools.grammar.CommandGrammar;
import dev.balsa.tools.grammar.ParsedLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
    name = "watch",
    description =
        "Prints changes to a key, or to the keys of a range [key, range_end), until"
            + " stopped. Resumes where it left off after a server failure. A command after --"
            + " runs for each change, with ETCD_WATCH_REVISION, ETCD_WATCH_EVENT_TYPE,"
            + " ETCD_WATCH_KEY and ETCD_WATCH_VALUE set.",
    footer = {"", "Without arguments, ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END are used."})
final class WatchCommand extends CtlCommand {

  @Parameters(
      paramLabel = "KEY [RANGE_END]",
      hideParamSyntax = true,
      description = "The key, or the start and end of a range.")
  private List<String> arguments;

  @Option(names = "--prefix", description = "All keys with this prefix.")
  private boolean prefix;

  @Option(names = "--rev", paramLabel = "REVISION", description = "Start at this revision.")
  private long revision;

  @Option(names = "--prev-kv", description = "Print the previous value of each key.")
  private boolean previous;

  @Option(names = "--progress-notify", description = "Request periodic progress notifications.")
  private boolean progress;

  @Option(
      names = {"-i", "--interactive"},
      description =
          "Read commands from the standard input: watch KEY [RANGE_END] [flags], or " + "progress.")
  private boolean interactive;

  @Override
  public Integer call() {
    CompletableFuture<Integer> failed = new CompletableFuture<>();
    WatchPrinter printer = new WatchPrinter(ctl(), command(ctl().toRun()), failed);
    return interactive ? follow(printer, failed) : watch(printer, failed);
  }

  /**
   * @param trailing the words after {@code --}; null if there is none
   */
  private static List<String> command(List<String> trailing) {
    ArgumentEncoding.checkCommand(orEmpty(trailing));
    return orEmpty(trailing);
  }

  private int watch(WatchPrinter printer, CompletableFuture<Integer> failed) {
    try (Watcher watcher = client().watches().listen(watch(), printer)) {
      return await(watcher.ended(), failed) instanceof Integer exitCode ? exitCode : 0;
    } catch (BalsaException e) {
      if (BalsaCtl.isFailedLogin(e)) {
        throw e;
      }
      printer.canceled(e);
      throw new UserError(UserError.INTERRUPTED, "watch is canceled by the server");
    }
  }

  /** The result of the first of these, unless the user interrupts or the output fails before. */
  private Object await(CompletableFuture<?> one, CompletableFuture<?> other) {
    try {
      return CompletableFuture.anyOf(
              one, other, terminal().interrupted(), terminal().outputClosed())
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private Watch watch() {
    List<String> words = orEmpty(arguments).isEmpty() ? fromVariables() : arguments;
    if (words.isEmpty() || words.size() > 2) {
      throw new UserError(UserError.BAD_ARGS, "bad number of arguments");
    } else if (words.size() == 2 && prefix) {
      throw new UserError(UserError.BAD_ARGS, "`range_end` and `--prefix` are mutually exclusive");
    }
    Ranges range = Ranges.of("watch", words, prefix, false);
    Watch watch = Watch.range(range(range)).fromRevision(revision);
    watch = previous ? watch.withPrevious() : watch;
    return progress ? watch.withProgress() : watch;
  }

  private List<String> fromVariables() {
    Map<String, String> variables = terminal().environment();
    String key = variables.get("ETCDCTL_WATCH_KEY");
    String end = variables.getOrDefault("ETCDCTL_WATCH_RANGE_END", "");
    if (key == null && !end.isEmpty()) {
      throw new UserError(
          UserError.BAD_ARGS,
          "ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=\"" + end + "\"");
    }
    return key == null ? List.of() : end.isEmpty() ? List.of(key) : List.of(key, end);
  }

  private static KeyRange range(Ranges range) {
    Bytes first = Bytes.from(range.key());
    if (range.end().isEmpty()) {
      return KeyRange.key(first);
    }
    return range.isOpen() ? KeyRange.from(first) : KeyRange.between(first, Bytes.from(range.end()));
  }

  /** Creates a watch for each line of input, until the input ends. */
  private int follow(WatchPrinter printer, CompletableFuture<Integer> failed) {
    connectBeforeInput();
    List<Watcher> watchers = new ArrayList<>();
    try {
      Object next = await(terminal().nextLine(), failed);
      for (; next instanceof String line; next = await(terminal().nextLine(), failed)) {
        List<String> words = InputWords.split(line);
        if (words.isEmpty()) {
          continue;
        }
        String invalid = "Invalid command " + InputWords.shown(line);
        switch (words.get(0)) {
          case "watch" -> begin(words.subList(1, words.size()), invalid, failed, watchers);
          case "progress" -> watchers.forEach(each -> printer.onProgress(each.nextRevision() - 1));
          default -> terminal().printError(invalid + " (only support 'watch' and 'progress')");
        }
      }
      return next instanceof Integer exitCode ? exitCode : 0;
    } finally {
      watchers.forEach(Watcher::close);
    }
  }

  /** As in etcdctl, only a wrong flag ends the session with the watches that it already has. */
  private void begin(
      List<String> words, String invalid, CompletableFuture<Integer> failed, List<Watcher> begun) {
    WatchCommand typed = new WatchCommand();
    typed.use(ctl());
    ParsedLine line;
    try {
      CommandLine parser = ParsedLine.prepare(new CommandLine(typed));
      line = CommandGrammar.PLAIN.parse(parser, words);
      parser.parseArgs(line.withoutTrailing().words());
    } catch (ParameterException e) {
      throw new UserError(UserError.BAD_ARGS, e.getMessage());
    }
    Watch watch;
    try {
      watch = typed.watch();
    } catch (UserError e) {
      terminal().printError(invalid + " (" + e.getMessage() + ")");
      return;
    }
    List<String> command = command(line.trailing() == null ? ctl().toRun() : line.trailing());
    WatchPrinter printer = new WatchPrinter(ctl(), command, failed);
    Watcher watcher = client().watches().listen(watch, printer);
    begun.add(watcher);
    CompletableFuture<?> unused =
        watcher
            .ended()
            .whenComplete(
                (ended, failure) -> {
                  if (failure instanceof BalsaException refusal) {
                    printer.canceled(refusal);
                  }
                });
    Object unusedToo = await(watcher.started().handle((revision, failure) -> revision), failed);
  }
}

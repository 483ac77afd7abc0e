package dev.balsa.tools.balsactl;

import dev.balsa.tools.grammar.CommandGrammar;
import dev.balsa.tools.grammar.ParsedLine;
import dev.balsa.tools.output.FailureText;
import dev.balsa.tools.output.Program;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * All commands with their help, and the search for the command in a command line. Separate from
 * {@link BalsaCtl}, which the JVM verifies at startup, so that simple command lines do not load
 * this class.
 */
final class Commands {

  /** In the order of the help text. */
  private static final List<Map.Entry<String, Class<?>>> COMMANDS =
      List.of(
          Map.entry("put", PutCommand.class),
          Map.entry("get", GetCommand.class),
          Map.entry("del", DelCommand.class),
          Map.entry("txn", TxnCommand.class),
          Map.entry("watch", WatchCommand.class),
          Map.entry("tree", TreeCommand.class),
          Map.entry("history", HistoryCommand.class),
          Map.entry("diff", DiffCommand.class),
          Map.entry("undo", UndoCommand.class),
          Map.entry("top", TopCommand.class),
          Map.entry("console", ConsoleCommand.class),
          Map.entry("compaction", CompactionCommand.class),
          Map.entry("lease", LeaseCommand.class),
          Map.entry("lock", LockCommand.class),
          Map.entry("elect", ElectCommand.class),
          Map.entry("job", JobCommand.class),
          Map.entry("group", GroupCommand.class),
          Map.entry("queue", QueueCommand.class),
          Map.entry("cluster", ClusterCommand.class),
          Map.entry("member", MemberCommand.class),
          Map.entry("endpoint", EndpointCommand.class),
          Map.entry("move-leader", MoveLeaderCommand.class),
          Map.entry("alarm", AlarmCommand.class),
          Map.entry("defrag", DefragCommand.class),
          Map.entry("verify", VerifyFilesCommand.class),
          Map.entry("snapshot", SnapshotCommand.class),
          Map.entry("make-mirror", MakeMirrorCommand.class),
          Map.entry("user", UserCommand.class),
          Map.entry("role", RoleCommand.class),
          Map.entry("auth", AuthCommand.class),
          Map.entry("downgrade", DowngradeCommand.class),
          Map.entry("finish-move", FinishMoveCommand.class),
          Map.entry("check", CheckCommand.class),
          Map.entry("completion", CompletionCommand.class),
          Map.entry("options", OptionsCommand.class),
          Map.entry("help", HelpCommand.class),
          Map.entry("version", VersionCommand.class));

  /** The commands that etcdctl lacks. */
  static final Set<String> OWN =
      Set.of(
          "tree",
          "history",
          "diff",
          "undo",
          "top",
          "console",
          "job",
          "group",
          "queue",
          "cluster",
          "verify",
          "finish-move",
          "rebuild");

  /** The commands that describe the others. */
  private static final List<String> NEED_ALL_COMMANDS = List.of("help", "completion");

  private Commands() {}

  static List<String> names() {
    return COMMANDS.stream().map(Map.Entry::getKey).toList();
  }

  /** Runs a command line and returns etcdctl's exit code. */
  static int execute(BalsaCtl ctl, String... typed) {
    Terminal terminal = ctl.terminal();
    CommandLine commandLine = describe(ctl, List.of(typed));
    ParsedLine line;
    try {
      line =
          new CommandGrammar(OWN, flag -> GlobalFlags.fromVariables(terminal.environment(), flag))
              .parse(commandLine, List.of(typed));
    } catch (ParameterException error) {
      return reportUsageError(terminal, error);
    }
    ArgumentEncoding.check(line);
    if (line.path().equals(List.of("watch"))) {
      ctl.runForEachChange(line.trailing());
      line = line.withoutTrailing();
    }
    StringWriter help = new StringWriter();
    PrintWriter err =
        new PrintWriter(
            new OutputStreamWriter(terminal.errorStream(), StandardCharsets.UTF_8), true);
    commandLine.setOut(new PrintWriter(help)).setErr(err);
    int exitCode = commandLine.execute(line.words());
    if (help.getBuffer().length() > 0) {
      terminal.print(help.toString().getBytes(StandardCharsets.UTF_8));
    }
    return exitCode;
  }

  static CommandLine describe(BalsaCtl ctl, List<String> words) {
    CommandLine commandLine = new CommandLine(ctl);
    // Describing a command to picocli takes milliseconds, so only those are added that the line
    // can mean. A misspelled name needs all for its suggestions.
    int at = CommandGrammar.indexOfCommand(commandLine.getCommandSpec(), words);
    String name = at < 0 ? "" : words.get(at);
    boolean all =
        NEED_ALL_COMMANDS.stream().anyMatch(each -> each.startsWith(name))
            || COMMANDS.stream().noneMatch(command -> command.getKey().startsWith(name));
    for (Map.Entry<String, Class<?>> command : COMMANDS) {
      if (all || command.getKey().startsWith(name)) {
        commandLine.addSubcommand(command.getKey(), command.getValue());
      }
    }
    // Set first, because it would otherwise start programs that measure the terminal.
    commandLine.setUsageHelpLongOptionsMaxWidth(30);
    ParsedLine.prepare(Program.withHelp(commandLine));
    commandLine.setParameterExceptionHandler(
        (error, args) -> reportUsageError(ctl.terminal(), error));
    commandLine.setExecutionExceptionHandler(
        (failure, command, parsed) -> ctl.reportError(failure));
    return commandLine;
  }

  private static int reportUsageError(Terminal terminal, ParameterException error) {
    terminal.printError("Error: " + FailureText.plain(error.getMessage()));
    if (error instanceof UnmatchedArgumentException unknown
        && !unknown.getSuggestions().isEmpty()) {
      terminal.printError("");
      terminal.printError("Did you mean this?");
      unknown.getSuggestions().forEach(each -> terminal.printError("\t" + each));
      terminal.printError("");
    }
    terminal.printError(
        "Run '" + error.getCommandLine().getCommandSpec().qualifiedName() + " --help'.");
    return UserError.BAD_ARGS;
  }
}

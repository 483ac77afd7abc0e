package dev.balsa.tools.balsactl;

import dev.balsa.tools.output.FailureText;
import dev.balsa.tools.output.Program;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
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
          Map.entry("compaction", CompactionCommand.class),
          Map.entry("lease", LeaseCommand.class),
          Map.entry("lock", LockCommand.class),
          Map.entry("elect", ElectCommand.class),
          Map.entry("job", JobCommand.class),
          Map.entry("group", GroupCommand.class),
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

  /** Words that may need any of the commands; the last is an alias. */
  private static final List<String> NEED_ALL_COMMANDS =
      List.of("-h", "--help", "help", "completion", "compact");

  private Commands() {}

  static List<String> names() {
    return COMMANDS.stream().map(Map.Entry::getKey).toList();
  }

  /** Runs a command line and returns etcdctl's exit code. */
  static int execute(BalsaCtl ctl, String... line) {
    Terminal terminal = ctl.terminal();
    CommandLine commandLine = describe(ctl, List.of(line));
    StringWriter help = new StringWriter();
    PrintWriter err =
        new PrintWriter(
            new OutputStreamWriter(terminal.errorStream(), StandardCharsets.UTF_8), true);
    commandLine.setOut(new PrintWriter(help)).setErr(err);
    int exitCode = commandLine.execute(line);
    if (help.getBuffer().length() > 0) {
      terminal.print(help.toString().getBytes(StandardCharsets.UTF_8));
    }
    return exitCode;
  }

  static CommandLine describe(BalsaCtl ctl, List<String> words) {
    CommandLine commandLine = new CommandLine(ctl);
    // Describing a command to picocli takes milliseconds, so only the commands in the line are
    // added.
    boolean all =
        words.stream().anyMatch(NEED_ALL_COMMANDS::contains)
            || COMMANDS.stream().noneMatch(command -> words.contains(command.getKey()));
    for (Map.Entry<String, Class<?>> command : COMMANDS) {
      if (all || words.contains(command.getKey())) {
        commandLine.addSubcommand(command.getKey(), command.getValue());
      }
    }
    Program.withHelp(commandLine);
    commandLine.setDefaultValueProvider(new Variables(ctl.terminal(), commandLine));
    commandLine.setUsageHelpLongOptionsMaxWidth(30);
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

  /** Defaults of flags: first the environment variable, then the flag's own default. */
  private static final class Variables implements IDefaultValueProvider {

    private final Terminal terminal;
    private final List<String> global;

    private Variables(Terminal terminal, CommandLine commandLine) {
      this.terminal = terminal;
      global =
          commandLine.getCommandSpec().options().stream().map(OptionSpec::longestName).toList();
    }

    @Override
    public String defaultValue(ArgSpec argument) {
      String name = argument instanceof OptionSpec option ? option.longestName() : "";
      String value =
          global.contains(name) ? GlobalFlags.fromVariables(terminal.environment(), name) : null;
      return value != null ? value : argument.defaultValue();
    }
  }
}

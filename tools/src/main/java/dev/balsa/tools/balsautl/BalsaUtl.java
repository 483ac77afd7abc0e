package dev.balsa.tools.balsautl;

import dev.balsa.tools.grammar.CommandGrammar;
import dev.balsa.tools.grammar.DurationConverter;
import dev.balsa.tools.output.FailureText;
import dev.balsa.tools.output.Program;
import java.time.Duration;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

@Command(
    name = "balsautl",
    subcommands = {
      SnapshotFilesCommand.class,
      MigrateCommand.class,
      ConvertToEtcdCommand.class,
      HashKvCommand.class,
      CheckFilesCommand.class,
      DefragFilesCommand.class,
      CertificatesCommand.class,
      UtlVersionCommand.class,
      UtlCompletionCommand.class,
      UtlHelpCommand.class
    },
    description =
        "Offline tool for backups and for the data directories of stopped Balsa and etcd"
            + " members. Commands that etcdutl also has take the same options.",
    commandListHeading = "%nCommands (see balsautl COMMAND --help):%n",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:Success.", "1:The command failed or found damage.", "2:Wrong usage."},
    footer = {
      "",
      "Examples:",
      "  etcdctl snapshot save backup.db                        back up a running Balsa or etcd",
      "  balsautl snapshot verify backup.db                     verify the backup",
      "  balsautl snapshot restore backup.db --data-dir new     restore it to a data directory",
      "  balsautl migrate --from-data-dir old.etcd --data-dir new",
      "                                                         take over the data of a stopped"
          + " etcd",
      "  balsautl check new                                     check a data directory for damage",
    })
public final class BalsaUtl {

  static final int FAILED = 1;

  /** The commands that etcdutl lacks. */
  public static final Set<String> OWN =
      Set.of("certificates", "convert-to-etcd", "check", "list", "verify");

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      scope = ScopeType.INHERIT,
      converter = DurationConverter.class,
      description = "No effect: unlike etcdutl, a command does not wait for a directory in use.")
  @SuppressWarnings("UnusedVariable")
  private Duration lockTimeout;

  /** Runs the command and ends the process with its exit code. */
  public static void main(String[] args) {
    System.exit(Program.run(commandLine(), FAILED, args));
  }

  /** The commands. */
  public static CommandLine commandLine() {
    CommandLine commandLine = Program.withHelp(new CommandLine(new BalsaUtl()));
    commandLine.setExecutionExceptionHandler(
        (failure, command, parsed) -> {
          FailureText.print("balsautl: ", failure, command.getErr());
          return FAILED;
        });
    return new CommandGrammar(OWN, flag -> null).install(commandLine);
  }
}

package dev.balsa.tools.bench;

import dev.balsa.tools.bench.compare.BackupRestoreCommand;
import dev.balsa.tools.bench.compare.CeilingCommand;
import dev.balsa.tools.bench.compare.ColdCommand;
import dev.balsa.tools.bench.compare.CompareCommand;
import dev.balsa.tools.bench.compare.DisasterCommand;
import dev.balsa.tools.bench.compare.IdleClientsCommand;
import dev.balsa.tools.bench.compare.ObserversCommand;
import dev.balsa.tools.bench.compare.PodsCommand;
import dev.balsa.tools.bench.compare.QuietCommand;
import dev.balsa.tools.bench.compare.ReconnectCommand;
import dev.balsa.tools.bench.compare.RecordsCommand;
import dev.balsa.tools.bench.compare.ReplicaCommand;
import dev.balsa.tools.bench.compare.RestartCommand;
import dev.balsa.tools.bench.compare.SecretCommand;
import dev.balsa.tools.bench.compare.UpkeepCommand;
import dev.balsa.tools.bench.series.LargeCommand;
import dev.balsa.tools.bench.series.OverloadCommand;
import dev.balsa.tools.bench.series.ScaleCommand;
import dev.balsa.tools.output.FailureText;
import dev.balsa.tools.output.LibraryMessages;
import dev.balsa.tools.output.Program;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
    name = "bench",
    description = {
      "Generates load on any server that speaks etcd's v3 API and reports throughput,"
          + " latency and CPU time. The generator has its own HTTP/2 client and needs a few"
          + " microseconds per request once warm, so it can share the server's machine; every"
          + " result includes its CPU time.",
      ""
    },
    subcommands = {
      Loads.PutCommand.class,
      Loads.FillCommand.class,
      Loads.RangeCommand.class,
      Loads.TxnCommand.class,
      Loads.MixedCommand.class,
      WatchLoadCommand.class,
      Loads.GrantCommand.class,
      Loads.KeepAliveCommand.class,
      ExpiryCommand.class,
      Loads.EchoCommand.class,
      EchoServerCommand.class,
      CompareCommand.class,
      ColdCommand.class,
      DisasterCommand.class,
      IdleClientsCommand.class,
      ObserversCommand.class,
      PodsCommand.class,
      QuietCommand.class,
      ReconnectCommand.class,
      RecordsCommand.class,
      ReplicaCommand.class,
      RestartCommand.class,
      SecretCommand.class,
      BackupRestoreCommand.class,
      UpkeepCommand.class,
      CeilingCommand.class,
      ScaleCommand.class,
      OverloadCommand.class,
      LargeCommand.class,
    },
    commandListHeading = "%nCommands (each has --help):%n",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The load ran; errors, if any, are in the table.",
      "1:No request succeeded, or a server was unreachable or disconnected.",
      "2:Wrong usage."
    },
    footer = {
      "",
      "Examples:",
      "  bench put --server-pid $(pgrep -n etcd)          100 puts in flight on 10 connections",
      "  bench put --connections 32 --in-flight 1024      as many as the server can do",
      "  bench put --rate 5000                            latencies at a fixed rate",
      "  bench fill && bench range --serializable         reads of keys that exist",
      "  bench range --width 500                          lists of 500 keys",
      "  bench watch --watchers 1000 --streams 10         events per second",
      "  bench watch --rate 50                            event latency",
      "  bench echo-server & bench echo                   what gRPC alone can do here",
      "  bench failover                                   waits when a member fails; in a checkout",
      "",
      "How to read it:",
      "  The rate describes the whole machine, generator included. When both share the cores, the",
      "  server's CPU time per operation is the fairer measure. Without --rate, the percentiles",
      "  are those of a saturated server.",
    })
public final class Bench {
  private static final int HELP_WIDTH = 100;

  private Bench() {}

  public static void main(String[] arguments) {
    LibraryMessages.configure();
    System.exit(Program.execute(command(), arguments));
  }

  public static CommandLine command() {
    CommandLine command = new CommandLine(new Bench());
    command.setUsageHelpWidth(HELP_WIDTH);
    command.setCaseInsensitiveEnumValuesAllowed(true);
    for (CommandLine one : command.getSubcommands().values()) {
      one.getCommandSpec().mixinStandardHelpOptions(true);
    }
    command.getCommandSpec().mixinStandardHelpOptions(true);
    command.setParameterExceptionHandler((wrong, arguments) -> Program.reportUsageError(wrong));
    command.setExecutionExceptionHandler(
        (failure, line, result) -> {
          FailureText.print("bench: ", failure, line.getErr());
          return LoadCommand.FAILED;
        });
    return command;
  }
}

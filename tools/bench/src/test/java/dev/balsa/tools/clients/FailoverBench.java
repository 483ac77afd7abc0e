package dev.balsa.tools.clients;

import dev.balsa.tools.bench.compare.ComparedServer;
import dev.balsa.tools.bench.compare.DataPlace;
import dev.balsa.tools.bench.compare.ScratchDirectory;
import dev.balsa.tools.output.FailureText;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.logging.LogManager;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "bench failover",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Fails one of three members, and prints the errors and longest waits of clients with default"
          + " settings: etcd with jetcd, and Balsa with its Java client.",
      ""
    },
    footer = {"", "Example:", "  bench failover --systems balsa --faults freeze --victims leader"})
public final class FailoverBench implements Callable<Integer> {
  private static final String ROW = "%-6s %-10s %-9s %-10s %9s %8s %7s %9s %7s %9s %7s %12s%n";

  enum Pairing {
    ETCD,
    BALSA,
    MIXED
  }

  @Spec private CommandSpec spec;

  @Option(
      names = "--systems",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "etcd,balsa",
      description =
          "Of etcd, balsa, and mixed (etcd with Balsa's client); default: ${DEFAULT-VALUE}.")
  private List<Pairing> systems;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "kill,freeze,blackhole,isolate",
      description =
          "Of kill (kill -9), freeze (SIGSTOP), blackhole (all its traffic stops) and isolate (that with its peers stops); default: all.")
  private List<FailoverCluster.Fault> faults;

  @Option(
      names = "--victims",
      split = ",",
      paramLabel = "ROLE",
      defaultValue = "follower,leader",
      description = "The member that fails; default: ${DEFAULT-VALUE}.")
  private List<FailoverCluster.Victim> victims;

  @Option(
      names = "--routes",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "endpoints,balancer",
      description =
          "Clients with three endpoints, or with one balanced address; default: ${DEFAULT-VALUE}.")
  private Set<FailoverCluster.Access> routes;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Duration of a fault; leases last 10 s (default: ${DEFAULT-VALUE}).")
  private int seconds = 15;

  @Option(names = "--etcd", paramLabel = "FILE", description = "Default: etcd from the PATH.")
  private Path etcd = Path.of("etcd");

  @Option(
      names = "--balsa",
      paramLabel = "FILE",
      defaultValue = "${env:BALSA_SERVER:-balsa}",
      description = "Default: the server of this checkout.")
  private Path balsa;

  @Mixin private DataPlace disk;

  public static void main(String[] arguments) {
    LogManager.getLogManager().reset(); // the clients' warnings would tear the table apart
    System.exit(command().execute(arguments));
  }

  public static CommandLine command() {
    return new CommandLine(new FailoverBench())
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler(
            (failure, line, result) -> {
              FailureText.print("bench: ", failure, line.getErr());
              return 1;
            });
  }

  @Override
  public Integer call() throws Exception {
    if (seconds < 1) {
      throw new ParameterException(spec.commandLine(), "--seconds must be at least 1");
    }
    PrintWriter out = spec.commandLine().getOut();
    for (Path program : systems.stream().map(this::program).distinct().toList()) {
      out.println(ComparedServer.of(program.toString()).version());
    }
    out.println(ComparedServer.machine());
    out.printf("%nThe longest waits in seconds, during a fault of %d s:%n", seconds);
    out.printf(
        ROW,
        "system",
        "fault",
        "victim",
        "route",
        "election",
        "read",
        "failed",
        "write",
        "failed",
        "event",
        "missed",
        "lost leases");
    for (Pairing system : systems) {
      measure(system, out);
    }
    return 0;
  }

  private Path program(Pairing system) {
    return system == Pairing.BALSA ? balsa : etcd;
  }

  private void measure(Pairing system, PrintWriter out) throws Exception {
    Function<String, Driver> drivers = system == Pairing.ETCD ? JetcdDriver::new : BalsaDriver::new;
    try (ScratchDirectory data = disk.fresh();
        FailoverCluster cluster = new FailoverCluster(program(system), data.path())) {
      cluster.start();
      for (FailoverCluster.Fault fault : faults) {
        for (FailoverCluster.Victim victim : victims) {
          try (FailoverRound round = new FailoverRound(cluster, cluster.select(victim))) {
            round.connect(routes, drivers);
            round.run(fault, Duration.ofSeconds(seconds));
            for (FailoverCluster.Access route : routes) {
              var names =
                  Stream.of(system, fault, victim, route)
                      .map(each -> each.name().toLowerCase(Locale.ROOT));
              out.printf(ROW, Stream.concat(names, round.figures(route).stream()).toArray());
            }
            out.flush();
          }
        }
      }
    }
  }
}

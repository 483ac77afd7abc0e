package dev.balsa.tools.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code bench reconnect}. */
@Command(
    name = "reconnect",
    description =
        "Restarts three members with TLS and users, first one by one and then all at once with kill -9, and measures how soon all clients have their watch and lease again. Needs openssl.")
public final class ReconnectCommand implements Callable<Integer> {
  private static final int MEMBERS = 3;

  @Spec private CommandSpec spec;
  @Mixin private TwoServers servers;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description =
          "Number of clients, each with a watch and a lease of 30 s (default: ${DEFAULT-VALUE}).")
  private int connections = 2_000;

  @Option(
      names = "--users",
      paramLabel = "N",
      description = "Number of users that they share (default: ${DEFAULT-VALUE}).")
  private int users = 20;

  @Option(
      names = "--tokens",
      paramLabel = "KIND",
      split = ",",
      defaultValue = "simple,jwt",
      description = "Kinds of token (default: ${DEFAULT-VALUE}).")
  private List<String> tokens;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "The longest wait for the clients (default: ${DEFAULT-VALUE}).")
  private int seconds = 120;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (connections < 1 || users < 1 || seconds < 1) {
      throw new ParameterException(
          spec.commandLine(), "--connections, --users and --seconds must be at least 1");
    } else if (!List.of("simple", "jwt").containsAll(tokens)) {
      throw new ParameterException(spec.commandLine(), "--tokens must be simple, jwt or both");
    }
    spec.commandLine().getOut().printf("%s%n%n", servers.heading());
    print(
        "server",
        "tokens",
        "restart",
        "seconds",
        "attempts",
        "not back",
        "leases lost",
        "events lost");
    for (String kind : tokens) {
      measure("A", servers.a(), kind);
      measure("B", servers.b(), kind);
    }
    return 0;
  }

  private void measure(String name, String server, String kind)
      throws IOException, InterruptedException {
    try (ScratchDirectory data = disk.fresh();
        ServerGroup group = new ServerGroup(server, MEMBERS, data.path())) {
      ClusterSecurity security = group.secure(kind.equals("jwt"));
      group.start();
      try (ReconnectLoad load =
          new ReconnectLoad(group.voters(), security, Duration.ofSeconds(seconds))) {
        load.start(connections, users);
        for (boolean rolling : List.of(true, false)) {
          long logIns = load.logIns();
          if (rolling) {
            group.restartOneByOne();
          } else {
            group.crashAndRestart();
          }
          long ready = System.nanoTime();
          long away = load.awaitWorking();
          String took = String.format(Locale.ROOT, "%.1f", (System.nanoTime() - ready) / 1e9);
          String events = away == 0 ? Long.toString(load.awaitEvents()) : "-";
          print(
              name,
              kind,
              rolling ? "rolling" : "kill -9",
              away == 0 ? took : ">" + seconds,
              load.logIns() - logIns,
              away,
              load.lostLeases(),
              events);
        }
      }
    }
  }

  private void print(Object... cells) {
    spec.commandLine()
        .getOut()
        .printf(Locale.ROOT, "%-6s %-7s %-8s %9s %9s %9s %12s %12s%n", cells)
        .flush();
  }
}

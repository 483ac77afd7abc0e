package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code bench idle-clients}. */
@Command(
    name = "idle-clients",
    description =
        "Measures what Java clients that send no requests cost a server: first only connected, then each with a quiet watch, then also with a lease.")
public final class IdleClientsCommand implements Callable<Integer> {
  private static final Duration TTL = Duration.ofSeconds(10);

  @Spec private CommandSpec spec;

  @Option(
      names = "--server",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa}",
      description = "The server to start (default: Balsa).")
  private String server;

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Number of clients (default: ${DEFAULT-VALUE}).")
  private int count = 1_000;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Duration of each measurement (default: ${DEFAULT-VALUE}).")
  private int seconds = 15;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      description = "The wait before each measurement (default: ${DEFAULT-VALUE}).")
  private int warmup = 30;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (count < 1 || seconds < 1) {
      throw new ParameterException(
          spec.commandLine(), "--clients and --seconds must be at least 1");
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(ComparedServer.of(server).version());
    out.println(ComparedServer.machine());
    out.printf(
        "%n%-28s %13s %11s %14s%n", "clients", "server cores", "server MiB", "clients' cores");
    List<BalsaClient> clients = new ArrayList<>();
    try (ScratchDirectory data = disk.fresh();
        ServerGroup group = new ServerGroup(server, 1, data.path())) {
      group.start();
      measure("none", group);
      try {
        while (clients.size() < count) {
          BalsaClient client = BalsaClient.connect(group.endpoints().get(0));
          clients.add(client);
          client.kv().get("quiet").await();
        }
        measure(count + " connected", group);
        clients.forEach(
            each -> each.watches().listen(Watch.key("quiet"), batch -> {}).started().await());
        measure(count + " with a watch", group);
        clients.forEach(each -> each.leases().grant(TTL).await());
        measure(count + " with watch and lease", group);
      } finally {
        clients.forEach(BalsaClient::close);
      }
    }
    return 0;
  }

  private void measure(String row, ServerGroup group) throws IOException, InterruptedException {
    TimeUnit.SECONDS.sleep(warmup);
    ProcessUsage before = ProcessUsage.now(group.pids());
    TimeUnit.SECONDS.sleep(seconds);
    ProcessUsage used = ProcessUsage.now(group.pids()).since(before);
    spec.commandLine()
        .getOut()
        .printf(
            Locale.ROOT,
            "%-28s %13.3f %11d %14.3f%n",
            row,
            used.serverCpuSeconds() / seconds,
            used.serverResidentBytes() >> 20,
            used.clientCpuSeconds() / seconds)
        .flush();
  }
}

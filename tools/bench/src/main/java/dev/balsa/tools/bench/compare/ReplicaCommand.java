package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "replica",
    description =
        "How long a read takes in an application that is an observer of a cluster, and the same"
            + " reads from a member of the cluster over gRPC. One thread reads one key after the"
            + " other with the Java client.")
public final class ReplicaCommand implements Callable<Integer> {

  private static final int KEYS = 1_000;
  private static final double NANOS_PER_MICRO = 1_000;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long LONGEST_NANOS = 60_000_000_000L;

  @Spec private CommandSpec spec;

  @Option(
      names = "--server",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa}",
      description = "The program of the members (default: Balsa).")
  private String server;

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "Number of members (default: ${DEFAULT-VALUE}).")
  private int members = 3;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Measurement time per kind of read (default: ${DEFAULT-VALUE}).")
  private double seconds = 3;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      description = "Warm-up time per kind of read (default: ${DEFAULT-VALUE}).")
  private double warmup = 5;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    out.println(ComparedServer.of(server).version() + ", " + ComparedServer.machine());
    try (ScratchDirectory data = disk.fresh();
        ServerGroup cluster = new ServerGroup(server, members, data.path())) {
      cluster.start();
      String leader = cluster.endpoints().get(0);
      try (BalsaClient remote = BalsaClient.connect(leader);
          EmbeddedBalsa replica = EmbeddedBalsa.builder().observerOf(leader).start()) {
        for (int i = 0; i < KEYS; i++) {
          remote.kv().put("key/" + i, "value " + i).await();
        }
        out.println();
        out.println("| read | p50 µs | p99 µs |");
        out.println("|---|--:|--:|");
        BalsaClient local = replica.client();
        for (boolean measured : new boolean[] {false, true}) {
          PrintWriter to = measured ? out : new PrintWriter(PrintWriter.nullWriter());
          report("in the application, serializable", local, Get::serializable, measured, to);
          report(
              "in the application, at most 100 ms stale",
              local,
              get -> get.maxStaleness(Duration.ofMillis(100)),
              measured,
              to);
          report("in the application, linearizable", local, get -> get, measured, to);
          report("from the leader, serializable", remote, Get::serializable, measured, to);
          report("from the leader, linearizable", remote, get -> get, measured, to);
        }
      }
    }
    out.flush();
    return 0;
  }

  @FunctionalInterface
  private interface Kind {
    Get of(Get plain);
  }

  private void report(
      String name, BalsaClient client, Kind kind, boolean measured, PrintWriter out) {
    Histogram latency = read(client, kind, measured ? seconds : warmup);
    out.printf(
        Locale.ROOT,
        "| %s | %.0f | %.0f |%n",
        name,
        latency.getValueAtPercentile(50) / NANOS_PER_MICRO,
        latency.getValueAtPercentile(99) / NANOS_PER_MICRO);
  }

  private static Histogram read(BalsaClient client, Kind kind, double duration) {
    Histogram latency = new Histogram(LONGEST_NANOS, 3);
    long begin = System.nanoTime();
    long last = begin;
    for (int i = 0; last - begin < duration * NANOS_PER_SECOND; i++) {
      var unused = client.kv().get(kind.of(Get.key("key/" + i % KEYS))).await();
      long now = System.nanoTime();
      latency.recordValue(now - last);
      last = now;
    }
    return latency;
  }
}

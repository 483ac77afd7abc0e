package dev.balsa.tools.bench;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "expiry",
    description =
        "Measures what expiring keys cost other clients: writes keys seen/UUID under shared"
            + " leases, and times puts at a fixed rate before and while they expire.",
    footer = {
      "",
      "Examples:",
      "  bench expiry                         a million keys within a minute; takes three minutes",
      "  bench expiry --keys-per-lease 500    the same with longer revocations"
    })
final class ExpiryCommand implements Callable<Integer> {

  private static final String PREFIX = "seen/";
  private static final int PUTS_PER_TXN = 100;
  private static final int TXNS_IN_FLIGHT = 16;

  @Spec private CommandSpec spec;

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:2379",
      description = "The servers (default: ${DEFAULT-VALUE}).")
  private List<String> endpoints;

  @Option(names = "--keys", paramLabel = "N", description = "Keys (default: ${DEFAULT-VALUE}).")
  private int keys = 1_000_000;

  @Option(
      names = "--keys-per-lease",
      paramLabel = "N",
      description = "Keys that share a lease (default: ${DEFAULT-VALUE}).")
  private int keysPerLease = 100;

  @Option(
      names = "--after",
      paramLabel = "SECONDS",
      description = "When the first keys expire (default: ${DEFAULT-VALUE}).")
  private int afterSeconds = 120;

  @Option(
      names = "--within",
      paramLabel = "SECONDS",
      description = "The time over which they expire (default: ${DEFAULT-VALUE}).")
  private int withinSeconds = 60;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Timed puts a second (default: ${DEFAULT-VALUE}).")
  private int rate = 500;

  @Override
  public Integer call() {
    if (keys < 1 || keysPerLease < 1 || afterSeconds < 10 || withinSeconds < 1 || rate < 1) {
      throw new ParameterException(
          spec.commandLine(), "all numbers must be positive, and --after at least 10");
    }
    PrintWriter out = spec.commandLine().getOut();
    try (BalsaClient client = BalsaClient.connect(endpoints.toArray(new String[0]))) {
      long firstNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(afterSeconds);
      long thirdNanos = TimeUnit.SECONDS.toNanos(afterSeconds) / 3;
      if (!fill(client, firstNanos, firstNanos - thirdNanos)) {
        throw new ParameterException(
            spec.commandLine(), "writing the keys takes too long: raise --after");
      }
      Histogram unusedWarmUp = timePuts(client, firstNanos - thirdNanos);
      Histogram before = timePuts(client, firstNanos);
      Histogram during = timePuts(client, firstNanos + TimeUnit.SECONDS.toNanos(withinSeconds));
      long left = client.kv().get(Get.prefix(PREFIX).countOnly()).await().count();
      out.println("puts, ms      p50     p99   p99.9     max");
      out.println(row("before", before));
      out.println(row("during", during));
      out.printf(
          Locale.ROOT,
          "p99 is %.1f times as high; %d keys were left at the end%n",
          (double) during.getValueAtPercentile(99) / before.getValueAtPercentile(99),
          left);
      out.flush();
    }
    return 0;
  }

  /** Returns whether all keys were written in time. */
  private boolean fill(BalsaClient client, long firstNanos, long latestNanos) {
    ArrayDeque<Reply<?>> underWay = new ArrayDeque<>();
    for (int written = 0; written < keys && System.nanoTime() - latestNanos < 0; ) {
      long dueNanos = firstNanos + TimeUnit.SECONDS.toNanos(withinSeconds) / keys * written;
      long seconds = TimeUnit.NANOSECONDS.toSeconds(dueNanos - System.nanoTime()) + 1;
      long lease = client.leases().grantUnattended(Duration.ofSeconds(seconds)).await();
      for (int end = Math.min(keys, written + keysPerLease); written < end; ) {
        Op[] puts = new Op[Math.min(PUTS_PER_TXN, end - written)];
        for (int i = 0; i < puts.length; i++) {
          puts[i] = Put.of(PREFIX + UUID.randomUUID(), "1").withLease(lease);
        }
        written += puts.length;
        underWay.add(client.kv().commit(Txn.of(puts)));
        if (underWay.size() > TXNS_IN_FLIGHT) {
          underWay.remove().await();
        }
      }
    }
    underWay.forEach(Reply::await);
    return System.nanoTime() - latestNanos < 0;
  }

  /** Each put counts from when it was due, so that a stall shows in all puts that it delays. */
  private Histogram timePuts(BalsaClient client, long endNanos) {
    Histogram nanos = new ConcurrentHistogram(3);
    List<Reply<?>> replies = new ArrayList<>();
    long intervalNanos = TimeUnit.SECONDS.toNanos(1) / rate;
    for (long next = System.nanoTime(); next - endNanos < 0; next += intervalNanos) {
      long dueNanos = next;
      while (System.nanoTime() - dueNanos < 0) {
        LockSupport.parkNanos(dueNanos - System.nanoTime());
      }
      Reply<?> put = client.kv().put("timed/" + replies.size() % 1_000, "1");
      var unused = put.thenRun(() -> nanos.recordValue(System.nanoTime() - dueNanos));
      replies.add(put);
    }
    replies.forEach(Reply::await);
    return nanos;
  }

  private static String row(String name, Histogram nanos) {
    return String.format(
        Locale.ROOT,
        "%-9s%8.2f%8.2f%8.2f%8.2f",
        name,
        nanos.getValueAtPercentile(50) / 1e6,
        nanos.getValueAtPercentile(99) / 1e6,
        nanos.getValueAtPercentile(99.9) / 1e6,
        nanos.getMaxValue() / 1e6);
  }
}

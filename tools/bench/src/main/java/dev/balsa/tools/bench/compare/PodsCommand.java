package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code bench pods}. */
@Command(
    name = "pods",
    description =
        "Writes as a large Kubernetes cluster does: pods of 9.5 KB and node leases by"
            + " compare-and-swap, one watcher with previous values, and regular compactions."
            + " Reports the cost of a write, and with --faults how members catch up.",
    footer = {
      "",
      "Examples:",
      "  bench pods; bench pods --server 'etcd --quota-backend-bytes=-1'",
      "  bench pods --members 3 --rate 500 --faults away,replace,backup,kill_leader"
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Every fault passed, no write was lost, and the hashes are equal.",
      "1:Otherwise."
    })
public final class PodsCommand implements Callable<Integer> {

  private static final int MAX_CALM_SECONDS = 60;
  private static final int NODES = 5_000;
  private static final int LEASE_BYTES = 400;
  private static final double MEBIBYTE = 1 << 20;

  @Spec private CommandSpec spec;

  @Option(
      names = "--server",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa} --quota-backend-bytes=-1",
      description = "The server (default: Balsa without a quota).")
  private String command;

  @Option(names = "--members", paramLabel = "N", description = "Cluster size (default: 1).")
  private int members = 1;

  @Option(names = "--pods", paramLabel = "N", description = "Pods (default: ${DEFAULT-VALUE}).")
  private int pods = 100_000;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Pod updates a second, beside half as many node leases; 0 for as many pods as the"
              + " server takes (default: ${DEFAULT-VALUE}).")
  private int rate = 1_000;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Least duration; the faults may take longer (default: ${DEFAULT-VALUE}).")
  private int seconds = 100;

  @Option(
      names = "--compact",
      paramLabel = "S",
      description = "Seconds between compactions (default: ${DEFAULT-VALUE}).")
  private int compactSeconds = 30;

  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      description = "One after another, with three or more members: ${COMPLETION-CANDIDATES}.")
  private List<PodFaults.Kind> faults = new ArrayList<>();

  @Option(
      names = "--away",
      paramLabel = "S",
      description = "How long a member is away (default: ${DEFAULT-VALUE}).")
  private int awaySeconds = 20;

  @Mixin private DataPlace disk;

  private volatile boolean stops;
  private boolean faultFailed;

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    if (pods < 1 || rate < 0 || seconds < 1 || compactSeconds < 1) {
      throw new ParameterException(spec.commandLine(), "the numbers must be positive");
    } else if (!faults.isEmpty() && members < 3) {
      throw new ParameterException(spec.commandLine(), "--faults needs --members 3 or more");
    }
    report("%s, members: %d", ComparedServer.of(command).version(), members);
    try (ScratchDirectory data = disk.fresh();
        ServerGroup server = new ServerGroup(command, members, data.path())) {
      server.start();
      try (BalsaClient client = BalsaClient.connect(server.endpoints().toArray(String[]::new))) {
        PodText text = new PodText();
        ObjectWriter podWriter = new ObjectWriter(client, "/registry/pods/", pods, text::of);
        ObjectWriter leaseWriter =
            new ObjectWriter(
                client,
                "/registry/leases/",
                Math.min(pods, NODES),
                (node, version) -> Arrays.copyOf(text.of(node, version), LEASE_BYTES));
        long start = System.nanoTime();
        podWriter.fill();
        leaseWriter.fill();
        report("%,d pods written in %.0f s", pods, (System.nanoTime() - start) / 1e9);
        run(server, client, podWriter, leaseWriter);
        if (faults.isEmpty()) {
          list(server, podWriter);
        }
        long lost = podWriter.countLost() + leaseWriter.countLost();
        boolean equal = haveEqualHashes(server, client);
        report("lost writes: %d; the hashes %s", lost, equal ? "are equal" : "DIFFER");
        return lost == 0 && equal && !faultFailed ? 0 : 1;
      }
    }
  }

  private void run(ServerGroup server, BalsaClient client, ObjectWriter pods, ObjectWriter leases)
      throws IOException, InterruptedException, ExecutionException {
    AtomicLong events = new AtomicLong();
    ScheduledExecutorService threads = Executors.newScheduledThreadPool(3);
    long term = term(server, client);
    ProcessUsage before = ProcessUsage.now(server.pids());
    long writtenBefore = ProcessUsage.writtenBytes(server.pids());
    long start = System.nanoTime();
    Watch all = Watch.prefix("/registry/").withPrevious();
    try (Watcher watcher = client.watches().listen(all, b -> events.addAndGet(b.events().size()))) {
      watcher.started().await();
      List<Future<?>> writers =
          List.of(
              threads.submit(() -> pods.run(rate, () -> stops)),
              threads.submit(() -> leases.run(rate == 0 ? 500 : rate / 2.0, () -> stops)));
      AtomicLong previous = new AtomicLong(revision(client));
      var unused =
          threads.scheduleAtFixedRate(
              () -> compact(server, client, previous),
              compactSeconds,
              compactSeconds,
              TimeUnit.SECONDS);
      for (PodFaults.Kind fault : faults) {
        TimeUnit.SECONDS.sleep(Math.min(MAX_CALM_SECONDS, seconds / (faults.size() + 1L) / 2));
        try {
          new PodFaults(server, line -> report("%s", line)).run(fault, awaySeconds);
        } catch (BalsaException e) { // the checks at the end are still worth having
          report("%s FAILED: %s", fault, e.getMessage());
          faultFailed = true;
        }
      }
      TimeUnit.NANOSECONDS.sleep(start + TimeUnit.SECONDS.toNanos(seconds) - System.nanoTime());
      stops = true;
      double took = (System.nanoTime() - start) / 1e9;
      for (Future<?> writer : writers) {
        writer.get();
      }
      Histogram micros = pods.latencies().copy();
      micros.add(leases.latencies());
      long writes = micros.getTotalCount();
      report(
          "%,.0f writes a second for %.0f s%s, p99 %.0f ms; %,d events; elections: %d",
          writes / took,
          took,
          rate == 0
              ? ""
              : " (%d %% of those due)".formatted(Math.round(100 * writes / took / (1.5 * rate))),
          micros.getValueAtPercentile(99) / 1e3,
          events.get(),
          term(server, client) - term);
      if (faults.isEmpty()) { // a killed process takes its counters with it
        report(
            "for each write: %.0f us of CPU time, %.1f KiB written to disk",
            1e6 * ProcessUsage.now(server.pids()).since(before).serverCpuSeconds() / writes,
            (ProcessUsage.writtenBytes(server.pids()) - writtenBefore) / 1024.0 / writes);
      }
    } finally {
      stops = true;
      threads.shutdownNow();
    }
  }

  private void list(ServerGroup server, ObjectWriter pods)
      throws IOException, InterruptedException {
    IdleWait.await(server.pids());
    ProcessUsage before = ProcessUsage.now(server.pids());
    int pages = pods.list();
    double cpuSeconds = ProcessUsage.now(server.pids()).since(before).serverCpuSeconds();
    report(
        "a first list of %d pods: %.1f ms of CPU time",
        ObjectWriter.PAGE, 1e3 * cpuSeconds / pages);
  }

  /** Compacts what is one interval old, and reports the sizes. */
  private void compact(ServerGroup server, BalsaClient client, AtomicLong previous) {
    try {
      client.kv().compact(previous.getAndSet(revision(client))).await();
      long stored = client.maintenance().status(server.endpoints().get(0)).await().dbSizeBytes();
      List<Long> running =
          server.pids().stream().filter(pid -> ProcessHandle.of(pid).isPresent()).toList();
      long memory = ProcessUsage.anonymousBytes(running) / Math.max(1, running.size());
      report(
          "  store %,.0f MiB, memory of a member %,.0f MiB", stored / MEBIBYTE, memory / MEBIBYTE);
    } catch (BalsaException | IOException e) {
      report("  no sizes: %s", e.getMessage());
    }
  }

  private static long revision(BalsaClient client) {
    return client.kv().get(Get.key("revision")).await().header().revision();
  }

  private static long term(ServerGroup server, BalsaClient client) {
    return client.maintenance().status(server.endpoints().get(0)).await().raftTerm();
  }

  private boolean haveEqualHashes(ServerGroup server, BalsaClient client) {
    long revision = revision(client);
    List<CompletableFuture<Integer>> hashes = new ArrayList<>();
    for (String endpoint : members == 1 ? List.<String>of() : server.endpoints()) {
      hashes.add(CompletableFuture.supplyAsync(() -> hash(endpoint, revision)));
    }
    return hashes.stream().map(CompletableFuture::join).distinct().count() <= 1;
  }

  private static int hash(String endpoint, long revision) {
    try (BalsaClient one =
        BalsaClient.builder().endpoints(endpoint).requestTimeout(Duration.ofHours(1)).build()) {
      revision(one); // waits until this member is current
      return one.maintenance().hash(endpoint, revision).await().hash();
    }
  }

  private synchronized void report(String format, Object... values) {
    spec.commandLine().getOut().println(String.format(Locale.ROOT, format, values));
    spec.commandLine().getOut().flush();
  }
}

package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadProgress;
import dev.balsa.tools.bench.load.LoadRun;
import dev.balsa.tools.bench.load.ProcessUsage;
import dev.balsa.tools.bench.load.WatchPlan;
import dev.balsa.tools.bench.load.WatchRun;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Puts at a fixed rate on the leader of a cluster, and readers and watchers on some of its members.
 *
 * @param puts puts per second; a tenth of them go to the watched keys
 * @param watchers number of watchers, each of its own key
 * @param warmup seconds of load before the measured ones
 */
record ReaderLoad(double puts, long watchers, double seconds, double warmup) {

  private static final int CONNECTIONS = 4;
  private static final int IN_FLIGHT = 400;
  private static final long READ_BURST_NANOS = 2_000_000;
  private static final int WATCHERS_PER_STREAM = 1_000;
  private static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 256;
  private static final double WATCHED_SHARE = 0.1;

  /** Watched puts continue until all other loads have ended. */
  private static final double LONGER = 0.3;

  private static final String SENT = "etcd_network_peer_sent_bytes_total";

  /**
   * What runs beside the puts.
   *
   * @param cluster the cluster with the readers and watchers; null for none
   * @param at its members that serve them
   * @param reads reads of single keys per second
   */
  record Readers(ServerGroup cluster, List<String> at, double reads, boolean linearizable) {

    static final Readers NONE = new Readers(null, List.of(), 0, false);
  }

  /**
   * What one phase measured.
   *
   * @param voterMicros CPU time of all voters per put, in microseconds
   * @param observerCpu that of all observers of the cluster with the readers, in milliseconds per
   *     second
   * @param sentBytes bytes that the leader sent to other members, per put
   */
  record Figures(
      double voterMicros,
      double observerCpu,
      double putP50,
      double putP99,
      double sentBytes,
      double reads,
      double failed) {}

  /** Writes the keys that are read. */
  void fill(ServerGroup servers) throws IOException, InterruptedException {
    LoadRun.run(
        "fill", load("read/", KEYS, 0).once(servers.endpoints(), List.of()), CallMaker::puts);
  }

  /**
   * Measures one phase. The servers get the same puts in all phases; if the readers are in another
   * cluster, their watchers get puts of their own there.
   */
  @SuppressWarnings("ReferenceEquality")
  Figures measure(ServerGroup servers, Readers readers) throws IOException, InterruptedException {
    String leader = servers.endpoints().get(0);
    List<Long> observerPids =
        (readers.cluster() == null ? servers : readers.cluster()).observerPids();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      Future<LoadFigures> watch =
          readers.cluster() == null
              ? null
              : watch(threads, readers.cluster().endpoints().get(0), readers.at());
      Future<LoadFigures> watched =
          readers.cluster() == servers
              ? watch
              : run(threads, "watched", plan("watched/", watchers, WATCHED_SHARE * puts, leader));
      Future<LoadFigures> written =
          run(threads, "put", plan("written/", KEYS, (1 - WATCHED_SHARE) * puts, leader));
      Future<LoadFigures> read =
          readers.cluster() == null ? null : threads.submit(() -> read(readers));
      Thread.sleep((long) (1_000 * warmup));
      ProcessUsage voters = ProcessUsage.now(servers.voterPids());
      ProcessUsage observers = ProcessUsage.now(observerPids);
      double sent = sentBytes(leader);
      Thread.sleep((long) (1_000 * seconds));
      double voterCpu = ProcessUsage.now(servers.voterPids()).since(voters).serverCpuSeconds();
      double observerCpu =
          observerPids.isEmpty()
              ? 0
              : ProcessUsage.now(observerPids).since(observers).serverCpuSeconds();
      double sentSince = sentBytes(leader) - sent;
      LoadFigures put = written.get();
      double allPuts = seconds * (put.perSecond() + watched.get().perSecond());
      return new Figures(
          voterCpu * 1e6 / allPuts,
          observerCpu * 1e3 / seconds,
          put.millisAt(50),
          put.millisAt(99),
          sentSince / allPuts,
          read == null ? 0 : read.get().perSecond(),
          put.failed()
              + watched.get().failed()
              + failed(read)
              + (watch == watched ? 0 : failed(watch)));
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e);
    } finally {
      threads.shutdownNow();
    }
  }

  private static double failed(Future<LoadFigures> load)
      throws ExecutionException, InterruptedException {
    return load == null ? 0 : load.get().failed();
  }

  private static Future<LoadFigures> run(ExecutorService threads, String name, LoadPlan plan) {
    return threads.submit(() -> LoadRun.run(name, plan, CallMaker::puts));
  }

  private LoadFigures read(Readers readers) throws IOException, InterruptedException {
    LoadPlan plan =
        load("read/", KEYS, readers.reads()).during(seconds, warmup, readers.at(), List.of());
    CallMaker maker = CallMaker.reads(plan, 1, !readers.linearizable());
    return LoadRun.run("get", plan, maker, READ_BURST_NANOS, LoadProgress.SILENT);
  }

  /**
   * Starts the watchers, and returns when all are there; their puts go over the last connection,
   * which is one to the leader.
   */
  private Future<LoadFigures> watch(ExecutorService threads, String leader, List<String> at)
      throws ExecutionException, InterruptedException {
    List<String> endpoints = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      endpoints.add(at.get(i % at.size()));
    }
    endpoints.add(leader);
    int streams = (int) Math.max(CONNECTIONS, watchers / WATCHERS_PER_STREAM);
    LoadPlan plan =
        load("watched/", watchers, WATCHED_SHARE * puts)
            .during(warmup + seconds + LONGER, LONGER, endpoints, List.of());
    CompletableFuture<Object> created = new CompletableFuture<>();
    Future<LoadFigures> events =
        threads.submit(
            () -> {
              try {
                return WatchRun.run(
                        "event",
                        plan,
                        new WatchPlan(watchers, streams, true, 1),
                        (phase, secondsLeft, perSecond) -> created.complete(phase))
                    .events();
              } finally {
                created.complete("failed");
              }
            });
    var unused = created.get();
    return events;
  }

  private LoadPlan plan(String prefix, long keys, double rate, String endpoint) {
    return load(prefix, keys, rate).during(seconds, warmup, List.of(endpoint), List.of());
  }

  private static ServerLoad load(String prefix, long keys, double rate) {
    return new ServerLoad(CONNECTIONS, IN_FLIGHT, rate, prefix, keys, VALUE_BYTES);
  }

  private static double sentBytes(String endpoint) throws IOException {
    try (InputStream page = URI.create("http://" + endpoint + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(SENT))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
          .sum();
    }
  }
}

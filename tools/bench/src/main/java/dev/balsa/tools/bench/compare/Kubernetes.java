package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadProgress;
import dev.balsa.tools.bench.load.LoadRun;
import dev.balsa.tools.bench.load.ProcessUsage;
import dev.balsa.tools.bench.load.WatchPlan;
import dev.balsa.tools.bench.load.WatchRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * The load of a large Kubernetes cluster's API servers, all at once and at a fixed rate: updates of
 * objects of 1 to 30 KB; lists of them in pages of 500, of the current state, as a stream and at an
 * old revision; 5,000 nodes that renew their leases, which are keys, every ten seconds; watchers
 * that start at a recent revision; and a compaction.
 */
record Kubernetes(Size size, ServerGroup server, double seconds, double warmup) {
  static final Size LARGE = new Size(20_000, 5_000);

  private static final int[] OBJECT_BYTES = {1_000, 30_000, 2_000, 1_500, 8_000, 3_000, 4_000};
  private static final int PAGE = 500;
  private static final int LEASE_BYTES = 400;
  private static final int RENEWAL_SECONDS = 10;
  private static final double CHANGES_PER_SECOND = 50;
  private static final double PAGES_PER_SECOND = 5;
  private static final double EVENT_PUTS_PER_SECOND = 20;
  private static final int WATCHERS = 100;
  private static final double MEBIBYTE = 1 << 20;
  private static final int P99 = 99;

  /**
   * The size of a Kubernetes cluster.
   *
   * @param nodes number of nodes that renew their leases
   */
  record Size(int objects, int nodes) {}

  /**
   * @param observer the program of an observer that gets all requests; empty for none
   */
  static List<ServerTurn.Reading> measure(
      Size size, String command, String observer, Path directory, double seconds, double warmup)
      throws IOException, InterruptedException {
    int observers = observer.isEmpty() ? 0 : 1;
    try (ServerGroup server = new ServerGroup(command, 1, observer, observers, directory)) {
      server.start();
      List<ServerTurn.Reading> readings = new Kubernetes(size, server, seconds, warmup).run();
      server.stop();
      return readings;
    }
  }

  private List<ServerTurn.Reading> run() throws IOException, InterruptedException {
    LoadPlan fill = workload("objects/", size.objects(), 0, 100).once(endpoints(), List.of());
    LoadRun.run("fill", fill, plan -> CallMaker.randomPuts(OBJECT_BYTES));
    ExecutorService threads = Executors.newCachedThreadPool();
    try (BalsaClient client = BalsaClient.connect(endpoints().get(0))) {
      long revision =
          client.kv().get(Get.prefix("objects/").countOnly()).await().header().revision();
      List<Future<LoadFigures>> loads = new ArrayList<>();
      for (Callable<LoadFigures> load : loads(revision)) {
        loads.add(threads.submit(load));
      }
      Thread.sleep((long) (1_000 * warmup));
      ProcessUsage before = ProcessUsage.now(server.pids());
      Thread.sleep((long) (500 * seconds));
      client.kv().compact(revision).await();
      Thread.sleep((long) (500 * seconds));
      ProcessUsage used = ProcessUsage.now(server.pids()).since(before);
      long anonymous = ProcessUsage.anonymousBytes(server.pids());
      return readings(loads, used, anonymous);
    } finally {
      threads.shutdownNow();
    }
  }

  private List<String> endpoints() {
    return server.observers().isEmpty() ? server.endpoints() : server.observers();
  }

  private List<Callable<LoadFigures>> loads(long revision) {
    double renewals = (double) size.nodes() / RENEWAL_SECONDS;
    return List.of(
        load("page of 500 objects", 10, PAGES_PER_SECOND, plan -> CallMaker.pages(plan, PAGE)),
        load("the same as a stream", 10, PAGES_PER_SECOND, plan -> CallMaker.streams(plan, PAGE)),
        load(
            "page at an older revision",
            10,
            PAGES_PER_SECOND,
            plan -> CallMaker.pagesAt(plan, PAGE, revision)),
        load(
            "change of an object", 50, CHANGES_PER_SECOND, p -> CallMaker.randomPuts(OBJECT_BYTES)),
        () ->
            LoadRun.run(
                "renewal of a node's lease",
                plan("leases/", size.nodes(), renewals, size.nodes()),
                CallMaker::updates),
        () ->
            WatchRun.run(
                    "event, its age",
                    plan("events/", 1_000, EVENT_PUTS_PER_SECOND, 50),
                    new WatchPlan(WATCHERS, 10, false, 1, revision),
                    LoadProgress.SILENT)
                .events());
  }

  private Callable<LoadFigures> load(
      String name, int inFlight, double rate, Function<LoadPlan, CallMaker> maker) {
    LoadPlan plan = plan("objects/", size.objects(), rate, inFlight);
    return () -> LoadRun.run(name, plan, maker);
  }

  private LoadPlan plan(String prefix, long keys, double rate, int inFlight) {
    return workload(prefix, keys, rate, inFlight).during(seconds, warmup, endpoints(), List.of());
  }

  private static ServerLoad workload(String prefix, long keys, double rate, int inFlight) {
    int valueBytes = prefix.equals("objects/") ? OBJECT_BYTES[0] : LEASE_BYTES;
    return new ServerLoad(Math.max(5, inFlight / 100), inFlight, rate, prefix, keys, valueBytes);
  }

  private List<ServerTurn.Reading> readings(
      List<Future<LoadFigures>> loads, ProcessUsage used, long anonymousBytes)
      throws IOException, InterruptedException {
    List<ServerTurn.Reading> readings = new ArrayList<>();
    double operations = 0;
    double failed = 0;
    for (Future<LoadFigures> load : loads) {
      try {
        LoadFigures done = load.get();
        operations += done.perSecond();
        failed += done.failed();
        // etcd before 3.7 does not support streamed ranges.
        double p99 = done.operations() == 0 ? Double.NaN : done.millisAt(P99);
        readings.add(new ServerTurn.Reading("Kubernetes: " + done.name(), "p99 ms", p99));
      } catch (ExecutionException e) {
        throw new IOException(e.getCause().getMessage(), e);
      }
    }
    readings.add(new ServerTurn.Reading("what failed of them", "requests", failed));
    double cpu = 1_000 * used.serverCpuSeconds() / seconds;
    readings.add(new ServerTurn.Reading("all of them, answers and events", "/s", operations));
    readings.add(new ServerTurn.Reading("their processor time", "ms a second", cpu));
    double memory = used.serverResidentBytes() / MEBIBYTE;
    readings.add(new ServerTurn.Reading("resident memory under them", "MiB", memory));
    readings.add(new ServerTurn.Reading("of it not from files", "MiB", anonymousBytes / MEBIBYTE));
    return readings;
  }
}

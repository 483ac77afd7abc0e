package dev.balsa.comparison.stores;

import dev.balsa.comparison.process.InstanceProcess;
import dev.balsa.comparison.process.ThreeInstances;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Measures one store on a new cluster of three processes. */
final class StoreTrial implements AutoCloseable {

  /**
   * A column of the table.
   *
   * @param system the first argument of {@link StoreInstance}
   * @param libraries the directory with its jars
   */
  record Column(String title, String system, Path libraries) {}

  private interface Load {
    void run() throws IOException;
  }

  private static final int IN_FLIGHT = 256;
  private static final int ROUNDS_IN_A_MINUTE = 6;
  private static final long SAMPLE_MILLIS = 5_000;

  /** Enough samples for several flushes, collections and compactions, which decide the p99. */
  private static final int WARM_PUT_SAMPLES = 5;

  /** The share of one core that the compilers of all instances may take when they count as idle. */
  private static final double IDLE_COMPILERS = 0.1;

  /** A store rests after its turn once its instances take less than this share of one core. */
  private static final double RESTING_CORES = 0.5;

  private static final double REST_CHECK_SECONDS = 0.1;
  private static final int MAX_REST_CHECKS = 100;

  private final Column column;
  private final List<String> options;
  private final Path work;
  private final ThreeInstances instances = new ThreeInstances();
  private final Map<StoreRow, Double> results = new EnumMap<>(StoreRow.class);

  /** How many requests of all turns took at least each number of milliseconds. */
  private final Map<Integer, Double> turnRequests = new HashMap<>();

  private double turnSeconds;
  private int compactions;

  StoreTrial(Column column, List<String> options, Path work) {
    this.column = column;
    this.options = options;
    this.work = work;
  }

  /** Measures the rows up to {@link StoreRow#LAMBDAS}. */
  void measureStart() throws IOException {
    List<String> program = new ArrayList<>(options);
    program.addAll(
        List.of(
            "-Xlog:class+load:file=" + work.resolve("classes-%p.log") + ":none:filecount=0",
            "-XX:-UseDynamicNumberOfCompilerThreads", // a thread's CPU time ends with it
            StoreInstance.class.getName(),
            column.system()));
    results.put(StoreRow.START, instances.start(column.libraries(), program, work));
    results.put(StoreRow.START_CPU, instances.sum(InstanceProcess::cpuSeconds));
    results.put(StoreRow.CLASSES, instances.sum(each -> classes(each, "")) / 3);
    results.put(StoreRow.LAMBDAS, instances.sum(each -> classes(each, "$$Lambda")) / 3);
  }

  private long classes(InstanceProcess instance, String part) throws IOException {
    return Files.readAllLines(work.resolve("classes-" + instance.pid() + ".log")).stream()
        .filter(line -> line.split(" ", 2)[0].contains(part))
        .count();
  }

  /**
   * Measures all rows but those of the map, which {@link #takeTurn} adds.
   *
   * @param warmUp the limit of the wait for the compilers
   */
  void measureAlone(Duration warmUp) throws IOException {
    measureStart();
    results.put(StoreRow.FIRST_PUTS, instances.askAll("latency 20", 10_000) / 3e6);
    for (int round = 0; round < ROUNDS_IN_A_MINUTE; round++) {
      mixedLoad();
    }
    results.put(StoreRow.MINUTE_PUT, putMillis(SAMPLE_MILLIS));
    results.put(StoreRow.MINUTE_PUTS, rate("put", SAMPLE_MILLIS));
    results.put(StoreRow.MINUTE_P99, p99Millis());
    results.put(StoreRow.COMPILER, awaitIdleCompilers(warmUp, this::mixedLoad));
    results.put(StoreRow.WARM_PUT, putMillis(SAMPLE_MILLIS));
    for (int i = 0; i < WARM_PUT_SAMPLES; i++) {
      addToMean(StoreRow.WARM_PUTS, rate("put", SAMPLE_MILLIS));
      addToMean(StoreRow.WARM_P99, p99Millis());
    }
    results.put(StoreRow.WARM_GETS, rate("get", SAMPLE_MILLIS));
    awaitRest();
  }

  /** Starts the store, and warms up only what {@link #takeTurn} needs. */
  void warmUpMap(Duration limit) throws IOException {
    measureStart();
    results.clear();
    awaitIdleCompilers(limit, () -> rate("shared", SAMPLE_MILLIS));
    awaitRest();
  }

  /** Puts through a map for a few seconds, and updates the rows of the map. */
  void takeTurn() throws IOException {
    long compacted = compactRevision();
    long startNanos = System.nanoTime();
    instances.askAll("shared " + IN_FLIGHT, SAMPLE_MILLIS);
    turnSeconds += secondsSince(startNanos);
    double count = requestsOfAtLeast(0);
    for (int millis = 0; count > 0; count = requestsOfAtLeast(++millis)) {
      turnRequests.merge(millis, count, Double::sum);
    }
    turnSeconds += awaitRest() / Runtime.getRuntime().availableProcessors();
    double all = turnRequests.getOrDefault(0, 0.0);
    results.put(StoreRow.WARM_SHARED, all / turnSeconds);
    results.put(
        StoreRow.WARM_SHARED_P99,
        (double) turnRequests.values().stream().filter(slower -> slower > all / 100).count());
    compactions += compactRevision() > compacted ? 1 : 0;
  }

  /** Waits so that the next store has the CPU to itself, and returns the CPU seconds meanwhile. */
  private double awaitRest() throws IOException {
    double seconds = 0;
    for (int check = 0; check < MAX_REST_CHECKS; check++) {
      double before = instances.sum(InstanceProcess::cpuSeconds);
      LockSupport.parkNanos((long) (REST_CHECK_SECONDS * 1e9));
      double busy = instances.sum(InstanceProcess::cpuSeconds) - before;
      if (busy < RESTING_CORES * REST_CHECK_SECONDS) {
        break;
      }
      seconds += busy;
    }
    return seconds;
  }

  private long compactRevision() throws IOException {
    return instances.leaderLast().get(2).ask("compacted");
  }

  /** Whether the turns have included enough compactions, or the store needs none. */
  boolean hasCompacted(int times) {
    return compactions >= times || !column.system().equals(StoreInstance.BALSA);
  }

  /** The compactions during the turns; at most one counts for each. */
  int compactions() {
    return compactions;
  }

  Map<StoreRow, Double> results() {
    return results;
  }

  private void addToMean(StoreRow row, double sample) {
    results.merge(row, sample / WARM_PUT_SAMPLES, Double::sum);
  }

  /** Takes ten seconds. */
  private void mixedLoad() throws IOException {
    instances.askAll("latency 0", 4_000);
    rate("put", 2_000);
    rate("shared", 1_000);
    rate("get", 3_000);
  }

  /** Returns their CPU time since the start. */
  private double awaitIdleCompilers(Duration limit, Load load) throws IOException {
    long startNanos = System.nanoTime();
    double seconds = instances.sum(InstanceProcess::compilerSeconds);
    double cores;
    do {
      long roundNanos = System.nanoTime();
      double before = seconds;
      load.run();
      seconds = instances.sum(InstanceProcess::compilerSeconds);
      cores = (seconds - before) / secondsSince(roundNanos);
    } while (cores > IDLE_COMPILERS && secondsSince(startNanos) < limit.toSeconds());
    System.err.printf(
        Locale.ROOT,
        "%s: after another %.0f s, the compilers %s: they ran %.0f %% of the time%n",
        column.title(),
        secondsSince(startNanos),
        cores > IDLE_COMPILERS ? "are STILL BUSY" : "are idle",
        100 * cores);
    return seconds;
  }

  private double putMillis(long millis) throws IOException {
    InstanceProcess follower = instances.leaderLast().get(0);
    follower.send("latency 0 " + millis);
    return follower.answer(millis) / 1e6;
  }

  private double rate(String request, long millis) throws IOException {
    long startNanos = System.nanoTime();
    return instances.askAll(request + " " + IN_FLIGHT, millis) / secondsSince(startNanos);
  }

  /** The p99 of the last load over all instances, rounded up. */
  private double p99Millis() throws IOException {
    double slowest = requestsOfAtLeast(0) / 100;
    int millis = 1;
    while (requestsOfAtLeast(millis) > slowest) {
      millis++;
    }
    return millis;
  }

  private double requestsOfAtLeast(int millis) throws IOException {
    return instances.sum(each -> each.ask("at-least " + millis));
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  @Override
  public void close() {
    instances.close();
  }
}

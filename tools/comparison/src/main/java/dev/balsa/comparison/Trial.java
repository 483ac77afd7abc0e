package dev.balsa.comparison;

import dev.balsa.comparison.process.InstanceProcess;
import dev.balsa.comparison.process.ThreeInstances;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Measures one system on a new cluster of three processes. */
final class Trial implements AutoCloseable {

  /** Too few for the JVM to compile much, as in an application that rarely takes a lock. */
  private static final int FIRST_LOCKS = 100;

  /** The threads of the two followers and of the leader. */
  private static final List<Integer> THREADS = List.of(3, 3, 2);

  /** The warm rows are measured in turn so often, and their medians reported. */
  private static final int ROUNDS = 3;

  private static final Set<Row> WARM =
      EnumSet.complementOf(
          EnumSet.of(Row.FIRST, Row.UPDATE_SHARE, Row.CROWD_SHARE, Row.START, Row.KILL));

  private static final Set<Row> UPDATES =
      EnumSet.of(Row.UPDATE, Row.CROWD, Row.SPREAD, Row.STM, Row.STM_SPREAD);

  /** The rows that come with another one. */
  private static final Map<Row, Row> SHARES =
      Map.of(Row.UPDATE, Row.UPDATE_SHARE, Row.CROWD, Row.CROWD_SHARE);

  /** The share of one core that the compilers of all instances may take when they count as idle. */
  private static final double IDLE_COMPILERS = 0.1;

  private static final long WARM_UP_ROUND_MILLIS = 10_000;

  private final Product product;
  private final Path work;
  private final ThreeInstances instances = new ThreeInstances();
  private long increments;
  private long updates;

  /** Of the operations of the last load, in percent. */
  private double smallestShare;

  Trial(Product product, Path work) {
    this.product = product;
    this.work = work;
  }

  /**
   * @param warmUp the limit of the warm-up
   * @param duration of the measurement of each warm row
   */
  Map<Row, Double> measure(Set<Row> rows, Duration warmUp, Duration duration) throws IOException {
    Map<Row, Double> results = new EnumMap<>(Row.class);
    results.put(Row.START, start());
    if (rows.contains(Row.FIRST)) {
      results.put(
          Row.FIRST, instances.leaderLast().get(0).ask("first " + FIRST_LOCKS) / 1e6 / FIRST_LOCKS);
    }
    List<Row> warm = WARM.stream().filter(rows::contains).toList();
    boolean updatesRecords = warm.stream().anyMatch(UPDATES::contains);
    if (updatesRecords) {
      instances.leaderLast().get(2).ask("prepare");
      instances.askAll("write 1", 0); // ZooKeeper's reads are local, and current after a write
    }
    if (!warmUp.isZero() && !warm.isEmpty()) {
      warmUp(warm, warmUp);
    }
    results.putAll(medians(warm, duration));
    if (rows.contains(Row.INCREMENTS)
        && instances.leaderLast().get(0).ask("counter") != increments) {
      throw new IOException("the counter differs from the " + increments + " increments");
    }
    if (updatesRecords && instances.leaderLast().get(2).ask("total") != updates) {
      throw new IOException("the records differ from the " + updates + " updates");
    }
    if (rows.contains(Row.KILL)) {
      results.put(Row.KILL, killHolder());
    }
    results.keySet().removeIf(row -> !rows.contains(row) && !SHARES.containsValue(row));
    return results;
  }

  /** Runs the loads in turn until the JVMs have compiled their code. */
  private void warmUp(List<Row> rows, Duration limit) throws IOException {
    long startNanos = System.nanoTime();
    double cores;
    do {
      long roundNanos = System.nanoTime();
      double before = compilerMillis();
      for (Row row : rows) {
        sample(row, WARM_UP_ROUND_MILLIS / rows.size());
      }
      cores = (compilerMillis() - before) / 1e3 / secondsSince(roundNanos);
    } while (cores > IDLE_COMPILERS && secondsSince(startNanos) < limit.toSeconds());
    System.err.printf(
        Locale.ROOT,
        "%s: after a warm-up of %.0f s, the compilers %s: they ran %.0f %% of the time%n",
        product,
        secondsSince(startNanos),
        cores > IDLE_COMPILERS ? "are STILL BUSY" : "are idle",
        100 * cores);
  }

  private double compilerMillis() throws IOException {
    return instances.sum(each -> each.ask("compiled"));
  }

  private double start() throws IOException {
    String libraries =
        System.getProperty(product == Product.BALSA ? "libraries.balsa" : "libraries.others");
    return instances.start(
        Path.of(libraries), List.of(Instance.class.getName(), product.name()), work);
  }

  private Map<Row, Double> medians(List<Row> rows, Duration duration) throws IOException {
    Map<Row, List<Double>> samples = new EnumMap<>(Row.class);
    for (int round = 0; round < ROUNDS; round++) {
      for (Row row : rows) {
        double sample = sample(row, duration.toMillis() / ROUNDS);
        samples.computeIfAbsent(row, any -> new ArrayList<>()).add(sample);
        if (SHARES.containsKey(row)) {
          samples.computeIfAbsent(SHARES.get(row), any -> new ArrayList<>()).add(smallestShare);
        }
      }
    }
    Map<Row, Double> medians = new EnumMap<>(Row.class);
    samples.forEach((row, all) -> medians.put(row, all.stream().sorted().toList().get(ROUNDS / 2)));
    return medians;
  }

  private double sample(Row row, long millis) throws IOException {
    return switch (row) {
      case WRITE -> 1_000 / rate("write", List.of(1), millis);
      case LOCK -> 1_000 / rate("lock", List.of(1), millis);
      case HANDOVERS -> rate("lock", THREADS, millis);
      case INCREMENTS -> rate("increment", THREADS, millis);
      case DISTINCT -> rate("distinct", List.of(20, 20, 20), millis);
      case UPDATE, SPREAD, STM, STM_SPREAD -> rate(row.name(), List.of(8, 8, 8), millis);
      case CROWD -> rate(row.name(), List.of(64, 64, 64), millis);
      case CREATE -> creations(millis);
      case FIRST, UPDATE_SHARE, CROWD_SHARE, START, KILL ->
          throw new IllegalArgumentException("not a warm row: " + row);
    };
  }

  private double creations(long millis) throws IOException {
    double rate = rate(Row.CREATE.name(), List.of(8, 8, 8), millis);
    instances.sum(each -> each.ask("remove"));
    return rate;
  }

  /** Returns the operations a second with so many threads in each instance, followers first. */
  private double rate(String operation, List<Integer> threads, long millis) throws IOException {
    List<InstanceProcess> loaded = instances.leaderLast().subList(0, threads.size());
    long startNanos = System.nanoTime();
    for (int i = 0; i < loaded.size(); i++) {
      loaded.get(i).send(operation + " " + threads.get(i) + " " + millis);
    }
    long count = 0;
    long fewest = Long.MAX_VALUE;
    for (InstanceProcess each : loaded) {
      long own = each.answer(millis);
      count += own;
      fewest = Math.min(fewest, own);
    }
    smallestShare = 100.0 * fewest / count;
    updates += UPDATES.stream().anyMatch(row -> row.name().equals(operation)) ? count : 0;
    increments += operation.equals("increment") ? count : 0;
    return count / secondsSince(startNanos);
  }

  /** A follower asks for the lock at the moment when its holder is killed. */
  private double killHolder() throws IOException {
    List<InstanceProcess> ordered = instances.leaderLast();
    ordered.get(2).ask("hold");
    ordered.get(0).send("hold");
    long startNanos = System.nanoTime();
    ordered.get(2).close();
    ordered.get(0).answer(0);
    return secondsSince(startNanos);
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  @Override
  public void close() {
    instances.close();
  }
}

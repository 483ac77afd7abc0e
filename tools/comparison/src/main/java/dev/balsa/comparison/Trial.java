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

  private final Column column;
  private final Path work;
  private final Set<Row> rows;
  private final List<Row> warm;
  private final ThreeInstances instances = new ThreeInstances();
  private final Map<Row, List<Double>> samples = new EnumMap<>(Row.class);
  private long increments;
  private long updates;

  /** Of the operations of the last load, in percent. */
  private double smallestShare;

  Trial(Column column, Path work, Set<Row> rows) {
    this.column = column;
    this.work = work;
    this.rows = rows;
    this.warm = WARM.stream().filter(rows::contains).toList();
  }

  Column column() {
    return column;
  }

  /**
   * Starts the cluster, measures it while it is cold, and warms it up.
   *
   * @param warmUp the limit of the warm-up
   */
  void begin(Duration warmUp) throws IOException {
    System.err.println("starting " + column.name());
    record(Row.START, start());
    if (rows.contains(Row.FIRST)) {
      record(
          Row.FIRST, instances.leaderLast().get(0).ask("first " + FIRST_LOCKS) / 1e6 / FIRST_LOCKS);
    }
    if (updatesRecords()) {
      instances.leaderLast().get(2).ask("prepare");
      instances.askAll("write 1", 0); // ZooKeeper's reads are local, and current after a write
    }
    if (!warmUp.isZero() && !warm.isEmpty()) {
      warmUp(warmUp);
    }
  }

  /** Measures each warm row once, for so long. */
  void round(Duration each) throws IOException {
    for (Row row : warm) {
      record(row, sample(row, each.toMillis()));
      if (SHARES.containsKey(row)) {
        record(SHARES.get(row), smallestShare);
      }
    }
  }

  /** Checks that no operation was lost or doubled, and returns the median of each row. */
  Map<Row, Double> finish() throws IOException {
    if (rows.contains(Row.INCREMENTS)
        && instances.leaderLast().get(0).ask("counter") != increments) {
      throw new IOException("the counter differs from the " + increments + " increments");
    }
    if (updatesRecords() && instances.leaderLast().get(2).ask("total") != updates) {
      throw new IOException("the records differ from the " + updates + " updates");
    }
    if (rows.contains(Row.KILL)) {
      record(Row.KILL, killHolder());
    }
    Map<Row, Double> medians = new EnumMap<>(Row.class);
    samples.forEach(
        (row, all) -> medians.put(row, all.stream().sorted().toList().get(all.size() / 2)));
    medians.keySet().removeIf(row -> !rows.contains(row) && !SHARES.containsValue(row));
    for (Row row : medians.keySet()) { // the spread tells how far a ratio can be trusted
      System.err.println(column.title() + ", " + row + ": " + samples.get(row));
    }
    return medians;
  }

  private boolean updatesRecords() {
    return warm.stream().anyMatch(UPDATES::contains);
  }

  private void record(Row row, double sample) {
    samples.computeIfAbsent(row, any -> new ArrayList<>()).add(sample);
  }

  /** Runs the loads in turn until the JVMs have compiled their code. */
  private void warmUp(Duration limit) throws IOException {
    long startNanos = System.nanoTime();
    double cores;
    do {
      long roundNanos = System.nanoTime();
      double before = compilerMillis();
      for (Row row : warm) {
        sample(row, WARM_UP_ROUND_MILLIS / warm.size());
      }
      cores = (compilerMillis() - before) / 1e3 / secondsSince(roundNanos);
    } while (cores > IDLE_COMPILERS && secondsSince(startNanos) < limit.toSeconds());
    System.err.printf(
        Locale.ROOT,
        "%s: after a warm-up of %.0f s, the compilers %s: they ran %.0f %% of the time%n",
        column.name(),
        secondsSince(startNanos),
        cores > IDLE_COMPILERS ? "are STILL BUSY" : "are idle",
        100 * cores);
  }

  private double compilerMillis() throws IOException {
    return instances.sum(each -> each.ask("compiled"));
  }

  private double start() throws IOException {
    return instances.start(
        column.libraries(), List.of(Instance.class.getName(), column.product().name()), work);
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

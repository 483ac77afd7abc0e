package dev.balsa.comparison.stores;

import dev.balsa.comparison.process.Checkout;
import dev.balsa.comparison.process.WorkDirectory;
import dev.balsa.comparison.stores.StoreTrial.Column;
import dev.balsa.comparison.table.RatioTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures the stores in turn, and prints a table in Markdown. */
public final class StoreComparison {

  private static final String USAGE =
      """
      usage: run stores [--earlier CHECKOUT] [--options OPTIONS] [--runs N] [--start-only | --map-only]
                        [--warmup SECONDS] [--compactions N] [--keep]
        --earlier      a built checkout of Balsa, for another column
        --options      for the JVMs of all stores, separated by spaces
        --runs         of each store, in turn; the table has the medians; default: 1
        --start-only   end with the first write
        --map-only     measure only the puts through a map
        --warmup       limit of the wait for idle compilers; default: 300
        --compactions  of Balsa's history during the puts through a map; default: 10
        --keep         keep the members' logs and data, and the lists of their classes
      Needs Linux. One run takes up to a quarter of an hour for each store.""";

  /** Ends a run whose heap is so large that the history is rarely compacted. */
  private static final int MAX_TURNS_PER_COMPACTION = 20;

  private final List<Column> columns = new ArrayList<>();
  private List<String> options = List.of();
  private int runs = 1;
  private boolean startOnly;
  private boolean mapOnly;
  private int compactions = 10;
  private Duration warmUp = Duration.ofSeconds(300);
  private boolean keep;

  private StoreComparison(List<String> arguments) {
    columns.add(new Column("Balsa", StoreInstance.BALSA, libraries("balsa")));
    columns.add(new Column("RheaKV", StoreInstance.RHEAKV, libraries("rheakv")));
    for (var words = arguments.iterator(); words.hasNext(); ) {
      String option = words.next();
      boolean hasValue =
          option.matches("--earlier|--options|--runs|--warmup|--compactions") && words.hasNext();
      String value = hasValue ? words.next() : "";
      switch (option) {
        case "--earlier" -> columns.add(earlier(Path.of(value)));
        case "--options" -> options = jvmOptions(value);
        case "--runs" -> runs = positive(option, value);
        case "--start-only" -> startOnly = true;
        case "--map-only" -> mapOnly = true;
        case "--compactions" -> compactions = positive(option, value);
        case "--warmup" -> warmUp = Duration.ofSeconds(positive(option, value));
        case "--keep" -> keep = true;
        default -> throw new IllegalArgumentException("unknown option " + option);
      }
    }
    if (startOnly && mapOnly) {
      throw new IllegalArgumentException("choose either --start-only or --map-only");
    }
  }

  private static Path libraries(String name) {
    return Path.of(System.getProperty("libraries." + name));
  }

  private static Column earlier(Path checkout) {
    Path libraries = Checkout.libraries(checkout);
    String name = checkout.toAbsolutePath().normalize().getFileName().toString();
    return new Column(name, StoreInstance.BALSA, libraries);
  }

  private static List<String> jvmOptions(String value) {
    if (!value.strip().startsWith("-")) {
      throw new IllegalArgumentException("--options takes options of the JVM, not '" + value + "'");
    }
    return List.of(value.strip().split("\\s+", -1));
  }

  private static int positive(String option, String value) {
    if (!value.matches("[1-9][0-9]{0,5}")) {
      throw new IllegalArgumentException(option + " takes a positive number, not '" + value + "'");
    }
    return Integer.parseInt(value);
  }

  /** Exits with 1 if a store failed, and with 2 if the arguments are wrong. */
  public static void main(String[] args) throws IOException {
    if (List.of(args).contains("--help")) {
      System.out.println(USAGE);
      return;
    }
    StoreComparison comparison;
    try {
      comparison = new StoreComparison(List.of(args));
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "\n" + USAGE);
      System.exit(2);
      return;
    }
    System.exit(comparison.run() ? 0 : 1);
  }

  private boolean run() throws IOException {
    WorkDirectory work = WorkDirectory.create();
    Map<Column, List<Map<StoreRow, Double>>> results = new LinkedHashMap<>();
    boolean complete = true;
    for (int run = 1; run <= runs; run++) {
      Map<Column, StoreTrial> trials = new LinkedHashMap<>();
      try {
        for (Column column : columns) {
          System.err.println("measuring " + column.title());
          trials.put(
              column, new StoreTrial(column, options, work.folder(column.title() + "-" + run)));
          measureAlone(trials.get(column));
        }
        if (!startOnly) {
          takeTurns(trials);
        }
        trials.forEach(
            (column, trial) ->
                results.computeIfAbsent(column, any -> new ArrayList<>()).add(trial.results()));
      } catch (IOException e) {
        System.err.println(e.getMessage());
        complete = false;
      } finally {
        trials.values().forEach(StoreTrial::close);
      }
    }
    RatioTable<StoreRow> table = new RatioTable<>(columns.get(0).title(), StoreRow::title);
    results.forEach((column, all) -> table.add(column.title(), medians(all)));
    System.out.println(table);
    work.finish(keep || !complete);
    return complete;
  }

  private void measureAlone(StoreTrial trial) throws IOException {
    if (startOnly) {
      trial.measureStart();
      trial.close();
    } else if (mapOnly) {
      trial.warmUpMap(warmUp);
    } else {
      trial.measureAlone(warmUp);
    }
  }

  /** A run that ends before the history is removed would show only a part of a put's cost. */
  private void takeTurns(Map<Column, StoreTrial> trials) throws IOException {
    int turns = 0;
    for (; !trials.values().stream().allMatch(each -> each.hasCompacted(compactions)); turns++) {
      if (turns == compactions * MAX_TURNS_PER_COMPACTION) {
        throw new IOException("too few compactions in " + turns + " turns: use a smaller heap");
      }
      for (StoreTrial trial : trials.values()) {
        trial.takeTurn();
      }
    }
    for (var each : trials.entrySet()) {
      System.out.printf(
          "%s: %d compactions in %d turns of puts through a map%n",
          each.getKey().title(), each.getValue().compactions(), turns);
    }
    System.out.println();
  }

  private static Map<StoreRow, Double> medians(List<Map<StoreRow, Double>> runs) {
    Map<StoreRow, Double> medians = new EnumMap<>(StoreRow.class);
    for (StoreRow row : runs.get(0).keySet()) {
      List<Double> sorted = runs.stream().map(each -> each.get(row)).sorted().toList();
      medians.put(row, (sorted.get((runs.size() - 1) / 2) + sorted.get(runs.size() / 2)) / 2);
    }
    return medians;
  }
}

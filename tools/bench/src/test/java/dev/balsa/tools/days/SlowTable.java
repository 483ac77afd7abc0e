package dev.balsa.tools.days;

import dev.balsa.tools.days.SlowCluster.Kind;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Prints the results of slow days, and checks that Balsa has served all that etcd has served. */
final class SlowTable {
  static final String JAVA = "java";
  static final String GO = "go";
  static final String START = "start";
  static final String JOIN = "join";

  private final PrintWriter out;
  private final List<String> onlyBalsa = new ArrayList<>();
  private final List<String> alsoEtcd = new ArrayList<>();
  private boolean lacksReference;
  private boolean hasHeading;

  SlowTable(PrintWriter out) {
    this.out = out;
  }

  private void printHeading() {
    hasHeading = true;
    out.println("The longest step in seconds, with Balsa's Java client / with etcd's Go client");
    List<Object> columns = new ArrayList<>(List.of(SlowWork.values()));
    columns.add(JOIN);
    print("condition", "cluster", columns);
  }

  static String name(String library, SlowWork work) {
    return library + " " + work;
  }

  /** Prints the lines of one condition. The results of each cluster are keyed by their names. */
  void add(SlowCondition condition, Map<Kind, Map<String, SlowResult>> clusters) {
    if (!hasHeading) {
      printHeading();
    }
    Map<String, SlowResult> ofEtcd = clusters.get(Kind.ETCD);
    lacksReference |= ofEtcd.containsKey(START);
    clusters.forEach(
        (kind, results) -> {
          print(condition, kind, cells(results));
          new TreeMap<>(results)
              .forEach(
                  (name, result) -> {
                    if (!result.isServed()) {
                      boolean servedByEtcd =
                          !ofEtcd.containsKey(START)
                              && (name.equals(START) || ofEtcd.get(name).isServed());
                      (servedByEtcd ? onlyBalsa : alsoEtcd)
                          .add(condition + ", " + kind + ", " + name + ": " + result.failure());
                    }
                  });
        });
  }

  /** Prints the table of the days on a network. */
  void addNetworks(Map<NetworkDay, Map<Kind, SlowResult>> days) {
    out.printf("%nThe seconds that each day has taken%n%-18s", "network");
    days.values().iterator().next().keySet().forEach(kind -> out.printf(" %13s", kind));
    days.forEach(
        (day, results) -> {
          out.printf("%n%-18s", day);
          results.forEach(
              (kind, result) -> {
                out.printf(" %13s", cell(result, true));
                if (!result.isServed()) {
                  (results.get(Kind.ETCD).isServed() ? onlyBalsa : alsoEtcd)
                      .add(day + ", " + kind + ": " + result.failure());
                }
              });
        });
    out.println();
  }

  private static List<Object> cells(Map<String, SlowResult> results) {
    if (results.containsKey(START)) {
      return List.of("no start");
    }
    List<Object> cells = new ArrayList<>();
    for (SlowWork work : SlowWork.values()) {
      boolean isTimed = work != SlowWork.RENEWAL;
      cells.add(
          cell(results.get(name(JAVA, work)), isTimed)
              + "/"
              + cell(results.get(name(GO, work)), isTimed));
    }
    cells.add(cell(results.get(JOIN), true));
    return cells;
  }

  private static String cell(SlowResult result, boolean isTimed) {
    if (!result.isServed()) {
      return "FAIL";
    }
    double seconds = result.longestStep().toMillis() / 1e3;
    return isTimed ? String.format(Locale.ROOT, seconds < 9.95 ? "%.1f" : "%.0f", seconds) : "ok";
  }

  private void print(Object condition, Object cluster, List<Object> cells) {
    out.printf("%-18s %-13s", condition, cluster);
    cells.forEach(cell -> out.printf(" %9s", cell));
    out.println();
    out.flush();
  }

  /** Prints the failures, and returns the exit code. */
  int finish() {
    list("Failed on etcd, or on both", alsoEtcd);
    list("Failed on Balsa alone", onlyBalsa);
    if (!onlyBalsa.isEmpty()) {
      return 1;
    }
    out.println();
    out.println(
        lacksReference
            ? "etcd did not start under every condition, so the comparison is incomplete."
            : "Whatever succeeded on etcd succeeded on Balsa.");
    return lacksReference ? 2 : 0;
  }

  private void list(String heading, List<String> failures) {
    if (!failures.isEmpty()) {
      out.printf("%n%s:%n", heading);
      failures.forEach(failure -> out.printf("  %s%n", failure));
    }
  }
}

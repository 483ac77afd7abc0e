package dev.balsa.comparison.queues;

import dev.balsa.comparison.process.ThreeInstances;
import dev.balsa.comparison.process.WorkDirectory;
import dev.balsa.comparison.table.RatioTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Measures the queues in turn, and prints a table in Markdown. */
public final class QueueComparison {

  private static final String USAGE =
      """
      usage: pg_virtualenv -o fsync=on run queues    compare with db-scheduler; takes six minutes
             run queues --minutes N                  print the rate of one instance of Balsa for each minute
             run queue-sizes                         measure a worker beside a thousand and a million tasks
      pg_virtualenv is part of Debian's package postgresql. Its data lie in TMPDIR, which must be on a disk.""";

  private static final long WARM_UP_MILLIS = 40_000;
  private static final long LOAD_MILLIS = 20_000;
  private static final long SINGLE_MILLIS = 5_000;
  private static final long MAX_DRAIN_MILLIS = 600_000;

  private QueueComparison() {}

  /** Exits with 2 if the arguments are wrong. */
  public static void main(String[] args) throws IOException {
    String words = String.join(" ", args);
    boolean lasting = words.matches("--minutes [1-9][0-9]{0,3}");
    if (!lasting && !(words.isEmpty() && System.getenv("PGPORT") != null)) {
      System.out.println(USAGE);
      System.exit(words.equals("--help") ? 0 : 2);
    }
    WorkDirectory work = WorkDirectory.create();
    if (lasting) {
      printEachMinute(work, Integer.parseInt(args[1]));
    } else {
      RatioTable<String> table = new RatioTable<>(QueueInstance.BALSA, Function.identity());
      for (String system : List.of(QueueInstance.BALSA, QueueInstance.DB_SCHEDULER)) {
        table.add(system, measure(work, system));
      }
      System.out.println(table);
    }
    work.finish(false);
  }

  private static Map<String, Double> measure(WorkDirectory work, String system) throws IOException {
    Map<String, Double> cells = new LinkedHashMap<>();
    try (ThreeInstances one = new ThreeInstances()) {
      start(one, 1, work, system);
      cells.put("tasks a second, one instance", rate(one, system));
      cells.put("ms until a single task starts", one.askAll("single", SINGLE_MILLIS) / 1e6);
    }
    try (ThreeInstances three = new ThreeInstances()) {
      start(three, 3, work, system);
      cells.put("tasks a second, three instances", rate(three, system));
    }
    return cells;
  }

  private static void start(ThreeInstances instances, int count, WorkDirectory work, String system)
      throws IOException {
    String libraries = system.equals(QueueInstance.BALSA) ? "balsa" : "scheduler";
    instances.start(
        count,
        Path.of(System.getProperty("libraries." + libraries)),
        List.of(QueueInstance.class.getName(), system, Integer.toString(count)),
        work.folder(system + "-" + count));
  }

  private static double rate(ThreeInstances instances, String system) throws IOException {
    instances.askAll("load", WARM_UP_MILLIS);
    instances.askAll("drain", MAX_DRAIN_MILLIS);
    double rate = instances.askAll("load", LOAD_MILLIS) * 1_000 / LOAD_MILLIS;
    double left = instances.askAll("drain", MAX_DRAIN_MILLIS);
    System.err.printf("%s: %.0f tasks a second, and %.0f left%n", system, rate, left);
    return rate;
  }

  private static void printEachMinute(WorkDirectory work, int minutes) throws IOException {
    try (ThreeInstances one = new ThreeInstances()) {
      start(one, 1, work, QueueInstance.BALSA);
      for (int minute = 1; minute <= minutes; minute++) {
        double cpu = one.sum(each -> each.cpuSeconds());
        double tasks = one.askAll("load", 60_000);
        cpu = one.sum(each -> each.cpuSeconds()) - cpu;
        System.out.printf(
            "minute %d: %.0f tasks a second, %.0f microseconds of CPU each%n",
            minute, tasks / 60, cpu * 1e6 / tasks);
      }
    }
  }
}

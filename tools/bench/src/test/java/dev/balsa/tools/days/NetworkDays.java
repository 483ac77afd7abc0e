package dev.balsa.tools.days;

import dev.balsa.programs.Scratch;
import dev.balsa.tools.days.NetworkCluster.Programs;
import dev.balsa.tools.days.SlowCluster.Kind;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs {@link NetworkDay}s on each kind of cluster. They mostly wait, so all run at once. */
final class NetworkDays {
  private final Programs programs;
  private final PrintWriter errors;
  private final Map<NetworkDay, Map<Kind, SlowResult>> results = new EnumMap<>(NetworkDay.class);

  NetworkDays(Programs programs, PrintWriter errors) {
    this.programs = programs;
    this.errors = errors;
  }

  Map<NetworkDay, Map<Kind, SlowResult>> run(Collection<NetworkDay> days, Collection<Kind> kinds)
      throws InterruptedException, ExecutionException {
    days.forEach(day -> results.put(day, new ConcurrentSkipListMap<>()));
    List<List<NetworkDay>> clusters = new ArrayList<>();
    days.stream().filter(day -> !day.isOfClient()).forEach(day -> clusters.add(List.of(day)));
    clusters.add(days.stream().filter(NetworkDay::isOfClient).toList());
    clusters.removeIf(List::isEmpty);
    List<Callable<Object>> runs = new ArrayList<>();
    for (Kind kind : kinds) {
      clusters.forEach(together -> runs.add(() -> runCluster(together, kind)));
    }
    runAll(runs);
    return results;
  }

  private Path runCluster(List<NetworkDay> days, Kind kind)
      throws IOException, InterruptedException, ExecutionException {
    Path directory = Scratch.directory("slow-days-" + days.get(0) + "-" + kind + "-");
    try (NetworkCluster cluster = new NetworkCluster(kind, programs, directory)) {
      if (days.get(0).isOfClient()) {
        NetworkDay.prepareForClients(cluster);
      }
      List<Callable<Object>> runs = new ArrayList<>();
      days.forEach(day -> runs.add(() -> results.get(day).put(kind, time(day, cluster))));
      runAll(runs);
    }
    if (days.stream().allMatch(day -> results.get(day).get(kind).isServed())) {
      Scratch.delete(directory);
    } else {
      errors.println("The logs of a failure are in " + directory);
    }
    return directory;
  }

  private static SlowResult time(NetworkDay day, NetworkCluster cluster)
      throws IOException, InterruptedException {
    try {
      NetworkDay.Step step = day.prepare(cluster);
      long start = System.nanoTime();
      step.run();
      return new SlowResult(Duration.ofNanos(System.nanoTime() - start), "");
    } catch (WorkloadFailure e) {
      return SlowResult.failed(e.getMessage() + " (at " + Instant.now() + ")");
    }
  }

  private static void runAll(List<Callable<Object>> runs)
      throws InterruptedException, ExecutionException {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (Future<Object> run : threads.invokeAll(runs)) {
        run.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }
}

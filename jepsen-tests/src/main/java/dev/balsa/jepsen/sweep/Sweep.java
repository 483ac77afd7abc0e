package dev.balsa.jepsen.sweep;

import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Lists the cases of scenarios, and runs them on its workers. */
final class Sweep implements AutoCloseable {

  /**
   * @param reached false if the threads took another path this time, so that nothing has failed
   * @param messages what the members and the clients have reported
   */
  record Outcome(SweepCase which, boolean reached, List<String> findings, List<String> messages) {}

  private final Path hooks = Files.createTempDirectory("sweep");
  private final List<WorkerProcess> workers = new ArrayList<>();

  Sweep(int workerCount) throws IOException, InterruptedException {
    Path library = FileHook.compile(hooks);
    Path agent = AllocationHook.writeJar(hooks);
    for (int i = 0; i < workerCount; i++) {
      workers.add(new WorkerProcess(library, agent));
    }
  }

  /** Runs each scenario without a failure, and returns the cases of the points that differ. */
  List<SweepCase> cases(List<Scenario> scenarios, List<Variant> variants)
      throws IOException, InterruptedException {
    List<SweepCase> cases = new ArrayList<>();
    Set<String> known = new HashSet<>();
    for (Variant variant : variants) {
      for (Scenario scenario : scenarios) {
        List<String> answer = workers.get(0).ask(scenario.name(), variant.name());
        if (!select(SweepWorker.FINDING, answer).isEmpty()) {
          answer = answer.stream().filter(line -> !line.startsWith(SweepWorker.POINT)).toList();
          throw new IOException(scenario + " " + variant + " fails without a failure: " + answer);
        }
        for (String text : select(SweepWorker.POINT, answer)) {
          Point point = Point.parse(text);
          List<SweepCase> ofPoint =
              Failure.of(point.call()).stream()
                  .map(failure -> new SweepCase(scenario, variant, failure, point))
                  .toList();
          if (known.add(ofPoint.get(0).equivalence())) {
            cases.addAll(ofPoint);
          }
        }
      }
    }
    return cases;
  }

  /** Returns at most {@code count} cases, in their order. */
  static List<SweepCase> sample(List<SweepCase> cases, int count, long seed) {
    List<SweepCase> shuffled = new ArrayList<>(cases);
    // Sorted by a hash, so that a point that comes or goes does not change the rest of the sample.
    shuffled.sort(
        Comparator.comparingLong(
            each -> new SplittableRandom(seed + each.toString().hashCode()).nextLong()));
    Set<SweepCase> chosen = Set.copyOf(shuffled.subList(0, Math.min(count, cases.size())));
    return cases.stream().filter(chosen::contains).toList();
  }

  /** Orders cases so that every point fails in one way before any fails in a further one. */
  static List<SweepCase> breadthFirst(List<SweepCase> cases) {
    return cases.stream()
        .sorted(
            Comparator.comparingInt(
                each -> Failure.of(each.point().call()).indexOf(each.failure())))
        .toList();
  }

  /** Runs the cases; {@code outcomes} is called by one thread at a time. */
  void run(List<SweepCase> cases, Consumer<Outcome> outcomes)
      throws IOException, InterruptedException {
    Queue<SweepCase> waiting = new ConcurrentLinkedQueue<>(cases);
    List<Callable<Void>> loops = new ArrayList<>();
    for (WorkerProcess worker : workers) {
      loops.add(
          () -> {
            for (SweepCase next = waiting.poll(); next != null; next = waiting.poll()) {
              Outcome outcome = run(worker, next);
              synchronized (this) {
                outcomes.accept(outcome);
              }
            }
            return null;
          });
    }
    ExecutorService threads = Executors.newFixedThreadPool(workers.size());
    try {
      for (Future<Void> loop : threads.invokeAll(loops)) {
        loop.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("a worker has failed: " + e.getCause(), e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  private static Outcome run(WorkerProcess worker, SweepCase which)
      throws IOException, InterruptedException {
    List<String> answer =
        worker.ask(
            which.scenario().name(),
            which.variant().name(),
            which.failure().toString(),
            which.point().toString());
    return new Outcome(
        which,
        !answer.contains(SweepWorker.UNREACHED),
        select(SweepWorker.FINDING, answer),
        select(SweepWorker.MESSAGE, answer));
  }

  private static List<String> select(String prefix, List<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }

  @Override
  public void close() {
    workers.forEach(WorkerProcess::close);
    Scratch.delete(hooks);
  }
}

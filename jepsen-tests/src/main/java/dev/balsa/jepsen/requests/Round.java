package dev.balsa.jepsen.requests;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** One cluster, from its first start to the last comparison with the model. */
final class Round {
  /** No step takes nearly as long, even on a busy machine. */
  private static final Duration STEP_LIMIT = Duration.ofMinutes(10);

  private final Setup setup;
  private final long seed;
  private final Consumer<String> trace;
  private final Dice dice;
  private final StoreModel model = new StoreModel();
  private final Steps steps;
  private final Map<String, Integer> counts = new TreeMap<>();
  private String current = "the first start";

  /**
   * @param kinds of steps; empty for all
   * @param trace receives a line for each step
   */
  Round(Setup setup, long seed, Collection<String> kinds, Consumer<String> trace) {
    this.setup = setup;
    this.seed = seed;
    this.trace = trace;
    dice = new Dice(seed);
    steps = new Steps(setup, dice, model, kinds);
  }

  /**
   * Fills the store, and then runs steps until the time or their number is used up.
   *
   * @return what it has done
   * @throws Violation with the step, and with whether the members start again
   */
  String run(Path directory, Duration duration, long maxSteps)
      throws IOException, InterruptedException {
    ExecutorService worker = Executors.newSingleThreadExecutor();
    try (Members members = new Members(setup, directory)) {
      Session session = new Session(members, model, dice);
      try {
        run(worker, session, duration, maxSteps);
        return "steps %s; tolerated %s".formatted(counts, session.notes());
      } catch (Violation violation) {
        worker.shutdownNow();
        String route = session.lastRoute();
        throw new Violation(
            "%s%n  in %s%n  last route: %s%n  %s"
                .formatted(violation.getMessage(), current, route, afterRestart(worker, session)));
      }
    } finally {
      worker.shutdownNow();
    }
  }

  private void run(ExecutorService worker, Session session, Duration duration, long maxSteps)
      throws InterruptedException {
    supervise(worker, session, "start", new Step(List.of(), this::start));
    supervise(worker, session, "fill", steps.fill());
    long end = System.nanoTime() + duration.toNanos();
    Dice seeds = new Dice(seed);
    for (long number = 1; number <= maxSteps && System.nanoTime() - end < 0; number++) {
      dice.reset(seeds.positive());
      if (steps.needsFill()) {
        supervise(worker, session, "fill", steps.fill());
      }
      Map.Entry<String, Step> next = steps.next();
      counts.merge(next.getKey(), 1, Integer::sum);
      supervise(worker, session, "step " + number + ", " + next.getKey(), next.getValue());
    }
    supervise(worker, session, "accounts", new Step(List.of(), AccountCheck::run));
    supervise(worker, session, "last start", new Step(List.of(), Round::restart));
    supervise(worker, session, "audit", steps.audit());
  }

  private void start(Session session) throws IOException, InterruptedException {
    session.members.start();
    if (setup.has(Setup.Feature.USERS)) {
      AuthSteps.enable(session.plainRoute());
    }
  }

  private static void restart(Session session) throws IOException, InterruptedException {
    session.members.running().forEach(session.members::kill);
    session.members.start();
  }

  /** Runs a step on another thread, so that neither a hang nor a member's exit goes unnoticed. */
  private void supervise(ExecutorService worker, Session session, String title, Step step)
      throws InterruptedException {
    current = title + " " + step;
    long start = System.nanoTime();
    FutureTask<Optional<RuntimeException>> task = new FutureTask<>(() -> attempt(session, step));
    worker.execute(task);
    Optional<RuntimeException> failure = await(task, session.members, start);
    if (failure.isPresent()) {
      Thread.sleep(1_000); // a member's exit explains more than a broken connection
    }
    session.members.requireAlive();
    if (failure.isPresent()) {
      throw failure.get();
    }
    long millis = (System.nanoTime() - start) / 1_000_000;
    trace.accept("%6d ms  %s  %s".formatted(millis, current, session.lastRoute()));
  }

  private static <T> T await(Future<T> task, Members members, long start)
      throws InterruptedException {
    while (true) {
      try {
        return task.get(100, TimeUnit.MILLISECONDS);
      } catch (TimeoutException stillRunning) {
        members.requireAlive();
        Violation.require(System.nanoTime() - start < STEP_LIMIT.toNanos(), "the step hangs");
      } catch (ExecutionException e) {
        throw new IllegalStateException("the generator has failed", e.getCause());
      }
    }
  }

  private static Optional<RuntimeException> attempt(Session session, Step step)
      throws IOException, InterruptedException {
    try {
      step.action().run(session);
    } catch (Unanswered e) {
      session.note("step given up: " + e.getMessage());
    } catch (Violation violation) {
      return Optional.of(violation);
    }
    return Optional.empty();
  }

  /** A request that is in the log may stop the members at every start. */
  private static String afterRestart(ExecutorService worker, Session session)
      throws IOException, InterruptedException {
    if (!worker.awaitTermination(10, TimeUnit.SECONDS)) {
      return "the step does not end";
    }
    Members members = session.members;
    members.killAll();
    try {
      members.start();
      Thread.sleep(3_000);
      members.requireAlive();
      return "after kill -9, all members start";
    } catch (Violation violation) {
      return "after kill -9, " + violation.getMessage();
    }
  }
}

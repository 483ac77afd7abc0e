package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;
import static dev.balsa.jepsen.apps.TaskLedger.DEAD;
import static dev.balsa.jepsen.apps.TaskLedger.KEYS;
import static dev.balsa.jepsen.apps.TaskLedger.LATER;
import static dev.balsa.jepsen.apps.TaskLedger.QUEUE;
import static dev.balsa.jepsen.apps.TaskLedger.VALUES;
import static dev.balsa.jepsen.apps.TaskLedger.WORKERS;
import static dev.balsa.jepsen.apps.TaskLedger.field;

import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import dev.balsa.jepsen.sim.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Applications add tasks to a {@link WorkQueue}, and start and close workers, some of which cannot
 * read all tasks. In the end each keeps a worker, and the queue must drain. {@link TaskProducer}
 * and {@link PlannedHandler} make the calls, and {@link TaskLedger} judges them.
 */
final class QueueWorkload implements Workload {

  /** Longer than any delay of a task, unless a clock has jumped. */
  private static final long DELAY_MILLIS = 10_000;

  /** The time in which each free thread gets a task. Its watch may still have a backlog. */
  private static final long START_NANOS = 40 * SECOND;

  final TaskPlans plans;
  final TaskLedger ledger;
  private final AppRun run;
  private final int attempts;
  private final Duration firstDelay;
  private final boolean hasOldInstances;
  private final List<OpenWorker> open = new ArrayList<>();

  /** For each group, and each task without one. Only accessed by key. */
  private final Map<String, Holders> holders = new HashMap<>();

  private int workers;

  /** The handlers that are in {@link #awaitOthers}, and whether they have to stay there. */
  private int waitingHandlers;

  private boolean keepsHandlers;

  private record OpenWorker(Application application, String name, int concurrency, Worker worker) {}

  QueueWorkload(AppRun run) {
    this.run = run;
    SimRandom random = SimRandom.of(run.seed, QUEUE);
    attempts = (int) random.between(1, 4);
    firstDelay = Duration.ofMillis(random.logBetween(1, 500));
    hasOldInstances = random.nextBoolean();
    plans = new TaskPlans(run);
    ledger = new TaskLedger(run, plans, attempts);
    run.nemesis.addQueue(WORKERS);
  }

  @Override
  public void start(Application application) {
    application.spawn("producer", actor -> new TaskProducer(actor, plans, ledger).work());
    for (int i = 0; i < run.threads; i++) {
      application.spawn("worker" + i, this::work);
    }
  }

  private void work(Actor actor) throws InterruptedException {
    while (actor.goesOn()) {
      boolean old = hasOldInstances && actor.random.oneIn(3);
      OpenWorker started = startWorker(actor, old);
      if (started != null) {
        long end = run.now() + actor.random.logBetween(50, 1 << 18) * MILLI;
        while (run.now() < end && !run.isStopping()) {
          actor.sleep(Math.min(end - run.now(), SECOND));
        }
        if (!run.isStopping()) {
          close(actor, started);
        } else if (!old) {
          return;
        }
      }
    }
    while (actor.application.isActive() && startWorker(actor, false) == null) {
      actor.sleep(SECOND);
    }
  }

  /** Returns null if that fails. */
  private OpenWorker startWorker(Actor actor, boolean old) {
    String name = actor.application.name + (old ? "-old-" : "-") + workers++;
    int concurrency = (int) actor.random.between(1, 4);
    WorkQueue<TaskPlan> queue = WorkQueue.of(actor.client, QUEUE, plans.codec(old));
    var builder =
        queue
            .worker(concurrency)
            .instance(name)
            .attempts(attempts)
            .backoff(firstDelay, firstDelay.multipliedBy(4))
            .ttl(run.ttl);
    var handler = new PlannedHandler(this, actor, name, queue);
    Worker worker = actor.blocking("start " + name, () -> builder.start(handler)).value();
    if (worker == null) {
      return null;
    }
    open.add(new OpenWorker(actor.application, name, concurrency, worker));
    return open.getLast();
  }

  private void close(Actor actor, OpenWorker closing) throws InterruptedException {
    Duration grace = actor.random.oneIn(4) ? Duration.ofSeconds(30) : actor.shortTime();
    while (!Boolean.TRUE.equals(
        actor.blocking("close " + closing.name(), () -> closing.worker().close(grace)).value())) {
      actor.sleep(200 * MILLI);
    }
    open.remove(closing);
    run.cluster.count("workers closed");
  }

  /** The tasks of a group exclude each other as the attempts at one task do. */
  Holders holdersOf(TaskPlan plan) {
    String name = plan.group() == null ? plan.name() : plan.group();
    return holders.computeIfAbsent(name, _ -> new Holders(run, name, 1));
  }

  private List<OpenWorker> live() {
    return open.stream().filter(each -> each.application().isActive()).toList();
  }

  @Override
  public Optional<Unmet> unmet() {
    List<String> names = live().stream().map(OpenWorker::name).sorted().toList();
    List<String> stored = run.store.under(WORKERS).stream().map(Stored::value).sorted().toList();
    if (!stored.equals(names)) {
      return Optional.of(new Unmet("ownerless-key", names + " are open, but keys name " + stored));
    }
    List<Stored> left = leftovers();
    return left.isEmpty()
        ? Optional.empty()
        : Optional.of(new Unmet("queue-stalled", names + " leave " + left));
  }

  /**
   * A clock that was far ahead may have set a due time that the run does not reach. Such a task
   * rightly stays, and so does the rest of its group.
   */
  private List<Stored> leftovers() {
    long horizon =
        live().stream().mapToLong(each -> each.application().process.wallMillis()).max().orElse(0)
            + DELAY_MILLIS;
    Set<String> uids = new HashSet<>();
    Set<String> groups = new HashSet<>();
    for (Stored each : run.store.under(LATER)) {
      if (run.settings.has(AppFault.DATE) && Long.parseLong(field(each, "due")) > horizon) {
        uids.add(uidOf(each));
        ledger.groupOf(uidOf(each)).ifPresent(groups::add);
      }
    }
    return run.store.under(KEYS).stream()
        .filter(each -> !each.key().startsWith(WORKERS) && !isDeadLetter(each))
        .filter(each -> !uids.contains(uidOf(each)))
        .filter(each -> ledger.groupOf(uidOf(each)).filter(groups::contains).isEmpty())
        .toList();
  }

  private static String uidOf(Stored key) {
    return key.key().startsWith(VALUES) ? key.key().substring(VALUES.length()) : field(key, "uid");
  }

  /** A dead letter has two keys. */
  private boolean isDeadLetter(Stored key) {
    return (key.key().startsWith(DEAD) || key.key().startsWith(VALUES))
        && !run.store.under(DEAD + uidOf(key)).isEmpty()
        && !run.store.under(VALUES + uidOf(key)).isEmpty();
  }

  /** Adds a task for each thread of each worker. None ends until all have started. */
  @Override
  public void checkWhenQuiet(Actor actor) throws InterruptedException {
    int threads = live().stream().mapToInt(OpenWorker::concurrency).sum();
    TaskProducer producer = new TaskProducer(actor, plans, ledger);
    keepsHandlers = true;
    for (int added = 0; added < threads; ) {
      added += producer.add(plans.waiting()) ? 1 : 0; // a proxy may still lose a request
    }
    for (long end = run.now() + START_NANOS; waitingHandlers < threads && run.now() < end; ) {
      actor.sleep(50 * MILLI);
    }
    if (waitingHandlers != threads) {
      run.stuck("worker-idle", threads + " threads run " + waitingHandlers + " of as many tasks");
    }
    keepsHandlers = false;
    while (waitingHandlers > 0) {
      actor.sleep(50 * MILLI);
    }
  }

  /** Keeps the thread of a handler during {@link #checkWhenQuiet}. */
  void awaitOthers(Actor actor) throws InterruptedException {
    waitingHandlers++;
    try {
      while (keepsHandlers) {
        actor.sleep(100 * MILLI);
      }
    } finally {
      waitingHandlers--;
    }
  }
}

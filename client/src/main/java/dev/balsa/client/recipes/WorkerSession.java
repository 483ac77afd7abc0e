package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.SharedWrites;
import dev.balsa.client.recipes.ActiveTask.Outcome;
import dev.balsa.client.recipes.TaskWindow.Candidate;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A worker's part in its queue under one lease. The workers have no leader: each claims what it can
 * start at once, and takes back the tasks of those whose keys have gone. Used only by the worker's
 * thread.
 */
final class WorkerSession<V> {

  private final WorkerSettings<V> settings;
  private final BalsaClient client;
  private final TaskKeys keys;
  private final Lease lease;
  private final String self;
  private final long offsetMillis;
  private final HandlerPool pool;
  private final Wakeup wakeup;
  private final RecipeReporter reporter;
  private final PendingRequests requests;
  private final StepBatches batches;
  private final TaskClaims claims;
  private final TaskOutcomes outcomes;
  private final List<ActiveTask<V>> active = new ArrayList<>();

  /** Null while it is being loaded. */
  private TaskBoard board;

  private boolean hasBegun;
  private boolean taking = true;
  private boolean lost;
  private boolean graceIsOver;

  /**
   * Creates a session, which joins the queue in its first step.
   *
   * @param offsetMillis by how much a test has advanced the clock
   */
  WorkerSession(
      WorkerSettings<V> settings,
      Lease lease,
      long offsetMillis,
      HandlerPool pool,
      Wakeup wakeup,
      RecipeReporter reporter) {
    this.settings = settings;
    this.lease = lease;
    this.offsetMillis = offsetMillis;
    this.pool = pool;
    this.wakeup = wakeup;
    this.reporter = reporter;
    client = settings.store().client();
    keys = settings.store().keys();
    self = Long.toHexString(lease.id());
    requests = new PendingRequests(ClientEnvironment.of(client), wakeup, reporter);
    batches = new StepBatches(SharedWrites.of(client), requests, reporter::succeeded);
    claims = new TaskClaims(settings, self, requests, batches, this::nowMillis, this::start);
    outcomes = new TaskOutcomes(settings, batches, reporter, this::nowMillis);
  }

  private long nowMillis() {
    return ClientEnvironment.of(client).wallMillis() + offsetMillis;
  }

  /** Does what there is to do, and returns in how many nanoseconds it needs another step. */
  long step() {
    if (!hasBegun) {
      hasBegun = true;
      wakeup.wakeAfter(lease.lost());
      Put key = Put.of(keys.worker(self), settings.instance()).withLease(lease).idempotent();
      requests.repeat(() -> client.kv().put(key), _ -> readWorkers(true));
    }
    if (lease.lost().isDone()) {
      lose();
    }
    requests.poll();
    pool.dispatch();
    recordEnded();
    pool.reclaim(); // so that the next claims share the commit of these outcomes
    checkBoard();
    long dueNanos = board != null && taking ? takeDue() : Long.MAX_VALUE;
    batches.send();
    return Math.min(dueNanos, requests.nanosUntilRetry());
  }

  /** Reads the workers and what they hold, to take back tasks, and perhaps for a new board. */
  private void readWorkers(boolean forBoard) {
    Txn read = Txn.of(Get.prefix(keys.worker("")).keysOnly(), Get.prefix(keys.running("")));
    requests.repeat(() -> client.kv().commit(read), found -> workersRead(found, forBoard));
  }

  private void workersRead(TxnResult found, boolean forBoard) {
    Set<String> workers =
        found.get(0).kvs().stream()
            .map(each -> each.keyText().substring(keys.worker("").length()))
            .collect(Collectors.toUnmodifiableSet());
    if (!workers.contains(self)) {
      lose();
    }
    if (lost) {
      return;
    }
    if (forBoard) {
      board = new TaskBoard(settings, self, workers, wakeup, reporter);
      board.follow(found.revision());
      reporter.succeeded();
    }
    found.get(1).kvs().forEach(running -> takeBackIfOrphaned(running, workers));
    stopUnclaimed(found.get(1).kvs(), found.revision());
  }

  /** A restore that the client has missed leaves the lease alive, but may have undone a claim. */
  private void stopUnclaimed(List<KeyValue> running, long revision) {
    Map<String, Long> fences =
        running.stream().collect(Collectors.toMap(KeyValue::keyText, KeyValue::modRevision));
    for (ActiveTask<V> each : active) {
      if (each.fence() <= revision
          && fences.getOrDefault(keys.running(each.uid()), 0L) != each.fence()
          && !each.mayBeFinished()) {
        each.stop(Outcome.CUT_SHORT);
      }
    }
  }

  /** A restore can also bring back a task that this session has ended. */
  private void takeBackIfOrphaned(KeyValue running, Set<String> workers) {
    TaskState task;
    try {
      task = TaskState.parse(running);
    } catch (IllegalStateException stray) {
      reporter.failed(stray);
      return;
    }
    if (task.worker().equals(self)
        ? !claims.mayHold(task.uid())
        : !workers.contains(task.worker())) {
      outcomes.cutShort(task, running.modRevision(), () -> {});
    }
  }

  private void checkBoard() {
    if (board == null) {
      return;
    }
    Throwable failure = board.failure();
    if (failure != null) {
      closeBoard();
      requests.failed(failure, () -> readWorkers(true));
    } else if (board.isOutdated()) {
      closeBoard();
      readWorkers(true);
    } else if (board.takeDeparture()) {
      if (board.workers().contains(self)) {
        readWorkers(false);
      } else {
        lose();
      }
    }
  }

  private void closeBoard() {
    if (board != null) {
      board.close();
      board = null;
    }
  }

  /** Returns the nanoseconds until a delayed task is due, if a thread is free for it. */
  private long takeDue() {
    long now = nowMillis();
    while (free() > 0 && lease.isAlive()) {
      List<Candidate> due = board.take(free(), now, this::mayStart);
      if (due.isEmpty()) {
        break;
      }
      due.forEach(claims::begin);
    }
    board.refill(requests);
    return free() > 0 ? TimeUnit.MILLISECONDS.toNanos(board.millisUntilDue(now)) : Long.MAX_VALUE;
  }

  private int free() {
    return settings.concurrency() - pool.running() - claims.pending();
  }

  private boolean mayStart(TaskState task) {
    return task.isMarker() || !(claims.mayHold(task.uid()) || pool.runs(task.uid()));
  }

  private void start(TaskState task, long fence, Optional<KeyValue> value) {
    Runnable release = () -> claims.released(task.uid());
    if (value.isEmpty()) {
      reporter.logLoss(Level.WARNING, "drops " + task + ", whose value was deleted", null);
      outcomes.finish(task, fence, release);
    } else if (!taking || !lease.isAlive()) {
      outcomes.handBack(task, fence, release);
    } else {
      ActiveTask<V> run = new ActiveTask<>(settings, lease, task, fence, value.get().value());
      active.add(run);
      pool.add(task.uid(), run.prepare());
    }
  }

  private void recordEnded() {
    List<ActiveTask<V>> ended = new ArrayList<>();
    active.removeIf(each -> each.hasEnded() && ended.add(each));
    for (ActiveTask<V> each : ended) {
      outcomes.ended(
          each,
          () -> board == null ? Set.of() : board.workers(),
          () -> claims.released(each.uid()));
    }
  }

  private void lose() {
    if (!lost && taking) {
      reporter.logLoss(Level.WARNING, "has lost its lease or its key, and joins again", null);
    }
    abandon();
  }

  /** Interrupts the handlers, and lets the lease expire. May be repeated. */
  void abandon() {
    lost = true;
    taking = false;
    active.forEach(each -> each.stop(Outcome.CUT_SHORT));
    lease.detach();
    closeBoard();
  }

  boolean isTaking() {
    return taking;
  }

  void stopTaking() {
    taking = false;
  }

  /** Interrupts the handlers, whose tasks are then handed back. */
  void endGrace() {
    graceIsOver = true;
    active.forEach(each -> each.stop(Outcome.HANDED_BACK));
  }

  /** Whether it has nothing left to do, or may give up on a store that does not answer. */
  boolean isOver() {
    return !taking
        && active.isEmpty()
        && (batches.isEmpty() || (graceIsOver && requests.isRetrying()));
  }

  /** Revokes the lease, so that the others take back whatever this session may still hold. */
  void end(boolean waits) {
    closeBoard();
    if (waits) {
      lease.close();
    } else {
      var unused = lease.revokeEventually();
    }
  }
}

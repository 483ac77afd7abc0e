package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Lease;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Waits;
import dev.balsa.client.recipes.JobState.Field;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * One job on one instance: it keeps a key in the job's queue, carries out what {@link JobTurn}
 * decides while it leads, and supervises the runs. The thread of the {@link JobHost} calls it step
 * by step, and it never blocks that thread.
 */
final class JobRunner {

  /** How soon a view is repaired that a restore has left wrong without the client noticing. */
  static final long REREAD_NANOS = TimeUnit.SECONDS.toNanos(30);

  final long number;
  final RecipeReporter reporter;
  final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final JobHost host;
  private final BalsaClient client;
  private final ClientEnvironment environment;
  private final JobSettings job;
  private final JobKeys keys;
  private final RestoreEvidence restores;
  private final Runnable takeStep = this::takeStep;

  private volatile boolean changed = true;
  private volatile boolean closing;
  private volatile boolean aborted;
  private volatile ActiveRun run;
  private volatile boolean leading;

  /** The last keys that had a record; before the first read, what the record would be. */
  private volatile JobSnapshot published;

  /** The record as of the start, which may be long before the cluster answers; then null. */
  private JobRecord initial;

  /** Null while the host has no lease. */
  private Term term;

  private Instant wakeAt;
  private long wakeNanos;
  private long retryNanos;
  private long leaveByNanos;
  private boolean leaving;

  /** Whether this instance, on which the job is disabled, has seen one that runs it. */
  private boolean sawCandidate;

  /** Since when this instance could have run the job; null while it could not. */
  private Instant freeSince;

  /** The time before a test advanced the clock, until the job has caught up; else null. */
  private Instant advancedFrom;

  /** What the job knows under one lease. */
  private final class Term {
    final Lease lease;
    final String key;
    final JobView view;
    long readNanos = environment.nanoTime();

    /** Null until the first read, and while a request is under way. */
    JobSnapshot snapshot;

    boolean checkedForRestore;

    /** The puts of the key without a response, which may still arrive. */
    int putsInDoubt;

    /** Whether the request under way is one that a close has to wait for. */
    boolean deciding;

    long lastRunRevision;
    long recordRevision;
    long recordNanos;

    Term(Lease lease) {
      this.lease = lease;
      view = new JobView(client, keys, lease, JobRunner.this::wake);
      key = keys.ofInstance(job.task() != null, lease.id(), number);
    }
  }

  /**
   * @param number tells this job's key from those of earlier ones with the same name and lease
   */
  JobRunner(JobHost host, JobSettings job, long number) {
    this.host = host;
    this.job = job;
    this.number = number;
    client = host.client;
    environment = ClientEnvironment.of(client);
    keys = job.keys();
    reporter =
        new RecipeReporter(client, ScheduledJob.class, "job " + keys.name(), this::isClosing);
    initial = job.times().following(job.times().startedAt());
    published = JobSnapshot.unrecorded(keys, initial);
    restores = new RestoreEvidence(client);
    retryNanos = environment.nanoTime();
  }

  // --- For any thread. ---

  private void wake() {
    changed = true;
    host.wakeup.wake();
  }

  boolean isClosing() {
    return closing || client.isClosed();
  }

  JobStatus status() {
    return new JobStatus(published, JobHost.now(environment));
  }

  boolean runs(String name) {
    return keys.name().equals(name) && job.task() != null && !isClosing();
  }

  boolean isLeader() {
    return leading;
  }

  /** Interrupts a run under this lease at once, whatever the host's thread is doing. */
  void leaseEnded(Lease lease) {
    ActiveRun current = run;
    if (current != null && current.lease.equals(lease)) {
      current.cutShort();
    }
  }

  boolean isCalledByTask() {
    ActiveRun current = run;
    return current != null && current.thread.isCurrent();
  }

  void shutdown() {
    closing = true;
    wake();
  }

  boolean close(Duration timeout) {
    shutdown();
    if (isCalledByTask()) {
      return false;
    }
    boolean inTime = Waits.isDoneWithin(ended, TimeUnit.NANOSECONDS.convert(timeout));
    aborted = true;
    ActiveRun current = run;
    if (current != null) {
      current.cutShort();
    }
    wake();
    return inTime;
  }

  // --- For the host's thread. ---

  /** Whether the job is closing, and has nothing left to do but to give up its key. */
  boolean isDrained() {
    return isClosing() && run == null && (aborted || term == null || !term.deciding);
  }

  /** Whether the job has ended, and no key of it can be left in the queue. */
  boolean isGone() {
    return ended.isDone()
        && (term == null
            || (term.snapshot != null && !term.snapshot.has(term.key) && term.putsInDoubt == 0));
  }

  /** Whether the times up to this one have run, failed, or are not to be run. */
  boolean isDoneUpTo(Instant time) {
    if (isClosing() || job.task() == null) {
      return true;
    } else if (run != null || term == null || term.snapshot == null || initial != null) {
      return false;
    }
    JobStatus status = new JobStatus(published, time);
    return status.leader().isPresent()
        && status.state() != JobStatus.State.RUNNING
        && status.next().filter(next -> !next.isAfter(time)).isEmpty();
  }

  void clockAdvanced(Instant from) {
    advancedFrom = advancedFrom == null ? from : advancedFrom;
  }

  /** Continues under another lease; null for none. */
  void useLease(Lease lease) {
    if (term != null && !term.lease.equals(lease)) {
      leaseEnded(term.lease);
      term.view.close();
      term = null;
      leading = false;
      freeSince = null;
      changed = true;
    }
    if (term == null && lease != null && !isClosing()) {
      term = new Term(lease);
      changed = true;
    }
  }

  void end() {
    if (!ended.isDone()) {
      leading = false;
      reporter.closed();
      ended.complete(null);
    }
  }

  /** Takes a step if one is due, and returns the nanoseconds until the next. */
  long step(Instant now) {
    if (changed || isClosing() || nanosToWait(now) <= 0) {
      changed = false;
      wakeAt = null;
      wakeNanos = environment.nanoTime() + REREAD_NANOS;
      if (!reporter.attempt(takeStep)) {
        retryNanos = environment.nanoTime() + Wakeup.TICK_NANOS;
        wakeNanos = retryNanos;
        freeSince = null;
      }
    }
    return nanosToWait(now);
  }

  private long nanosToWait(Instant now) {
    long nanos = wakeNanos - environment.nanoTime();
    return wakeAt == null
        ? nanos
        : Math.min(nanos, TimeUnit.NANOSECONDS.convert(Duration.between(now, wakeAt)));
  }

  private void takeStep() {
    superviseRun();
    if (isDrained()) {
      endWhenLeft();
    }
    if (term == null) {
      return;
    } else if (environment.nanoTime() - retryNanos < 0) {
      wakeNanos = retryNanos;
      return;
    }
    if (environment.nanoTime() - term.readNanos >= REREAD_NANOS) {
      term.readNanos = environment.nanoTime();
      term.view.invalidate();
    }
    wakeNanos = term.readNanos + REREAD_NANOS;
    boolean deciding = term.deciding;
    term.deciding = false; // stays so if the request has failed
    term.snapshot = null;
    JobSnapshot snapshot = update();
    if (snapshot != null) {
      term.snapshot = snapshot;
      act(snapshot);
    } else if (term != null) {
      term.deciding = deciding;
    }
  }

  /** An instance on which the job is disabled needs no permission for it. */
  private JobSnapshot update() {
    try {
      return term.view.update();
    } catch (CompletionException e) {
      if (job.task() != null || !(e.getCause() instanceof NotAllowedException)) {
        throw e;
      }
      reporter.log(Level.DEBUG, "is disabled here, and may not record that", e.getCause());
      shutdown();
      useLease(null);
      return null;
    }
  }

  /** A close waits a tick for the key to be deleted; then that continues in the background. */
  private void endWhenLeft() {
    if (!leaving) {
      leaving = true;
      leaveByNanos = environment.nanoTime() + Wakeup.TICK_NANOS;
    }
    if (term == null || environment.nanoTime() - leaveByNanos >= 0) {
      end();
    }
  }

  private void superviseRun() {
    ActiveRun current = run;
    if (current != null
        && !current.supervise(aborted || term == null || !term.lease.equals(current.lease))) {
      dropRun();
    }
  }

  private void dropRun() {
    run = null;
    freeSince = null;
  }

  private void act(JobSnapshot snapshot) {
    Optional<KeyValue> own = snapshot.get(term.key);
    leading = snapshot.isLeader(term.key) && !ended.isDone();
    if (run != null && followRun(snapshot, own)) {
      return;
    } else if (leading && !leaving && hasBegun(snapshot)) {
      startRun(snapshot);
    } else if (isClosing()) {
      endWhenLeft();
      own.ifPresentOrElse(key -> write(Txn.of(Delete.key(term.key)), () -> {}), this::end);
    } else if (!snapshot.has(keys.record())) {
      register();
    } else {
      JobRecord record = snapshot.record(); // so that every instance reports a damaged one
      snapshot.checkCandidates();
      publish(snapshot);
      sawCandidate |= !snapshot.queue.isEmpty();
      if (own.isEmpty()) {
        enqueue();
      } else if (job.task() == null) {
        markDisabled(snapshot, record);
      } else {
        reporter.succeeded();
        if (!record.isDue(host.now())) {
          advancedFrom = null;
        }
        if (leading) {
          lead(snapshot);
        } else {
          freeSince = null;
        }
      }
    }
  }

  private void write(Txn change, Runnable onApplied) {
    term.snapshot = null;
    term.view.write(change, onApplied);
  }

  private void publish(JobSnapshot snapshot) {
    published = snapshot;
    initial = null;
    long revision = snapshot.modRevision(keys.record());
    if (term.recordRevision != revision) {
      term.recordRevision = revision;
      term.recordNanos = environment.nanoTime();
    }
    if (!term.checkedForRestore) {
      restores.examine(snapshot, term.view.header(), host.now());
      term.checkedForRestore = true;
    }
  }

  private void register() {
    if (job.task() == null) {
      reporter.succeeded();
      return;
    }
    boolean lost = initial == null;
    // A test may empty the store, and advance the clock before the job has noticed that.
    Instant from = advancedFrom == null ? host.now() : advancedFrom;
    JobRecord first = lost ? job.times().following(from) : initial;
    JobState state =
        JobState.EMPTY.with(Field.CLUSTER, Long.toHexString(term.view.header().clusterId()));
    write(
        keys.register(first, job.times().noted(state, first.after())),
        () -> {
          if (lost) {
            reporter.logLoss(
                Level.WARNING, "has lost its record, and omits all times up to now", null);
          }
        });
  }

  /** Beside instances that run the job, an empty queue means only that they are down. */
  private void markDisabled(JobSnapshot snapshot, JobRecord record) {
    reporter.succeeded();
    boolean certain = job.switchedOff() && !record.after().isAfter(job.times().startedAt());
    if ((certain || !sawCandidate) && snapshot.queue.isEmpty() && !snapshot.has(keys.disabled())) {
      write(keys.markDisabled(snapshot.modRevision(keys.record()), certain), () -> {});
    }
  }

  private void enqueue() {
    Term current = term;
    Put put = Put.of(current.key, job.instance()).withLease(current.lease);
    freeSince = null;
    current.snapshot = null;
    current.putsInDoubt++;
    current.view.writeOnce(
        Txn.when(Compare.absent(current.key)).then(put), () -> current.putsInDoubt--);
  }

  private JobTurn turn(JobSnapshot snapshot) {
    Instant now = host.now();
    freeSince = freeSince == null ? now : freeSince;
    Duration unchangedFor = Duration.ofNanos(environment.nanoTime() - term.recordNanos);
    return new JobTurn(
        job,
        snapshot,
        new JobTurn.Knowledge(
            now,
            advancedFrom == null ? freeSince : advancedFrom,
            unchangedFor,
            restores.restoredAt(now),
            term.view.header().clusterId()));
  }

  private void lead(JobSnapshot snapshot) {
    JobTurn.Action action;
    try {
      action = turn(snapshot).decide();
    } catch (RuntimeException e) { // the schedule of the next instance may work
      write(keys.resign(snapshot.queue.get(0)), () -> {});
      throw e;
    }
    switch (action) {
      case JobTurn.Write write -> carryOut(write);
      case JobTurn.Wait(var until, var warning) -> {
        wakeAt = until;
        warning.ifPresent(text -> reporter.log(Level.WARNING, text, null));
      }
    }
    if (snapshot.has(keys.paused())) {
      freeSince = null;
      advancedFrom = null;
    }
  }

  private void carryOut(JobTurn.Write write) {
    write(
        write.change(),
        () -> {
          if (write.isLoss()) {
            reporter.logLoss(write.level(), write.message(), null);
          } else if (write.message() != null) {
            reporter.log(write.level(), write.message(), null);
          }
        });
    term.deciding = true;
  }

  /** Whether this leader has recorded the beginning of an attempt that it has not started yet. */
  private boolean hasBegun(JobSnapshot snapshot) {
    return snapshot.isRunning() && snapshot.modRevision(term.key) > term.lastRunRevision;
  }

  private void startRun(JobSnapshot snapshot) {
    publish(snapshot);
    ActiveRun fresh =
        new ActiveRun(environment, reporter, job, term.lease, turn(snapshot), this::wake);
    run = fresh;
    try {
      fresh.warnIfSlow();
      fresh.thread.start(job.loader());
      term.lastRunRevision = fresh.key.modRevision();
    } finally {
      if (term.lastRunRevision != fresh.key.modRevision()) { // there is no memory for a thread
        dropRun();
      }
    }
    wake(); // a close may have timed out meanwhile
  }

  /** Returns false if the run is over, and its outcome is recorded or cannot be. */
  private boolean followRun(JobSnapshot snapshot, Optional<KeyValue> own) {
    ActiveRun current = run;
    boolean hasKey = own.equals(Optional.of(current.key));
    boolean hasRecord = snapshot.modRevision(keys.record()) == current.key.modRevision();
    if (!current.hasOutcome()) {
      if (!hasKey) {
        current.cutShort();
      } else if (hasRecord) {
        published = snapshot;
      }
      return true;
    } else if (!leading || !hasKey || !hasRecord) {
      dropRun();
      return false;
    }
    Throwable failure = current.thread.failure();
    JobTurn turn = turn(snapshot);
    carryOut(failure == null ? turn.succeeded() : turn.threw(failure));
    return true;
  }
}

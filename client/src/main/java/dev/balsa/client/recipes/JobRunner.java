package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Put;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.UnavailableException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Campaigns for a job and runs its due times. It writes the {@link JobRecord} before and after each
 * run, on the condition that it still leads and that the record is unchanged, so a request that is
 * repeated or arrives late has no effect. Used only by the job's thread.
 */
final class JobRunner {

  /** Keeps {@link MissedRuns#SKIP} from dropping a time that falls into a graceful hand-over. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** How soon an idle leader notices that an operator has deleted the record. */
  private static final Duration REREAD_INTERVAL = Duration.ofMinutes(1);

  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

  private final RecipeThread thread;
  private final BalsaClient client;
  private final String election;
  private final String key;
  private final JobSchedule schedule;
  private final MissedRuns missed;
  private final Duration ttl;
  private final ScheduledJob.Task task;

  /** The record as of the start, which may be long before the cluster answers; then null. */
  private JobRecord initial;

  private long restores;

  /** Times up to this one may have run in a history that a restore has discarded. */
  private Instant restoredAt = Instant.MIN;

  JobRunner(
      RecipeThread thread,
      String name,
      JobSchedule schedule,
      MissedRuns missed,
      Duration ttl,
      ScheduledJob.Task task) {
    this.thread = thread;
    this.schedule = schedule;
    this.missed = missed;
    this.ttl = ttl;
    this.task = task;
    client = thread.client;
    election = name + "/#job/leader";
    key = name + "/#job/record";
    initial = following(now());
    restores = client.restoresDetected();
  }

  private Instant now() {
    return Instant.ofEpochMilli(thread.environment.wallMillis());
  }

  private JobRecord following(Instant time) {
    return JobRecord.following(time, schedule);
  }

  /** Campaigns once, and leads for as long as it can. */
  void session() {
    Put create = Put.of(key, (initial == null ? following(now()) : initial).text());
    Txn register = Txn.when(Compare.absent(key)).then(create).orElse(Get.key(key)).idempotent();
    TxnResult registered = thread.await(client.kv().commit(register));
    if (registered.succeeded() && initial == null) {
      thread.log(Level.WARNING, "has lost its record, and omits all times up to now", null);
    }
    initial = null;
    if (!registered.succeeded()) { // so that every instance reports a damaged record
      registered.get(0).kvs().forEach(JobRecord::parse);
    }
    noteRestores();
    thread.withLease(
        ttl,
        lease -> {
          thread.succeeded();
          new Term(thread.await(client.elections().campaign(election, lease, "")), lease).lead();
        });
  }

  private void noteRestores() {
    if (restores != client.restoresDetected()) {
      restoredAt = now();
      restores = client.restoresDetected();
    }
  }

  /** One leadership of this instance. */
  private final class Term {
    private final Leadership leadership;

    /** Gives the leader's key the revision at which a run begins; see {@link Run#held}. */
    private final Put rewriteKey;

    /** The revision of the record when it was last read or written. */
    private long revision;

    /** Since when this instance has been free to run the job. */
    private Instant idleSince = now();

    private boolean scheduleChecked;
    private boolean resigning;

    Term(Leadership leadership, Lease lease) {
      this.leadership = leadership;
      rewriteKey = Put.of(leadership.key(), Bytes.of("")).withLease(lease);
    }

    void lead() {
      thread.wakeAfter(leadership.lost());
      while (goesOn()) {
        try {
          step();
        } catch (RetryLaterException | UnavailableException | OutcomeUnknownException e) {
          thread.failed(e); // a new election would only add writes to a full or busy store
          thread.pause();
          idleSince = now();
        }
      }
      if (isLost() && !thread.isClosing()) {
        thread.log(Level.WARNING, "has lost its leadership, and campaigns again", null);
      }
    }

    private boolean isLost() {
      return leadership.lost().isDone();
    }

    private boolean goesOn() {
      return !resigning && !isLost() && !thread.isClosing();
    }

    private void step() {
      KeyValue stored = thread.await(client.kv().get(key)).orElse(null);
      if (stored == null) {
        resigning = true; // the next session creates it
        return;
      }
      revision = stored.modRevision();
      JobRecord record = JobRecord.parse(stored);
      Instant now = now();
      if (record.isDue(now)) {
        catchUp(record, now);
      } else if (!scheduleChecked) {
        scheduleChecked = record.equals(following(record.after())) || reschedule(record, now);
      } else {
        thread.succeeded();
        checkClock(record, now);
        waitUntil(record.due(), REREAD_INTERVAL);
      }
    }

    /** A changed schedule applies from now on: its earlier times were never due. */
    private boolean reschedule(JobRecord record, Instant now) {
      JobRecord changed = following(now.isAfter(record.after()) ? now : record.after());
      boolean written = write(changed);
      if (written && !Objects.equals(changed.due(), record.due())) {
        thread.log(
            Level.WARNING,
            "has another schedule or time zone here, and is next due at %s instead of %s"
                .formatted(changed.dueText(), record.dueText()),
            null);
      }
      return written;
    }

    private void checkClock(JobRecord record, Instant now) {
      if (record.after().isAfter(now.plus(MAX_CLOCK_SKEW))) {
        thread.log(
            Level.WARNING,
            "is done up to %s, but the time here is %s. Correct the clocks; if one was ahead, delete the key %s"
                .formatted(record.after(), now, key),
            null);
      }
    }

    /**
     * @param time on the wall clock, which may jump; null for never
     */
    private void waitUntil(Instant time, Duration limit) {
      long end = thread.environment.nanoTime() + limit.toNanos();
      while (goesOn()) {
        long left = end - thread.environment.nanoTime();
        if (time != null) {
          left = Math.min(left, TimeUnit.NANOSECONDS.convert(Duration.between(now(), time)));
        }
        if (left <= 0) {
          return;
        }
        thread.park(left);
      }
    }

    private void catchUp(JobRecord oldest, Instant now) {
      JobRecord chosen = oldest;
      JobRecord next = following(chosen.due());
      boolean mayDrop = oldest.attempts() == 0 && missed != MissedRuns.ALL;
      while (mayDrop && next.isDue(now) && goesOn()) {
        chosen = next;
        next = following(chosen.due());
      }
      if (!goesOn()) {
        return;
      }
      if (mayDrop && missed == MissedRuns.SKIP && chosen.due().isBefore(idleSince.minus(GRACE))) {
        if (write(next)) {
          logSkipped(oldest, next);
        }
      } else if (write(chosen.begun())) {
        logSkipped(oldest, chosen);
        run(chosen.begun(), next);
        idleSince = now();
      }
    }

    private void logSkipped(JobRecord oldest, JobRecord kept) {
      if (!kept.equals(oldest)) {
        thread.log(
            Level.INFO,
            "skips the missed times from " + oldest.due() + " to " + kept.after(),
            null);
      }
    }

    private void run(JobRecord begun, JobRecord next) {
      noteRestores();
      Run run =
          new Run(
              leadership,
              revision,
              begun.due(),
              begun.attempts() > 1 || !begun.due().isAfter(restoredAt));
      CompletableFuture<Void> call = thread.warnIfSlow(() -> overrun(run, next));
      Throwable failure = run.isHeld() ? thread.call(() -> task.run(run), this::isLost) : null;
      call.complete(null);
      boolean cutShort = run.over || isLost() || thread.isAborted();
      run.over = true;
      if (cutShort) {
        thread.log(Level.WARNING, "was cut short, and will run again for " + run.due, failure);
      } else if (failure == null) {
        finish(next);
        return;
      } else {
        thread.log(
            Level.ERROR, "failed in attempt " + begun.attempts() + " for " + run.due, failure);
        boolean mayGiveUp = missed != MissedRuns.ALL;
        waitUntil(mayGiveUp ? next.due() : null, RecipeThread.backoff(begun.attempts()));
        if (mayGiveUp && next.isDue(now()) && write(next)) {
          thread.log(Level.ERROR, "gives up " + run.due + ", because the next time is due", null);
        }
      }
      // This fences off the run's pending writes, and the next instance may be in better shape.
      resigning = true;
    }

    private Optional<String> overrun(Run run, JobRecord next) {
      return next.isDue(now())
          ? Optional.of("is still running for " + run.due + ", although " + next.due() + " is due")
          : Optional.empty();
    }

    /** Keeps trying, even while the job is closing, because the run would be repeated otherwise. */
    private void finish(JobRecord next) {
      while (!isLost() && !thread.isAborted() && !client.isClosed()) {
        try {
          write(next);
          return;
        } catch (BalsaException | OutOfMemoryError e) {
          thread.failed(e);
          thread.park(RecipeThread.TICK_NANOS);
        }
      }
    }

    /** Returns whether this instance still leads and the store now has this record. */
    private boolean write(JobRecord record) {
      String text = record.text();
      Txn unchanged = Txn.when(Compare.modRevision(key).equalTo(revision));
      Txn replace =
          record.attempts() == 0
              ? unchanged.then(Put.of(key, text))
              : unchanged.then(Put.of(key, text), rewriteKey);
      TxnResult result =
          client
              .kv()
              .commit(Txn.when(leadership.held()).then(replace, Get.key(key)).idempotent())
              .await();
      if (!result.succeeded()) {
        resigning = true;
        return false;
      }
      thread.succeeded();
      Optional<KeyValue> written = result.get(1).first().filter(kv -> kv.valueText().equals(text));
      written.ifPresent(kv -> revision = kv.modRevision());
      return written.isPresent();
    }
  }

  private final class Run implements JobRun {
    private final Leadership leadership;
    private final long begunRevision;
    private final Instant due;
    private final boolean repeat;
    private volatile boolean over;

    Run(Leadership leadership, long begunRevision, Instant due, boolean repeat) {
      this.leadership = leadership;
      this.begunRevision = begunRevision;
      this.due = due;
      this.repeat = repeat;
    }

    @Override
    public Instant due() {
      return due;
    }

    @Override
    public boolean isRepeat() {
      return repeat;
    }

    /**
     * The leadership's own condition would be true during later runs, and in a backup from before
     * this one.
     */
    @Override
    public Compare held() {
      return Compare.modRevision(KeyRange.key(leadership.key())).equalTo(begunRevision);
    }

    @Override
    public long fence() {
      return leadership.fence();
    }

    /** A lease recovers from a jump of the wall clock, but the task may have stopped by then. */
    @Override
    public boolean isHeld() {
      if (!leadership.isHeld() || thread.isAborted()) {
        over = true;
      }
      return !over;
    }

    @Override
    public String toString() {
      return (repeat ? "repeated run for " : "run for ") + due;
    }
  }
}

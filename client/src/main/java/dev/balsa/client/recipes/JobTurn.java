package dev.balsa.client.recipes;

import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.JobState.Field;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides what a job's leader does next, as a function of the job's keys and the time. Every write
 * has the conditions that the leader's key and the record are unchanged, so a request that is
 * repeated or arrives late has no effect.
 */
final class JobTurn {

  /** Keeps {@link MissedRuns#SKIP} from dropping a time that falls into a graceful hand-over. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);
  private static final int MAX_ERROR_LENGTH = 500;

  /** The leader's next action. */
  sealed interface Action {}

  /**
   * @param message to log once the change is made; null for none
   * @param isLoss whether the message is about a run that has lost its instance or its lease
   */
  record Write(Txn change, Level level, String message, boolean isLoss) implements Action {
    Write(Txn change, Level level, String message) {
      this(change, level, message, false);
    }
  }

  /**
   * @param until null if only a change of the keys ends the wait
   */
  record Wait(Instant until, Optional<String> warning) implements Action {}

  /**
   * What the instance knows apart from the keys.
   *
   * @param freeSince since when it could have run the job
   * @param unchangedFor for how long it has known this version of the record
   * @param restoredAt when it last noticed a restore; {@link Instant#MIN} if never
   */
  record Knowledge(
      Instant now, Instant freeSince, Duration unchangedFor, Instant restoredAt, long clusterId) {}

  /** The leader's key. */
  final KeyValue own;

  final JobRecord record;
  private final JobSettings job;
  private final JobKeys keys;
  private final JobTimes times;
  private final JobSnapshot snapshot;
  private final Knowledge known;
  private final Instant now;
  private final JobState state;
  private final boolean foreign;

  /** The record's due time in this instance's zone; null unless the record is of another zone. */
  private final Instant dueHere;

  JobTurn(JobSettings job, JobSnapshot snapshot, Knowledge known) {
    this.job = job;
    this.snapshot = snapshot;
    this.known = known;
    keys = job.keys();
    times = job.times();
    now = known.now();
    own = snapshot.queue.get(0);
    record = snapshot.record();
    JobState stored = snapshot.state().with(Field.CLUSTER, Long.toHexString(known.clusterId()));
    state =
        known.restoredAt().isAfter(stored.time(Field.RESTORED_AT).orElse(Instant.MIN))
            ? stored.with(Field.RESTORED_AT, known.restoredAt())
            : stored;
    foreign = times.isForeign(record, state);
    dueHere = foreign ? times.dueInOwnZone(record, state).orElse(null) : null;
  }

  /** Whether the record's attempt may repeat work that was done before. */
  boolean isRepeat() {
    return record.attempts() > 1
        || !record.due().isAfter(state.time(Field.RESTORED_AT).orElse(Instant.MIN));
  }

  /** The record for when the current due time is done. */
  JobRecord next() {
    return next(record, foreign);
  }

  private JobRecord next(JobRecord done, boolean ofOtherSchedule) {
    if (!ofOtherSchedule || dueHere == null) {
      return times.next(done, ofOtherSchedule);
    }
    return new JobRecord(done.due(), times.following(JobTimes.later(done.due(), dueHere)).due(), 0);
  }

  /** The action of a leader that has no run. */
  Action decide() {
    if (record.attempts() > 0 && state.time(Field.RETRY_AT).isEmpty()) {
      return cutShort();
    } else if (snapshot.has(keys.skipRequest())) {
      return skip();
    } else if (record.attempts() > 0) {
      return retry();
    } else if (snapshot.has(keys.disabled())) {
      return enable();
    } else if (record.isDue(now) && (isRequested() || !isPaused())) {
      return catchUp();
    } else if (foreign && !record.isDue(now)) {
      return reschedule();
    } else if (isRequested()) {
      return runEarly();
    } else if (!preferred().equals(own)) {
      return resign();
    }
    return waitUntil(isPaused() ? null : record.due());
  }

  private Wait waitUntil(Instant time) {
    return new Wait(
        time,
        record.after().isAfter(now.plus(MAX_CLOCK_SKEW))
            ? Optional.of(
                "is done up to %s, but the time here is %s. Correct the clocks; if one was ahead, delete the key %s"
                    .formatted(record.after(), now, keys.record()))
            : Optional.empty());
  }

  private boolean isPaused() {
    return snapshot.has(keys.paused());
  }

  private boolean isRequested() {
    return snapshot.has(keys.runRequest());
  }

  /** The candidate that should lead; never the one that has failed last, if there is another. */
  private KeyValue preferred() {
    return snapshot.queue.stream()
        .max(
            Comparator.comparing(
                    (KeyValue each) -> !state.is(Field.ERROR_CANDIDATE, each.keyText()))
                .thenComparingLong(each -> Rendezvous.weight(keys.name(), each.lease()))
                .thenComparingLong(each -> -each.createRevision()))
        .orElseThrow();
  }

  /** The instance then joins the end of the queue. */
  private Write resign() {
    return new Write(keys.resign(own), Level.DEBUG, null);
  }

  // --- Ends of attempts. ---

  Write succeeded() {
    JobState done = state.with(Field.SUCCESS_AT, now).without(Field.FAILING_SINCE);
    return new Write(advance(next(), done), Level.DEBUG, null);
  }

  Write threw(Throwable failure) {
    return new Write(failed(RecipeReporter.describe(failure), state), Level.DEBUG, null);
  }

  /** The attempt may have killed its process, so it gets the delay of one that has thrown. */
  private Write cutShort() {
    String text = "the run was cut short: its instance died, lost its lease or was closed";
    return new Write(
        failed(text, state.with(Field.CUT_SHORT, true)),
        record.attempts() == 1 ? Level.WARNING : Level.ERROR,
        "failed in attempt %s for %s%s: %s"
            .formatted(
                record.attempts(),
                record.due(),
                state.text(Field.INSTANCE).map(name -> " on " + name).orElse(""),
                text),
        true);
  }

  /** Rewriting the leader's key fences off the attempt's pending writes. */
  private Txn failed(String error, JobState before) {
    JobState failed =
        before
            .with(Field.RETRY_AT, now.plus(RecipeRules.backoff(record.attempts())))
            .with(Field.FAILING_SINCE, state.time(Field.FAILING_SINCE).orElse(record.due()))
            .with(Field.ERROR, error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)))
            .with(Field.ERROR_AT, now)
            .with(Field.ERROR_DUE, record.due())
            .with(Field.ERROR_INSTANCE, state.text(Field.INSTANCE).orElse(""))
            .with(Field.ERROR_CANDIDATE, state.text(Field.CANDIDATE).orElse(""));
    return store(record, failed).then(rewriteKey());
  }

  /** A first attempt that was cut short is always repeated: a deployment may have ended it. */
  private Action retry() {
    boolean mayGiveUp =
        job.missed() != MissedRuns.ALL
            && (record.attempts() > 1 || state.text(Field.CUT_SHORT).isEmpty());
    JobRecord next = next();
    if (mayGiveUp && next.isDue(now)) {
      String message = "gives up " + record.due() + ", because the next time is due";
      return new Write(advance(next, state), Level.ERROR, message);
    } else if (isRequested()) {
      return begin(record, foreign, null);
    } else if (isPaused()) {
      return waitUntil(null);
    }
    // The recorded time may come from a clock that is ahead.
    Instant retryAt =
        earlier(
            now.plus(RecipeRules.backoff(record.attempts())).minus(known.unchangedFor()),
            state.time(Field.RETRY_AT).orElseThrow());
    if (now.isBefore(retryAt)) {
      return waitUntil(mayGiveUp ? earlier(retryAt, next.due()) : retryAt);
    }
    boolean failedHere =
        state.is(Field.CANDIDATE, own.keyText())
            && own.createRevision() < snapshot.modRevision(keys.record());
    // The next instance may be in better shape.
    return failedHere && snapshot.queue.size() > 1 ? resign() : begin(record, foreign, null);
  }

  private static Instant earlier(Instant time, Instant otherOrNever) {
    return otherOrNever != null && otherOrNever.isBefore(time) ? otherOrNever : time;
  }

  // --- Due times. ---

  private Write catchUp() {
    boolean dropsOlder = job.missed() != MissedRuns.ALL && next().isDue(now);
    JobRecord chosen = dropsOlder ? times.latest(next(), now) : record;
    if (job.missed() == MissedRuns.SKIP && chosen.due().isBefore(known.freeSince().minus(GRACE))) {
      JobRecord next = dropsOlder ? times.following(chosen.due()) : next();
      return new Write(advance(next, state), Level.INFO, skipped(next));
    }
    return begin(chosen, foreign && !dropsOlder, dropsOlder ? skipped(chosen) : null);
  }

  private String skipped(JobRecord kept) {
    return "skips the missed times from " + record.due() + " to " + kept.after();
  }

  private Write begin(JobRecord chosen, boolean ofOtherSchedule, String message) {
    // The stored hash stays if it tells the zone, which the next due time depends on.
    JobState other = dueHere == null ? state.with(Field.SCHEDULE, "other") : state;
    JobState running =
        (ofOtherSchedule ? other : times.noted(state, chosen.after()))
            .withoutAttempt()
            .with(Field.CANDIDATE, own.keyText())
            .with(Field.INSTANCE, job.instance())
            .with(Field.THEN, next(chosen, ofOtherSchedule).dueText());
    Txn begin = store(chosen.begun(), running).and(unchanged(keys.paused())).then(rewriteKey());
    return new Write(
        isRequested() ? consume(begin, keys.runRequest()) : begin, Level.INFO, message);
  }

  /**
   * A changed schedule applies from now on: its earlier times were never due. In another zone, the
   * same local time stays due, even if it has passed here.
   */
  private Write reschedule() {
    JobRecord changed =
        dueHere == null
            ? times.following(JobTimes.later(now, record.after()))
            : new JobRecord(
                record.after(),
                times.following(JobTimes.later(dueHere.minusNanos(1), record.after())).due(),
                0);
    return new Write(
        advance(changed, state),
        Level.WARNING,
        Objects.equals(changed.due(), record.due())
            ? null
            : "has another schedule or time zone here, and is next due at %s instead of %s"
                .formatted(changed.dueText(), record.dueText()));
  }

  /** A bystander that remains may never have had the job, whose instances were merely down. */
  private Write enable() {
    String mark = snapshot.get(keys.disabled()).orElseThrow().valueText();
    boolean drops =
        record.isDue(times.startedAt())
            && (mark.equals(JobKeys.SWITCHED_OFF) || !snapshot.hasBystanders());
    Txn change =
        drops
            ? advance(times.following(times.startedAt()), state.without(Field.FAILING_SINCE))
            : ifUnchanged();
    return new Write(
        consume(change, keys.disabled()),
        Level.INFO,
        drops ? "was disabled, and omits the times since " + record.due() : null);
  }

  // --- An operator's requests. ---

  /** The extra run gets a due time of its own, so that another instance can take it over. */
  private Write runEarly() {
    Instant due = earlier(JobTimes.later(now, record.after().plusMillis(1)), record.due());
    return begin(new JobRecord(record.after(), due, 0), false, "runs now at an operator's request");
  }

  private Write skip() {
    String wanted = snapshot.get(keys.skipRequest()).orElseThrow().valueText();
    boolean skips = record.isDue(now) && wanted.equals(record.dueText());
    JobState excused = state.without(Field.FAILING_SINCE);
    Txn change = skips ? advance(next(), excused) : store(record, excused);
    return new Write(
        consume(change, keys.skipRequest()),
        Level.WARNING,
        skips ? "skips " + record.due() + " at an operator's request" : null);
  }

  // --- Transactions. ---

  private Compare unchanged(String key) {
    return Compare.modRevision(key).equalTo(snapshot.modRevision(key));
  }

  private Txn ifUnchanged() {
    return Txn.when(unchanged(own.keyText()), unchanged(keys.record()));
  }

  private Txn consume(Txn change, String request) {
    return change.and(unchanged(request)).then(Delete.key(request));
  }

  private Txn store(JobRecord changed, JobState noted) {
    return ifUnchanged()
        .then(Put.of(keys.record(), changed.text()), Put.of(keys.state(), noted.json()));
  }

  private Txn advance(JobRecord next, JobState noted) {
    return store(next, times.noted(noted.withoutAttempt(), next.after()));
  }

  /** Gives the leader's key the revision of the record; see {@link ActiveRun#held}. */
  private Put rewriteKey() {
    return Put.of(own.key(), own.value()).withLease(own.lease());
  }
}

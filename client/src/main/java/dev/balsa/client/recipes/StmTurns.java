package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.RequestTimeout;
import dev.balsa.client.env.WinStreaks;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;

/**
 * Decides when one call of an {@link Stm} waits: in the {@link StmQueues} of its client, or for
 * other clients. A turn lasts for one run of the function and its commit.
 */
final class StmTurns implements AutoCloseable {

  /** Other clients' transactions are in no queue of this one, so many conflicts cause a pause. */
  private static final int CONFLICTS_PER_PAUSE = 16;

  /** The longest such pause, as a multiple of the time of an attempt. */
  private static final int ATTEMPTS_PER_PAUSE = 12;

  /**
   * Slow functions that lose in their turns get one part in this many of the time, all together.
   */
  private static final int SHARE_OF_SLOW_LOSERS = 6;

  private static final long MAX_BACKOFF_NANOS = 1_000_000_000;

  /**
   * What the calls of a client share.
   *
   * @param resumeNanos when the last of its slow losers ends its pause
   */
  private record Shared(StmQueues queues, WinStreaks<Bytes> streaks, AtomicLong resumeNanos) {}

  private final ClientEnvironment environment;
  private final long timeoutNanos;
  private final Shared shared;

  /** Null while the call has no turn. */
  private StmQueues.Ticket ticket;

  /** Whether the function has run during this turn. */
  private boolean used;

  private int conflicts;
  private long beganNanos;
  private long functionNanos;
  private long sentNanos;
  private long quickestNanos = Long.MAX_VALUE;

  StmTurns(BalsaClient client) {
    environment = ClientEnvironment.of(client);
    timeoutNanos = RequestTimeout.of(client).nanos();
    shared =
        ClientEnvironment.shared(
            client,
            Shared.class,
            () ->
                new Shared(
                    new StmQueues(environment, timeoutNanos),
                    new WinStreaks<>(),
                    new AtomicLong(environment.nanoTime())));
  }

  void beforeFunction() {
    beganNanos = environment.nanoTime();
    used = ticket != null;
  }

  /**
   * A write of a key for which others wait counts as a conflict, because a quick transaction could
   * otherwise overtake a slow one for ever.
   *
   * @return some keys as they were during a wait
   */
  StmSnapshot afterFunction(Attempt attempt) {
    functionNanos = environment.nanoTime() - beganNanos;
    boolean overtakes = ticket == null && shared.queues().hasAny(attempt.written());
    return overtakes ? await(attempt.written(), StmSnapshot.NONE) : StmSnapshot.NONE;
  }

  void beforeCommit() {
    sentNanos = environment.nanoTime();
    if (ticket != null) {
      ticket.committing();
    }
  }

  void won(Attempt attempt, long revision) {
    if (ticket != null) {
      ticket.committed(attempt.after(revision));
      long now = environment.nanoTime();
      attempt
          .replaced()
          .forEach((key, from) -> shared.streaks().won(key, from, revision, sentNanos, now));
    }
  }

  /**
   * Waits until the function may run again.
   *
   * @param known what has shown the conflict
   * @return what the next attempt starts from
   */
  StmSnapshot lost(Attempt attempt, StmSnapshot known) {
    if (ticket != null && !used) {
      return known;
    }
    quickestNanos = Math.min(quickestNanos, environment.nanoTime() - beganNanos);
    long longestNanos =
        ++conflicts % CONFLICTS_PER_PAUSE == 0
            ? Math.min(MAX_BACKOFF_NANOS, ATTEMPTS_PER_PAUSE * quickestNanos)
            : 0;
    long pauseNanos = (long) (environment.random().nextDouble() * longestNanos);
    Set<Bytes> keys = new LinkedHashSet<>(attempt.written());
    keys.addAll(attempt.changedReads(known));
    if (ticket != null) {
      if (!ticket.covers(keys)) { // or it would collect its keys one conflict at a time
        keys.addAll(attempt.changedReads(StmSnapshot.NONE));
      }
      ticket.committed(known);
      ticket.leave();
      // No turn protects it from other clients, so a slow function may keep others waiting in vain.
      if (ticket.wasWaitedFor() && functionNanos > environment.nanoTime() - sentNanos) {
        pauseNanos = Math.max(pauseNanos, pauseAfterSlowLoss());
      }
      ticket = null;
    }
    return await(keys, pause(Math.min(pauseNanos, timeoutNanos), known));
  }

  /** The pauses follow each other, because many slow functions would otherwise fill the queue. */
  private long pauseAfterSlowLoss() {
    long now = environment.nanoTime();
    LongUnaryOperator extend =
        last ->
            now
                + Math.min(
                    timeoutNanos, Math.max(0, last - now) + SHARE_OF_SLOW_LOSERS * functionNanos);
    return shared.resumeNanos().updateAndGet(extend) - now;
  }

  private StmSnapshot await(Set<Bytes> keys, StmSnapshot known) {
    ticket = shared.queues().new Ticket(keys);
    StmSnapshot start = ticket.await(known);
    long now = environment.nanoTime();
    return pause(
        keys.stream().mapToLong(key -> shared.streaks().pauseNanos(key, now)).max().orElse(0),
        start);
  }

  /**
   * An interrupt ends the pause, and the next request reports it.
   *
   * @return what is still known afterwards
   */
  private StmSnapshot pause(long nanos, StmSnapshot known) {
    if (nanos <= 0) {
      return known;
    }
    environment.await(new CompletableFuture<>(), nanos);
    return StmSnapshot.NONE;
  }

  @Override
  public void close() {
    if (ticket != null) {
      ticket.leave();
    }
  }
}

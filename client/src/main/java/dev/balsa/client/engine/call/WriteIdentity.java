package dev.balsa.client.engine.call;

import dev.balsa.api.ServerError;
import dev.balsa.api.WriteId;
import dev.balsa.client.engine.failure.Failure.Kind;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.failure.RetryDecision.Advice;
import dev.balsa.client.engine.restore.RestoreDetector;
import io.grpc.Status;
import java.util.EnumSet;
import java.util.Set;

/**
 * The ID of one write across its attempts, and what it changes about their failures. The ID changes
 * only while no attempt is under way. Only the {@link DispatchCore} uses it.
 */
final class WriteIdentity {
  /** After these, the write goes without an ID, so that an overrun cache cannot stop it. */
  private static final int MAX_REFUSALS = 2;

  /** Errors that all attempts get: the cluster records them, or the request itself is invalid. */
  private static final Set<ServerError> FINAL_ERRORS =
      EnumSet.of(
          ServerError.COMPACTED,
          ServerError.FUTURE_REV,
          ServerError.KEY_NOT_FOUND,
          ServerError.LEASE_NOT_FOUND,
          ServerError.LEASE_EXIST,
          ServerError.EMPTY_KEY,
          ServerError.VALUE_PROVIDED,
          ServerError.LEASE_PROVIDED,
          ServerError.DUPLICATE_KEY);

  private static final long NOT_WAITING = -1;

  private final WriteTickets tickets;
  private final RetrySafety withoutId;
  private final long random;
  private WriteSlot slot;
  private RestoreDetector.Position before;
  private boolean refused;
  private boolean recorded;
  private int refusals;

  /** The {@link WriteTickets#answers} when it last had to wait. */
  private long waitedAt = NOT_WAITING;

  /**
   * @param random a number that no other write has, not even in a copy of this process
   */
  WriteIdentity(WriteTickets tickets, RetrySafety withoutId, long random) {
    this.tickets = tickets;
    this.withoutId = withoutId;
    this.random = random;
  }

  /**
   * Chooses the ID for the next attempt. A write that may have had an effect keeps the one it has,
   * or its lack of one, unless it may be executed twice.
   *
   * @param seen what the client has seen so far
   * @return false if it has to wait for a ticket
   */
  boolean prepare(
      boolean mayHaveHadEffect, long endNanos, RestoreDetector.Position seen, Step step) {
    if (mayHaveHadEffect && withoutId == RetrySafety.ONCE) {
      return true;
    }
    if (refused) {
      refused = false;
      refusals++;
      slot = null;
    }
    if (slot == null && refusals < MAX_REFUSALS && !mayHaveHadEffect) {
      boolean resumed = waitedAt != NOT_WAITING && waitedAt != tickets.answers();
      long leftNanos = endNanos - step.nowNanos;
      TicketPolicy.Decision decision = tickets.decide(leftNanos, resumed, step.nowNanos);
      if (decision.asks()) {
        tickets.ask(leftNanos / 2, step);
      }
      if (decision.waits()) {
        waitedAt = tickets.answers();
        return false;
      }
      waitedAt = NOT_WAITING;
      before = seen;
      // The clock tells copies of a process apart that were made while this write waited.
      slot = tickets.take(random ^ step.nowNanos);
    }
    return true;
  }

  /** Null if the write has none. */
  WriteId id() {
    return slot == null ? null : slot.id();
  }

  /** What the client had seen before the first attempt, whose revision a retry may return. */
  RestoreDetector.Position before() {
    return before;
  }

  /** Whether a failure shows that no attempt with this ID has had an effect, or will have one. */
  static boolean isFinal(Status status) {
    return ServerError.of(status).filter(FINAL_ERRORS::contains).isPresent();
  }

  /** Revises the decision on an attempt that had the ID. */
  RetryDecision revise(RetryDecision decision, Status status, CallAttempts attempts) {
    if (isFinal(status)) {
      attempts.hadNoEffect();
    }
    boolean expired = ServerError.WRITE_ID_EXPIRED.is(status);
    if (expired
        || (status.getCode() == Status.Code.UNIMPLEMENTED && decision.advice() == Advice.FINAL)) {
      tickets.refused(id());
      refused = true;
      boolean hopeless = expired && attempts.hasUnanswered() && withoutId == RetrySafety.ONCE;
      return new RetryDecision(
          hopeless ? Advice.FINAL : Advice.LATER, decision.failure().as(Kind.UNAVAILABLE));
    }
    return ServerError.RESPONSE_COMPACTED.is(status)
        ? new RetryDecision(Advice.FINAL, decision.failure())
        : decision;
  }

  /** Notes that the cluster has a record of the write. */
  void succeeded() {
    recorded = true;
  }

  /**
   * Frees the slot when the write has ended. Its next write makes late attempts of this one void.
   */
  void release() {
    if (slot != null && !refused) {
      tickets.release(recorded ? slot.recorded() : slot);
    }
  }
}

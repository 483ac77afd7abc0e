package dev.balsa.client;

import dev.balsa.api.WriteId;
import dev.balsa.api.WriteMethods;
import dev.balsa.client.RetryDecision.Advice;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The ID of one write across its attempts, and what it changes about their failures. The ID changes
 * only while no attempt is under way.
 */
final class WriteIdentity {
  /** After these, the write goes without an ID, so that an overrun cache cannot stop it. */
  private static final int MAX_REFUSALS = 2;

  /** Errors that all attempts get: the cluster records them, or the request itself is invalid. */
  private static final Set<String> FINAL_ERRORS =
      Set.of(
          RetryDecision.COMPACTED,
          "etcdserver: mvcc: required revision is a future revision",
          "etcdserver: key not found",
          Leases.NOT_FOUND,
          Leases.EXISTS,
          "etcdserver: key is not provided",
          "etcdserver: value is provided",
          "etcdserver: lease is provided",
          "etcdserver: duplicate key given in txn request");

  private static final String RESULT_COMPACTED =
      "balsa: the request was executed, but its response was dropped: " + RetryDecision.COMPACTED;

  private final ClientRuntime calls;
  private final RetrySafety withoutId;
  private final AtomicBoolean released = new AtomicBoolean();
  private volatile WriteSlot slot;
  private volatile RestoreDetector.Position before;
  private volatile boolean refused;
  private volatile boolean recorded;
  private boolean waited;
  private int refusals;

  WriteIdentity(ClientRuntime calls, RetrySafety withoutId) {
    this.calls = calls;
    this.withoutId = withoutId;
  }

  /**
   * Chooses the ID for the next attempt. A write that may have had an effect keeps the one it has,
   * or its lack of one, unless it may be executed twice.
   *
   * @return false if it has to wait for {@link WriteTickets#whenAnswered}
   */
  boolean prepare(boolean mayHaveHadEffect, long leftNanos) {
    if (mayHaveHadEffect && withoutId == RetrySafety.ONCE) {
      return true;
    }
    if (refused) {
      refused = false;
      refusals++;
      slot = null;
    }
    if (slot == null && refusals < MAX_REFUSALS && !mayHaveHadEffect) {
      waited = !calls.tickets().isReady(leftNanos, waited, withoutId != RetrySafety.ONCE);
      if (waited) {
        return false;
      }
      before = calls.restores().position();
      slot = calls.tickets().take();
    }
    return true;
  }

  /** Null if the write has none. */
  WriteId id() {
    WriteSlot current = slot;
    return current == null ? null : current.id();
  }

  /** What the client had seen before the first attempt, whose revision a retry may return. */
  RestoreDetector.Position before() {
    return before;
  }

  /** Whether a failure shows that no attempt with this ID has had an effect, or will have one. */
  static boolean isFinal(Status status) {
    return FINAL_ERRORS.contains(String.valueOf(status.getDescription()));
  }

  /** Revises the decision on an attempt that had the ID. */
  RetryDecision revise(RetryDecision decision, Status status, CallAttempts attempts) {
    if (isFinal(status)) {
      attempts.hadNoEffect();
    }
    boolean expired = WriteMethods.EXPIRED.equals(status.getDescription());
    if (expired
        || (status.getCode() == Status.Code.UNIMPLEMENTED && decision.advice() == Advice.FINAL)) {
      calls.tickets().refused(id());
      refused = true;
      boolean hopeless = expired && attempts.hasUnanswered() && withoutId == RetrySafety.ONCE;
      BalsaException refusal = decision.failure();
      return new RetryDecision(
          hopeless ? Advice.FINAL : Advice.LATER,
          new UnavailableException(refusal.getMessage(), refusal.reason()));
    }
    return RESULT_COMPACTED.equals(status.getDescription())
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
    WriteSlot last = slot;
    if (last != null && !refused && released.compareAndSet(false, true)) {
      calls.tickets().release(recorded ? last.recorded() : last);
    }
  }
}

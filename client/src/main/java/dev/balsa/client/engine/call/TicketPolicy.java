package dev.balsa.client.engine.call;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a write waits for a ticket, and whether the client asks for one. Pure.
 *
 * <p>A write that finds the last answer old has it renewed in the background. If the answer is
 * twice as old, the write waits for the next one. If that brings no ticket, the write goes on with
 * the old one, which is safe, or without an ID.
 */
final class TicketPolicy {

  /** With less time left, a write no longer waits for a ticket whose request has timed out. */
  private static final long LAST_CHANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private TicketPolicy() {}

  /** How the last request for a ticket has ended, and for how many seconds that is fresh. */
  enum Answer {
    /** There was no request yet, or the cluster has refused the ticket since. */
    NONE(0),
    /**
     * Other clients can overrun the cache sooner. The cluster then refuses the ticket, which leaves
     * the outcome unknown if an attempt is unanswered. Only a round trip before every write would
     * avoid that: a ticket that is fetched beside the write may be younger than its record.
     */
    TICKET(15),
    /** The request has failed, or a new cluster waits for its last founder to get the feature. */
    NOT_YET(1),
    /** The request has timed out, and there is no older ticket. */
    TIMED_OUT(1),
    UNSUPPORTED(60);

    private final long freshNanos;

    Answer(long freshSeconds) {
      freshNanos = TimeUnit.SECONDS.toNanos(freshSeconds);
    }
  }

  /** The request for a ticket that is under way, as one write sees it. */
  enum Renewal {
    NONE,
    ENDS_IN_TIME,
    OUTLASTS_WRITE
  }

  record Decision(boolean waits, boolean asks) {}

  /**
   * Decides for one write.
   *
   * @param ageNanos the time since the last answer
   * @param leftNanos the time that the write has left
   * @param resumed whether the write has waited for the last answer
   */
  static Decision decide(
      Answer last, long ageNanos, Renewal renewal, long leftNanos, boolean resumed) {
    if (renewal == Renewal.OUTLASTS_WRITE) {
      return new Decision(false, false);
    }
    boolean mayAsk = renewal == Renewal.NONE;
    if (last == Answer.TIMED_OUT && leftNanos > LAST_CHANCE_NANOS) {
      return new Decision(true, mayAsk);
    }
    return new Decision(
        !resumed && ageNanos >= 2 * last.freshNanos, mayAsk && ageNanos >= last.freshNanos);
  }
}

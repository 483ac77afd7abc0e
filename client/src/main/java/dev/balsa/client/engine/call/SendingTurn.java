package dev.balsa.client.engine.call;

/**
 * Keeps the order of the queue while attempts are started outside the monitor. A thread that takes
 * requests of other threads from the queue has the turn until it has started them. Meanwhile no
 * other thread starts a new write. Part of the {@link DispatchCore}.
 */
final class SendingTurn {

  /** Keeps the choice of connections fresh, and the thread free for its own work. */
  private static final int MAX_REQUESTS = 32;

  private Step holder;
  private int left;
  private boolean admitting;

  /** Whether something has waited for the end of the turn. */
  private boolean wanted;

  /** Whether this step may send now. Otherwise the queue is checked again after the turn. */
  boolean allows(Step step) {
    boolean free = holder == null || (holder == step && left > 0);
    wanted |= !free;
    return free;
  }

  /** Whether a new request may take room, without passing one that has just got some. */
  boolean allowsAdmission() {
    wanted |= admitting;
    return !admitting;
  }

  /** Counts a request that a step has taken from the queue. */
  void take(Step step, boolean admitted) {
    left = (holder == null ? MAX_REQUESTS : left) - 1;
    holder = step;
    step.hasTurn = true;
    admitting |= admitted;
  }

  /** Lets the holder take no further request. */
  void exhaust() {
    left = 0;
  }

  /** Ends the turn of a step, if it still has it. Returns whether something has waited for that. */
  boolean end(Step ended) {
    if (holder != ended) {
      return false;
    }
    boolean waited = wanted;
    holder = null;
    admitting = false;
    wanted = false;
    return waited;
  }
}

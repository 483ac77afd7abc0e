package dev.balsa.server.api.transport;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Steps of one connection that each take long for an event loop, about a tenth of a millisecond.
 * Runs one of them in each turn, so that the loop serves its other connections in between. For the
 * connection's event loop.
 */
final class TurnQueue {

  private final Consumer<Runnable> nextTurn;
  private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
  private boolean scheduled;

  /**
   * @param nextTurn runs a task in the next turn of the event loop, after the connections whose
   *     requests have arrived
   */
  TurnQueue(Consumer<Runnable> nextTurn) {
    this.nextTurn = nextTurn;
  }

  void add(Runnable step) {
    steps.add(step);
    schedule();
  }

  private void schedule() {
    if (!scheduled && !steps.isEmpty()) {
      scheduled = true;
      nextTurn.accept(this::runNext);
    }
  }

  private void runNext() {
    scheduled = false;
    Runnable step = steps.poll();
    schedule();
    if (step != null) {
      step.run();
    }
  }

  /** Runs all steps at once, because the connection is closed and there may be no more turns. */
  void close() {
    for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
      step.run();
    }
  }
}

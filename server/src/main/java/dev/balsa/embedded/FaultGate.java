package dev.balsa.embedded;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;

/**
 * A gate that all work of a member passes. While it is closed, the member is paused like a
 * suspended process; once it is dead, the member never does anything again. Thread-safe.
 */
final class FaultGate implements Executor {

  /** Maximum number of client calls that may wait while the member is paused. */
  static final int MAX_WAITING_CALLS = 100_000;

  private enum State {
    OPEN,
    CLOSED,
    DEAD
  }

  private State state = State.OPEN;
  private int inside;
  private List<Runnable> waiting = new ArrayList<>();

  /**
   * Begins a piece of work; blocks while the gate is closed.
   *
   * @return false if the gate is dead: the caller must neither do the work nor call {@link #leave}
   */
  synchronized boolean enter() {
    waitWhile(() -> state == State.CLOSED);
    if (state == State.DEAD) {
      return false;
    }
    inside++;
    return true;
  }

  /** Ends a piece of work. */
  synchronized void leave() {
    inside--;
    notifyAll();
  }

  /** Closes the gate and returns when no work is in progress. */
  synchronized void close() {
    if (state == State.DEAD) {
      return;
    }
    state = State.CLOSED;
    waitWhile(() -> inside > 0);
  }

  private synchronized void waitWhile(BooleanSupplier condition) {
    boolean interrupted = false;
    while (condition.getAsBoolean()) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Opens the gate and runs the calls that arrived meanwhile on this thread. */
  void open() {
    List<Runnable> late;
    synchronized (this) {
      if (state != State.CLOSED) {
        return;
      }
      state = State.OPEN;
      late = waiting;
      waiting = new ArrayList<>();
      notifyAll();
    }
    late.forEach(Runnable::run);
  }

  /** Stops all work for good; threads that wait at the gate go on without doing their work. */
  synchronized void kill() {
    state = State.DEAD;
    waiting = new ArrayList<>();
    notifyAll();
  }

  /** Whether the member was killed. */
  synchronized boolean isDead() {
    return state == State.DEAD;
  }

  /** Whether the member is paused. */
  synchronized boolean isClosed() {
    return state == State.CLOSED;
  }

  /** Runs a client call on the caller's thread, or later if the gate is closed. */
  @Override
  public void execute(Runnable call) {
    synchronized (this) {
      if (state == State.CLOSED) {
        if (waiting.size() == MAX_WAITING_CALLS) {
          throw new RejectedExecutionException("too many calls are waiting for a paused member");
        }
        waiting.add(call);
        return;
      }
    }
    call.run();
  }
}

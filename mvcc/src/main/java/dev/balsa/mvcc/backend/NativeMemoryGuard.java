package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Prevents native memory from being freed while a call uses it: every call enters and leaves, and
 * closing waits until the last call has left and rejects new ones. Reentrant.
 */
final class NativeMemoryGuard {

  private static final int CLOSED = Integer.MIN_VALUE / 2;

  /** The number of running calls; {@link #CLOSED} is added when the guard is closed. */
  private final AtomicInteger inside = new AtomicInteger();

  void enter() {
    if (inside.incrementAndGet() < 0) {
      leave();
      throw new MvccException(MvccException.Kind.CLOSED, "the backend is closed");
    }
  }

  void leave() {
    if (inside.decrementAndGet() == CLOSED) {
      synchronized (this) {
        notifyAll();
      }
    }
  }

  /**
   * Closes the guard. The first caller gets true after all running calls have left; later callers
   * get false immediately.
   */
  synchronized boolean closeAndWait() {
    if (inside.getAndUpdate(n -> n < 0 ? n : n + CLOSED) < 0) {
      return false;
    }
    boolean interrupted = false;
    while (inside.get() != CLOSED) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return true;
  }
}

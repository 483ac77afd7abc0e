package dev.balsa.client;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The locks of a client that belong to a thread: reentrant ones, and those of {@code withLock}.
 * Only that thread releases them, so it must not wait behind them. Thread-safe.
 */
final class ThreadLocks {

  /** A running call of {@code withLock}, and the one around it, which may be null. */
  private record Scope(String name, QueuePolicy policy, HeldLock lock, Scope outer) {}

  private final Map<Thread, Scope> innermost = Collections.synchronizedMap(new HashMap<>());
  private final Map<Map.Entry<String, Thread>, FencedLock.Hold> reentrant =
      Collections.synchronizedMap(new HashMap<>());

  /** The holds of reentrant locks, by name and thread. */
  Map<Map.Entry<String, Thread>, FencedLock.Hold> reentrant() {
    return reentrant;
  }

  /** Runs the work of {@code withLock}, during which the lock belongs to this thread. */
  <T extends @Nullable Object> T run(
      String name,
      QueuePolicy policy,
      HeldLock lock,
      Function<? super HeldLock, ? extends T> work) {
    Thread thread = Thread.currentThread();
    Scope outer = innermost.get(thread);
    try {
      innermost.put(thread, new Scope(name, policy, lock, outer));
      return work.apply(lock);
    } finally {
      if (outer == null) {
        innermost.remove(thread);
      } else {
        innermost.put(thread, outer);
      }
    }
  }

  /**
   * Checks an acquisition for which this thread is about to wait without a limit.
   *
   * @throws IllegalStateException if the thread's own locks would keep it waiting
   */
  void refuseDeadlock(String name, QueuePolicy wanted) {
    Thread thread = Thread.currentThread();
    FencedLock.Hold hold = reentrant.get(Map.entry(name, thread));
    int inTheWay = hold != null && hold.isHeld() ? 1 : 0;
    for (Scope scope = innermost.get(thread); scope != null; scope = scope.outer()) {
      boolean shares = wanted.reader() && scope.policy().reader();
      if (scope.name().equals(name) && !shares && scope.lock().isHeld()) {
        inTheWay++;
      }
    }
    if (inTheWay >= wanted.permits()) {
      throw new IllegalStateException(
          "this thread already holds the lock "
              + name
              + ", and would wait for itself for ever:"
              + " withLock is not reentrant, so use locks().reentrant(name, ttl) in both places");
    }
  }
}

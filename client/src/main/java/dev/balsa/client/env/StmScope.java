package dev.balsa.client.env;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Knows which threads are in the function of one of a client's {@code Stm}s. A map's own calls
 * would bypass the transaction there, so it refuses them. Thread-safe.
 */
public final class StmScope {

  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

  /** Runs a transaction's function on this thread. */
  public <T> T run(Supplier<T> function) {
    boolean outermost = threads.add(Thread.currentThread());
    try {
      return function.get();
    } finally {
      if (outermost) {
        threads.remove(Thread.currentThread());
      }
    }
  }

  /** Whether this thread is in such a function. */
  public boolean isInside() {
    return threads.contains(Thread.currentThread());
  }

  /** Throws if this thread is in such a function, and names the call to use there. */
  public void requireOutside(String replacement) {
    if (isInside()) {
      throw new IllegalStateException(
          "a map's own call inside an Stm function is not part of the transaction: use "
              + replacement
              + ", or move the call out of the function");
    }
  }
}

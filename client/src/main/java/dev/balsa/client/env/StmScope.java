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
    threads.add(Thread.currentThread());
    try {
      return function.get();
    } finally {
      threads.remove(Thread.currentThread());
    }
  }

  /** Throws if this thread is in such a function, and names the call to use there. */
  public void requireOutside(String replacement) {
    if (threads.contains(Thread.currentThread())) {
      throw new IllegalStateException(
          "a map's own call inside an Stm function is not part of the transaction: use "
              + replacement
              + ", or move the call out of the function");
    }
  }
}

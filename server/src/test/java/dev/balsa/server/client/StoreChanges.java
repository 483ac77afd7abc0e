package dev.balsa.server.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for a state of the store without polling. */
final class StoreChanges {

  private StoreChanges() {}

  /** Reads again after each change below a prefix, until the result is as wanted. */
  static <T> T await(BalsaClient client, String prefix, Supplier<T> read, Predicate<T> wanted) {
    Semaphore changed = new Semaphore(0);
    try (Watcher watcher =
        client.watches().listen(Watch.prefix(prefix), any -> changed.release())) {
      watcher.started().await();
      T found = read.get();
      while (!wanted.test(found)) {
        try {
          changed.acquire();
        } catch (InterruptedException timeout) {
          throw new AssertionError("it stays at " + found, timeout);
        }
        changed.drainPermits();
        found = read.get();
      }
      return found;
    }
  }
}

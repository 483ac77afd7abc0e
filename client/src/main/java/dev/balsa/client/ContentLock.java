package dev.balsa.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keeps a cache's content unchanged while a new index is filled. A caller waits for it only for a
 * while: the cache may hold it in the function of another index, which may need that caller.
 */
@SuppressWarnings("serial") // it belongs to a client
final class ContentLock extends ReentrantLock {

  private final String cache;
  private final Duration timeout;

  ContentLock(String cache, Duration timeout) {
    this.cache = cache;
    this.timeout = timeout;
  }

  /** Runs a step under the lock, or throws after the timeout. An interrupt stays set. */
  void runInTime(Runnable step) {
    if (!tryLock() && !awaitLock()) {
      throw FunctionMonitor.timedOut("the function of an index of " + cache, getOwner(), timeout);
    }
    try {
      step.run();
    } finally {
      unlock();
    }
  }

  private boolean awaitLock() {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

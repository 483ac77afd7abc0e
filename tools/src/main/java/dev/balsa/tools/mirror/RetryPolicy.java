package dev.balsa.tools.mirror;

import dev.balsa.client.BalsaException;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.UnavailableException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Retries requests for as long as a server is unavailable, full or busy, so that a mirror survives
 * restarts of both sides. All requests are idempotent.
 */
record RetryPolicy(MirrorWatcher watcher) {

  private static final long PAUSE_MILLIS = 500;

  <T> T call(String target, Supplier<Reply<T>> request) {
    boolean reported = false;
    while (true) {
      try {
        return request.get().await();
      } catch (UnavailableException | RetryLaterException | OutcomeUnknownException e) {
        if (!reported) {
          watcher.onMessage("waiting for " + target + ": " + e.getMessage());
          reported = true;
        }
        pause(e);
      }
    }
  }

  private void pause(BalsaException cause) {
    if (watcher.isStopped()) {
      throw cause;
    }
    try {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw cause;
    }
  }
}

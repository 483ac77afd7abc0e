package dev.balsa.client.engine;

import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.ClientEnvironment;
import java.util.concurrent.CompletableFuture;

/** What locks, elections and the like need of the engine besides requests: time and threads. */
public interface ClientContext {

  ClientSettings settings();

  ClientEnvironment environment();

  /** Returns the time on the monotonic clock. */
  long nanoTime();

  ClientTimer timer();

  /** Runs a task after a delay, or when the client is closed, whichever comes first. */
  void pause(long nanos, Runnable go);

  /**
   * Runs a user callback on the callback executor; again if it throws.
   *
   * @param reply what the callback completes; may be null
   */
  void execute(CompletableFuture<?> reply, Runnable callback);

  /**
   * Runs the application's code on the callback executor, but never on this thread while the client
   * is open.
   */
  void executeOutside(Runnable task);

  /** Returns what the client has seen of the cluster's history. */
  RestoreDetector.Position position();

  /** Returns how many restores of the cluster the client has detected. */
  default long epoch() {
    return position().epoch();
  }

  /** Null unless the member in this JVM is down for good and no other one can be used. */
  Failure permanentOutage();

  boolean isClosed();
}

package dev.balsa.server.cluster.peer;

import dev.balsa.server.platform.env.Environment;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs blocking work in the background, on one thread at a time. Waking it while it runs makes it
 * run once more.
 *
 * <p>Exceptions are passed to a handler, so that callers that wait for the work can be notified.
 * They end neither the thread nor later runs.
 */
public final class SerialBackgroundWork {

  private final Environment environment;
  private final Runnable work;
  private final Consumer<RuntimeException> onFailure;

  /** Wake-ups that no run has handled yet. */
  private final AtomicInteger wakes = new AtomicInteger();

  /**
   * @param onFailure receives exceptions of the work, on the same thread; must not throw
   */
  public SerialBackgroundWork(
      Environment environment, Runnable work, Consumer<RuntimeException> onFailure) {
    this.environment = environment;
    this.work = work;
    this.onFailure = onFailure;
  }

  /** Schedules a run; false if the background executor is full. */
  public boolean wake() {
    boolean scheduled = wakes.getAndIncrement() > 0;
    try {
      scheduled = scheduled || environment.execute(this::run);
      return scheduled;
    } finally {
      if (!scheduled) { // also for lack of memory or threads
        wakes.set(0);
      }
    }
  }

  private void run() {
    int answered;
    do {
      answered = wakes.get();
      try {
        work.run();
      } catch (RuntimeException e) {
        onFailure.accept(e);
      } catch (Error e) {
        wakes.set(0); // so that the next wake-up schedules a run
        throw e;
      }
    } while (wakes.addAndGet(-answered) > 0);
  }
}

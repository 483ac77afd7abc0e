package dev.balsa.server.platform.env;

import java.util.concurrent.Semaphore;

/**
 * A small part of an executor's queue, for tasks that stay there when their client hangs up. No
 * other limit counts their memory, and all other work would wait behind them. Thread-safe.
 */
public final class LimitedExecutor implements BackgroundExecutor {
  private static final int MAX_WAITING = 256;

  private final BackgroundExecutor executor;
  private final Semaphore places = new Semaphore(MAX_WAITING);

  public LimitedExecutor(BackgroundExecutor executor) {
    this.executor = executor;
  }

  @Override
  public boolean execute(Runnable task) {
    if (!places.tryAcquire()) {
      return false;
    }
    boolean taken =
        executor.execute(
            () -> {
              places.release();
              task.run();
            });
    if (!taken) {
      places.release();
    }
    return taken;
  }
}

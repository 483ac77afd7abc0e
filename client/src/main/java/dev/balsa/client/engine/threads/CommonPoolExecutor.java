package dev.balsa.client.engine.threads;

import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.CommonPool;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs callbacks on the common pool, and on the client's own threads while the pool can replace no
 * more blocked workers. All workers may then be waiting for these callbacks. A callback that
 * reaches both still starts only once; see {@link Callback}. Thread-safe.
 */
final class CommonPoolExecutor implements Executor, AutoCloseable {

  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Executor pool;
  private final Set<Runnable> queued;
  private final Executor fallback;
  private volatile boolean closed;

  CommonPoolExecutor(
      Executor pool, ClientEnvironment environment, ClientTimer timer, Executor fallback) {
    this.pool = pool;
    queued = environment.newConcurrentSet();
    this.fallback = fallback;
    ClientTimer.Alarm ignored = timer.every(CHECK_NANOS, this::check);
  }

  @Override
  public void execute(Runnable callback) {
    if (needsFallback()) {
      fallback.execute(callback);
      return;
    }
    queued.add(callback);
    pool.execute(
        () -> {
          queued.remove(callback);
          callback.run();
        });
  }

  /** A closed client has no timer that could notice a full pool later. */
  private boolean needsFallback() {
    return closed || CommonPool.isExhausted();
  }

  private void check() {
    if (needsFallback()) {
      queued.forEach(this::move);
    }
  }

  private void move(Runnable callback) {
    try {
      fallback.execute(callback);
    } catch (RejectedExecutionException closedMeanwhile) {
      callback.run();
    }
    queued.remove(callback);
  }

  @Override
  public void close() {
    closed = true;
    check();
  }
}

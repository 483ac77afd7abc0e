package dev.balsa.client.engine.threads;

import dev.balsa.client.env.Recovery;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A task for the callback executor. It starts once, also if an executor has thrown after queueing
 * it. A task that throws is run again, so it must be safe to repeat.
 */
public final class Callback implements Runnable, Consumer<Throwable> {

  private final Runnable task;
  private final CompletableFuture<?> reply;

  // Guarded by this.
  private boolean started;

  /**
   * Wraps a task.
   *
   * @param reply what it completes; may be null
   */
  public Callback(Runnable task, CompletableFuture<?> reply) {
    this.task = task;
    this.reply = reply;
  }

  private synchronized boolean start() {
    boolean first = !started;
    started = true;
    return first;
  }

  @Override
  public void run() {
    if (start()) {
      Recovery.guard(Deliveries::run, task, this);
    }
  }

  @Override
  public void accept(Throwable thrown) {
    Deliveries.run(task);
    if (reply != null && reply.isDone()) {
      reply.complete(null); // runs the dependents that the first completion did not reach
    }
  }
}

package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.threads.Deliveries;
import dev.balsa.client.env.Recovery;
import java.util.LinkedList;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A thread that waits for its update, as the executor of that update's function and completion. The
 * function then has the caller's locks and context, and still shares a write with others.
 * Thread-safe.
 */
@SuppressWarnings("JdkObsolete") // an ArrayDeque that cannot grow loses its elements
final class WaitingCaller implements Executor {

  private final ClientContext context;

  // Guarded by this.
  private final Queue<Runnable> steps = new LinkedList<>();
  private @Nullable Reply<Void> wakeUp;
  private boolean gone;

  WaitingCaller(ClientContext context) {
    this.context = context;
  }

  /** Once the caller has gone, its update has ended, but others may depend on the step. */
  @Override
  public void execute(Runnable step) {
    boolean queued;
    Reply<Void> sleeper;
    synchronized (this) {
      queued = !gone && steps.add(step);
      sleeper = wakeUp;
    }
    if (!queued) {
      context.execute(null, step);
    } else if (sleeper != null) {
      sleeper.complete(null);
    }
  }

  /** Runs steps until the reply is done. An interrupt ends that as in {@link Reply#await()}. */
  <T extends @Nullable Object> T await(Reply<T> reply) {
    try {
      while (!reply.isDone()) {
        Deliveries.run(next());
      }
    } finally {
      reply.seen();
      if (!reply.isDone()) {
        boolean unused = reply.cancel(true);
      }
      Recovery.run(WaitingCaller::leave, this);
    }
    return reply.await();
  }

  private Runnable next() {
    while (true) {
      Reply<Void> arrival = new Reply<>();
      arrival.completesIn(context);
      synchronized (this) {
        if (!steps.isEmpty()) {
          return steps.remove();
        }
        wakeUp = arrival;
      }
      arrival.await();
    }
  }

  private void leave() {
    synchronized (this) {
      gone = true;
    }
    while (!steps.isEmpty()) { // no other thread uses them any more
      context.execute(null, steps.element());
      steps.remove();
    }
  }
}

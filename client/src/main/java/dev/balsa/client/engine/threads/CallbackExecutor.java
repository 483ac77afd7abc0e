package dev.balsa.client.engine.threads;

import dev.balsa.client.env.Recovery;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The client's default executor, an elastic pool. Whenever a callback is queued, a thread is on its
 * way to it, an idle one or a new one. So no callback waits for another, while a burst of short
 * ones shares a few threads; waking one for each would take several times as long. Thread-safe.
 *
 * <p>They are platform threads, because the JDK does not preempt virtual ones: a few listeners that
 * compute would stop all of the application's, and the other way round.
 */
final class CallbackExecutor implements Executor, AutoCloseable {

  private static final long IDLE_SECONDS = 10;

  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final ThreadFactory threads =
      Thread.ofPlatform()
          .daemon()
          .name("balsa-client-", 0)
          .inheritInheritableThreadLocals(false)
          .factory();
  private final ThreadPoolExecutor pool =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          this::newThread);

  private final ClientTimer timer;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean threadOnItsWay = new AtomicBoolean();
  private volatile boolean closed;

  // Created early, because the first use of a lambda needs memory.
  private final Runnable runWaiting = this::runWaiting;
  private final Consumer<CallbackExecutor> callThread = CallbackExecutor::callThread;
  private final Consumer<Throwable> callLater = this::callLater;

  CallbackExecutor(ClientTimer timer) {
    this.timer = timer;
  }

  /** Any thread may start one, so it inherits nothing. */
  private Thread newThread(Runnable work) {
    Thread thread = threads.newThread(work);
    thread.setContextClassLoader(loader);
    return thread;
  }

  /**
   * Queues a callback.
   *
   * @throws RejectedExecutionException if the executor is closed
   */
  @Override
  public void execute(Runnable callback) {
    if (closed) {
      throw new RejectedExecutionException("the client is closed");
    } else if (Thread.currentThread().isVirtual()) {
      pool.execute(callback); // it may lose its carrier halfway, so no other callback relies on it
    } else {
      waiting.add(callback);
      Recovery.guard(callThread, this, callLater);
    }
  }

  private void callThread() {
    if (!waiting.isEmpty() && !threadOnItsWay.get() && threadOnItsWay.compareAndSet(false, true)) {
      boolean called = false;
      try {
        pool.execute(runWaiting);
        called = true;
      } finally {
        if (!called) {
          threadOnItsWay.set(false);
        }
      }
    }
  }

  /** The timer repeats this until there are memory and a thread, and logs the failure. */
  private void callLater(Throwable shortage) {
    ClientTimer.Alarm ignored = timer.after(Recovery.PAUSE_NANOS, this::callThread);
  }

  private void runWaiting() {
    threadOnItsWay.set(false);
    for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
      Recovery.guard(callThread, this, callLater); // first, because this callback may block
      next.run();
      boolean unused = Thread.interrupted(); // it was not meant for the next callback
    }
  }

  /** Queued callbacks still run. Running ones are neither awaited nor interrupted. */
  @Override
  public void close() {
    closed = true;
    pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS); // a shutdown would leave the queue no threads
  }
}

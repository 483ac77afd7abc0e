package dev.balsa.client.engine.threads;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.balsa.client.env.Recovery;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The client's default thread pool for user callbacks: watch listeners and what is chained to
 * replies.
 *
 * <p>Callbacks may block in any way: on a lock, a queue, another reply, a slow disk. The pool
 * replaces blocked threads. It starts with a few threads; when the oldest queued callback has
 * waited for {@link #STALL_NANOS} and every thread is in a callback, the pool grows by half, up to
 * {@link #MAX_THREADS}. So up to {@code MAX_THREADS - 1} callbacks may block at the same time, and
 * each of them delays the others by 20 ms at most. Idle threads end after {@link #IDLE_SECONDS}.
 *
 * <p>If all threads block, they may be waiting for callbacks that are queued behind them. So
 * callbacks that complete an awaited reply, or an operation that one of these threads began, move
 * to a reserve pool of the same kind. The rest stays queued, which bounds the number of threads.
 *
 * <p>A {@link java.util.concurrent.ForkJoinPool} does not work here: it only compensates for
 * threads that block in ways it knows, and it expects a busy worker to look for work again soon.
 * With one of two workers blocked on a latch, a task can stay queued while the other worker sleeps.
 */
public final class CallbackExecutor implements Executor, AutoCloseable {

  /** The maximum number of callbacks that run or block at the same time. */
  static final int MAX_THREADS = 256;

  /** If a callback has been queued for this long, all threads are considered blocked. */
  static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The depth of callbacks that those of any other depth may be waiting for. */
  public static final int URGENT = Integer.MAX_VALUE;

  /** Limits the reserve pools of reserve pools. */
  private static final int MAX_LEVELS = 8;

  private static final long IDLE_SECONDS = 10;
  private static final int MIN_THREADS = 2;

  private final ClientTimer timer;
  private final Predicate<CompletableFuture<?>> isAwaited;
  private final int threads = Math.max(MIN_THREADS, Runtime.getRuntime().availableProcessors());
  private final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
  private final ThreadPoolExecutor pool;

  /** Whether a check of the queue is scheduled. */
  private final AtomicBoolean watched = new AtomicBoolean();

  /** 0 for the main pool, and one more for each reserve pool. */
  private final int level;

  /** The threads that are in a callback, as opposed to idle or waiting for a processor. */
  private final AtomicInteger busy = new AtomicInteger();

  @GuardedBy("this")
  private CallbackExecutor reserve;

  /**
   * A callback with what is needed to tell whether blocked callbacks may depend on it. It starts
   * once, also if an executor has thrown after queueing it. A task that throws is run again, so it
   * must be safe to repeat.
   */
  public static final class Callback implements Runnable, Consumer<Throwable> {
    private final Runnable task;
    private final int depth;
    private final CompletableFuture<?> reply;

    @GuardedBy("this")
    private boolean started;

    /**
     * @param depth {@link #depthHere} where its operation began
     * @param reply what it completes; may be null
     */
    public Callback(Runnable task, int depth, CompletableFuture<?> reply) {
      this.task = task;
      this.depth = depth;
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

  private static final class Worker extends Thread {
    private final int level;

    Worker(Runnable task, String name, int level) {
      super(task, name);
      this.level = level;
      setDaemon(true);
    }
  }

  /** Returns 0 outside callbacks, and otherwise a number above the level of this thread's pool. */
  public static int depthHere() {
    return Thread.currentThread() instanceof Worker worker ? worker.level + 1 : 0;
  }

  CallbackExecutor(ClientTimer timer, Predicate<CompletableFuture<?>> isAwaited) {
    this(timer, isAwaited, 0, UnaryOperator.identity());
  }

  /**
   * @param scheduling wraps all that a thread does, so that tests can delay it
   */
  CallbackExecutor(
      ClientTimer timer,
      Predicate<CompletableFuture<?>> isAwaited,
      int level,
      UnaryOperator<Runnable> scheduling) {
    this.timer = timer;
    this.isAwaited = isAwaited;
    this.level = level;
    String name = level == 0 ? "balsa-client-" : "balsa-client-reserve" + level + "-";
    AtomicInteger started = new AtomicInteger();
    pool =
        new ThreadPoolExecutor(
            threads,
            MAX_THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            waiting,
            task -> new Worker(scheduling.apply(task), name + started.getAndIncrement(), level)) {
          @Override
          protected void beforeExecute(Thread thread, Runnable callback) {
            busy.incrementAndGet();
          }

          @Override
          protected void afterExecute(Runnable callback, Throwable failure) {
            busy.decrementAndGet();
          }
        };
    pool.allowCoreThreadTimeOut(true);
  }

  /**
   * Queues a callback.
   *
   * @throws RejectedExecutionException if the executor is closed
   */
  @Override
  public void execute(Runnable callback) {
    pool.execute(callback);
    watch();
  }

  private void watch() {
    if (!waiting.isEmpty() && watched.compareAndSet(false, true)) {
      try {
        scheduleStallCheck(waiting.peek());
      } catch (Throwable thrown) {
        watched.set(false);
        throw thrown;
      }
    }
  }

  private void scheduleStallCheck(Runnable first) {
    ClientTimer.Alarm ignored = timer.after(STALL_NANOS, () -> checkForStall(first));
  }

  @SuppressWarnings("ReferenceEquality")
  private void checkForStall(Runnable first) {
    Runnable now = waiting.peek();
    if (now == null) {
      watched.set(false);
      watch();
    } else {
      if (busy.get() >= MAX_THREADS) {
        moveToReserve();
      } else if (now == first && busy.get() >= pool.getPoolSize()) {
        grow();
      }
      scheduleStallCheck(now);
    }
  }

  private synchronized void moveToReserve() {
    if (level + 1 == MAX_LEVELS || pool.isShutdown()) {
      return;
    }
    for (Runnable each : waiting) {
      if (mayBeAwaited(each) && waiting.remove(each)) {
        if (reserve == null) {
          reserve = new CallbackExecutor(timer, isAwaited, level + 1, UnaryOperator.identity());
        }
        reserve.execute(each);
      }
    }
  }

  private boolean mayBeAwaited(Runnable queued) {
    return queued instanceof Callback callback
        && (callback.depth > level || (callback.reply != null && isAwaited.test(callback.reply)));
  }

  /**
   * Starts more threads. The JDK's pool with an unbounded queue only starts threads up to its core
   * size, so that is raised for a moment.
   */
  private void grow() {
    int size = pool.getPoolSize();
    pool.setCorePoolSize(Math.min(MAX_THREADS, size + size / 2 + 1));
    pool.setCorePoolSize(threads);
  }

  /** Queued callbacks still run, even if all threads are blocked. */
  @Override
  public synchronized void close() {
    if (busy.get() + waiting.size() > MAX_THREADS) {
      moveToReserve();
    }
    if (reserve != null) {
      reserve.close();
    }
    pool.setCorePoolSize(MAX_THREADS);
    pool.shutdown();
  }
}

package dev.balsa.client.engine.threads;

import dev.balsa.client.env.Recovery;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The client's default executor, which runs callbacks on virtual threads. Whenever a callback is
 * queued, a thread is starting. So any number of callbacks may block, while a burst of short ones
 * shares a few threads. Thread-safe.
 *
 * <p>The JDK does not preempt virtual threads, so the application's may occupy all carriers for a
 * long time. Caches, jobs and the release of locks must go on meanwhile. So platform threads stand
 * in for as long as the starting thread is overdue. Threads that wait for a lock behind a virtual
 * thread are the concern of the leases' watchdog.
 */
final class CallbackExecutor implements Executor, AutoCloseable {

  /** A thread that is still starting at the second check is overdue. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** After this long a thread takes no further callback, so that others get its carrier. */
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** If all of these are blocked, each check adds only one more. */
  private static final int MAX_STAND_INS = 256;

  private static final long IDLE_SECONDS = 10;

  /** The state of the newest virtual thread. */
  private enum Start {
    DONE,
    PENDING,
    LATE,
    OVERDUE
  }

  private final ClientTimer timer;
  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final AtomicLong threads = new AtomicLong();
  private final Deque<Runnable> waiting = new ConcurrentLinkedDeque<>();
  private final AtomicReference<Start> start = new AtomicReference<>(Start.DONE);
  private final AtomicBoolean standInStarting = new AtomicBoolean();
  private final AtomicBoolean checkScheduled = new AtomicBoolean();
  private final ThreadPoolExecutor standIns = newPlatformPool();

  /** Apart from the stand-ins, all of which blocked listeners may hold. */
  private final ThreadPoolExecutor urgent = newPlatformPool();

  /** Urgent callbacks for which no thread was left. */
  private final Deque<Runnable> overflow = new ConcurrentLinkedDeque<>();

  // Created early, because the first use of a lambda needs memory. A check repeats a failed start.
  private final Runnable startVirtual = this::startVirtual;
  private final Consumer<Throwable> virtualFailed = this::virtualFailed;
  private final Runnable startStandIn = this::startStandIn;
  private final Consumer<Throwable> standInFailed = this::standInFailed;
  private final Consumer<Runnable> run = Runnable::run;

  CallbackExecutor(ClientTimer timer) {
    this.timer = timer;
  }

  private ThreadPoolExecutor newPlatformPool() {
    return new ThreadPoolExecutor(
        0,
        MAX_STAND_INS,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        this::newPlatformThread);
  }

  /**
   * Queues a callback.
   *
   * @throws RejectedExecutionException if the executor is closed
   */
  @Override
  public void execute(Runnable callback) {
    requireOpen();
    waiting.addLast(callback);
    startThread();
    scheduleCheck();
  }

  /** Runs a callback that cannot wait for a carrier, on a platform thread if one is left. */
  void executeUrgently(Runnable callback) {
    try {
      urgent.execute(() -> runUrgent(callback));
    } catch (RejectedExecutionException allBusy) {
      requireOpen();
      overflow.addLast(callback);
      waiting.addFirst(() -> runUrgent(overflow.poll())); // in case they all block for ever
      startThread();
      scheduleCheck();
    }
  }

  /** Runs a callback, unless it is null, and then those for which no thread was left. */
  private void runUrgent(Runnable first) {
    for (Runnable next = first; next != null; next = overflow.poll()) {
      next.run();
      boolean unused = Thread.interrupted();
    }
  }

  private void requireOpen() {
    if (standIns.isShutdown()) {
      throw new RejectedExecutionException("the client is closed");
    }
  }

  private void startThread() {
    Start newest = start.get();
    if (newest == Start.DONE && start.compareAndSet(newest, Start.PENDING)) {
      Recovery.guard(run, startVirtual, virtualFailed);
    } else if (newest == Start.OVERDUE && standInStarting.compareAndSet(false, true)) {
      Recovery.guard(run, startStandIn, standInFailed);
    }
  }

  private void startVirtual() {
    Runnable work =
        () -> {
          start.set(Start.DONE);
          runWaiting();
        };
    newThread(Thread.ofVirtual(), work).start();
  }

  private void virtualFailed(Throwable unused) {
    start.set(Start.DONE);
  }

  private void startStandIn() {
    standIns.execute(this::standIn);
  }

  private void standInFailed(Throwable unused) {
    standInStarting.set(false);
  }

  private void standIn() {
    standInStarting.set(false);
    runWaiting();
  }

  private Thread newPlatformThread(Runnable work) {
    return newThread(Thread.ofPlatform().daemon(), work);
  }

  /** Any thread may start one, so it inherits nothing. */
  private Thread newThread(Thread.Builder kind, Runnable work) {
    kind.name("balsa-client-" + threads.getAndIncrement()).inheritInheritableThreadLocals(false);
    Thread thread = kind.unstarted(work);
    thread.setContextClassLoader(loader);
    return thread;
  }

  private void runWaiting() {
    long begun = System.nanoTime();
    for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
      if (!waiting.isEmpty()) {
        startThread(); // first, because this callback may block
      }
      next.run();
      boolean unused = Thread.interrupted(); // it was not meant for the next callback
      boolean needed = start.get() == Start.OVERDUE && !Thread.currentThread().isVirtual();
      if (!needed && System.nanoTime() - begun > SLICE_NANOS) {
        return;
      }
    }
  }

  private void scheduleCheck() {
    if (!checkScheduled.get() && checkScheduled.compareAndSet(false, true)) {
      try {
        ClientTimer.Alarm ignored = timer.after(CHECK_NANOS, this::check);
      } catch (Throwable thrown) {
        checkScheduled.set(false);
        throw thrown;
      }
    }
  }

  private void check() {
    checkScheduled.set(false);
    if (waiting.isEmpty()) {
      return;
    }
    scheduleCheck();
    if (!start.compareAndSet(Start.PENDING, Start.LATE)) {
      start.compareAndSet(Start.LATE, Start.OVERDUE);
      startThread();
      if (start.get() != Start.PENDING && !standInStarting.get() && !waiting.isEmpty()) {
        newPlatformThread(this::runWaiting).start();
      }
    }
  }

  /** Queued callbacks still run. Running ones are neither awaited nor interrupted. */
  @Override
  public void close() {
    standIns.shutdown();
    urgent.shutdown();
    if (!waiting.isEmpty()) { // no check will follow
      Recovery.guard(run, () -> newPlatformThread(this::runWaiting).start(), standInFailed);
    }
  }
}

package dev.balsa.client.env;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * The carriers of the JDK's scheduler.
 *
 * <p>A lock that is released wakes one waiter. If that is a virtual thread without a carrier, the
 * others wait until it has one (JDK-8369019). So an application that occupies all carriers can stop
 * a connection's thread or an embedded member. Any lock will do that both kinds of thread use, also
 * those of gRPC and of {@code SecureRandom}, so the only cure is to let that virtual thread run.
 *
 * <p>An added thread helps the scheduler's pool until nothing is queued. Raising the parallelism
 * instead would change a setting of the application, and start no carrier while each of the pool's
 * queues has a task.
 */
final class JdkCarriers implements Carriers {

  /** A thread that can run gets a lock much sooner. */
  private static final long CONFIRM_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** The JDK's own limit for carriers. */
  private static final int MAX_ADDED = 256;

  private final ClientEnvironment environment;
  private final AtomicInteger added = new AtomicInteger();

  JdkCarriers(ClientEnvironment environment) {
    this.environment = environment;
  }

  @Override
  public boolean addOneIfNeeded() {
    List<Thread> threads = platformThreads();
    ForkJoinPool pool = schedulerOf(threads).filter(JdkCarriers::isBehind).orElse(null);
    if (pool == null || added.get() >= MAX_ADDED || !isAnyStalled(threads)) {
      return false;
    }
    environment.newThread("balsa-client-carrier", () -> help(pool)).start();
    added.incrementAndGet();
    return true;
  }

  private void help(ForkJoinPool pool) {
    try {
      boolean unused = pool.awaitQuiescence(0, TimeUnit.NANOSECONDS);
    } finally {
      added.decrementAndGet();
    }
  }

  private static List<Thread> platformThreads() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread[] all = new Thread[2 * root.activeCount()];
    return Arrays.asList(all).subList(0, root.enumerate(all));
  }

  private static Optional<ForkJoinPool> schedulerOf(List<Thread> threads) {
    return threads.stream()
        .filter(each -> each.getClass().getName().equals("jdk.internal.misc.CarrierThread"))
        .findAny()
        .map(carrier -> ((ForkJoinWorkerThread) carrier).getPool());
  }

  private static boolean isBehind(ForkJoinPool pool) {
    return pool.getActiveThreadCount() >= pool.getParallelism()
        && (pool.hasQueuedSubmissions() || pool.getQueuedTaskCount() > 0);
  }

  private static boolean isAnyStalled(List<Thread> threads) {
    List<Thread> waiting =
        threads.stream().filter(it -> it.getName().startsWith("balsa-") && wantsLock(it)).toList();
    if (!waiting.isEmpty()) {
      LockSupport.parkNanos(CONFIRM_NANOS);
    }
    return waiting.stream().anyMatch(JdkCarriers::wantsLock);
  }

  private static boolean wantsLock(Thread thread) {
    Object blocker = LockSupport.getBlocker(thread);
    Class<?> kind = blocker == null ? null : blocker.getClass().getNestHost();
    return thread.getState() == Thread.State.BLOCKED
        || kind == ReentrantLock.class
        || kind == ReentrantReadWriteLock.class;
  }
}

package dev.balsa.client.env;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Pattern;

/**
 * The carriers of the JDK's scheduler.
 *
 * <p>A lock that is released wakes one waiter. If that is a virtual thread without a carrier, the
 * others wait until it has one (JDK-8369019). So an application that occupies all carriers can stop
 * a connection's thread or an embedded member. Any lock will do that both kinds of thread use, also
 * those of gRPC and of {@code SecureRandom}, so the only cure is to let that virtual thread run.
 *
 * <p>An added thread helps the scheduler's pool until nothing is queued, even if the client is
 * closed before. Raising the parallelism instead would change a setting of the application, and
 * start no carrier while each of the pool's queues has a task.
 */
final class JdkCarriers implements Carriers {

  /** A thread that can run gets a lock much sooner. */
  private static final long CONFIRM_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** In the whole JVM. More would take the processors from the threads that they should free. */
  private static final int MAX_ADDED_PER_CARRIER = 4;

  private static final String NAME = "balsa-client-carrier";

  /** The threads that a renewal needs. Those of callbacks may wait for the application's locks. */
  private static final Pattern RENEWING =
      Pattern.compile("balsa-(client-(timer|io|port)|in-process|member|apply|wal|peer).*");

  private final ClientEnvironment environment;

  JdkCarriers(ClientEnvironment environment) {
    this.environment = environment;
  }

  @Override
  public boolean addOneIfNeeded() {
    List<Thread> threads = platformThreads();
    ForkJoinPool pool = schedulerOf(threads).filter(JdkCarriers::isBehind).orElse(null);
    long added = threads.stream().filter(each -> each.getName().equals(NAME)).count();
    if (pool == null
        || added >= (long) MAX_ADDED_PER_CARRIER * pool.getParallelism()
        || !isAnyStalled(threads)) {
      return false;
    }
    environment.newThread(NAME, () -> pool.awaitQuiescence(0, TimeUnit.NANOSECONDS)).start();
    return true;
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
        threads.stream()
            .filter(it -> wantsLock(it) && RENEWING.matcher(it.getName()).matches())
            .toList();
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

package dev.balsa.server.platform.env;

import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * The environment of a real member: the machine's clock and disk, daemon threads, and unpredictable
 * randomness.
 */
public final class SystemEnvironment implements Environment {

  /**
   * Maximum number of waiting background tasks; a further one is refused, and its request fails
   * with an overload error. Each call of a burst may have one.
   */
  static final int MAX_WAITING_TASKS = 65_536;

  /** Maximum number of waiting tasks of one {@link BackgroundTask}. */
  static final int MAX_WAITING_MAINTENANCE = 16;

  /** Also that of the storage engine's merges, which a thread for long reads starts. */
  private static final int LONG_READ_PRIORITY = Thread.MIN_PRIORITY + 1;

  private static final long CLOSE_NANOS = 10_000_000_000L;

  /** The machine's clock. */
  public static final Clock SYSTEM_CLOCK =
      new Clock() {
        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public long wallMillis() {
          return System.currentTimeMillis();
        }

        @Override
        public long wallMicros() {
          return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
        }
      };

  private final SecureRandom seeds = new SecureRandom();
  private final String name;
  private final Clock clock;
  private final Disk disk;
  private final ThreadFactory threads;

  /** The priority of all threads except readers: that of the thread that created this object. */
  private final int usualPriority = Thread.currentThread().getPriority();

  /**
   * Starts threads on behalf of readers. On Linux a thread inherits the niceness of the one that
   * starts it, and only root can lower it again.
   */
  private final ThreadPoolExecutor starter;

  private final ThreadPoolExecutor tasks;
  private final ThreadPoolExecutor longReads;
  private final Map<BackgroundTask, ThreadPoolExecutor> chores =
      new EnumMap<>(BackgroundTask.class);

  /**
   * Creates the environment of one member.
   *
   * @param name the member's name, which its threads carry
   */
  public SystemEnvironment(String name) {
    this(name, SYSTEM_CLOCK, new FileDisk(), Thread::new);
  }

  /**
   * Creates an environment with some parts replaced.
   *
   * @param clock the member's clock
   * @param disk the disk for its log
   * @param threads creates its threads; this class names them and makes them daemons
   */
  public SystemEnvironment(String name, Clock clock, Disk disk, ThreadFactory threads) {
    this.name = name;
    this.clock = clock;
    this.disk = disk;
    this.threads = withPriority(threads, usualPriority);
    this.starter = background("starter", 1, MAX_WAITING_TASKS, this.threads);
    starter.allowCoreThreadTimeOut(false);
    int most = Math.max(2, Runtime.getRuntime().availableProcessors());
    this.tasks = background("task", most, MAX_WAITING_TASKS, this.threads);
    this.longReads =
        background("read", most, MAX_WAITING_TASKS, withPriority(threads, LONG_READ_PRIORITY));
    for (BackgroundTask kind : BackgroundTask.values()) {
      String purpose = kind.name().toLowerCase(Locale.ROOT);
      chores.put(kind, background(purpose, 1, MAX_WAITING_MAINTENANCE, this.threads));
    }
  }

  /**
   * Starts a thread for each task. For a few long tasks before a member exists, whose caller limits
   * their number and waits for them.
   */
  public static Executor threadPerTask(String threadName) {
    return task -> daemon(new Thread(task), threadName).start();
  }

  /** Returns a pool whose threads start on demand and end after 10 idle seconds. */
  private ThreadPoolExecutor background(
      String purpose, int most, int mayWait, ThreadFactory factory) {
    AtomicInteger number = new AtomicInteger();
    String prefix = "balsa-" + purpose + "-" + name + "-";
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            most,
            most,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(mayWait),
            task -> daemon(factory.newThread(task), prefix + number.getAndIncrement()));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  @SuppressWarnings("ThreadPriorityCheck") // the launcher makes the JVM respect it
  private static ThreadFactory withPriority(ThreadFactory threads, int priority) {
    return task -> {
      Thread thread = threads.newThread(task);
      thread.setPriority(priority);
      return thread;
    };
  }

  private static Thread daemon(Thread thread, String threadName) {
    thread.setName(threadName);
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public RandomGenerator random(String purpose) {
    return new SplittableRandom(seeds.nextLong());
  }

  @Override
  public RandomGenerator secrets(String purpose) {
    return new SecureRandom();
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public AgentHandle start(Agent agent) {
    return AgentHandle.onThread(
        agent, clock::nanoTime, task -> daemon(threads.newThread(task), agent.name()));
  }

  @Override
  public boolean execute(Runnable task) {
    return isTaken(tasks, task);
  }

  @Override
  public boolean executeLongRead(Runnable task) {
    starter.prestartCoreThread(); // before the first reader exists
    return isTaken(longReads, task);
  }

  @Override
  public boolean maintain(BackgroundTask kind, Runnable task) {
    return isTaken(chores.get(kind), task);
  }

  private boolean isTaken(ThreadPoolExecutor pool, Runnable task) {
    if (Thread.currentThread().getPriority() >= usualPriority
        || pool.getPoolSize() >= pool.getCorePoolSize()) {
      return offer(pool, task);
    }
    try {
      return CompletableFuture.supplyAsync(() -> offer(pool, task), starter).join();
    } catch (RejectedExecutionException closed) {
      return false;
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error; // as an exception, it would pass the boundary that fails the member
      }
      throw e;
    }
  }

  private static boolean offer(ThreadPoolExecutor pool, Runnable task) {
    try {
      pool.execute(task);
      return true;
    } catch (RejectedExecutionException full) {
      return false;
    }
  }

  @Override
  public void close() {
    List<ThreadPoolExecutor> pools = new ArrayList<>(chores.values());
    pools.add(starter);
    pools.add(tasks);
    pools.add(longReads);
    pools.forEach(ThreadPoolExecutor::shutdown);
    long deadline = SYSTEM_CLOCK.nanoTime() + CLOSE_NANOS;
    try {
      for (ThreadPoolExecutor pool : pools) {
        if (!pool.awaitTermination(deadline - SYSTEM_CLOCK.nanoTime(), TimeUnit.NANOSECONDS)) {
          pool.shutdownNow();
        }
      }
    } catch (InterruptedException e) {
      pools.forEach(ThreadPoolExecutor::shutdownNow);
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return "the machine of " + name;
  }
}

package dev.balsa.raft.node;

import java.security.SecureRandom;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The machine's clock, and daemon threads. */
final class DefaultEnvironment implements NodeEnvironment, AutoCloseable {

  private static final int MAX_WAITING_TASKS = 16;
  private static final long CLOSE_SECONDS = 10;

  private final SecureRandom seeds = new SecureRandom();
  private final Map<Job, ThreadPoolExecutor> pools = new EnumMap<>(Job.class);

  DefaultEnvironment() {
    for (Job kind : Job.values()) {
      var queue = new ArrayBlockingQueue<Runnable>(MAX_WAITING_TASKS);
      pools.put(
          kind,
          new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS, queue, daemons("balsa-background")));
    }
  }

  private static ThreadFactory daemons(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public RandomGenerator random(String purpose) {
    return new SplittableRandom(seeds.nextLong());
  }

  @Override
  public AgentHandle start(Agent agent) {
    return AgentHandle.onThread(agent, this::nanoTime, daemons(agent.name()));
  }

  @Override
  public boolean execute(Job kind, Runnable task) {
    try {
      pools.get(kind).execute(task);
      return true;
    } catch (RejectedExecutionException full) {
      return false;
    }
  }

  /** Waits for the background tasks, which may still use the state machine. */
  @Override
  public void close() {
    pools.values().forEach(ThreadPoolExecutor::shutdown);
    try {
      for (ThreadPoolExecutor pool : pools.values()) {
        if (!pool.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
          pool.shutdownNow();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

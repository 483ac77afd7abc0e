package dev.balsa.server.platform.env;

import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.wal.disk.Disk;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * An environment that reports when one of its agents dies, or a background task ends with an {@link
 * Error}. A member must not go on without them, because it would look healthy. Thread-safe.
 */
public final class SupervisedEnvironment implements Environment {

  private final Environment world;
  private final CompletableFuture<Throwable> failure;
  private final boolean essential;

  /** Supervises what is started through this object, and closes {@code world} with itself. */
  public SupervisedEnvironment(Environment world) {
    this(world, new CompletableFuture<>(), true);
  }

  private SupervisedEnvironment(
      Environment world, CompletableFuture<Throwable> failure, boolean essential) {
    this.world = world;
    this.failure = failure;
    this.essential = essential;
  }

  /**
   * Returns a view for agents that clients do not depend on, which reports only an {@link Error}.
   * An exception in such an agent may occur on all members, and must not stop the cluster.
   */
  public Environment forOptionalAgents() {
    return new SupervisedEnvironment(world, failure, false);
  }

  /** Completes with the first failure, on the thread that has failed. */
  public CompletionStage<Throwable> failure() {
    return failure;
  }

  /** Returns the first failure, or null. Needs no memory, unlike the callbacks of a future. */
  public Throwable failureNow() {
    return failure.getNow(null);
  }

  @Override
  public Clock clock() {
    return world.clock();
  }

  @Override
  public RandomGenerator random(String purpose) {
    return world.random(purpose);
  }

  @Override
  public RandomGenerator secrets(String purpose) {
    return world.secrets(purpose);
  }

  @Override
  public Disk disk() {
    return world.disk();
  }

  @Override
  public AgentHandle start(Agent agent) {
    return world.start(new Supervised(agent));
  }

  @Override
  public boolean execute(Runnable task) {
    return world.execute(() -> supervise(task));
  }

  /** A long read that fails concerns only its client. */
  @Override
  public boolean executeLongRead(Runnable task) {
    return world.executeLongRead(task);
  }

  @Override
  public boolean maintain(BackgroundTask kind, Runnable task) {
    return world.maintain(kind, () -> supervise(task));
  }

  private void supervise(Runnable task) {
    try {
      task.run();
    } catch (Error e) { // whatever waits for the task would wait for ever
      failure.complete(e);
      throw e;
    }
  }

  @Override
  public void close() {
    world.close();
  }

  private final class Supervised implements Agent {
    private final Agent agent;

    private Supervised(Agent agent) {
      this.agent = agent;
    }

    @Override
    public String name() {
      return agent.name();
    }

    @Override
    public int doWork(long nowNanos) throws Exception {
      return agent.doWork(nowNanos);
    }

    @Override
    public long deadlineNanos() {
      return agent.deadlineNanos();
    }

    @Override
    public void onFailure(Throwable cause) {
      try {
        agent.onFailure(cause);
      } finally {
        if (essential || cause instanceof Error) {
          failure.complete(cause);
        }
      }
    }

    @Override
    public void onClose() {
      agent.onClose();
    }
  }
}

package dev.balsa.server.platform.env;

import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An environment that reports when one of its agents dies, or a background task ends with an {@link
 * Error}. A member must not go on without them, because it would look healthy. Thread-safe.
 */
public final class SupervisedEnvironment extends ForwardingEnvironment {

  private final CompletableFuture<Throwable> failure;
  private final boolean essential;

  /** Supervises what is started through this object, and closes {@code world} with itself. */
  public SupervisedEnvironment(Environment world) {
    this(world, new CompletableFuture<>(), true);
  }

  private SupervisedEnvironment(
      Environment world, CompletableFuture<Throwable> failure, boolean essential) {
    super(world);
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
  public AgentHandle start(Agent agent) {
    return world.start(new Supervised(agent));
  }

  @Override
  public boolean execute(Runnable task) {
    return world.execute(() -> supervise(task));
  }

  /** A read that is too large fails its call; an error gets here only if it could not do that. */
  @Override
  public boolean executeLongRead(Runnable task) {
    return world.executeLongRead(() -> supervise(task));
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

  private final class Supervised extends ForwardingAgent {

    private Supervised(Agent agent) {
      super(agent);
    }

    @Override
    public void onFailure(Throwable cause) {
      try {
        super.onFailure(cause);
      } finally {
        if (essential || cause instanceof Error) {
          failure.complete(cause);
        }
      }
    }
  }
}

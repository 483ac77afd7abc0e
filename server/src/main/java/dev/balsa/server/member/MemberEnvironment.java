package dev.balsa.server.member;

import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.raft.node.NodeEnvironment;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import java.util.random.RandomGenerator;

/** Runs a Raft node on the server's clock, randomness and threads. */
record MemberEnvironment(Environment environment) implements NodeEnvironment {

  @Override
  public long nanoTime() {
    return environment.clock().nanoTime();
  }

  @Override
  public RandomGenerator random(String purpose) {
    return environment.random(purpose);
  }

  @Override
  public AgentHandle start(Agent agent) {
    return environment.start(agent);
  }

  @Override
  public boolean execute(Job kind, Runnable task) {
    return switch (kind) {
      case CHECKPOINT -> environment.maintain(BackgroundTask.FLUSHING, task);
      case SNAPSHOT -> environment.execute(task);
      case CATCH_UP -> environment.maintain(BackgroundTask.REPLICATING, task);
      case CLEANUP -> environment.maintain(BackgroundTask.SYNCING, task);
    };
  }
}

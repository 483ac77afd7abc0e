package dev.balsa.server.platform.env;

import dev.balsa.raft.node.Agent;
import dev.balsa.wal.disk.Disk;
import java.util.random.RandomGenerator;

/** The base of environments that change only how another one runs agents and tasks. */
public abstract class ForwardingEnvironment implements Environment {

  /** The environment that does the work, and is closed with this one. */
  protected final Environment world;

  protected ForwardingEnvironment(Environment world) {
    this.world = world;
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
  public void close() {
    world.close();
  }

  /** An agent that behaves like another one. */
  protected static class ForwardingAgent implements Agent {
    private final Agent agent;

    protected ForwardingAgent(Agent agent) {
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
      agent.onFailure(cause);
    }

    @Override
    public void onClose() {
      agent.onClose();
    }
  }
}

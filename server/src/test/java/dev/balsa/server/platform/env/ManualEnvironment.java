package dev.balsa.server.platform.env;

import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.wal.disk.Disk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A simulated environment on one thread: virtual time, and agents that run when the test says so,
 * in an order determined by a seed.
 *
 * <p>Background tasks wait in a queue and run as if they were one more agent, so the seed also
 * determines their timing.
 */
public final class ManualEnvironment implements Environment {

  private final class Handle implements AgentHandle {
    private final Agent agent;
    private boolean closed;

    private Handle(Agent agent) {
      this.agent = agent;
    }

    @Override
    public void wake() {
      // every agent is called anyway
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        agents.remove(this);
        agent.onClose();
      }
    }
  }

  private final Disk disk;
  private final SplittableRandom seeds;
  private final SplittableRandom schedule;
  private final List<Handle> agents = new ArrayList<>();
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

  /**
   * The name of agents that make no progress, as if their calls blocked for ever; null for none.
   */
  public String stalledAgent;

  /** How many of the next maintenance tasks are refused, as if too many were waiting. */
  public int choresToRefuse;

  /** Whether background tasks wait, as if all threads were busy. */
  public boolean backgroundStands;

  /** What is added to the wall clock. */
  public long wallOffsetMillis;

  private long nowNanos = 1_000_000_000L;

  public ManualEnvironment(Disk disk, long seed) {
    this.disk = disk;
    this.seeds = new SplittableRandom(seed);
    this.schedule = seeds.split();
  }

  /** Advances the virtual time. */
  public void advance(long nanos) {
    nowNanos += nanos;
  }

  /**
   * Sleeps like the threads of agents without work, until the first deadline, and then calls all
   * agents until none has work.
   */
  public void sleep() throws Exception {
    long deadline = Long.MAX_VALUE;
    for (Handle each : agents) {
      deadline = Math.min(deadline, each.agent.deadlineNanos());
    }
    nowNanos = Math.max(nowNanos, deadline);
    settle();
  }

  /** Calls all agents until none has work, as after a wake-up. */
  public void settle() throws Exception {
    for (int work = 1; work > 0; ) {
      work = 0;
      for (Handle each : List.copyOf(agents)) {
        work += each.agent.doWork(nowNanos);
      }
    }
  }

  /** Calls a random agent, or runs one background task. Exceptions reach the caller. */
  public void step() throws Exception {
    int choice = schedule.nextInt(agents.size() + 1);
    if (choice < agents.size()) {
      Agent agent = agents.get(choice).agent;
      if (!agent.name().equals(stalledAgent)) {
        agent.doWork(nowNanos);
      }
    } else if (!tasks.isEmpty() && !backgroundStands) {
      tasks.poll().run();
    }
  }

  @Override
  public Clock clock() {
    return new Clock() {
      @Override
      public long nanoTime() {
        return nowNanos;
      }

      @Override
      public long wallMillis() {
        return nowNanos / 1_000_000 + wallOffsetMillis;
      }
    };
  }

  @Override
  public RandomGenerator random(String purpose) {
    return seeds.split();
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public AgentHandle start(Agent agent) {
    Handle handle = new Handle(agent);
    agents.add(handle);
    return handle;
  }

  @Override
  public boolean execute(Runnable task) {
    tasks.add(task);
    return true;
  }

  @Override
  public boolean maintain(BackgroundTask kind, Runnable task) {
    if (choresToRefuse > 0) {
      choresToRefuse--;
      return false;
    }
    return execute(task);
  }

  @Override
  public void close() {
    tasks.clear();
  }
}

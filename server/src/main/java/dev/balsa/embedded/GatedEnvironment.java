package dev.balsa.embedded;

import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.ForwardingEnvironment;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** An environment whose agents and tasks all pass a {@link FaultGate}. Thread-safe. */
final class GatedEnvironment extends ForwardingEnvironment {

  private final FaultGate gate;
  private final Set<AgentHandle> running = ConcurrentHashMap.newKeySet();

  GatedEnvironment(Environment world, FaultGate gate) {
    super(world);
    this.gate = gate;
  }

  /** Wakes all agents, so that they look at the clock. */
  void wakeAll() {
    running.forEach(AgentHandle::wake);
  }

  @Override
  public AgentHandle start(Agent agent) {
    AgentHandle handle = new Handle(world.start(new Gated(agent)));
    running.add(handle);
    return handle;
  }

  @Override
  public boolean execute(Runnable task) {
    return world.execute(() -> behindTheGate(task));
  }

  @Override
  public boolean executeLongRead(Runnable task) {
    return world.executeLongRead(() -> behindTheGate(task));
  }

  @Override
  public boolean maintain(BackgroundTask kind, Runnable task) {
    return world.maintain(kind, () -> behindTheGate(task));
  }

  private void behindTheGate(Runnable task) {
    if (gate.enter()) {
      try {
        task.run();
      } finally {
        gate.leave();
      }
    }
  }

  private final class Handle implements AgentHandle {
    private final AgentHandle handle;

    private Handle(AgentHandle handle) {
      this.handle = handle;
    }

    @Override
    public void wake() {
      handle.wake();
    }

    @Override
    public void close() {
      running.remove(this);
      handle.close();
    }
  }

  private final class Gated extends ForwardingAgent {

    private Gated(Agent agent) {
      super(agent);
    }

    @Override
    public int doWork(long nowNanos) throws Exception {
      if (!gate.enter()) {
        return 0;
      }
      try {
        // The agent may have waited at the gate: read the clock again.
        return super.doWork(clock().nanoTime());
      } finally {
        gate.leave();
      }
    }

    @Override
    public long deadlineNanos() {
      return gate.isDead() ? Long.MAX_VALUE : super.deadlineNanos();
    }
  }
}

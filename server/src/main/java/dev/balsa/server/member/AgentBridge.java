package dev.balsa.server.member;

/** An agent of the node, as the server's environment takes it. */
record AgentBridge(dev.balsa.raft.node.Agent agent) implements dev.balsa.server.platform.env.Agent {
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

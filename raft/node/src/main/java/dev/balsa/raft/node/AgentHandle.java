package dev.balsa.raft.node;

import java.util.concurrent.ThreadFactory;
import java.util.function.LongSupplier;

/** A running agent. */
public interface AgentHandle extends AutoCloseable {

  /** Runs an agent on a thread of its own, which sleeps while there is nothing to do. */
  static AgentHandle onThread(Agent agent, LongSupplier nanoTime, ThreadFactory threads) {
    return new AgentThread(agent, nanoTime, threads).start();
  }

  /** Makes the agent look for work soon. Callable from any thread; cheap if the agent is awake. */
  void wake();

  /**
   * Waits until the agent's current call has ended and {@link Agent#onClose()} was called. The
   * agent is not called afterwards.
   */
  @Override
  void close();
}

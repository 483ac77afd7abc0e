package dev.balsa.server.platform.env;

/** A running agent. */
public interface AgentHandle extends AutoCloseable {

  /** Makes the agent look for work soon. Callable from any thread; cheap if the agent is awake. */
  void wake();

  /**
   * Waits until the agent's current call has ended and {@link Agent#onClose()} was called. The
   * agent is not called afterwards.
   */
  @Override
  void close();
}

package dev.balsa.raft.node;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Wakes an agent that may not have been started yet; a call that comes too early takes effect at
 * the start.
 */
final class Waker {

  private final AtomicReference<AgentHandle> handle = new AtomicReference<>();

  void wake() {
    AgentHandle started = handle.get();
    if (started != null) {
      started.wake();
    }
  }

  /** Sets the thread to wake. */
  void started(AgentHandle newHandle) {
    handle.set(newHandle);
    newHandle.wake();
  }

  /** Sets the thread to wake, unless the agent has already moved to another one. */
  void startedFirst(AgentHandle newHandle) {
    if (handle.compareAndSet(null, newHandle)) {
      newHandle.wake();
    }
  }
}

package dev.balsa.server.member;

/** A request that waits in a queue for the thread that runs consensus. */
public interface QueuedRequest {

  /**
   * Wakes that thread. An event loop may first queue the other requests that it has received, so
   * that they share the messages between members.
   */
  default void wake(Runnable consensus) {
    consensus.run();
  }
}

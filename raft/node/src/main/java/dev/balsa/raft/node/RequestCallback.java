package dev.balsa.raft.node;

/** What the callbacks of proposals and reads have in common. No method may block. */
public interface RequestCallback {

  /** Called instead of the result if the node cannot complete the request. */
  void onFailure(Failure failure);

  /**
   * Wakes the thread that runs consensus, after the request was queued. An event loop may first
   * queue the other requests that it has received, so that they share the messages between members.
   */
  default void wake(Runnable consensus) {
    consensus.run();
  }
}

package dev.balsa.raft.node;

/**
 * Completes the future of a request that a node could not complete. If the node has failed, the
 * cause is that of {@link RaftNode#failure}.
 */
public final class RequestFailedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final Failure failure;

  /**
   * @param cause null if there is none
   */
  RequestFailedException(Failure failure, Throwable cause) {
    super("request failed: " + failure + (cause == null ? "" : ", because of " + cause), cause);
    this.failure = failure;
  }

  /** The reason, which also says whether a command may still take effect. */
  public Failure failure() {
    return failure;
  }
}

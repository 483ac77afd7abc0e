package dev.balsa.raft.node;

/** Completes the future of a request that a node could not complete. */
public final class RequestFailedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final Failure failure;

  RequestFailedException(Failure failure) {
    super("request failed: " + failure);
    this.failure = failure;
  }

  /** The reason, which also says whether a command may still take effect. */
  public Failure failure() {
    return failure;
  }
}

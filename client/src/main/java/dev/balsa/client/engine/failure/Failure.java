package dev.balsa.client.engine.failure;

import dev.balsa.api.ClientError;

/**
 * Why a request or a stream has failed. Applications never see it: the API turns each kind into one
 * of its exceptions.
 */
public final class Failure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** What the caller can do next. */
  public enum Kind {
    /** There was no effect, because no server could be reached. */
    UNAVAILABLE,
    /** There was no effect, because a server has refused for the time being. */
    RETRY_LATER,
    OUTCOME_UNKNOWN,
    /** The request is invalid, or does not fit the stored data. */
    INVALID,
    /** The request is for a revision that has been compacted. */
    COMPACTED,
    NOT_ALLOWED,
    /** The client was closed. */
    CLOSED
  }

  private final Kind kind;
  private final boolean timeout;

  /**
   * Creates a failure.
   *
   * @param cause may be null
   */
  public Failure(Kind kind, String message, Throwable cause) {
    this(kind, message, cause, false);
  }

  private Failure(Kind kind, String message, Throwable cause, boolean timeout) {
    super(message, cause, false, false);
    this.kind = kind;
    this.timeout = timeout;
  }

  /** Returns the failure of a request whose time is over. */
  public static Failure timedOut(Kind kind, String details, Throwable cause) {
    return new Failure(kind, ClientError.TIMED_OUT.message(details), cause, true);
  }

  /** Returns what ends work after a step has thrown. An interceptor's exception stays as it is. */
  public static RuntimeException of(Throwable thrown) {
    return thrown instanceof RuntimeException unchecked
        ? unchecked
        : new Failure(Kind.UNAVAILABLE, "the client failed: " + thrown, thrown);
  }

  /** Whether something is a failure of this kind; false for null. */
  public static boolean hasKind(Throwable thrown, Kind kind) {
    return thrown instanceof Failure failure && failure.kind == kind;
  }

  public Kind kind() {
    return kind;
  }

  /** Whether the client has stopped trying because the request's time was over. */
  public boolean isTimeout() {
    return timeout;
  }

  /** Returns the same message and cause with another kind. */
  public Failure as(Kind other) {
    return new Failure(other, getMessage(), getCause(), timeout);
  }
}

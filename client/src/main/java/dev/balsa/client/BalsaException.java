package dev.balsa.client;

/**
 * Thrown when a request fails. The subclass tells the caller what to do next:
 *
 * <ul>
 *   <li>{@link UnavailableException}: the request had no effect, because no server could be reached
 *       in time. Retry, perhaps on another cluster.
 *   <li>{@link RetryLaterException}: the request had no effect, because the server is overloaded,
 *       out of space or not ready. Retry later. {@code Stm.ConflictException} means that a
 *       transaction has lost to others.
 *   <li>{@link OutcomeUnknownException}: the request may have taken effect. Read the data before
 *       you retry.
 *   <li>{@link InvalidRequestException}: the request is invalid or does not fit the stored data, so
 *       a retry does not help. {@link CompactedException} means that the requested revision has
 *       been compacted, and {@code Stm.ConditionFailedException} that a required condition is
 *       false.
 *   <li>{@link NotAllowedException}: the user has no permission, or authentication failed.
 *   <li>{@link LeaseLostException}: the lease has expired or was revoked. Grant a new one.
 *   <li>{@link ClientClosedException}: the client was closed before the response arrived.
 * </ul>
 */
public abstract sealed class BalsaException extends RuntimeException
    permits UnavailableException,
        RetryLaterException,
        OutcomeUnknownException,
        InvalidRequestException,
        NotAllowedException,
        LeaseLostException,
        ClientClosedException {

  private static final long serialVersionUID = 1L;

  /** Whether {@link #toString} was called; see {@link ReplyUse#isWrapped}. */
  transient volatile boolean described;

  /** The key that the message names after "the key", for {@link KeyRedaction}; null for none. */
  transient volatile Bytes key;

  BalsaException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Sets {@link #key}, and returns this exception. */
  final BalsaException about(Bytes named) {
    key = named;
    return this;
  }

  @Override
  @SuppressWarnings("OverrideThrowableToString") // the text stays the same
  public String toString() {
    described = true;
    return super.toString();
  }

  /** Returns a copy of this exception with the current thread's stack trace and the same cause. */
  abstract BalsaException copy();

  /** Returns the cause, or this exception if it has none. */
  final Throwable reason() {
    return getCause() == null ? this : getCause();
  }
}

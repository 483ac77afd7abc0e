package dev.balsa.client.engine.call;

import dev.balsa.client.engine.connection.FailoverPolicy;

/** Whether a request may be retried although it may have been executed already. */
public enum RetrySafety {
  /** The request changes nothing. */
  READ,
  /**
   * A write of which a second copy does no harm, even if it arrives much later. Like a read, it may
   * be sent to another member while the first attempt is still under way.
   */
  REPEATABLE,
  /**
   * Executing the request twice in a row has the same result as once. It is repeated only after an
   * attempt has failed, because a late copy could undo the caller's next write.
   */
  IDEMPOTENT,
  /** The request must not be executed twice. */
  ONCE;

  /** How the {@link FailoverPolicy} treats such a request, if any server may get it. */
  FailoverPolicy.Work work() {
    return switch (this) {
      case READ -> FailoverPolicy.Work.READ;
      case REPEATABLE -> FailoverPolicy.Work.REPEATABLE_WRITE;
      case IDEMPOTENT, ONCE -> FailoverPolicy.Work.PINNED;
    };
  }

  public static RetrySafety ofWrite(boolean idempotent) {
    return idempotent ? IDEMPOTENT : ONCE;
  }
}

package dev.balsa.client;

/**
 * Thrown when a request was sent but no response arrived. It may have taken effect, or may still do
 * so. Also thrown for {@code database space exceeded} from etcd, which executes the write that
 * crosses its quota.
 */
public final class OutcomeUnknownException extends BalsaException {

  private static final long serialVersionUID = 1L;

  OutcomeUnknownException(String message, Throwable cause) {
    super(message, cause);
  }

  @Override
  BalsaException copy() {
    return new OutcomeUnknownException(getMessage(), reason());
  }
}

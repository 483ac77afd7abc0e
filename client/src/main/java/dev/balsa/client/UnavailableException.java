package dev.balsa.client;

/** Thrown when a request had no effect because no server could be reached before the timeout. */
public final class UnavailableException extends BalsaException {

  private static final long serialVersionUID = 1L;

  UnavailableException(String message, Throwable cause) {
    super(message, cause);
  }

  @Override
  BalsaException copy() {
    return new UnavailableException(getMessage(), reason());
  }
}

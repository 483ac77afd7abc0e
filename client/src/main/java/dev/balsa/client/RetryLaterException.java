package dev.balsa.client;

/**
 * Thrown when a request had no effect because the server is overloaded, out of space or not ready
 * yet, or because the client has too many requests queued. A transaction of {@code Stm} that has
 * lost to others throws a subclass. The same request may succeed later.
 */
public non-sealed class RetryLaterException extends BalsaException {

  private static final long serialVersionUID = 1L;

  /** For the recipes of this library. */
  protected RetryLaterException(String message, Throwable cause) {
    super(message, cause);
  }

  @Override
  BalsaException copy() {
    boolean ofRecipe = getClass() != RetryLaterException.class; // a copy would lose its type
    return ofRecipe ? this : new RetryLaterException(getMessage(), reason());
  }
}

package dev.balsa.client;

/**
 * Thrown when the server rejects a request that is invalid or does not fit the stored data. A retry
 * does not help. The message is the server's. A transaction of {@code Stm} whose required condition
 * is false throws a subclass.
 */
public non-sealed class InvalidRequestException extends BalsaException {

  private static final long serialVersionUID = 1L;

  /** For the recipes of this library. */
  protected InvalidRequestException(String message, Throwable cause) {
    super(message, cause);
  }

  @Override
  BalsaException copy() {
    boolean ofRecipe = getClass() != InvalidRequestException.class; // a copy would lose its type
    return ofRecipe ? this : new InvalidRequestException(getMessage(), reason());
  }
}

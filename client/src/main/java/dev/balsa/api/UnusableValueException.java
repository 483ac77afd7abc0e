package dev.balsa.api;

/**
 * A finding of one of Balsa's own codecs. Its message quotes no value, so it needs no {@link
 * RedactedException}. For Balsa's own modules.
 */
public final class UnusableValueException extends IllegalArgumentException {

  private static final long serialVersionUID = 1L;

  /** Creates the exception, with a message that quotes no value. */
  public UnusableValueException(String message) {
    super(message);
  }
}

package dev.balsa.jepsen.requests;

/** A broken promise, which ends the round. */
final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1;

  Violation(String message) {
    super(message);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  static void require(boolean holds, String format, Object... arguments) {
    if (!holds) {
      throw new Violation(String.format(format, arguments));
    }
  }
}

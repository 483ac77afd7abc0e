package dev.balsa.jepsen.requests;

/** A call has failed in a way that a busy or changing cluster explains; its effect is unknown. */
final class Unanswered extends RuntimeException {
  private static final long serialVersionUID = 1;

  Unanswered(String message) {
    super(message);
  }
}

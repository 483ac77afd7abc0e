package dev.balsa.api;

/**
 * The phrases of the client's failures by which the tools choose what etcdctl would report. For
 * Balsa's own use. The client words these failures only through this table.
 */
public enum ClientError {
  /** The client has stopped trying, because the request's time was over. */
  TIMED_OUT("request timed out; "),
  /** The request was never sent, because there was no connection. */
  UNREACHABLE("no server could be reached: ");

  private final String phrase;

  ClientError(String phrase) {
    this.phrase = phrase;
  }

  /** Returns the message of such a failure. */
  public String message(String details) {
    return phrase + details;
  }

  /** Whether a message reports such a failure; false for null. */
  public boolean isIn(String message) {
    return message != null && message.contains(phrase);
  }
}

package dev.balsa.jepsen.history;

/**
 * A client's request and its outcome.
 *
 * @param member the member that was asked, by name or endpoint
 * @param invoked time of sending on the clock of the history, nanoseconds
 * @param returned time at which the outcome was known; {@link #NEVER} if it never was
 */
public record Operation(
    int client,
    String member,
    long invoked,
    long returned,
    Request request,
    OperationOutcome outcome) {

  public static final long NEVER = Long.MAX_VALUE;

  /** Checks that times and outcome are consistent. */
  public Operation {
    if (returned < invoked) {
      throw new IllegalArgumentException("returned at " + returned + ", invoked at " + invoked);
    }
    if (returned == NEVER && !(outcome instanceof OperationOutcome.Unknown)) {
      throw new IllegalArgumentException(
          "an operation that never returned must have an unknown outcome");
    }
  }

  /** The server's reply, or null if there was none. */
  public RecordedReply reply() {
    return outcome instanceof OperationOutcome.Answered answered ? answered.reply() : null;
  }

  /** The server's refusal, or null if there was none. */
  public String refusal() {
    return outcome instanceof OperationOutcome.Refused refused ? refused.error() : null;
  }

  public boolean unknown() {
    return outcome instanceof OperationOutcome.Unknown;
  }

  /** The text form in a history file. */
  @Override
  public String toString() {
    return "op " + HistoryRecordCodec.text(this, HistoryRecordCodec::operation);
  }
}

package dev.balsa.server.api.audit;

/** A request in the audit log, from its arrival to its end. */
public final class AuditedRequest {

  /**
   * Room for the parts of a line that are not from the request; a line with long names may take
   * more.
   */
  private static final int FRAME_BYTES = 512;

  /** Adds the loggable parts of a response to a line. */
  @FunctionalInterface
  public interface Answer {
    void describe(JsonLine line);
  }

  /**
   * What a line is made of.
   *
   * @param reserved whether room was reserved for the line
   */
  record Ended(
      AuditedRequest request,
      String result,
      String error,
      Answer answer,
      long endedNanos,
      long nanos,
      boolean reserved) {}

  private final MethodAudit method;

  /** The request's part of the line; null if the request is not logged. */
  private final RequestFields fields;

  private final AuditedCaller caller;
  private final AuditedClient client;

  /** Whether a strict log has reserved room for the next line. */
  private boolean lineReserved;

  /** Whether there is room for a line about the outcome, in case the call ends before. */
  private boolean outcomeReserved;

  AuditedRequest(
      MethodAudit method, RequestFields fields, AuditedCaller caller, AuditedClient client) {
    this.method = method;
    this.fields = fields;
    this.caller = caller;
    this.client = client;
  }

  MethodAudit method() {
    return method;
  }

  RequestFields fields() {
    return fields;
  }

  String user() {
    return caller.user();
  }

  AuditedClient client() {
    return client;
  }

  /** Reserves room in the log; false if the request has to be logged and there is no room. */
  public boolean reserve() {
    boolean needed = needsRoom();
    lineReserved = needed && method.log().queue().reserve(lineBytes());
    return lineReserved == needed;
  }

  /**
   * Reserves room for a second line, because a write can take effect after its client has cancelled
   * it; false if that has to be logged and there is no room.
   */
  public boolean reserveOutcome() {
    boolean needed = needsRoom();
    outcomeReserved = needed && method.log().queue().reserve(lineBytes());
    return outcomeReserved == needed;
  }

  private boolean needsRoom() {
    return method.log().isStrict() && fields != null;
  }

  /** The room for a line in a strict log. */
  private int lineBytes() {
    return fields.length() + FRAME_BYTES;
  }

  /** The outcome is known: a line about it is not needed any more, or is the next one. */
  public void outcomeKnown(boolean needsLine) {
    if (needsLine) {
      lineReserved = outcomeReserved;
    } else if (outcomeReserved) {
      method.log().queue().release(lineBytes());
    }
    outcomeReserved = false;
  }

  /**
   * Writes the line.
   *
   * @param result the name of the status
   * @param error the error message, always one of the server's own texts; null for none
   * @param answer null if there is none
   * @param endedNanos the end of the call, by the clock's {@code nanoTime}
   * @param nanos the duration of the call; negative for a message of a stream that goes on
   */
  public void ended(String result, String error, Answer answer, long endedNanos, long nanos) {
    if (fields == null) {
      return;
    }
    caller.identify();
    AuditLog log = method.log();
    boolean reserved = lineReserved;
    if (reserved) {
      log.queue().release(lineBytes());
      lineReserved = false;
    }
    log.writer().add(new Ended(this, result, error, answer, endedNanos, nanos, reserved));
  }
}

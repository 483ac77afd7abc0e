package dev.balsa.server.platform.logging;

/** One log message: a sentence, an optional cause, and fields as alternating keys and values. */
final class LogEvent {

  private final String message;
  private final Throwable cause;
  private final Object[] fields;

  LogEvent(String message, Throwable cause, Object... fields) {
    if (fields.length % 2 != 0) {
      throw new IllegalArgumentException("log field without a value: " + message);
    }
    this.message = message;
    this.cause = cause;
    this.fields = fields.clone();
  }

  String message() {
    return message;
  }

  /** Returns the cause, or null. */
  Throwable cause() {
    return cause;
  }

  int fieldCount() {
    return fields.length / 2;
  }

  String key(int index) {
    return String.valueOf(fields[2 * index]);
  }

  Object value(int index) {
    return fields[2 * index + 1];
  }

  /** Returns the event as other logging frameworks show it. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(message);
    for (int i = 0; i < fieldCount(); i++) {
      text.append(' ').append(key(i)).append('=').append(LogText.of(value(i)));
    }
    if (cause != null) {
      text.append(" error=").append(cause);
    }
    return text.toString();
  }
}

package dev.balsa.server.platform.logging;

import java.text.MessageFormat;
import java.util.Optional;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/**
 * Handler for {@code java.util.logging} that formats records as lines: Balsa's own events with
 * their fields, those of libraries with their text.
 */
final class LineHandler extends Handler {

  private final LineFormat format;
  private final LineQueue queue;

  LineHandler(LineFormat format, LineQueue queue) {
    this.format = format;
    this.queue = queue;
  }

  @Override
  public void publish(LogRecord record) {
    if (isLoggable(record)) {
      queue.add(lineOf(format, record));
    }
  }

  static String lineOf(LineFormat format, LogRecord record) {
    return format.line(
        levelOf(record.getLevel()),
        record.getInstant(),
        callerOfLog().orElseGet(() -> callerOf(record.getLoggerName())),
        eventOf(record));
  }

  /**
   * Returns the file and line that called {@link Log}, in the form of zap: {@code
   * member/Member.java:123}. Empty for the message of a library.
   */
  private static Optional<String> callerOfLog() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.dropWhile(frame -> !isLog(frame)).filter(frame -> !isLog(frame)).findFirst())
        .map(LineHandler::placeOf);
  }

  private static boolean isLog(StackWalker.StackFrame frame) {
    return frame.getClassName().equals(Log.class.getName());
  }

  private static String placeOf(StackWalker.StackFrame frame) {
    String name = frame.getClassName();
    int dot = name.lastIndexOf('.');
    int before = name.lastIndexOf('.', dot - 1);
    String room = dot < 0 ? "" : name.substring(before + 1, dot) + "/";
    return room + frame.getFileName() + ":" + frame.getLineNumber();
  }

  private static LogEvent eventOf(LogRecord record) {
    Object[] parameters = record.getParameters();
    if (parameters != null && parameters.length == 1 && parameters[0] instanceof LogEvent event) {
      return event;
    }
    return new LogEvent(textOf(record, parameters), record.getThrown());
  }

  private static String textOf(LogRecord record, Object[] parameters) {
    String message = String.valueOf(record.getMessage());
    if (parameters == null || parameters.length == 0 || !message.contains("{0")) {
      return message;
    }
    try {
      return MessageFormat.format(message, parameters);
    } catch (
        IllegalArgumentException
            e) { // the library's pattern is invalid; its raw text is better than nothing
      return message;
    }
  }

  private static String levelOf(Level level) {
    if (level.intValue() >= FatalLevel.VALUE) {
      return "fatal";
    }
    if (level.intValue() >= Level.SEVERE.intValue()) {
      return "error";
    }
    if (level.intValue() >= Level.WARNING.intValue()) {
      return "warn";
    }
    return level.intValue() >= Level.INFO.intValue() ? "info" : "debug";
  }

  /**
   * Returns a class with its package, such as {@code member/Member}, in the form of zap's callers.
   */
  private static String callerOf(String logger) {
    if (logger == null) {
      return "";
    }
    int dot = logger.lastIndexOf('.');
    int before = logger.lastIndexOf('.', dot - 1);
    return dot < 0 ? logger : logger.substring(before + 1, dot) + "/" + logger.substring(dot + 1);
  }

  @Override
  public void flush() {
    queue.flush();
  }

  @Override
  public void close() {
    queue.close();
  }
}

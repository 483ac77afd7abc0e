package dev.balsa.server.platform.logging;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.Charset;
import java.time.Duration;

/**
 * Logger for structured messages: a fixed sentence, and fields with the details.
 *
 * <pre>{@code
 * private static final Log LOG = Log.of(Node.class);
 * LOG.info("became leader", "local-member-id", Long.toHexString(id), "term", term);
 * LOG.error("cannot sync the log", failure, "file", path);
 * }</pre>
 *
 * <p>All messages go to {@link System.Logger}, so embedding applications find them in their own
 * log, as {@code became leader local-member-id=8e9e05c52164694d term=2}. Messages from a {@link
 * LoggedThread} go to the logger of that thread. Thread-safe.
 */
public final class Log {

  /** How long a start may wait before that is a warning. On a busy machine, healthy ones wait. */
  public static final Duration START_PATIENCE = Duration.ofSeconds(30);

  private final Logger logger;

  private Log(Logger logger) {
    this.logger = logger;
  }

  /** Returns the log of a class, named after the class. */
  public static Log of(Class<?> source) {
    String name = source.getName();
    return new Log(
        ServerLogging.isServerProcess() ? new ServerLogger(name) : System.getLogger(name));
  }

  /** Logs a message for developers. */
  public void debug(String message, Object... fields) {
    log(Level.DEBUG, message, null, fields);
  }

  /** Logs a message for developers, with its cause. */
  public void debug(String message, Throwable cause, Object... fields) {
    log(Level.DEBUG, message, cause, fields);
  }

  /** Logs a message that may interest an operator. */
  public void info(String message, Object... fields) {
    log(Level.INFO, message, null, fields);
  }

  /** Logs a message that an operator should look into. */
  public void warn(String message, Object... fields) {
    log(Level.WARNING, message, null, fields);
  }

  /** Logs a message that an operator should look into, with its cause. */
  public void warn(String message, Throwable cause, Object... fields) {
    log(Level.WARNING, message, cause, fields);
  }

  /** Logs a warning, or information if the event is part of ordinary operation. */
  public void warnUnless(boolean expected, String message, Object... fields) {
    log(expected ? Level.INFO : Level.WARNING, message, null, fields);
  }

  /** Logs a failure that keeps this member from working. */
  public void error(String message, Object... fields) {
    log(Level.ERROR, message, null, fields);
  }

  /** Logs a failure that keeps this member from working, with its cause. */
  public void error(String message, Throwable cause, Object... fields) {
    log(Level.ERROR, message, cause, fields);
  }

  private void log(Level level, String message, Throwable cause, Object... fields) {
    Logger target = target();
    if (target.isLoggable(level)) {
      // The event is a parameter, not the format, so none of its characters is interpreted as a
      // pattern.
      write(target, level, new LogEvent(message, cause, fields));
    }
  }

  /**
   * Logs a line, on standard error if the logger is broken. The JVM never repeats the
   * initialization of a class that has run out of memory, and a member has to recover all the same.
   */
  public static void write(Logger target, Level level, Object line) {
    try {
      target.log(level, "{0}", line);
    } catch (RuntimeException | LinkageError | InternalError broken) {
      print(level, line, broken);
    }
  }

  /** Logs an error with its stack trace, as {@link #write} logs a line. */
  public static void writeError(Logger target, String message, Throwable cause) {
    try {
      target.log(Level.ERROR, message, cause);
    } catch (RuntimeException | LinkageError | InternalError broken) {
      print(Level.ERROR, message + ": " + cause, broken);
    }
  }

  private static void print(Level level, Object line, Throwable broken) {
    String text = level + ": " + line + " (the logger has failed: " + broken + ")";
    // As bytes, because the broken class may belong to the stream's encoder.
    System.err.writeBytes((text + System.lineSeparator()).getBytes(Charset.defaultCharset()));
  }

  private Logger target() {
    return Thread.currentThread() instanceof LoggedThread own ? own.target() : logger;
  }

  /**
   * Returns a log that uses the current thread's logger also on threads that have none, such as
   * those of an application that calls its embedded member.
   */
  public Log boundToThisThread() {
    return new Log(target());
  }
}

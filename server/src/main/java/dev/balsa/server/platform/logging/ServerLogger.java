package dev.balsa.server.platform.logging;

import java.util.ResourceBundle;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * A logger of the server process that passes messages directly to {@code java.util.logging}.
 *
 * <p>{@link System#getLogger} would first search every jar for other logging frameworks, although a
 * process that starts from a class archive opens no jar otherwise.
 */
final class ServerLogger implements System.Logger {

  private final Logger target;

  ServerLogger(String name) {
    this.target = Logger.getLogger(name);
  }

  @Override
  public String getName() {
    return target.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return target.isLoggable(levelOf(level));
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
    log(level, bundle, message, thrown, null);
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... parameters) {
    log(level, bundle, format, null, parameters);
  }

  private void log(
      Level level, ResourceBundle bundle, String message, Throwable thrown, Object[] parameters) {
    LogRecord record = new LogRecord(levelOf(level), message);
    record.setLoggerName(target.getName());
    record.setResourceBundle(bundle);
    record.setThrown(thrown);
    record.setParameters(parameters);
    target.log(record);
  }

  private static java.util.logging.Level levelOf(Level level) {
    return switch (level) {
      case ALL -> java.util.logging.Level.ALL;
      case TRACE -> java.util.logging.Level.FINER;
      case DEBUG -> java.util.logging.Level.FINE;
      case INFO -> java.util.logging.Level.INFO;
      case WARNING -> java.util.logging.Level.WARNING;
      case ERROR -> java.util.logging.Level.SEVERE;
      case OFF -> java.util.logging.Level.OFF;
    };
  }
}

package dev.balsa.server.platform.logging;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Captures the messages of a logger and its children while it is open; other handlers do not get
 * them.
 */
public final class LogTap extends Handler implements AutoCloseable {

  private final Logger logger;
  private final Function<LogRecord, String> form;

  /** The messages so far. */
  public final List<String> lines = new CopyOnWriteArrayList<>();

  /** Captures the messages of a logger in the given form. */
  public LogTap(String logger, Function<LogRecord, String> form) {
    this.logger = Logger.getLogger(logger);
    this.form = form;
    this.logger.setUseParentHandlers(false);
    this.logger.addHandler(this);
  }

  /** Captures the messages of one of Balsa's loggers, without time and caller. */
  public LogTap(String logger) {
    this(logger, logRecord -> String.valueOf(logRecord.getParameters()[0]));
  }

  @Override
  public void publish(LogRecord logRecord) {
    lines.add(form.apply(logRecord));
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.removeHandler(this);
    logger.setUseParentHandlers(true);
  }
}

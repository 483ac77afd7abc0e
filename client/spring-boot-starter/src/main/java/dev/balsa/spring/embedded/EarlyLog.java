package dev.balsa.spring.embedded;

import ch.qos.logback.classic.spi.LoggingEvent;
import java.text.MessageFormat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/**
 * The log of a member that starts for a configuration import. Spring Boot drops all messages until
 * it has read the configuration, so they are kept and logged afterwards, with their own time. Only
 * a start that fails or is stuck before that has to warn on standard error.
 */
final class EarlyLog implements System.Logger {

  private static final int MAX_DEFERRED = 1_000;

  /** Longer than an optional import waits by default. */
  private static final long STUCK_SECONDS = 15;

  private static final boolean HAS_LOGBACK =
      ClassUtils.isPresent("ch.qos.logback.classic.Logger", EarlyLog.class.getClassLoader());

  private record Line(Instant time, Level level, String text, Throwable thrown) {}

  private final System.Logger target = System.getLogger("dev.balsa.embedded");
  private volatile boolean early = true;

  // Guarded by this.
  private final List<Line> deferred = new ArrayList<>();
  private boolean printing;

  /** Returns a log that begins to print its warnings if logging is not configured in time. */
  static EarlyLog start() {
    EarlyLog log = new EarlyLog();
    CompletableFuture.delayedExecutor(STUCK_SECONDS, TimeUnit.SECONDS, Runnable::run)
        .execute(log::printWarnings);
    return log;
  }

  /** Passes the deferred and all further messages on, because logging is configured now. */
  synchronized void loggingIsReady() {
    early = false;
    for (Line line : deferred) {
      if (!HAS_LOGBACK || !Logback.append(getName(), line)) {
        target.log(line.level(), line.text() + " (at " + line.time() + ")", line.thrown());
      }
    }
    deferred.clear();
  }

  /** Prints the deferred and all further warnings, unless or until logging is configured. */
  synchronized void printWarnings() {
    printing = true;
    deferred.stream().filter(EarlyLog::isWarning).forEach(this::print);
    deferred.removeIf(EarlyLog::isWarning);
  }

  /** What a start waits for counts as one, because nothing else would explain the silence. */
  private static boolean isWarning(Line line) {
    return line.level().compareTo(Level.WARNING) >= 0
        || String.valueOf(line.text()).startsWith("clients are not served yet");
  }

  private void print(Line line) {
    String cause = line.thrown() == null ? "" : ": " + line.thrown();
    System.err.println(
        line.time() + " " + line.level() + " " + getName() + ": " + line.text() + cause);
  }

  @Override
  public String getName() {
    return target.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return early ? level.compareTo(Level.INFO) >= 0 : target.isLoggable(level);
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
    if (!early || !keep(level, message, thrown)) {
      target.log(level, bundle, message, thrown);
    }
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... params) {
    if (!early
        || !keep(level, params == null ? format : MessageFormat.format(format, params), null)) {
      target.log(level, bundle, format, params);
    }
  }

  /** Returns false if logging is ready. */
  private synchronized boolean keep(Level level, String text, Throwable thrown) {
    Line line = new Line(Instant.now(), level, text, thrown);
    if (early && printing && isWarning(line)) {
      print(line);
    } else if (early && deferred.size() < MAX_DEFERRED) {
      deferred.add(line);
    }
    return early;
  }

  /**
   * No logging facade can set the time of a message. Loaded only if the application has Logback.
   */
  private static final class Logback {

    /** Returns false if the application logs with something else. */
    static boolean append(String name, Line line) {
      if (!(LoggerFactory.getLogger(name) instanceof ch.qos.logback.classic.Logger logger)) {
        return false;
      }
      var level =
          ch.qos.logback.classic.Level.toLevel(
              line.level() == Level.WARNING ? "WARN" : line.level().name());
      if (logger.isEnabledFor(level)) {
        LoggingEvent event =
            new LoggingEvent(
                Logback.class.getName(), logger, level, line.text(), line.thrown(), null);
        event.setInstant(line.time());
        logger.callAppenders(event);
      }
      return true;
    }
  }
}

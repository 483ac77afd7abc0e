package dev.balsa.spring.embedded;

import java.text.MessageFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;

/**
 * The log of a member that starts for a configuration import. Spring Boot drops all messages until
 * it has read the configuration, so warnings go to standard error, and the rest follows later.
 */
final class EarlyLog implements System.Logger {

  private static final int MAX_DEFERRED = 1_000;

  private final System.Logger target = System.getLogger("dev.balsa.embedded");
  private final List<Runnable> deferred = new ArrayList<>();
  private volatile boolean early = true;

  /** Passes the deferred and all further messages on, because logging is configured now. */
  synchronized void loggingIsReady() {
    early = false;
    deferred.forEach(Runnable::run);
    deferred.clear();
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
    Runnable later = () -> target.log(level, bundle, message, thrown);
    if (!early || !keep(level, thrown == null ? message : message + ": " + thrown, later)) {
      later.run();
    }
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... params) {
    Runnable later = () -> target.log(level, bundle, format, params);
    if (!early
        || !keep(level, params == null ? format : MessageFormat.format(format, params), later)) {
      later.run();
    }
  }

  /** Returns false if logging is ready. */
  private synchronized boolean keep(Level level, String text, Runnable later) {
    if (early && level.compareTo(Level.WARNING) >= 0) {
      System.err.println(level + " " + getName() + ": " + text);
    } else if (early && deferred.size() < MAX_DEFERRED) {
      deferred.add(later);
    }
    return early;
  }
}

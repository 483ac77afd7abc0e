package dev.balsa.embedded;

import java.util.ResourceBundle;

/** The default log of embedded members: passes messages from some level on to the JVM's log. */
final class FilteredLog implements System.Logger {

  private final System.Logger jvm = System.getLogger("dev.balsa.embedded");
  private final Level lowest;

  FilteredLog(Level lowest) {
    this.lowest = lowest;
  }

  @Override
  public String getName() {
    return jvm.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return level.compareTo(lowest) >= 0 && jvm.isLoggable(level);
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
    if (isLoggable(level)) {
      jvm.log(level, bundle, message, thrown);
    }
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... params) {
    if (isLoggable(level)) {
      jvm.log(level, bundle, format, params);
    }
  }
}

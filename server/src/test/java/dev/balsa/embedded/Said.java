package dev.balsa.embedded;

import java.text.MessageFormat;
import java.util.List;
import java.util.ResourceBundle;
import java.util.concurrent.CopyOnWriteArrayList;

/** A logger that stores its messages. */
final class Said implements System.Logger {

  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();

  List<String> lines() {
    return lines;
  }

  /** The warnings and errors. */
  List<String> warnings() {
    return warnings;
  }

  private void add(Level level, String line) {
    lines.add(line);
    if (level.compareTo(Level.WARNING) >= 0) {
      warnings.add(line);
    }
  }

  @Override
  public String getName() {
    return "said";
  }

  @Override
  public boolean isLoggable(Level level) {
    return level.compareTo(Level.INFO) >= 0;
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
    add(level, message);
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... params) {
    add(level, MessageFormat.format(format, params));
  }

  @Override
  public String toString() {
    return String.join("\n", lines);
  }
}

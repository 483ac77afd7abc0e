package dev.balsa.embedded;

import java.util.Arrays;
import java.util.ResourceBundle;

/** Passes a member's messages on with the application's names for settings. */
record RewordingLog(System.Logger target, SettingNames names) implements System.Logger {

  @Override
  public String getName() {
    return target.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return target.isLoggable(level);
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
    target.log(level, bundle, names.in(String.valueOf(message)), names.inChain(thrown));
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... params) {
    if (params == null || params.length == 0) {
      target.log(level, bundle, names.in(format), params);
    } else {
      target.log(level, bundle, format, Arrays.stream(params).map(this::reworded).toArray());
    }
  }

  private Object reworded(Object line) {
    String text = String.valueOf(line);
    String reworded = names.in(text);
    return reworded.equals(text) ? line : reworded;
  }
}

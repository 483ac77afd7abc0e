package dev.balsa.server.platform.logging;

import java.util.logging.Level;

/** The log level for messages about why the process ends; above all levels of the JDK. */
final class FatalLevel extends Level {
  private static final long serialVersionUID = 1L;

  static final int VALUE = 1_100;
  static final Level FATAL = new FatalLevel();

  private FatalLevel() {
    super("FATAL", VALUE);
  }
}

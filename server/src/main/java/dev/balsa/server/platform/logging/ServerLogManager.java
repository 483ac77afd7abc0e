package dev.balsa.server.platform.logging;

import java.io.InputStream;
import java.util.logging.LogManager;

/**
 * The JDK's log manager for the server process. It reads no file at start, and keeps its handlers
 * while the JVM shuts down, so that the shutdown is logged, too.
 *
 * <p>The JDK creates it by name; see {@link ServerLogging#install}.
 */
public final class ServerLogManager extends LogManager {

  /** Called by the JDK. */
  public ServerLogManager() {}

  @Override
  public void readConfiguration() {}

  @Override
  public void readConfiguration(InputStream ignored) {}

  @Override
  public void reset() {}
}

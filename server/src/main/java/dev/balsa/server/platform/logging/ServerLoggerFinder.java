package dev.balsa.server.platform.logging;

/**
 * Provides the JDK and the libraries in the server process with the server's loggers.
 *
 * <p>Only the launcher's jars register it as a service, so applications that embed the server keep
 * their own logging.
 */
public final class ServerLoggerFinder extends System.LoggerFinder {

  /** Called by the JDK. */
  public ServerLoggerFinder() {}

  @Override
  public System.Logger getLogger(String name, Module module) {
    return new ServerLogger(name);
  }
}

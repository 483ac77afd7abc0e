package dev.balsa.server.platform.logging;

/**
 * Provides the JDK and the libraries in the server process with the server's loggers.
 *
 * <p>Only the launcher's folder registers it as a service, in the first jar of the class path: the
 * JDK looks for such a service before the first line is logged, and would otherwise open every jar
 * and find none.
 */
public final class ServerLoggerFinder extends System.LoggerFinder {

  /** Called by the JDK. */
  public ServerLoggerFinder() {}

  @Override
  public System.Logger getLogger(String name, Module module) {
    return new ServerLogger(name);
  }
}

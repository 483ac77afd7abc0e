package dev.balsa.server.platform.logging;

import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Sets up the log of the server process, one line per message. Embedding applications do not need
 * it.
 *
 * <p>{@link System.Logger} and gRPC both log through {@code java.util.logging}; this class installs
 * one handler at its root.
 */
public final class ServerLogging implements LogLevel, AutoCloseable {

  private static final String MANAGER = "java.util.logging.manager";

  /** Libraries that only log warnings and errors. */
  private static final List<String> QUIET =
      List.of("io.grpc", "io.netty", "sun", "jdk", "java", "javax");

  private final LineFormat format;
  private final LineQueue queue;
  private final Logger root;

  /**
   * Strong references, because the JDK discards unreferenced loggers together with their levels.
   */
  private final List<Logger> quiet;

  private volatile String level;

  private ServerLogging(LineFormat format, LineQueue queue, Logger root, List<Logger> quiet) {
    this.format = format;
    this.root = root;
    this.queue = queue;
    this.quiet = quiet;
  }

  /**
   * Makes the JDK use a {@link ServerLogManager}, unless another log manager is configured. Must be
   * called first of all: the JDK creates its manager when any class first asks for a logger, and
   * the default one drops messages that are logged during shutdown.
   */
  public static void installLogManager() {
    if (System.getProperty(MANAGER) == null) {
      System.setProperty(MANAGER, ServerLogManager.class.getName());
    }
  }

  /** Whether this is the server process, which contains no other logging framework. */
  public static boolean isServerProcess() {
    return ServerLogManager.class.getName().equals(System.getProperty(MANAGER));
  }

  /**
   * Takes over the logging of this JVM. To be called once, by a main method, before anything logs.
   *
   * @param level minimum level, by zap's names
   * @param format the format of lines
   * @param target where lines are written
   */
  public static ServerLogging install(String level, LineFormat format, WritableByteChannel target) {
    installLogManager();
    // Without this, Netty would search every jar for other logging frameworks.
    InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    LineQueue queue =
        new LineQueue(
            target,
            dropped ->
                line(
                    format,
                    Level.WARNING,
                    new LogEvent(
                        "dropped log lines: the log output was too slow or full",
                        null,
                        "lines",
                        dropped)));
    Logger root = LogManager.getLogManager().getLogger("");
    for (Handler handler : root.getHandlers()) {
      root.removeHandler(handler);
    }
    root.addHandler(new LineHandler(format, queue));
    List<Logger> quiet = new ArrayList<>();
    for (String name : QUIET) {
      quiet.add(Logger.getLogger(name));
    }
    ServerLogging logging = new ServerLogging(format, queue, root, quiet);
    logging.set(level);
    return logging;
  }

  @Override
  public String get() {
    return level;
  }

  @Override
  public void set(String wanted) {
    String next = wanted.toLowerCase(Locale.ROOT);
    Level known = levelOf(next);
    root.setLevel(known);
    quiet.forEach(logger -> logger.setLevel(stricter(known, Level.WARNING)));
    level = next;
  }

  private static Level levelOf(String zapLevel) {
    return switch (zapLevel) {
      case "debug" -> Level.FINE;
      case "info" -> Level.INFO;
      case "warn" -> Level.WARNING;
      case "error" -> Level.SEVERE;
      case "dpanic", "panic", "fatal" -> FatalLevel.FATAL;
      default -> throw new IllegalArgumentException("unknown log level: " + zapLevel);
    };
  }

  private static Level stricter(Level one, Level other) {
    return one.intValue() >= other.intValue() ? one : other;
  }

  private static String line(LineFormat format, Level level, LogEvent event) {
    LogRecord record = new LogRecord(level, "{0}");
    record.setLoggerName("dev.balsa.server.ServerMain");
    record.setParameters(new Object[] {event});
    return LineHandler.lineOf(format, record);
  }

  /** Logs why the process ends, at any log level, and waits until it is written. */
  public void fatal(String message, Object... fields) {
    queue.add(line(format, FatalLevel.FATAL, new LogEvent(message, null, fields)));
    queue.flush();
  }

  /** Writes plain text between log lines; for {@link LineFormat#TERMINAL}. */
  public void print(String text) {
    StringBuilder out = new StringBuilder();
    text.lines()
        .forEach(
            line -> {
              TerminalText.append(out, line);
              out.append('\n');
            });
    queue.add(out.toString());
  }

  /** Writes all waiting lines, for a second at most. */
  public void flush() {
    queue.flush();
  }

  /** Writes all waiting lines and ends the writer thread; later messages are lost. */
  @Override
  public void close() {
    queue.close();
  }
}

package dev.balsa.tools.balsactl;

import java.util.Set;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * What {@code --debug} prints: the settings, and the state of each connection. gRPC's other logs
 * contain tokens and data.
 */
final class DebugLog extends Handler {

  private static final Set<String> SECRET =
      Set.of("--user", "--password", "--auth-jwt-token", "--secret", "--help");

  private static final Logger CHANNELS = Logger.getLogger("io.grpc.ChannelLogger");

  private final Terminal terminal;

  private DebugLog(Terminal terminal) {
    this.terminal = terminal;
    setFormatter(new SimpleFormatter());
  }

  /** Prints the settings, without secrets, and from now on the log. */
  static void begin(Terminal terminal, CommandSpec command) {
    for (OptionSpec option : command.root().options()) {
      if (!SECRET.contains(option.longestName()) && option.getValue() != null) {
        terminal.printError(GlobalFlags.variable(option.longestName()) + "=" + option.getValue());
      }
    }
    CHANNELS.setLevel(Level.ALL);
    CHANNELS.setUseParentHandlers(false);
    CHANNELS.addHandler(new DebugLog(terminal));
  }

  @Override
  public void publish(LogRecord message) {
    terminal.printError(getFormatter().formatMessage(message));
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}

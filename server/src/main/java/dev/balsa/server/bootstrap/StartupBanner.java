package dev.balsa.server.bootstrap;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.LoggingSettings;
import dev.balsa.server.platform.env.Build;
import dev.balsa.server.platform.logging.LineFormat;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Text for a person who starts a server in a terminal: what is being started, then where it runs
 * and which command to try next. Programs get only the log, as JSON.
 */
public final class StartupBanner {

  /** Set by {@code bin/balsa}: the command that started it, as the user typed it. */
  private static final String LAUNCHER = "balsa.launcher";

  private static final String CTL = "balsactl";

  /** Values of {@code TERM} for terminals at which no person reads. */
  private static final Set<String> DUMB = Set.of("", "dumb", "unknown", "network");

  private static final String DEFAULT_ENDPOINT = "http://127.0.0.1:2379";

  private final BalsaConfig config;
  private final String command;

  private StartupBanner(BalsaConfig config, String command) {
    this.config = config;
    this.command = command;
  }

  /**
   * Returns the command for {@code balsactl} if a person started this server at a terminal.
   * Containers, process managers and test harnesses have terminals, too, and parse the log.
   */
  public static Optional<String> command() {
    ProcessHandle self = ProcessHandle.current();
    Map<String, String> variables = System.getenv();
    boolean typed =
        Boolean.getBoolean("balsa.terminal.in")
            && Boolean.getBoolean("balsa.terminal.err")
            && !DUMB.contains(variables.getOrDefault("TERM", ""))
            && self.pid() != 1
            && self.parent().map(ProcessHandle::pid).orElse(1L) != 1;
    return typed
        ? Optional.of(
            command(System.getProperty(LAUNCHER, CTL), variables.getOrDefault("PATH", "")))
        : Optional.empty();
  }

  /**
   * Returns the shortest command for {@code balsactl} that works here.
   *
   * @param launcher the command that started the server
   * @param path the directories in which a shell looks for commands
   */
  static String command(String launcher, String path) {
    String beside =
        launcher.endsWith("server/bin/balsa")
            ? launcher.replaceFirst("server/bin/balsa$", "tools/bin/" + CTL)
            : launcher.replaceFirst("[^/]*$", CTL);
    boolean onPath =
        Arrays.stream(path.split(File.pathSeparator, -1))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, CTL)));
    return onPath || !Files.isExecutable(Path.of(beside)) ? CTL : beside;
  }

  /** Returns the banner, if the log goes to a terminal and no log format is configured. */
  public static Optional<StartupBanner> of(BalsaConfig config, Optional<String> command) {
    boolean shown =
        config.logOutputs().equals(List.of("default"))
            && !config.isGiven(LoggingSettings.LOG_FORMAT);
    return command.filter(ignored -> shown).map(known -> new StartupBanner(config, known));
  }

  /** Returns the log format for errors that occur before the settings are read. */
  public static LineFormat formatWithoutSettings() {
    return command().isPresent() ? LineFormat.TERMINAL : LineFormat.JSON;
  }

  /** Returns the text about what is being started. */
  public String beginning() {
    return "Starting Balsa %s, member \"%s\", with its data in %s%n"
        .formatted(Build.CURRENT.label(), config.name(), data());
  }

  /**
   * Returns the text for a server that is ready.
   *
   * @param endpoints where clients are served
   */
  public String ready(List<String> endpoints) {
    String put = command + flags(endpoints.get(0)) + " put greeting hello";
    return """

    Balsa is running. Clients reach it at %s
    Its data is in %s

    Try it in another terminal:

      %s

    Ctrl-C stops it.

    """
        .formatted(String.join(" and ", endpoints), data(), put);
  }

  private String flags(String endpoint) {
    StringBuilder flags = new StringBuilder();
    if (!endpoint.equals(DEFAULT_ENDPOINT)) {
      flags.append(" --endpoints=").append(endpoint);
    }
    if (endpoint.startsWith("https:") && JoinSettings.securesClients(config)) {
      String file = config.get(JoinSettings.SECRET_FILE);
      flags.append(
          file.isEmpty() ? " --secret=SECRET" : " --secret-file=" + Path.of(file).toAbsolutePath());
    } else if (endpoint.startsWith("https:")) {
      flags.append(" --cacert=CA.pem");
      if (config.get(ClientTlsSettings.CLIENT_CERT_AUTH)) {
        flags.append(" --cert=CLIENT.pem --key=CLIENT.key");
      }
    }
    return flags.toString();
  }

  private String data() {
    return config.dataDir().toAbsolutePath().normalize().toString();
  }
}

package dev.balsa.tools.balsactl;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses frequent, simple command lines such as {@code get --prefix config/} without picocli.
 * Describing the commands to picocli takes a new JVM as long as the request itself. Everything less
 * simple, errors included, is left to picocli.
 */
final class FastCommandPath {

  private static final String VARIABLES = "ETCDCTL_";
  private static final String ENDPOINTS = "--endpoints";
  private static final String PREFIX = "--prefix";
  private static final Set<String> SWITCHES = Set.of(PREFIX, "--keys-only", "--print-value-only");

  private static final String FORMAT = "-w";
  private static final String COMMAND_TIMEOUT = "--command-timeout";
  private static final String DIAL_TIMEOUT = "--dial-timeout";

  /** The flags with a value that may also come from an environment variable. */
  private static final List<String> WITH_VARIABLE =
      List.of(ENDPOINTS, COMMAND_TIMEOUT, DIAL_TIMEOUT);

  /** Their variables, and one that scripts still set although it has no effect today. */
  private static final Set<String> KNOWN_VARIABLES =
      Set.of("ETCDCTL_ENDPOINTS", "ETCDCTL_COMMAND_TIMEOUT", "ETCDCTL_DIAL_TIMEOUT", "ETCDCTL_API");

  private final List<String> words = new ArrayList<>();

  private final List<String> switches = new ArrayList<>();
  private final Map<String, String> values = new HashMap<>();
  private GlobalFlags flags;

  private FastCommandPath() {}

  /** Parses a command line; empty if it needs picocli. */
  static Optional<FastCommandPath> of(Map<String, String> environment, String... line) {
    FastCommandPath read = new FastCommandPath();
    for (String variable : environment.keySet()) {
      if (variable.startsWith(VARIABLES) && !KNOWN_VARIABLES.contains(variable)) {
        return Optional.empty();
      }
    }
    for (int i = 0; i < line.length; i++) {
      String flag = line[i];
      boolean apart = WITH_VARIABLE.contains(flag) || flag.equals(FORMAT);
      if (apart && ++i == line.length) {
        return Optional.empty();
      }
      if (!(apart ? read.value(flag, line[i]) : read.word(flag))) {
        return Optional.empty();
      }
    }
    for (String flag : WITH_VARIABLE) {
      read.values.putIfAbsent(flag, GlobalFlags.fromVariables(environment, flag));
    }
    Map<String, String> values = read.values;
    try {
      read.flags =
          GlobalFlags.of(
              values.get(ENDPOINTS),
              values.get(FORMAT),
              values.get(COMMAND_TIMEOUT),
              values.get(DIAL_TIMEOUT));
    } catch (TypeConversionException invalid) {
      return Optional.empty(); // picocli names the flag in its message
    }
    return Optional.of(read);
  }

  private boolean value(String flag, String value) {
    return !value.isEmpty() && !value.startsWith("-") && values.put(flag, value) == null;
  }

  private boolean word(String word) {
    int equals = word.indexOf('=');
    if (equals > 0 && WITH_VARIABLE.contains(word.substring(0, equals))) {
      return value(word.substring(0, equals), word.substring(equals + 1));
    }
    if (SWITCHES.contains(word)) {
      return !switches.contains(word) && switches.add(word);
    }
    return !word.isEmpty() && word.charAt(0) != '-' && words.add(word);
  }

  GlobalFlags flags() {
    return flags;
  }

  /** The command with its own flags; empty if the line is not valid for it. */
  Optional<CtlCommand> command() {
    if (words.size() < 2) {
      return Optional.empty();
    }
    List<String> arguments = words.subList(1, words.size());
    boolean plain = switches.isEmpty();
    boolean prefix = switches.equals(List.of(PREFIX));
    return Optional.ofNullable(
        switch (words.get(0)) {
          case "get" -> GetCommand.of(arguments, switches);
          case "put" -> plain && arguments.size() == 2 ? PutCommand.of(arguments) : null;
          case "del" -> plain || prefix ? DelCommand.of(arguments, prefix) : null;
          case "endpoint" -> plain && arguments.equals(List.of("health")) ? new Health() : null;
          default -> null;
        });
  }

  /** The command {@code endpoint health}, which health checks of containers run all the time. */
  private static final class Health extends CtlCommand {
    @Override
    public Integer call() {
      EndpointCommand endpoint = new EndpointCommand();
      endpoint.use(ctl());
      return endpoint.health();
    }
  }
}

package dev.balsa.server.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Validates the settings about the log. */
final class LogRules {

  private static final Set<String> STREAMS = Set.of("default", "stderr", "stdout");
  private static final String JOURNAL = "systemd/journal";

  private LogRules() {}

  static void check(BalsaConfig config) {
    List<String> outputs = outputs(config);
    if (outputs.size() > 1 && outputs.contains("default")) {
      throw new ConfigException(
          "multi logoutput for \"default\" is not supported yet: --log-outputs=" + outputs);
    }
    if (config.get(LoggingSettings.ENABLE_LOG_ROTATION)) {
      long files = outputs.stream().filter(output -> !STREAMS.contains(output)).count();
      if (files > 1 || (files == 0 && outputs.size() == 1)) {
        throw new ConfigException(
            "--log-outputs requires a single file path when --log-rotate-config-json is defined");
      }
      var unused = rotation(config);
    }
  }

  /** The journal stands for standard error, which systemd connects to it. */
  static List<String> outputs(BalsaConfig config) {
    return Stream.of(config.get(LoggingSettings.LOG_OUTPUTS).split("\\s*,\\s*", -1))
        .map(output -> output.equals(JOURNAL) ? "stderr" : output)
        .distinct()
        .toList();
  }

  /** Parses the JSON object with the YAML parser, as JSON is a subset of YAML. */
  static LogRotation rotation(BalsaConfig config) {
    String json = config.get(LoggingSettings.LOG_ROTATION_CONFIG_JSON);
    Object parsed;
    try {
      parsed = new Load(LoadSettings.builder().build()).loadFromString(json);
    } catch (YamlEngineException e) {
      throw new ConfigException("improperly formatted log rotation config: " + json);
    }
    if (!(parsed instanceof Map<?, ?> given)) {
      throw new ConfigException("improperly formatted log rotation config: " + json);
    }
    Map<String, Object> members = new TreeMap<>(String.CASE_INSENSITIVE_ORDER); // as in Go
    given.forEach((name, value) -> members.put(String.valueOf(name), value));
    int megabytes = count(members, "maxsize");
    return new LogRotation(
        megabytes == 0 ? LogRotation.DEFAULT_MEGABYTES : megabytes,
        count(members, "maxage"),
        count(members, "maxbackups"),
        flag(members, "localtime"),
        flag(members, "compress"));
  }

  private static int count(Map<?, ?> members, String name) {
    Object value = members.get(name);
    if (value == null) {
      return 0;
    }
    if (!(value instanceof Integer number) || number < 0) {
      throw new ConfigException("invalid log rotation config: " + name + " must be a number");
    }
    return number;
  }

  private static boolean flag(Map<?, ?> members, String name) {
    Object value = members.get(name);
    if (value != null && !(value instanceof Boolean)) {
      throw new ConfigException("invalid log rotation config: " + name + " must be true or false");
    }
    return Boolean.TRUE.equals(value);
  }
}

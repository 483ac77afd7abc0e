package dev.balsa.server.config;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The parsed command line and environment variables.
 *
 * @param request what to do
 * @param config the configuration; for help and version the defaults
 * @param warnings one sentence for each problem that does not prevent the start
 */
public record CommandLine(Request request, BalsaConfig config, List<String> warnings) {

  /** The action that the command line requests. */
  public enum Request {
    /** Run the server. */
    SERVE,
    /** Print the help. */
    HELP,
    /** Print the versions. */
    VERSION
  }

  private static final String PREFIX = "ETCD_";

  /**
   * The JVM replaces each invalid byte with this character, so that different names would become
   * the same.
   */
  private static final char NOT_UTF8 = '\ufffd';

  /**
   * A variable that etcd reads on unsupported architectures; Balsa runs on every machine with a
   * JVM.
   */
  private static final String UNSUPPORTED_ARCH = "ETCD_UNSUPPORTED_ARCH";

  /** The data directory if no other is given. The image sets this. */
  private static final String DEFAULT_DATA_DIR = "BALSA_DEFAULT_DATA_DIR";

  /**
   * The image sets this for scripts. It must not conflict with a {@code --data-dir}. The dot tells
   * it from an operator's value, which counts like any other variable.
   */
  private static final Map.Entry<String, String> IMAGE_DATA_DIR =
      Map.entry("ETCD_DATA_DIR", "/var/lib/./balsa");

  /** The image sets this, because nothing outside a container can reach its loopback interface. */
  private static final String CONTAINER = "BALSA_CONTAINER";

  public CommandLine {
    warnings = List.copyOf(warnings);
  }

  /**
   * Parses arguments and variables.
   *
   * @param args the program's arguments
   * @param variables the environment; only {@code ETCD_…} and the image's variables give values
   * @throws ConfigException if a flag is unknown, a value invalid, a setting is given both as flag
   *     and as variable, a setting that etcd does not have is misspelt or would have no effect, or
   *     the config file cannot be read
   */
  public static CommandLine parse(List<String> args, Map<String, String> variables) {
    return new Parser().parse(args, variables);
  }

  /** Reads arguments first, then variables; if there is a config file, it replaces etcd's. */
  private static final class Parser {

    private static final String FILE_FLAG = FileSettings.CONFIG_FILE.name();

    private static final Set<String> PROXIES = Set.of("gateway", "grpc-proxy");

    /** In a file, etcd takes an empty text for these as no value. Templates produce such files. */
    private static final Set<Setting<?>> EMPTY_IS_DEFAULT =
        Set.of(
            MemberSettings.LISTEN_CLIENT_URLS,
            MemberSettings.LISTEN_PEER_URLS,
            ClusterSettings.ADVERTISE_CLIENT_URLS,
            ClusterSettings.INITIAL_ADVERTISE_PEER_URLS,
            ClusterSettings.INITIAL_CLUSTER_STATE,
            HistorySettings.AUTO_COMPACTION_RETENTION,
            LoggingSettings.LOG_FORMAT,
            LoggingSettings.LOG_LEVEL,
            MonitoringSettings.METRICS);

    private final SettingsReader reader = new SettingsReader();
    private final Set<Setting<?>> flagged = new HashSet<>();

    private record Given(String value, String source) {}

    /** The values of {@link OwnSettings}, which also apply beside a config file. */
    private final Map<String, Given> own = new TreeMap<>();

    /** The last value of each flag that takes a list. */
    private final Map<String, String> lists = new TreeMap<>();

    private boolean help;
    private boolean version;
    private String file = "";

    CommandLine parse(List<String> args, Map<String, String> variables) {
      for (String arg : args) {
        if (!RawArguments.isText(arg)) {
          throw new ConfigException("argument " + (args.indexOf(arg) + 1) + " is not UTF-8");
        }
      }
      if (!args.isEmpty() && PROXIES.contains(args.get(0))) {
        throw new ConfigException(
            "Balsa has no %1$s command: run \"etcd %1$s start\" with etcd's own binary, and Balsa's client URLs as its --endpoints"
                .formatted(args.get(0)));
      }
      // Sorted, so that the same mistakes are reported in the same order everywhere.
      Map<String, String> given = new TreeMap<>(variables);
      String dataDir = variables.getOrDefault(DEFAULT_DATA_DIR, "");
      if (!dataDir.isBlank()) {
        reader.give(MemberSettings.DATA_DIR.name(), dataDir, DEFAULT_DATA_DIR);
        given.entrySet().remove(IMAGE_DATA_DIR);
      }
      new FlagReader(this::isKnown, this::isSwitch, reader::unknownFlag).read(args, this::flag);
      if (help || version) {
        return new CommandLine(
            help ? Request.HELP : Request.VERSION, BalsaConfig.defaults(), List.of());
      }
      given.forEach(
          (name, value) -> {
            if (name.startsWith(PREFIX) && !name.equals(UNSUPPORTED_ARCH)) {
              variable(name, value);
            } else if (name.toUpperCase(Locale.ROOT).startsWith(PREFIX + "BALSA")) {
              unknownVariable(name, value, name);
            }
          });
      SettingsReader source = file.isEmpty() ? reader : fromFile(Path.of(file));
      BalsaConfig config;
      if (!file.isEmpty()) {
        config = source.buildFromFile();
      } else if (Boolean.parseBoolean(variables.get(CONTAINER))) {
        config = source.buildInContainer();
      } else {
        config = source.buildFromFlags();
      }
      OwnSettings.checkPrefixes(config, variables);
      return new CommandLine(Request.SERVE, config, source.warnings());
    }

    /** As in etcd, the flags and variables of etcd's settings are ignored. */
    private SettingsReader fromFile(Path path) {
      SettingsReader reader = new SettingsReader();
      own.values().removeIf(given -> given.value().isBlank());
      reader.warn(
          "loaded server configuration, other configuration command line flags and environment"
              + " variables will be ignored if provided: "
              + path
              + (own.isEmpty() ? "" : "; these still apply: " + String.join(", ", own.keySet())));
      Map<String, ConfigFile.Entry> entries = ConfigFile.read(path);
      entries.forEach((key, entry) -> fromFile(reader, path, key, entry, entries));
      own.forEach((name, given) -> reader.give(name, given.value(), given.source()));
      return reader;
    }

    private void fromFile(
        SettingsReader reader,
        Path path,
        String key,
        ConfigFile.Entry entry,
        Map<String, ConfigFile.Entry> all) {
      Setting<?> setting = reader.find(key);
      if (setting == FileSettings.CONFIG_FILE
          || setting == DiscoverySettings.DISCOVERY_FALLBACK // etcd's sample file still has it
          || ConfigFile.WITHOUT_EFFECT.contains(key)) {
        reader.warn(key + " has no effect in a config file");
        return;
      } else if (!reader.isKnown(key)) {
        String name = ConfigFile.nameIn(key);
        String problem =
            "unrecognized setting "
                + (name.equals(key) ? key : name + "...")
                + " in "
                + path
                + OwnSettings.meantBy(name, reader)
                    .or(() -> reader.similar(name))
                    .map(known -> "; did you mean " + known + "?")
                    .orElse("");
        if (OwnSettings.isMistake(name, reader)) {
          throw new ConfigException(problem + ConfigFile.at(entry.line()));
        }
        reader.warn(problem);
        return;
      }
      try {
        String text = entry.text();
        if (text == null || (text.isBlank() && OwnSettings.protectsData(setting))) {
          if (own.containsKey(setting.name()) || (text != null && decrypts(key, all))) {
            return;
          }
          throw new ConfigException(
              "%s in %s has no value: give one, or remove the key".formatted(key, path));
        } else if (text.isEmpty() && setting != null && EMPTY_IS_DEFAULT.contains(setting)) {
          return;
        }
        String value = setting == null ? text : YamlValueNormalizer.asFlag(setting, text);
        Given beside = setting == null ? null : own.get(setting.name());
        if (beside == null) {
          reader.give(key, value, key);
        } else if (!value.isBlank() && !value.strip().equals(beside.value().strip())) {
          throw new ConfigException(
              "%s and %s in %s have different values: remove one of them"
                  .formatted(beside.source(), key, path));
        }
      } catch (ConfigException e) {
        throw new ConfigException(e.getMessage() + ConfigFile.at(entry.line()));
      }
    }

    /** An empty key beside a previous one is the way to turn encryption off. */
    private static boolean decrypts(String emptyKey, Map<String, ConfigFile.Entry> all) {
      ConfigFile.Entry previous = all.get(EncryptionSettings.PREVIOUS_KEY_FILE.name());
      return emptyKey.equals(EncryptionSettings.KEY_FILE.name())
          && previous != null
          && previous.text() != null
          && !previous.text().isBlank();
    }

    private boolean isKnown(String name) {
      return isOwnSwitch(name) || reader.isKnown(name);
    }

    private boolean isSwitch(String name) {
      return isOwnSwitch(name) || reader.isSwitch(name);
    }

    private static boolean isOwnSwitch(String name) {
      return name.equals("version") || name.equals("help") || name.equals("h");
    }

    private void flag(String name, String value) {
      if (isOwnSwitch(name)) {
        boolean on = SettingsReader.read(ValueTypes.bool(), value, "--" + name);
        version |= on && name.equals("version");
        help |= on && !name.equals("version");
      } else {
        give(name, value, "--" + name);
        flagged.add(reader.find(name));
        warnIfListIsReplaced(reader.find(name), value);
      }
    }

    /** As in etcd, the last value counts; but many programs add up a repeated flag. */
    private void warnIfListIsReplaced(Setting<?> setting, String value) {
      if (setting != null && setting.isList()) {
        String earlier = lists.put(setting.name(), value);
        if (earlier != null && !earlier.isBlank() && !earlier.equals(value)) {
          reader.warn(
              "ignoring %s=%s: the flag is repeated, and only its last value counts; separate several values with commas"
                  .formatted(setting, earlier));
        }
      }
    }

    private void give(String name, String value, String source) {
      if (name.equals(FILE_FLAG)) {
        file = value;
      } else if (OwnSettings.has(reader.find(name))) {
        own.put(reader.find(name).name(), new Given(value, source));
      }
      reader.give(name, value, source);
    }

    private void unknownVariable(String name, String value, String flag) {
      String problem =
          "unrecognized environment variable "
              + name
              + OwnSettings.meantBy(name, reader)
                  .or(() -> reader.similar(flag))
                  .map(known -> "; did you mean " + Setting.variableOf(known) + "?")
                  .orElse("");
      if (!value.isBlank() && OwnSettings.isMistake(name, reader)) {
        throw new ConfigException(problem);
      }
      reader.warn(problem);
    }

    private void variable(String name, String value) {
      if (value.indexOf(NOT_UTF8) >= 0) {
        throw new ConfigException("the value of " + name + " is not UTF-8");
      }
      String flag = name.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
      Setting<?> setting = reader.find(flag);
      if (!reader.isKnown(flag) || !Setting.variableOf(flag).equals(name)) {
        unknownVariable(name, value, flag);
      } else if (setting != null && flagged.contains(setting)) {
        throw new ConfigException(
            "conflicting environment variable "
                + name
                + " is shadowed by corresponding command-line flag "
                + setting
                + " (either unset environment variable or disable flag)");
      } else if (!value.isBlank()) {
        give(flag, value, name);
      }
    }
  }
}

package dev.balsa.server.config;

import dev.balsa.api.EditDistance;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds a configuration from names and text values, whatever their source, and knows the earlier
 * names of settings. Each instance is used once; not thread-safe.
 */
final class SettingsReader {

  /**
   * Settings whose values are not trimmed: credentials, and tokens that must equal those of etcd
   * members.
   */
  private static final Set<Setting<?>> VERBATIM =
      Set.of(
          AuthSettings.ROOT_PASSWORD,
          ClusterSettings.INITIAL_CLUSTER_TOKEN,
          DiscoverySettings.DISCOVERY_TOKEN,
          DiscoverySettings.DISCOVERY_USER,
          DiscoverySettings.DISCOVERY_PASSWORD);

  private final Map<String, Setting<?>> byName = new TreeMap<>();
  private final BalsaConfig.Builder builder = BalsaConfig.builder();
  private final List<String> warnings = new ArrayList<>();

  /** Settings without effect about which a warning was given. */
  private final Set<String> warned = new TreeSet<>();

  /** Feature gates that were set through deprecated flags. */
  private final StringJoiner gates = new StringJoiner(",");

  private String givenGates = "";

  SettingsReader() {
    for (Setting<?> setting : Settings.all()) {
      byName.put(setting.name(), setting);
    }
  }

  /** Returns the setting for a current or earlier flag name; null if there is none. */
  Setting<?> find(String name) {
    Setting<?> setting = byName.get(name);
    return setting != null ? setting : byName.get(DeprecatedFlagNames.withoutExperimental(name));
  }

  /** Whether a flag of this name is accepted, with or without effect. */
  boolean isKnown(String name) {
    return find(name) != null
        || DeprecatedFlagNames.gateOf(name) != null
        || DeprecatedFlagNames.isIgnored(name);
  }

  /** Whether a flag of this name is boolean. */
  boolean isSwitch(String name) {
    Setting<?> setting = find(name);
    return DeprecatedFlagNames.isSwitch(name) || (setting != null && setting.isSwitch());
  }

  /**
   * Sets a value.
   *
   * @param name a known name
   * @param text the value as written
   * @param source how messages refer to the source of the value, such as {@code --name}
   */
  void give(String name, String text, String source) {
    String gate = DeprecatedFlagNames.gateOf(name);
    Setting<?> setting = find(name);
    String value = cleaned(setting, text);
    if (gate != null) {
      boolean on = read(ValueTypes.bool(), value, source);
      warnings.add(source + " is now --feature-gates=" + gate + "=" + on);
      gates.add(gate + "=" + on);
    } else if (setting == null) {
      warnings.add(source + " is obsolete and has no effect");
    } else {
      if (!name.equals(setting.name())) {
        warnings.add(source + " is now " + setting);
      }
      if (!setting.hasEffect() && warned.add(setting.name())) {
        warnings.add(IgnoredSettings.warning(setting));
      }
      set(setting, value, source);
    }
  }

  /** Removes what a value may have picked up from a file: a byte order mark, and line ends. */
  private static String cleaned(Setting<?> setting, String text) {
    String value = text.startsWith("\ufeff") ? text.substring(1) : text;
    return setting != null && (VERBATIM.contains(setting) || isThere(setting, value))
        ? value
        : value.strip();
  }

  /** Whether the untrimmed value names an existing directory, which an earlier version created. */
  private static boolean isThere(Setting<?> setting, String value) {
    return (setting == MemberSettings.DATA_DIR || setting == MemberSettings.WAL_DIR)
        && !value.equals(value.strip())
        && Files.isDirectory(Path.of(value));
  }

  private void set(Setting<?> setting, String value, String source) {
    try {
      builder.parse(setting, value);
    } catch (IllegalArgumentException e) {
      throw invalid(value, source, e);
    }
    if (setting == GuardSettings.FEATURE_GATES) {
      givenGates = value;
    }
  }

  static <T> T read(ValueTypes.Kind<T> type, String value, String source) {
    try {
      return type.parse(value);
    } catch (IllegalArgumentException e) {
      throw invalid(value, source, e);
    }
  }

  private static ConfigException invalid(String value, String source, IllegalArgumentException e) {
    return new ConfigException(
        "invalid value \"" + value + "\" for " + source + ": " + e.getMessage());
  }

  /** Adds a warning about a problem that does not prevent the start. */
  void warn(String sentence) {
    warnings.add(sentence);
  }

  List<String> warnings() {
    return warnings;
  }

  /**
   * Returns the configuration after checking it as a whole.
   *
   * @throws ConfigException if the settings contradict one another
   */
  BalsaConfig build() {
    if (gates.length() > 0) {
      // The last value counts, so --feature-gates overrides the deprecated flags.
      builder.set(
          GuardSettings.FEATURE_GATES, gates + (givenGates.isEmpty() ? "" : "," + givenGates));
    }
    return builder.build();
  }

  /**
   * Builds the configuration with a further rule of etcd: if the listen URLs for clients are given,
   * the advertised ones must be given, too.
   *
   * @throws ConfigException in etcd's words, with the solution
   */
  BalsaConfig buildFromFlags() {
    BalsaConfig config = build();
    if (advertisesByDefault(config)) {
      throw new ConfigException(
          "--advertise-client-urls is required when --listen-client-urls is set explicitly: add it"
              + " with the URLs at which clients reach this member, such as"
              + " --advertise-client-urls="
              + config.listenClientUrls().get(0));
    }
    return config;
  }

  /** Builds the configuration from a config file. In this case etcd only advertises its default. */
  BalsaConfig buildFromFile() {
    BalsaConfig config = build();
    if (advertisesByDefault(config)) {
      warn(
          "listen-client-urls is set but advertise-client-urls is not: advertising "
              + config.advertiseClientUrls().get(0));
    }
    return config;
  }

  /**
   * Builds the configuration in the image. Unless its URLs are given or derived, the client port
   * serves other machines only with the join secret or {@code --balsa-insecure}.
   */
  BalsaConfig buildInContainer() {
    BalsaConfig config = build();
    if (config.isGiven(MemberSettings.LISTEN_CLIENT_URLS) || JoinSettings.isOn(config)) {
      return buildFromFile();
    } else if (config.get(JoinSettings.INSECURE)) {
      builder.parse(MemberSettings.LISTEN_CLIENT_URLS, "http://0.0.0.0:2379");
    } else if (JoinSettings.securesClients(config)) {
      builder.parse(MemberSettings.LISTEN_CLIENT_URLS, "https://0.0.0.0:2379");
    } else {
      warn(
          "only programs in this container can reach the client port: set ETCD_BALSA_JOIN_SECRET to"
              + " the output of openssl rand -hex 32, or ETCD_BALSA_INSECURE=true to serve anyone,"
              + " or ETCD_LISTEN_CLIENT_URLS");
    }
    return build();
  }

  private static boolean advertisesByDefault(BalsaConfig config) {
    return config.isGiven(MemberSettings.LISTEN_CLIENT_URLS)
        && !config.isGiven(ClusterSettings.ADVERTISE_CLIENT_URLS)
        && !JoinSettings.isOn(config);
  }

  /** Adds the name that the operator probably meant to the message. */
  ConfigException unknownFlag(String unknown) {
    String message = "unknown flag --" + unknown;
    return similar(unknown)
        .map(name -> new ConfigException(message + "; did you mean --" + name + "?"))
        .orElseGet(() -> new ConfigException(message + "; --help lists all flags"));
  }

  /** The name of a flag that an unknown name differs from by a few letters. */
  Optional<String> similar(String unknown) {
    return byName.keySet().stream()
        .filter(name -> EditDistance.between(name, unknown) <= 1 + unknown.length() / 6)
        .min(
            Comparator.<String>comparingInt(name -> EditDistance.between(name, unknown))
                .thenComparing(name -> name));
  }
}

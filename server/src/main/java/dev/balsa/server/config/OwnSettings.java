package dev.balsa.server.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The rules for the settings that etcd does not have: each takes effect, or the start is refused.
 * etcd ignores many mistakes with a warning, which here could leave data plain or without backups.
 */
final class OwnSettings {

  private static final Set<Setting<?>> WITHOUT_PREFIX =
      Set.of(
          AuthSettings.ROOT_PASSWORD, AuthSettings.ROOT_PASSWORD_FILE, UnsafeSettings.API_VERSION);

  /** Has the word balsa, but is no extension key, under which files keep their anchors. */
  private static final Pattern PREFIXED = Pattern.compile("(?!x-)(.*-)?balsa.*");

  /** Settings that protect data, and that no script for etcd would have without their prefix. */
  private static final Pattern PROTECTIVE =
      Pattern.compile("encryption-.*|join-secret(-file)?|backup-recipient");

  /** Settings whose empty value would leave data open, as when a template's variable is unset. */
  private static final Set<Setting<?>> PROTECTING =
      Set.of(
          AuthSettings.ROOT_PASSWORD,
          AuthSettings.ROOT_PASSWORD_FILE,
          JoinSettings.SECRET,
          JoinSettings.SECRET_FILE,
          EncryptionSettings.KEY_FILE,
          EncryptionSettings.COMMAND,
          BackupSettings.RECIPIENT);

  /** What a shell would have expanded. */
  private static final Pattern UNEXPANDED = Pattern.compile("^[~$]|^%\\w+%|\\$[{(]|\\{\\{");

  /** The beginning of a URL, perhaps a mistyped one. A single letter is a drive of Windows. */
  private static final Pattern SCHEME = Pattern.compile("(?i)[a-z][a-z0-9+]+:|s3;?//");

  /** The variables that Kubernetes sets for a Service such as etcd-balsa. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(".*_(SERVICE_(HOST|PORT.*)|PORT|PORT_\\d+_(TCP|UDP|SCTP).*)");

  /** Settings that only adjust what another one turns on. */
  private record Dependency(Setting<String> required, List<Setting<?>> dependents) {}

  private static final List<Dependency> DEPENDENCIES =
      List.of(
          new Dependency(
              JoinSettings.JOIN,
              List.of(
                  JoinSettings.VOTERS,
                  JoinSettings.FOUNDERS,
                  JoinSettings.VOTER_TIMEOUT,
                  JoinSettings.BOOTSTRAP,
                  JoinSettings.EPHEMERAL)),
          new Dependency(
              BackupSettings.DIRECTORY,
              List.of(
                  BackupSettings.INTERVAL,
                  BackupSettings.RETENTION,
                  BackupSettings.LAG,
                  BackupSettings.COMMAND,
                  BackupSettings.COMMAND_TIMEOUT,
                  BackupSettings.READ_ONLY)),
          new Dependency(
              AuditSettings.AUDIT_LOG,
              List.of(
                  AuditSettings.AUDIT_METHODS,
                  AuditSettings.AUDIT_PREFIXES,
                  AuditSettings.AUDIT_USERS)),
          new Dependency(
              DiscoverySettings.DISCOVERY_SRV, List.of(DiscoverySettings.DISCOVERY_DNS)));

  private OwnSettings() {}

  /** Whether this is one of them; false for null. */
  static boolean has(Setting<?> setting) {
    return setting != null
        && (setting.name().startsWith("balsa-") || WITHOUT_PREFIX.contains(setting));
  }

  /** Whether a config file must not leave this setting empty; false for null. */
  static boolean protectsData(Setting<?> setting) {
    return setting != null && PROTECTING.contains(setting);
  }

  /** Returns the flag that an unknown key or variable was probably meant to be, if it is one. */
  static Optional<String> meantBy(String unknown, SettingsReader settings) {
    String flag = dashed(unknown);
    boolean mayBeOfAScript = unknown.startsWith("ETCD_") && !PROTECTIVE.matcher(flag).matches();
    if (!mayBeOfAScript && settings.isKnown("balsa-" + flag)) {
      return Optional.of("balsa-" + flag);
    }
    return settings
        .similar(flag)
        .or(() -> settings.similar(dashed(unknown.substring(unknown.lastIndexOf('.') + 1))))
        .filter(name -> has(settings.find(name)));
  }

  /** Whether an unknown key or variable is a mistake in one of them. */
  static boolean isMistake(String unknown, SettingsReader settings) {
    return !SERVICE_LINK.matcher(unknown).matches()
        && (PREFIXED.matcher(dashed(unknown)).matches() || meantBy(unknown, settings).isPresent());
  }

  private static String dashed(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[._]", "-").replaceFirst("^(-+|etcd-)", "");
  }

  /** Refuses a variable such as BALSA_JOIN, unless the setting has got its value in another way. */
  static void checkPrefixes(BalsaConfig config, Map<String, String> variables) {
    for (Setting<?> setting : Settings.all()) {
      String bare = setting.variable().replaceFirst("^ETCD_(BALSA_)?", "BALSA_");
      if (has(setting)
          && !variables.getOrDefault(bare, "").isBlank()
          && Settings.all().stream()
              .filter(config::isGiven)
              .noneMatch(given -> given.name().matches(setting.name() + "(-file)?"))) {
        throw new ConfigException(
            "unrecognized environment variable %s; did you mean %s?"
                .formatted(bare, setting.variable()));
      }
    }
  }

  /** Refuses a setting that would have no effect with the others, or name an unintended file. */
  static void check(BalsaConfig config) {
    for (Setting<?> setting : Settings.all()) {
      if (has(setting) && setting.placeholder().matches("FILE|.*DIR\\|URL")) {
        checkPath(setting, (String) config.get(setting));
      }
    }
    for (Dependency each : DEPENDENCIES) {
      if (config.get(each.required()).isBlank()) {
        each.dependents().forEach(dependent -> refuse(config, dependent, each.required()));
      }
    }
    // An encrypted member also needs the recipient for the backups that an application takes.
    if (config.get(BackupSettings.DIRECTORY).isBlank()
        && !BackupSettings.requiresEncryption(config)) {
      refuse(config, BackupSettings.RECIPIENT, BackupSettings.DIRECTORY);
    }
    if (config.get(BackupSettings.DIRECTORY).isBlank()
        && config.get(BackupSettings.RESTORE_FROM).isBlank()) {
      refuse(config, BackupSettings.IDENTITY, BackupSettings.RESTORE_FROM);
      refuse(config, BackupSettings.RESTORE_UNENCRYPTED, BackupSettings.RESTORE_FROM);
    }
    // Otherwise no client is asked for a certificate, and all are admitted.
    if (config.get(ClientTlsSettings.CERT_FILE).isEmpty()) {
      refuse(config, ClientTlsSettings.CLIENT_CERT_ALLOWED_CN, ClientTlsSettings.CERT_FILE);
    } else if (config.get(ClientTlsSettings.TRUSTED_CA_FILE).isEmpty()
        && !config.get(ClientTlsSettings.CLIENT_CERT_AUTH)) {
      refuse(config, ClientTlsSettings.CLIENT_CERT_ALLOWED_CN, ClientTlsSettings.TRUSTED_CA_FILE);
    }
  }

  private static void checkPath(Setting<?> setting, String path) {
    boolean takesUrl = setting.placeholder().endsWith("URL");
    if (UNEXPANDED.matcher(path).find()) {
      throw new ConfigException(setting + " expands neither ~ nor variables: give the full path");
    } else if (SCHEME.matcher(path).lookingAt() && !(takesUrl && BackupSettings.isUrl(path))) {
      throw new ConfigException(
          setting
              + (takesUrl
                  ? " is neither s3://BUCKET/PREFIX nor a path"
                  : " takes a path, not a URL")
              + "; if you mean a local name, put ./ before it");
    }
  }

  /** Templates write an empty value, or false, for what they leave out. */
  private static void refuse(BalsaConfig config, Setting<?> setting, Setting<?> missing) {
    Object value = config.get(setting);
    boolean leftOut =
        value.equals("") || (setting.isSwitch() && value.equals(setting.defaultValue()));
    if (config.isGiven(setting) && !leftOut) {
      throw new ConfigException(
          "%s has no effect without %s: set both, or neither".formatted(setting, missing));
    }
  }
}

package dev.balsa.spring.embedded;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.StringUtils;

/**
 * Requires a choice between encrypted and plain backups of an encrypted member. The builder does
 * that, too, but knows neither the names of properties nor the Actuator endpoint's backups.
 */
final class BackupChoice {

  private final Map<String, String> flags = new HashMap<>();

  private BackupChoice(Map<String, String> given) {
    given.forEach((name, value) -> flags.putIfAbsent(letters(name), value));
  }

  /**
   * Checks the properties.
   *
   * @throws IllegalArgumentException if the choice is missing
   */
  static void require(EmbeddedProperties properties, Binder binder) {
    BackupChoice flags = new BackupChoice(properties.flags());
    boolean encrypts =
        StringUtils.hasText(properties.encryptionKey())
            || flags.has("balsa-encryption-key-file")
            || flags.has("balsa-encryption-command");
    boolean backsUp =
        StringUtils.hasText(OperatorProperties.get(binder, "snapshot-directory", String.class))
            || (flags.has("balsa-backup-dir") && !flags.isOn("balsa-backup-read-only"));
    boolean chosen = flags.has("balsa-backup-recipient") || flags.isOn("balsa-backup-unencrypted");
    if (encrypts && backsUp && !chosen) {
      throw new IllegalArgumentException(
          "backups of an encrypted member need a choice: set"
              + " balsa.embedded.flags.balsa-backup-recipient to a public key of age for encrypted"
              + " backups, or balsa.embedded.flags.balsa-backup-unencrypted=true for plain backups");
    }
  }

  private boolean has(String flag) {
    return StringUtils.hasText(flags.get(letters(flag)));
  }

  /** The member refuses values that are no boolean. */
  private boolean isOn(String flag) {
    return has(flag) && !flags.get(letters(flag)).strip().matches("(?i)0|f|false");
  }

  /** Each property source has its own way to separate words. */
  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }
}

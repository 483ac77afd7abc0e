package dev.balsa.embedded;

import dev.balsa.server.config.Setting;
import dev.balsa.server.config.Settings;
import java.util.Locale;

/** Recognizes flags whose names come from environment variables, which cannot contain dashes. */
final class FlagNames {

  private FlagNames() {}

  /** Returns {@code max-txn-ops} for MAX_TXN_OPS, max.txn.ops and maxtxnops. */
  static String canonical(String name) {
    String dashed = name.toLowerCase(Locale.ROOT).replace('.', '-').replace('_', '-');
    if (dashed.contains("-")) {
      return dashed;
    }
    return Settings.groups().stream()
        .flatMap(group -> group.settings().stream())
        .map(Setting::name)
        .filter(known -> known.replace("-", "").equals(dashed))
        .findFirst()
        .orElse(name);
  }
}

package dev.balsa.server.config;

import java.util.List;

/** Settings for authentication: tokens, the first user, and the cost of password hashes. */
public final class AuthSettings {

  private AuthSettings() {}

  /** Read it through {@link BalsaConfig#authToken()}. */
  public static final Setting<String> AUTH_TOKEN =
      Setting.of(
          "auth-token",
          ValueTypes.text("simple|jwt,..."),
          "simple",
          "Token type and comma-separated options; jwt accepts sign-method=RS256,"
              + " pub-key=FILE, priv-key=FILE and ttl=5m.");

  /** 0 for the default of 300. */
  public static final Setting<Long> AUTH_TOKEN_TTL =
      Setting.of(
          "auth-token-ttl",
          ValueTypes.number("SECONDS", 0, Integer.MAX_VALUE),
          "300",
          "Seconds for which a simple token stays valid after its last use.");

  /** Read it through {@link BalsaConfig#bcryptCost()}. */
  public static final Setting<Long> BCRYPT_COST =
      Setting.of(
          "bcrypt-cost",
          ValueTypes.count(),
          "10",
          "Bcrypt cost factor for password hashes, from 4 to 31.");

  /** The threat model describes what the cache gives up. */
  public static final Setting<Boolean> PASSWORD_CACHE =
      Setting.of(
          "balsa-password-cache",
          ValueTypes.bool(),
          "true",
          "Keep keyed hashes of checked passwords in memory for 20 minutes, so that a repeated log-in skips bcrypt.");

  /** Named after the variable that images of etcd use; empty for none. */
  public static final Setting<String> ROOT_PASSWORD =
      Setting.text(
          "root-password",
          "PASSWORD",
          "Create the user root with this password and enable authentication before a new cluster serves clients. Other users can see flags: prefer the variable or the file.");

  /** Empty for none. */
  public static final Setting<String> ROOT_PASSWORD_FILE =
      Setting.text("root-password-file", "FILE", "File with the password for --root-password.");

  /** In etcd, a watch outlives its permission. */
  public static final Setting<Boolean> RECHECK_WATCHES =
      Setting.of(
          "balsa-recheck-watches",
          ValueTypes.bool(),
          "true",
          "End a watch as soon as its user may no longer read its range, or gets a new password.");

  static SettingGroup group() {
    return new SettingGroup(
        "Users",
        List.of(
            AUTH_TOKEN,
            AUTH_TOKEN_TTL,
            BCRYPT_COST,
            PASSWORD_CACHE,
            ROOT_PASSWORD,
            ROOT_PASSWORD_FILE,
            RECHECK_WATCHES));
  }
}

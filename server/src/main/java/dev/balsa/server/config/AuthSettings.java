package dev.balsa.server.config;

import java.util.List;

/** Settings for authentication: tokens and the cost of password hashes. */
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

  static SettingGroup group() {
    return new SettingGroup("Users", List.of(AUTH_TOKEN, AUTH_TOKEN_TTL, BCRYPT_COST));
  }
}

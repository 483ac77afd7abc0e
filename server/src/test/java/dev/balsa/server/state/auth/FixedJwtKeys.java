package dev.balsa.server.state.auth;

import org.junit.jupiter.api.Assertions;

/** JSON Web Tokens for tests that need no key files. */
public final class FixedJwtKeys {

  private FixedJwtKeys() {}

  /** Takes the contents of the files; empty for no file. */
  public static AuthConfig.TokenKind tokens(
      String signMethod, byte[] publicPem, byte[] privatePem, long ttlSeconds) {
    JwtAlgorithm algorithm = new JwtAlgorithm(signMethod);
    JwtKeys keys = JwtKeys.of(algorithm, publicPem, privatePem, Assertions::fail);
    return (clock, secrets) -> new JwtTokens(algorithm, () -> keys, ttlSeconds, clock);
  }
}

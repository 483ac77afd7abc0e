package dev.balsa.server.state.auth;

import dev.balsa.server.platform.env.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The settings of authentication: the type of tokens, and the cost of password hashes.
 *
 * @param tokens the type of tokens; should be the same on all members of a cluster
 * @param bcryptCost the bcrypt cost of a password hash, as a power of two
 * @param cachesPasswords whether a repeated log-in may skip bcrypt
 * @param rechecksWatches whether a watch ends when its user may no longer read its range
 * @param root reads the configured root password, which only a store without keys needs
 */
public record AuthConfig(
    TokenKind tokens,
    int bcryptCost,
    boolean cachesPasswords,
    boolean rechecksWatches,
    Supplier<ConfiguredRoot> root) {

  /** The defaults: simple tokens with a TTL of five minutes. */
  public static final AuthConfig DEFAULT =
      new AuthConfig(TokenKind.simple(300_000_000_000L, Long.MAX_VALUE), 10);

  /** Settings that cache passwords, and end a watch with its permission. */
  public AuthConfig(TokenKind tokens, int bcryptCost) {
    this(tokens, bcryptCost, true, true, () -> new ConfiguredRoot(""));
  }

  /** Creates the token provider of a member. */
  @FunctionalInterface
  public interface TokenKind {

    /** Creates the token provider for the lifetime of a member. */
    TokenProvider create(Clock clock, RandomGenerator secrets);

    /**
     * Simple tokens: random letters that every member keeps in memory.
     *
     * @param ttlNanos the TTL since their last use
     * @param heapBytes the member's heap, which limits their number
     */
    static TokenKind simple(long ttlNanos, long heapBytes) {
      return (clock, secrets) -> new SimpleTokens(clock, secrets, ttlNanos, heapBytes);
    }

    /**
     * JSON Web Tokens, with keys from files that may change.
     *
     * @param signMethod such as {@code RS256}
     * @param publicFile has the keys that verify tokens; null for none
     * @param privateFile has the key that signs tokens; null for none
     * @param ttlSeconds the TTL of a token
     * @throws IllegalArgumentException if the method is unknown, a key is invalid, or the
     *     application has excluded the library
     */
    static TokenKind jwt(String signMethod, Path publicFile, Path privateFile, long ttlSeconds)
        throws IOException {
      try {
        JwtAlgorithm algorithm = new JwtAlgorithm(signMethod);
        Supplier<JwtKeys> keys = JwtKeyFiles.open(algorithm, publicFile, privateFile);
        return (clock, secrets) -> new JwtTokens(algorithm, keys, ttlSeconds, clock);
      } catch (LinkageError e) {
        throw new IllegalArgumentException(
            "JSON Web Tokens require org.bitbucket.b_c:jose4j 0.7.2 or newer; on the module"
                + " path, also --add-modules org.slf4j",
            e);
      }
    }

    /** No tokens. */
    static TokenKind none() {
      return (clock, secrets) -> TokenProvider.NONE;
    }
  }
}

package dev.balsa.server.state.auth;

import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.logging.Log;
import java.security.Key;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;

/**
 * JSON Web Tokens (RFC 7519): signed tokens with user name, auth revision and expiry time. Members
 * keep no state for them: each member with the key can verify them, also after a restart, and other
 * programs may issue them.
 *
 * <pre>
 *   {"alg":"RS256","typ":"JWT"} . {"exp":1786000000,"revision":7,"username":"alice"} . signature
 * </pre>
 *
 * <p>A token with an earlier auth revision is outdated, unless {@link Revocations} shows that the
 * changes since then have not revoked it.
 */
final class JwtTokens implements TokenProvider {

  /** Maximum number of verified signatures to cache; verifying one costs more than the request. */
  static final int MAX_CACHED = 10_000;

  /** Longer tokens are rejected without being parsed. */
  static final int MAX_TOKEN_CHARS = 16_384;

  /** jose4j skips other characters, so one token could fill the cache with its spellings. */
  private static final Pattern SYNTAX = Pattern.compile("[\\w-]+={0,2}(\\.[\\w-]+={0,2}){2}");

  /** A look at the key files costs more than a request, too. */
  private static final long RELOAD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final Log LOG = Log.of(JwtTokens.class);

  private record Claims(
      String user, long revision, double expiresSeconds, double notBeforeSeconds) {}

  private record Signed(String claims, String token) {}

  /** Keys and the results of their use, which must not outlive them. */
  private static final class KeysInUse {
    final JwtKeys keys;
    final Map<String, Claims> cache = new ConcurrentHashMap<>();

    /** When many clients return, the log-ins of one user follow each other with equal claims. */
    volatile Signed lastSigned = new Signed("", "");

    KeysInUse(JwtKeys keys) {
      this.keys = keys;
    }
  }

  private final JwtAlgorithm algorithm;
  private final Supplier<JwtKeys> source;
  private final long ttlSeconds;
  private final Clock clock;
  private final long startSeconds;
  private volatile KeysInUse inUse;
  private volatile long nextReloadNanos;

  /**
   * @param source returns the current keys
   */
  JwtTokens(JwtAlgorithm algorithm, Supplier<JwtKeys> source, long ttlSeconds, Clock clock) {
    this.algorithm = algorithm;
    this.source = source;
    this.ttlSeconds = ttlSeconds;
    this.clock = clock;
    this.startSeconds = nowSeconds();
    this.nextReloadNanos = clock.nanoTime();
    this.inUse = new KeysInUse(source.get());
    JwtAlgorithm fitting = algorithm.forKey(inUse.keys.verifying().get(0));
    if (!fitting.equals(algorithm)) {
      LOG.warn(
          "the sign-method of --auth-token does not match the key's curve; using the one that does",
          "sign-method",
          fitting.name());
    }
  }

  private KeysInUse current() {
    if (clock.nanoTime() - nextReloadNanos >= 0) {
      reloadIfDue();
    }
    return inUse;
  }

  /** Other threads wait, because after an idle time the keys in use may be long outdated. */
  private synchronized void reloadIfDue() {
    if (clock.nanoTime() - nextReloadNanos >= 0) {
      JwtKeys keys = source.get();
      if (!keys.equals(inUse.keys)) {
        inUse = new KeysInUse(keys);
      }
      nextReloadNanos = clock.nanoTime() + RELOAD_NANOS;
    }
  }

  @Override
  public String issue(String user, long authRevision, String kept) {
    KeysInUse current = current();
    Key key = current.keys.signing();
    if (key == null) {
      throw new TokenException("auth: token signing attempted with verify-only key", null);
    }
    JwtClaims claims = new JwtClaims();
    claims.setClaim("exp", nowSeconds() + ttlSeconds);
    claims.setClaim("revision", authRevision);
    claims.setClaim("username", user);
    String json = claims.toJson();
    Signed signed = current.lastSigned;
    try {
      if (!signed.claims().equals(json)) {
        signed = new Signed(json, algorithm.forKey(key).sign(key, json));
        current.lastSigned = signed;
      }
      return signed.token();
    } catch (JoseException e) {
      throw new TokenException("failed to sign token: " + e.getMessage(), e);
    }
  }

  /** The wall-clock time, because the issuer of the token also used it. */
  private long nowSeconds() {
    return clock.wallMillis() / 1000;
  }

  @Override
  public Caller callerOf(String token, long authRevision) {
    Claims claims = validClaims(token);
    return claims == null ? null : new Caller(claims.user(), claims.revision());
  }

  @Override
  public boolean isIssuedSinceStart(String token) {
    Claims claims = validClaims(token);
    if (claims == null) {
      return false;
    }
    double issuedSeconds = claims.expiresSeconds() - ttlSeconds; // etcd's tokens have no "iat"
    return startSeconds <= issuedSeconds && issuedSeconds <= nowSeconds();
  }

  /** Null if the token is not valid now. */
  private Claims validClaims(String token) {
    KeysInUse current = current();
    Map<String, Claims> cache = current.cache;
    Claims claims = cache.get(token);
    if (claims == null) {
      claims = verify(current.keys, token);
      if (claims == null) {
        return null;
      }
      if (cache.size() >= MAX_CACHED) {
        cache.clear();
      }
      cache.put(token, claims);
    }
    long now = nowSeconds();
    if (now < claims.expiresSeconds() && now >= claims.notBeforeSeconds()) {
      return claims;
    }
    cache.remove(token);
    return null;
  }

  /** The claims of a token with a valid signature; null for all others. */
  private Claims verify(JwtKeys keys, String token) {
    if (token.length() > MAX_TOKEN_CHARS || !SYNTAX.matcher(token).matches()) {
      return null;
    }
    String json =
        keys.verifying().stream()
            .map(key -> algorithm.forKey(key).verify(key, token))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    try {
      return json == null ? null : claims(JsonUtil.parseJson(json));
    } catch (JoseException e) {
      return null; // malformed claims are invalid
    }
  }

  private static Claims claims(Map<String, Object> json) {
    return json.get("username") instanceof String user
            && json.get("revision") instanceof Number revision
            && json.getOrDefault("exp", Double.POSITIVE_INFINITY) instanceof Number expires
            && json.getOrDefault("nbf", Double.NEGATIVE_INFINITY) instanceof Number notBefore
        ? new Claims(user, revision.longValue(), expires.doubleValue(), notBefore.doubleValue())
        : null;
  }
}

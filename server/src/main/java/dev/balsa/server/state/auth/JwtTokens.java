package dev.balsa.server.state.auth;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.balsa.server.platform.env.Clock;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * JSON Web Tokens (RFC 7519): signed tokens with user name, auth revision and expiry time. Members
 * keep no state for them: each member with the key can verify them, also after a restart, and other
 * programs may issue them.
 *
 * <pre>
 *   {"alg":"RS256","typ":"JWT"} . {"exp":1786000000,"revision":7,"username":"alice"} . signature
 * </pre>
 *
 * <p>A change of users or roles invalidates all tokens, so none has to be revoked.
 *
 * <p>The JDK does the cryptography. A JOSE library would be a dependency of every application that
 * embeds a member, and would still need {@link PublicKeyDerivation} for etcd's flags.
 */
final class JwtTokens implements TokenProvider {

  /** Maximum number of verified signatures to cache; verifying one costs more than the request. */
  static final int MAX_CACHED = 10_000;

  /** Longer tokens are rejected without being parsed. */
  static final int MAX_TOKEN_CHARS = 16_384;

  private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

  private record Claims(
      String user, long revision, double expiresSeconds, double notBeforeSeconds) {}

  private final JwtAlgorithm algorithm;
  private final JwtKeys keys;
  private final long ttlSeconds;
  private final Clock clock;
  private final Map<String, Claims> cache = new ConcurrentHashMap<>();

  JwtTokens(JwtAlgorithm algorithm, JwtKeys keys, long ttlSeconds, Clock clock) {
    this.algorithm = algorithm;
    this.keys = keys;
    this.ttlSeconds = ttlSeconds;
    this.clock = clock;
  }

  @Override
  public String issue(String user, long authRevision, String kept) {
    if (keys.signing() == null) {
      throw new TokenException("auth: token signing attempted with verify-only key", null);
    }
    JsonObject header = new JsonObject();
    header.addProperty("alg", algorithm.jwtName());
    header.addProperty("typ", "JWT");
    JsonObject claims = new JsonObject();
    claims.addProperty("exp", nowSeconds() + ttlSeconds);
    claims.addProperty("revision", authRevision);
    claims.addProperty("username", user);
    String content = encoded(header) + "." + encoded(claims);
    try {
      return content + "." + ENCODER.encodeToString(algorithm.sign(keys.signing(), ascii(content)));
    } catch (GeneralSecurityException e) {
      throw new TokenException("failed to sign token: " + e.getMessage(), e);
    }
  }

  private static String encoded(JsonObject json) {
    return ENCODER.encodeToString(json.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** The wall-clock time, because the issuer of the token also used it. */
  private long nowSeconds() {
    return clock.wallMillis() / 1000;
  }

  @Override
  public Caller callerOf(String token, long authRevision) {
    Claims claims = cache.get(token);
    if (claims == null) {
      claims = verify(token);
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
      return new Caller(claims.user(), claims.revision());
    }
    cache.remove(token);
    return null;
  }

  /** The claims of a token with a valid signature; null for all others. */
  private Claims verify(String token) {
    String[] parts = token.length() > MAX_TOKEN_CHARS ? new String[0] : token.split("\\.", -1);
    if (parts.length != 3) {
      return null;
    }
    try {
      JsonElement named = parsed(parts[0]).get("alg");
      if (named == null || !algorithm.jwtName().equals(named.getAsString())) {
        return null;
      }
      byte[] signature = Base64.getUrlDecoder().decode(parts[2]);
      byte[] content = ascii(parts[0] + "." + parts[1]);
      return algorithm.verify(keys.verifying(), content, signature)
          ? claims(parsed(parts[1]))
          : null;
    } catch (GeneralSecurityException
        | JsonParseException
        | IllegalArgumentException
        | IllegalStateException
        | UnsupportedOperationException e) {
      return null; // a malformed token is invalid
    }
  }

  private static JsonObject parsed(String part) {
    byte[] json = Base64.getUrlDecoder().decode(part);
    return JsonParser.parseString(new String(json, StandardCharsets.UTF_8)).getAsJsonObject();
  }

  private static Claims claims(JsonObject json) {
    JsonElement user = json.get("username");
    JsonElement revision = json.get("revision");
    boolean complete =
        isString(user) && revision != null && revision.getAsJsonPrimitive().isNumber();
    return complete
        ? new Claims(
            user.getAsString(),
            (long) revision.getAsDouble(),
            json.has("exp") ? json.get("exp").getAsDouble() : Double.POSITIVE_INFINITY,
            json.has("nbf") ? json.get("nbf").getAsDouble() : Double.NEGATIVE_INFINITY)
        : null;
  }

  private static boolean isString(JsonElement element) {
    return element != null && element.isJsonPrimitive() && element.getAsJsonPrimitive().isString();
  }
}

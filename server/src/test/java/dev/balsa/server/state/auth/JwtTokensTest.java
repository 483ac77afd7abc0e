package dev.balsa.server.state.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.tls.RsaKeys;
import dev.balsa.server.platform.tls.TestAuthority;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Signed tokens, with every algorithm and every format of keys. */
class JwtTokensTest {

  private static final byte[] NONE = {};
  private static final byte[] SHORT_SECRET = {1, 2, 3};
  private static final long TTL_SECONDS = 60;

  private static final class HandClock implements Clock {
    private long millis = 1_700_000_000_000L;

    @Override
    public long nanoTime() {
      return millis * 1_000_000;
    }

    @Override
    public long wallMillis() {
      return millis;
    }
  }

  private final HandClock clock = new HandClock();

  private TokenProvider tokens(String method, byte[] publicPem, byte[] privatePem) {
    return FixedJwtKeys.tokens(method, publicPem, privatePem, TTL_SECONDS)
        .create(clock, new Random(1));
  }

  /** All tests share two key pairs of each type. */
  private static final Map<String, KeyPair> PAIRS = new ConcurrentHashMap<>();

  private static KeyPair pair(String method) {
    return PAIRS.computeIfAbsent(kind(method), kind -> generate(method));
  }

  private static KeyPair anotherPair(String method) {
    return PAIRS.computeIfAbsent("another " + kind(method), kind -> generate(method));
  }

  private static String kind(String method) {
    return method.matches("[RP]S.*") ? "RSA" : method;
  }

  private static KeyPair generate(String method) {
    try {
      KeyPairGenerator generator;
      if (method.startsWith("ES")) {
        generator = KeyPairGenerator.getInstance("EC");
        String curve = method.equals("ES512") ? "secp521r1" : "secp" + method.substring(2) + "r1";
        generator.initialize(new ECGenParameterSpec(curve));
      } else if (method.equals("EdDSA")) {
        generator = KeyPairGenerator.getInstance("Ed25519");
      } else {
        return RsaKeys.next();
      }
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] pem(String type, byte[] der) {
    String text =
        "-----BEGIN "
            + type
            + "-----\n"
            + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
            + "\n-----END "
            + type
            + "-----\n";
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] publicPem(KeyPair pair) {
    return pem("PUBLIC KEY", pair.getPublic().getEncoded());
  }

  private static byte[] privatePem(KeyPair pair) {
    return pem("PRIVATE KEY", pair.getPrivate().getEncoded());
  }

  /** Two signatures of ES256 always differ. */
  @Test
  void logInsShareASignatureOnlyIfUserRevisionAndSecondAreEqual() {
    TokenProvider tokens = tokens("ES256", NONE, privatePem(pair("ES256")));
    assertEquals(tokens.issue("ann", 1, ""), tokens.issue("ann", 1, ""));
    assertEquals(new Caller("bob", 1), tokens.callerOf(tokens.issue("bob", 1, ""), 1));
    assertEquals(new Caller("bob", 2), tokens.callerOf(tokens.issue("bob", 2, ""), 2));
    clock.millis += TTL_SECONDS * 1_000;
    assertEquals(new Caller("bob", 2), tokens.callerOf(tokens.issue("bob", 2, ""), 2));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"RS256", "RS384", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA"})
  void signsWithThePrivateKeyAndVerifiesWithThePublicKey(String method) {
    KeyPair pair = pair(method);
    TokenProvider signer = tokens(method, NONE, privatePem(pair));
    String token = signer.issue("alice", 7, "");
    assertEquals(new Caller("alice", 7), signer.callerOf(token, 9));
    TokenProvider checker = tokens(method, publicPem(pair), NONE);
    assertEquals(new Caller("alice", 7), checker.callerOf(token, 9));
    assertEquals(
        "auth: token signing attempted with verify-only key",
        assertThrows(TokenException.class, () -> checker.issue("alice", 7, "")).getMessage());
    TokenProvider stranger = tokens(method, publicPem(anotherPair(method)), NONE);
    assertNull(stranger.callerOf(token, 9));
  }

  @ParameterizedTest
  @ValueSource(strings = {"HS256", "HS384", "HS512"})
  void signsAndVerifiesWithASecret(String method) {
    byte[] secret = "a secret of some length, 32 bytes".getBytes(StandardCharsets.US_ASCII);
    TokenProvider tokens = tokens(method, NONE, secret);
    String token = tokens.issue("alice", 7, "");
    assertEquals(new Caller("alice", 7), tokens.callerOf(token, 7));
    secret[0]++;
    assertNull(tokens(method, NONE, secret).callerOf(token, 7));
  }

  /** Each private key has two candidates for its public key; eight keys nearly always meet both. */
  @ParameterizedTest
  @ValueSource(strings = {"ES256", "ES384", "ES512"})
  void derivesThePublicKeyOfAnEcKey(String method) throws Exception {
    for (int i = 0; i < 8; i++) {
      KeyPair pair = generate(method);
      assertEquals(pair.getPublic(), PublicKeyDerivation.of(pair.getPrivate()));
    }
  }

  @Test
  void rejectsAnEcdsaSignatureOfZeros() {
    TokenProvider tokens = tokens("ES256", NONE, privatePem(pair("ES256")));
    String token = tokens.issue("alice", 7, "");
    String content = token.substring(0, token.lastIndexOf('.') + 1);
    assertNull(tokens.callerOf(content + encoded(new byte[64]), 7));
  }

  @Test
  void anEcKeyOfAnotherCurveSignsWithTheMethodOfThatCurve() {
    KeyPair pair = pair("ES384");
    String token = tokens("ES256", publicPem(pair), privatePem(pair)).issue("alice", 7, "");
    assertEquals(new Caller("alice", 7), tokens("ES256", publicPem(pair), NONE).callerOf(token, 7));
    assertEquals(new Caller("alice", 7), tokens("ES384", publicPem(pair), NONE).callerOf(token, 7));
  }

  @Test
  void acceptsTokensOfOtherIssuersWithAShortSecretIfTheirClaimsAreValid() throws Exception {
    TokenProvider tokens = tokens("HS256", NONE, SHORT_SECRET);
    String alice = "{\"username\":\"älice\",\"revision\":7.0";
    assertEquals(new Caller("älice", 7), tokens.callerOf(signed(alice + "}"), 7));
    assertEquals(new Caller("älice", 7), tokens.callerOf(signed(alice + ",\"exp\":2e9}"), 7));
    for (String rest : List.of(",\"exp\":1}", ",\"exp\":null}", ",\"nbf\":2e9}", ",")) {
      assertNull(tokens.callerOf(signed(alice + rest), 7), rest);
    }
    for (String claims : List.of("", "[]", "null", "7", "{\"username\":1,\"revision\":7}")) {
      assertNull(tokens.callerOf(signed(claims), 7), claims);
    }
  }

  @Test
  void malformedHeadersAndSignaturesAreInvalidAndCauseNoError() {
    long seed = 20261226;
    Random random = new Random(seed);
    List<String> headers =
        List.of("", "[]", "null", "{}", "{\"alg\":1}", "{\"alg\":null}", "[".repeat(9_000));
    for (String method : List.of("HS256", "RS256", "PS256", "ES256", "EdDSA")) {
      byte[] key = method.equals("HS256") ? SHORT_SECRET : privatePem(pair(method));
      TokenProvider tokens = tokens(method, NONE, key);
      String[] parts = tokens.issue("alice", 7, "").split("\\.", -1);
      String named = "{\"alg\":\"" + method + "\",";
      List<String> more = List.of(named + "\"crit\":[1]}", named + "\"crit\":1,\"b64\":1}");
      for (String header : Stream.concat(headers.stream(), more.stream()).toList()) {
        assertNull(tokens.callerOf(encoded(header) + "." + parts[1] + "." + parts[2], 7), header);
      }
      for (int length = 0; length < 70; length++) {
        byte[] signature = new byte[length];
        random.nextBytes(signature);
        String token = parts[0] + "." + parts[1] + "." + encoded(signature);
        assertNull(tokens.callerOf(token, 7), "seed " + seed + ": " + token);
      }
    }
  }

  /** Signs with the JDK alone. */
  private static String signed(String claims) throws GeneralSecurityException {
    String content = encoded("{\"alg\":\"HS256\"}") + "." + encoded(claims);
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(SHORT_SECRET, "HmacSHA256"));
    return content + "." + encoded(mac.doFinal(content.getBytes(StandardCharsets.UTF_8)));
  }

  private static String encoded(String text) {
    return encoded(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String encoded(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  @Test
  void aTokenExpiresAfterItsTtl() {
    TokenProvider tokens = tokens("RS256", NONE, privatePem(pair("RS256")));
    String token = tokens.issue("alice", 7, "");
    clock.millis += (TTL_SECONDS - 1) * 1000;
    assertEquals(new Caller("alice", 7), tokens.callerOf(token, 7));
    clock.millis += 1000;
    assertNull(tokens.callerOf(token, 7));
  }

  @Test
  void noPartOfATokenCanBeChanged() {
    TokenProvider tokens = tokens("ES256", NONE, privatePem(pair("ES256")));
    String token = tokens.issue("alice", 7, "");
    String[] parts = token.split("\\.", -1);
    String claims = encoded("{\"username\":\"root\",\"revision\":7}");
    String none = encoded("{\"alg\":\"none\"}");
    assertNull(tokens.callerOf(parts[0] + "." + claims + "." + parts[2], 7));
    assertNull(tokens.callerOf(none + "." + claims + ".", 7));
    assertNull(tokens.callerOf(parts[0] + "." + parts[1] + ".", 7));
    assertNull(tokens.callerOf(parts[0] + "." + parts[1], 7));
    assertNull(tokens.callerOf(token + "!!", 7));
    assertNull(tokens.callerOf("", 7));
    assertNull(tokens.callerOf("a.b.c", 7));
    assertNull(tokens.callerOf("x".repeat(100_000), 7));
    assertEquals(new Caller("alice", 7), tokens.callerOf(token, 7));
  }

  @Test
  void everyCertificateInTheFileVerifiesTokensExceptTheirAuthority(@TempDir Path directory)
      throws Exception {
    TestAuthority authority = TestAuthority.in(directory, "ca");
    var first = authority.issue("first", TestAuthority.Wish.of("jwt"));
    var second = authority.issue("second", TestAuthority.Wish.of("jwt"));
    ByteArrayOutputStream chains = new ByteArrayOutputStream();
    for (Path file : List.of(first.certificate(), authority.certificate(), second.certificate())) {
      chains.write(Files.readAllBytes(file));
    }
    JwtKeys keys =
        JwtKeys.of(new JwtAlgorithm("ES256"), chains.toByteArray(), NONE, Assertions::fail);
    assertEquals(2, keys.verifying().size());
    for (Path key : List.of(first.key(), second.key())) {
      String token = tokens("ES256", NONE, Files.readAllBytes(key)).issue("alice", 7, "");
      assertEquals(
          new Caller("alice", 7), tokens("ES256", chains.toByteArray(), NONE).callerOf(token, 7));
    }
  }

  @Test
  void aPublicKeyDoesNotServeAsASecret() {
    KeyPair pair = pair("RS256");
    TokenProvider checker = tokens("RS256", publicPem(pair), NONE);
    String forged = tokens("HS256", NONE, publicPem(pair)).issue("root", 7, "");
    assertNull(checker.callerOf(forged, 7));
  }

  /** As {@code openssl genrsa -traditional} and {@code openssl ecparam -genkey} write them. */
  @Test
  void theOlderFormsOfKeysAreRead() {
    KeyPair rsa = pair("RS256");
    readsOldForm("RS256", rsa, TestPem.oldForm(rsa));
    byte[] old = TestPem.publicOldForm(rsa);
    String token = tokens("PS256", NONE, privatePem(rsa)).issue("alice", 1, "");
    assertEquals(new Caller("alice", 1), tokens("PS256", old, NONE).callerOf(token, 1));
    for (String method : List.of("ES256", "ES384", "ES512")) {
      KeyPair ec = pair(method);
      readsOldForm(method, ec, TestPem.oldForm(ec));
      readsOldForm(method, ec, TestPem.withParameters(ec));
    }
  }

  private void readsOldForm(String method, KeyPair pair, byte[] pem) {
    String token = tokens(method, NONE, pem).issue("alice", 1, "");
    assertEquals(
        new Caller("alice", 1), tokens(method, publicPem(pair), NONE).callerOf(token, 1), method);
    assertEquals(new Caller("alice", 1), tokens(method, publicPem(pair), pem).callerOf(token, 1));
  }

  @Test
  void rejectsInvalidKeysWithEtcdsMessages() {
    KeyPair pair = pair("RS256");
    assertEquals(
        "auth: public and private keys don't match",
        refusal("RS256", publicPem(anotherPair("RS256")), privatePem(pair)));
    assertEquals("auth: missing key data", refusal("RS256", NONE, NONE));
    assertEquals("auth: missing key data", refusal("HS256", publicPem(pair), NONE));
    assertTrue(refusal("XX256", NONE, NONE).startsWith("auth: invalid auth signature method"));
    assertTrue(refusal("ES256", NONE, privatePem(pair)).contains("ES256"));
    assertTrue(
        refusal("RS256", NONE, "no key".getBytes(StandardCharsets.US_ASCII)).contains("PEM"));
  }

  private String refusal(String method, byte[] publicPem, byte[] privatePem) {
    return assertThrows(IllegalArgumentException.class, () -> tokens(method, publicPem, privatePem))
        .getMessage();
  }

  @Test
  void unusedSimpleTokensExpire() {
    TokenProvider tokens =
        AuthConfig.TokenKind.simple(1_000_000_000L, 256L << 20).create(clock, new Random(3));
    String prefix = tokens.newPrefix();
    assertTrue(prefix.matches("[a-zA-Z]{16}"), prefix);
    assertNotEquals(prefix, tokens.newPrefix());
    String token = prefix + ".42";
    assertEquals(43, tokens.knownFrom(token), "an etcd may mean the next entry");
    tokens.assign("alice", token);
    assertEquals(0, tokens.knownFrom(token));
    for (int i = 0; i < 5; i++) {
      clock.millis += 900;
      assertEquals(new Caller("alice", 7 + i), tokens.callerOf(token, 7 + i));
    }
    clock.millis += 1100;
    assertNull(tokens.callerOf(token, 7));
    assertEquals(0, tokens.knownFrom("no token of ours"));
  }

  @Test
  void revokesSimpleTokensOfOneUserOrAll() {
    SimpleTokens tokens = new SimpleTokens(clock, new Random(3), 1_000_000_000L, 256L << 20);
    tokens.assign("alice", "a.1");
    tokens.assign("alice", "b.2");
    tokens.assign("bob", "c.3");
    tokens.revoke("alice");
    assertNull(tokens.callerOf("a.1", 1));
    assertEquals(new Caller("bob", 1), tokens.callerOf("c.3", 1));
    tokens.clear();
    assertNull(tokens.callerOf("c.3", 1));
    // Unused tokens are removed by later log-ins.
    tokens.assign("bob", "d.4");
    clock.millis += 5000;
    tokens.assign("bob", "e.5");
    assertEquals(1, tokens.size());
    assertFalse(tokens.newPrefix().isEmpty());
  }
}

package dev.balsa.server.state.auth;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The signature algorithms for JSON Web Tokens (RFC 7518, RFC 8037), implemented by the JDK. */
enum JwtAlgorithm {
  HS256(Family.SECRET, "HmacSHA256", null),
  HS384(Family.SECRET, "HmacSHA384", null),
  HS512(Family.SECRET, "HmacSHA512", null),
  RS256(Family.RSA, "SHA256withRSA", null),
  RS384(Family.RSA, "SHA384withRSA", null),
  RS512(Family.RSA, "SHA512withRSA", null),
  PS256(Family.RSA, "RSASSA-PSS", "SHA-256"),
  PS384(Family.RSA, "RSASSA-PSS", "SHA-384"),
  PS512(Family.RSA, "RSASSA-PSS", "SHA-512"),
  ES256(Family.EC, "SHA256withECDSAinP1363Format", null),
  ES384(Family.EC, "SHA384withECDSAinP1363Format", null),
  ES512(Family.EC, "SHA512withECDSAinP1363Format", null),
  EDDSA(Family.ED, "Ed25519", null);

  /** The type of key that an algorithm needs. */
  enum Family {
    SECRET,
    RSA,
    EC,
    ED
  }

  private final Family family;
  private final String javaName;

  /** For RSA-PSS: the hash, whose size is also that of the salt; null for all others. */
  private final String pssHash;

  JwtAlgorithm(Family family, String javaName, String pssHash) {
    this.family = family;
    this.javaName = javaName;
    this.pssHash = pssHash;
  }

  /** The algorithm with that name; null if there is none. */
  static JwtAlgorithm named(String name) {
    for (JwtAlgorithm algorithm : values()) {
      if (algorithm.jwtName().equals(name)) {
        return algorithm;
      }
    }
    return null;
  }

  /** The name in the header of a token. */
  String jwtName() {
    return this == EDDSA ? "EdDSA" : name();
  }

  Family family() {
    return family;
  }

  byte[] sign(Key key, byte[] content) throws GeneralSecurityException {
    if (family == Family.SECRET) {
      return mac(key, content);
    }
    Signature signature = signature();
    signature.initSign((PrivateKey) key);
    signature.update(content);
    return signature.sign();
  }

  boolean verify(Key key, byte[] content, byte[] signed) throws GeneralSecurityException {
    if (family == Family.SECRET) {
      return java.security.MessageDigest.isEqual(mac(key, content), signed);
    }
    if (key instanceof ECPublicKey ec && !isInRange(signed, ec.getParams().getOrder())) {
      return false;
    }
    Signature signature = signature();
    signature.initVerify((PublicKey) key);
    signature.update(content);
    return signature.verify(signed);
  }

  /** Whether both halves of an ECDSA signature are valid; JDKs before 17.0.3 accept zeros. */
  static boolean isInRange(byte[] signed, BigInteger order) {
    int half = signed.length / 2;
    return Stream.of(new BigInteger(1, signed, 0, half), new BigInteger(1, signed, half, half))
        .allMatch(number -> number.signum() > 0 && number.compareTo(order) < 0);
  }

  /** Whether the public key verifies what the private key signs. */
  boolean isPair(PrivateKey signing, PublicKey verifying) throws GeneralSecurityException {
    byte[] probe = {1};
    return verify(verifying, probe, sign(signing, probe));
  }

  /** Turns a secret into a key. */
  Key secret(byte[] bytes) {
    return new SecretKeySpec(bytes, javaName);
  }

  private byte[] mac(Key key, byte[] content) throws GeneralSecurityException {
    Mac mac = Mac.getInstance(javaName);
    mac.init(key);
    return mac.doFinal(content);
  }

  private Signature signature() throws GeneralSecurityException {
    Signature signature = Signature.getInstance(javaName);
    if (pssHash != null) {
      int saltBytes = Integer.parseInt(pssHash.substring("SHA-".length())) / Byte.SIZE;
      signature.setParameter(
          new PSSParameterSpec(
              pssHash,
              "MGF1",
              new MGF1ParameterSpec(pssHash),
              saltBytes,
              PSSParameterSpec.TRAILER_FIELD_BC));
    }
    return signature;
  }
}

package dev.balsa.client.x509;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;

/** The public key of a certificate, and the signature algorithms that it may verify. Immutable. */
final class SubjectKey {

  private static final String RSA = "1.2.840.113549.1.1.1";
  private static final String EC = "1.2.840.10045.2.1";
  private static final String ED25519 = "1.3.101.112";
  private static final String RSA_PSS = "1.2.840.113549.1.1.10";
  private static final String MGF1 = "1.2.840.113549.1.1.8";
  private static final String P224 = "1.3.132.0.33";

  /** P-224, P-256, P-384 and P-521. */
  private static final Set<String> CURVES =
      Set.of(P224, "1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35");

  private static final Map<String, String> SIGNATURES =
      Map.ofEntries(
          Map.entry("1.2.840.113549.1.1.11", "SHA256withRSA"),
          Map.entry("1.2.840.113549.1.1.12", "SHA384withRSA"),
          Map.entry("1.2.840.113549.1.1.13", "SHA512withRSA"),
          Map.entry("1.2.840.10045.4.3.2", "SHA256withECDSA"),
          Map.entry("1.2.840.10045.4.3.3", "SHA384withECDSA"),
          Map.entry("1.2.840.10045.4.3.4", "SHA512withECDSA"),
          Map.entry(ED25519, "Ed25519"));

  /** The bits of the SHA-2 hashes that RSA-PSS may use. */
  private static final Map<String, Integer> PSS_HASHES =
      Map.of(
          "2.16.840.1.101.3.4.2.1", 256,
          "2.16.840.1.101.3.4.2.2", 384,
          "2.16.840.1.101.3.4.2.3", 512);

  private static final byte[] NULL = {5, 0};
  private static final int MIN_RSA_BITS = 1024;
  private static final int MAX_RSA_BITS = 8192;

  /** SubjectPublicKeyInfo. */
  final byte[] encoded;

  private final String type;

  /** Why the key cannot verify signatures; null if it can. */
  private final String defect;

  SubjectKey(byte[] encoded) throws CertificateParsingException {
    this.encoded = encoded;
    DerReader info = new DerReader(encoded).enter(DerReader.SEQUENCE);
    DerReader algorithm = info.enter(DerReader.SEQUENCE);
    type = algorithm.oid();
    byte[] key = info.wholeBytes();
    defect =
        switch (type) {
          case RSA -> rsaDefect(algorithm, new DerReader(key).enter(DerReader.SEQUENCE));
          case EC -> curveDefect(algorithm);
          case ED25519 -> null;
          default -> "unsupported key type " + type;
        };
  }

  private static String rsaDefect(DerReader parameters, DerReader key)
      throws CertificateParsingException {
    if (!Arrays.equals(parameters.rest(), NULL)) {
      throw new CertificateParsingException("x509: RSA key missing NULL parameters");
    }
    BigInteger modulus = key.integer(DerReader.INTEGER);
    BigInteger exponent = key.integer(DerReader.INTEGER);
    if (modulus.signum() <= 0 || exponent.signum() <= 0) {
      throw new CertificateParsingException("x509: invalid RSA public key");
    }
    if (modulus.bitLength() < MIN_RSA_BITS || modulus.bitLength() > MAX_RSA_BITS) {
      return "RSA key of " + modulus.bitLength() + " bits";
    }
    boolean usual = exponent.bitLength() > 1 && exponent.bitLength() < Integer.SIZE;
    return usual && exponent.testBit(0) ? null : "unsupported RSA exponent";
  }

  private static String curveDefect(DerReader parameters) throws CertificateParsingException {
    String curve = parameters.tag() == DerReader.OID ? parameters.oid() : "";
    if (!CURVES.contains(curve)) {
      throw new CertificateParsingException(
          "x509: unsupported elliptic curve; use the named curve P-256, P-384 or P-521");
    }
    return curve.equals(P224) ? "Java does not support the curve P-224" : null;
  }

  /** Returns the key, if it is of a supported type and size. */
  PublicKey get() throws CertificateException {
    String reason = defect;
    if (reason == null) {
      try {
        return KeyFactory.getInstance(type.equals(RSA) ? "RSA" : type.equals(EC) ? "EC" : "Ed25519")
            .generatePublic(new X509EncodedKeySpec(encoded));
      } catch (GeneralSecurityException e) {
        reason = "invalid public key: " + e.getMessage();
      }
    }
    throw new CertificateException(
        "x509: " + reason + "; use RSA with 2048 to 8192 bits, P-256, P-384, P-521 or Ed25519");
  }

  /** Checks that this key has signed a certificate. */
  void verify(ParsedCertificate signed) throws CertificateException {
    PublicKey key = get();
    Signature signature = signatureOf(new DerReader(signed.algorithm));
    try {
      signature.initVerify(key);
      signature.update(signed.toBeSigned);
      if (signature.verify(signed.signature)) {
        return;
      }
    } catch (GeneralSecurityException e) {
      throw new CertificateException("x509: invalid signature: " + e.getMessage());
    }
    throw new CertificateException("x509: invalid signature");
  }

  private static Signature signatureOf(DerReader algorithm) throws CertificateException {
    String id = algorithm.oid();
    PSSParameterSpec pss = id.equals(RSA_PSS) ? pss(algorithm.enter(DerReader.SEQUENCE)) : null;
    if (pss == null && !SIGNATURES.containsKey(id)) {
      throw new CertificateException(
          "x509: insecure or unsupported signature algorithm "
              + id
              + "; sign with SHA-256, SHA-384 or SHA-512, and with RSA-PSS use a salt as long as"
              + " the hash");
    }
    try {
      Signature signature = Signature.getInstance(pss == null ? SIGNATURES.get(id) : "RSASSA-PSS");
      if (pss != null) {
        signature.setParameter(pss);
      }
      return signature;
    } catch (GeneralSecurityException e) {
      throw new CertificateException("x509: this Java runtime lacks the algorithm " + id, e);
    }
  }

  /** Returns null unless the mask uses the same hash, and the salt is as long as the hash. */
  private static PSSParameterSpec pss(DerReader parameters) throws CertificateParsingException {
    if (parameters.tag() != DerReader.CONTEXT_0) {
      return null; // the default is SHA-1
    }
    String hash = parameters.enter(DerReader.CONTEXT_0).enter(DerReader.SEQUENCE).oid();
    DerReader mask = parameters.enter(DerReader.CONTEXT_0 + 1).enter(DerReader.SEQUENCE);
    int salt = parameters.enterIfPresent(DerReader.CONTEXT_0 + 2).limit(DerReader.INTEGER);
    int trailer = parameters.enterIfPresent(DerReader.CONTEXT_0 + 3).limit(DerReader.INTEGER);
    Integer bits = PSS_HASHES.get(hash);
    if (bits == null
        || salt != bits / Byte.SIZE
        || (trailer != 1 && trailer != Integer.MAX_VALUE)
        || !mask.oid().equals(MGF1)
        || !mask.enter(DerReader.SEQUENCE).oid().equals(hash)) {
      return null;
    }
    return new PSSParameterSpec(
        "SHA-" + bits, "MGF1", new MGF1ParameterSpec("SHA-" + bits), salt, 1);
  }
}

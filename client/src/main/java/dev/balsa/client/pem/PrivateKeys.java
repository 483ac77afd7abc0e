package dev.balsa.client.pem;

import dev.balsa.client.x509.DerReader;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Reads private keys in the formats that tools write: PKCS #8 ({@code PRIVATE KEY}), PKCS #1
 * ({@code RSA PRIVATE KEY}) and SEC 1 ({@code EC PRIVATE KEY}). The JDK only reads the first, so
 * the others are converted to it.
 */
public final class PrivateKeys {

  private static final byte[] VERSION_0 = DerReader.wrap(DerReader.INTEGER, new byte[1]);

  /** Object identifier 1.2.840.113549.1.1.1 with null parameters. */
  static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");

  /** Object identifier 1.2.840.10045.2.1; the curve follows. */
  private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

  static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");
  private static final List<String> LABELS =
      List.of(
          "PRIVATE KEY",
          "RSA PRIVATE KEY",
          "EC PRIVATE KEY",
          "ECDSA PRIVATE KEY",
          "ED25519 PRIVATE KEY");
  private static final byte[] SAMPLE = {'b', 'a', 'l', 's', 'a'};

  private PrivateKeys() {}

  /** Returns whether a block is a private key, in a supported format or not. */
  public static boolean isOne(PemBlock block) {
    return block.label().endsWith("PRIVATE KEY");
  }

  /** Reads a key. As in Go, its content decides on the format: labels are often wrong. */
  public static PrivateKey read(PemBlock block) throws GeneralSecurityException {
    if (!LABELS.contains(block.label())) {
      throw new KeyException("unsupported key format \"" + block.label() + "\"");
    }
    byte[] content = block.content();
    DerReader fields = new DerReader(content).enter(DerReader.SEQUENCE);
    fields.next(DerReader.INTEGER); // the version
    return switch (fields.tag()) {
      case DerReader.INTEGER ->
          ofPkcs8(
              DerReader.wrap(
                  DerReader.SEQUENCE, VERSION_0, RSA, DerReader.wrap(DerReader.OCTETS, content)));
      case DerReader.OCTETS -> ofPkcs8(ecInPkcs8(content));
      default -> ofPkcs8(content);
    };
  }

  private static byte[] ecInPkcs8(byte[] content) throws GeneralSecurityException {
    DerReader key = new DerReader(new DerReader(content).next(DerReader.SEQUENCE));
    key.next(DerReader.INTEGER);
    key.next(DerReader.OCTETS);
    if (key.tag() != DerReader.CONTEXT_0) {
      throw new KeyException("the EC key does not specify its curve");
    }
    byte[] curve = key.next(DerReader.CONTEXT_0);
    return DerReader.wrap(
        DerReader.SEQUENCE,
        VERSION_0,
        DerReader.wrap(DerReader.SEQUENCE, EC, curve),
        DerReader.wrap(DerReader.OCTETS, content));
  }

  private static PrivateKey ofPkcs8(byte[] content) throws GeneralSecurityException {
    InvalidKeySpecException last = null;
    for (String algorithm : ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(content));
      } catch (InvalidKeySpecException e) {
        last = e;
      }
    }
    throw last;
  }

  /** Returns whether the private and the public key form a pair. */
  public static boolean belongTogether(PrivateKey key, PublicKey certified) {
    if (key instanceof RSAKey mine && certified instanceof RSAKey theirs) {
      return mine.getModulus().equals(theirs.getModulus());
    }
    return containsPublicKey(key, certified) || verifiesSignature(key, certified);
  }

  /**
   * Most EC key files end with the public point. Comparing it is cheap, while a signature takes 100
   * ms in a JVM that has just started.
   */
  private static boolean containsPublicKey(PrivateKey key, PublicKey certified) {
    if (!(certified instanceof ECPublicKey onCurve)) {
      return false;
    }
    int coordinate = (onCurve.getParams().getCurve().getField().getFieldSize() + 7) / 8;
    byte[] mine = key.getEncoded();
    byte[] theirs = certified.getEncoded();
    int point = 1 + 2 * coordinate;
    return mine.length > point
        && theirs.length > point
        && Arrays.equals(
            mine, mine.length - point, mine.length, theirs, theirs.length - point, theirs.length);
  }

  private static boolean verifiesSignature(PrivateKey key, PublicKey certified) {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        };
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(SAMPLE);
      byte[] signed = signature.sign();
      signature.initVerify(certified);
      signature.update(SAMPLE);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}

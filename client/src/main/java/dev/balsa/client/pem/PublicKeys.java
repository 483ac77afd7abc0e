package dev.balsa.client.pem;

import dev.balsa.client.x509.DerReader;
import dev.balsa.client.x509.ParsedCertificate;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;

/** Reads public keys in the formats that tools write: X.509, PKCS #1 and certificates. */
public final class PublicKeys {

  private PublicKeys() {}

  /** Returns whether {@link #read} supports a block. */
  public static boolean isOne(PemBlock block) {
    return switch (block.label()) {
      case "PUBLIC KEY", "RSA PUBLIC KEY", "CERTIFICATE" -> true;
      default -> false;
    };
  }

  /** Reads a public key, or that of a certificate. */
  public static PublicKey read(PemBlock block) throws GeneralSecurityException {
    return switch (block.label()) {
      case "PUBLIC KEY" -> ofX509(block.content());
      case "RSA PUBLIC KEY" ->
          ofX509(
              DerReader.wrap(
                  DerReader.SEQUENCE,
                  PrivateKeys.RSA,
                  DerReader.wrap(DerReader.BITS, new byte[1], block.content())));
      case "CERTIFICATE" -> ParsedCertificate.decode(block.content()).getPublicKey();
      default -> throw new KeyException("unsupported key format \"" + block.label() + "\"");
    };
  }

  private static PublicKey ofX509(byte[] content) throws GeneralSecurityException {
    InvalidKeySpecException last = null;
    for (String algorithm : PrivateKeys.ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(content));
      } catch (InvalidKeySpecException e) {
        last = e;
      }
    }
    throw last;
  }
}

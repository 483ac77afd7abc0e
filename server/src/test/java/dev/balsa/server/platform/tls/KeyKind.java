package dev.balsa.server.platform.tls;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;

/** The types of keys that OpenSSL generates and etcd accepts. */
public enum KeyKind {
  RSA("RSA", null, "SHA256withRSA"),
  P256("EC", "secp256r1", "SHA256withECDSA"),
  P384("EC", "secp384r1", "SHA256withECDSA"),
  P521("EC", "secp521r1", "SHA256withECDSA"),
  ED25519("Ed25519", null, "Ed25519");

  private final String algorithm;
  private final String curve;

  /** The default signature algorithm of OpenSSL. */
  private final String signature;

  KeyKind(String algorithm, String curve, String signature) {
    this.algorithm = algorithm;
    this.curve = curve;
    this.signature = signature;
  }

  KeyPair make() throws GeneralSecurityException {
    if (this == RSA) {
      return RsaKeys.next();
    }
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    if (curve != null) {
      generator.initialize(new ECGenParameterSpec(curve));
    }
    return generator.generateKeyPair();
  }

  String signature() {
    return signature;
  }
}

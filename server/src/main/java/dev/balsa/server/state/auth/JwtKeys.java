package dev.balsa.server.state.auth;

import dev.balsa.client.pem.PemBlock;
import dev.balsa.client.pem.PrivateKeys;
import dev.balsa.client.pem.PublicKeys;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.List;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;

/**
 * The keys with which tokens are signed and verified.
 *
 * @param signing null for a member that only verifies
 */
record JwtKeys(Key signing, Key verifying) {

  /**
   * Parses the contents of the key files.
   *
   * @param publicPem empty if there is no such file
   * @param privatePem empty if there is no such file; the secret itself for HS algorithms
   * @throws IllegalArgumentException with etcd's message, if there is no key, or the keys do not
   *     match
   */
  static JwtKeys of(JwtAlgorithm algorithm, byte[] publicPem, byte[] privatePem) {
    if (algorithm.usesSecret()) {
      if (privatePem.length == 0) {
        throw new IllegalArgumentException("auth: missing key data");
      }
      Key secret = new HmacKey(privatePem);
      return new JwtKeys(secret, secret);
    }
    try {
      PrivateKey signing = privatePem.length == 0 ? null : signing(algorithm, privatePem);
      PublicKey verifying = publicPem.length == 0 ? null : verifying(algorithm, publicPem);
      if (signing == null && verifying == null) {
        throw new IllegalArgumentException("auth: missing key data");
      }
      if (signing != null) {
        PublicKey own = PublicKeyDerivation.of(signing);
        if (verifying != null && !algorithm.forKey(signing).isPair(signing, verifying)) {
          throw new IllegalArgumentException("auth: public and private keys don't match");
        }
        verifying = own;
      }
      return new JwtKeys(signing, verifying);
    } catch (GeneralSecurityException | JoseException e) {
      throw new IllegalArgumentException(
          "a key for " + algorithm.name() + " cannot be used: " + e.getMessage(), e);
    }
  }

  /** The first private key; openssl may put EC PARAMETERS before it. */
  private static PrivateKey signing(JwtAlgorithm algorithm, byte[] pem)
      throws GeneralSecurityException {
    for (PemBlock block : blocks(pem)) {
      if (PrivateKeys.isOne(block)) {
        return checkType(algorithm, PrivateKeys.read(block));
      }
    }
    throw new KeyException("invalid key: Key must be a PEM encoded PRIVATE KEY");
  }

  private static PublicKey verifying(JwtAlgorithm algorithm, byte[] pem)
      throws GeneralSecurityException {
    for (PemBlock block : blocks(pem)) {
      if (PublicKeys.isOne(block)) {
        return checkType(algorithm, PublicKeys.read(block));
      }
    }
    throw new KeyException("invalid key: Key must be a PEM encoded PUBLIC KEY or CERTIFICATE");
  }

  private static List<PemBlock> blocks(byte[] pem) throws KeyException {
    try {
      return PemBlock.of(pem);
    } catch (IllegalArgumentException e) {
      throw new KeyException("invalid PEM data", e);
    }
  }

  private static <K extends Key> K checkType(JwtAlgorithm algorithm, K key) throws KeyException {
    if (!key.getAlgorithm().equals(algorithm.keyType())) {
      throw new KeyException("the file holds a key for " + key.getAlgorithm());
    }
    return key;
  }

  /** Omits secrets. */
  @Override
  public String toString() {
    return signing == null ? "JwtKeys[verify only]" : "JwtKeys[sign and verify]";
  }
}

package dev.balsa.server.state.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.regex.Pattern.MULTILINE;

import dev.balsa.client.pem.PemBlock;
import dev.balsa.client.pem.PrivateKeys;
import dev.balsa.client.pem.PublicKeys;
import dev.balsa.client.pem.TextFiles;
import dev.balsa.client.x509.ParsedCertificate;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;

/**
 * The keys with which tokens are signed and verified.
 *
 * @param signing null for a member that only verifies
 * @param verifying at least one; that of the signing key comes first, because most tokens need it
 */
record JwtKeys(Key signing, List<Key> verifying) {

  /** The first and the last line of a PEM block, or what a cut has left of them. */
  private static final Pattern BOUNDARY =
      Pattern.compile("-----(BEGIN|END)|^-[-BEGI]*\\z", MULTILINE);

  /**
   * Parses the contents of the key files.
   *
   * @param publicPem empty if there is no such file
   * @param privatePem empty if there is no such file; the secret itself for HS algorithms
   * @param onFlaw is told of each part that is skipped, although it should be a public key
   * @throws IllegalArgumentException with etcd's message, if there is no key, or the keys do not
   *     match
   */
  static JwtKeys of(
      JwtAlgorithm algorithm, byte[] publicPem, byte[] privatePem, Consumer<String> onFlaw) {
    if (algorithm.usesSecret()) {
      if (privatePem.length == 0) {
        throw new IllegalArgumentException("auth: missing key data");
      }
      Key secret = new HmacKey(privatePem);
      return new JwtKeys(secret, List.of(secret));
    }
    try {
      PrivateKey signing = privatePem.length == 0 ? null : signing(algorithm, privatePem);
      List<PublicKey> listed =
          publicPem.length == 0 ? List.of() : verifying(algorithm, publicPem, onFlaw);
      if (signing == null && listed.isEmpty()) {
        throw new IllegalArgumentException("auth: missing key data");
      }
      List<Key> verifying = new ArrayList<>();
      if (signing != null) {
        verifying.add(PublicKeyDerivation.of(signing));
      }
      boolean paired = signing == null || listed.isEmpty();
      for (PublicKey key : listed) {
        if (signing != null && algorithm.forKey(signing).isPair(signing, key)) {
          paired = true;
        } else {
          verifying.add(key);
        }
      }
      if (!paired) {
        throw new IllegalArgumentException("auth: public and private keys don't match");
      }
      return new JwtKeys(signing, List.copyOf(verifying));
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

  /** All public keys, except those of the authorities in a certificate's chain. */
  private static List<PublicKey> verifying(
      JwtAlgorithm algorithm, byte[] pem, Consumer<String> onFlaw) throws GeneralSecurityException {
    List<PemBlock> blocks = blocks(pem);
    List<PublicKey> keys = new ArrayList<>();
    Set<X500Principal> authorities = new HashSet<>();
    for (PemBlock block : blocks) {
      try {
        if (PublicKeys.isOne(block) && !isAuthority(block, authorities)) {
          keys.add(checkType(algorithm, PublicKeys.read(block)));
        }
      } catch (GeneralSecurityException e) {
        if (keys.isEmpty()) {
          throw e;
        }
        onFlaw.accept("pub-key has a key that cannot be used: " + e.getMessage());
      }
    }
    if (keys.isEmpty()) {
      throw new KeyException("invalid key: Key must be a PEM encoded PUBLIC KEY or CERTIFICATE");
    }
    String text = TextFiles.decode(pem).orElseGet(() -> new String(pem, ISO_8859_1));
    if (BOUNDARY.matcher(text.replaceAll("(?m)^#.*", "")).results().count() != 2L * blocks.size()) {
      onFlaw.accept("pub-key has an incomplete key");
    }
    return keys;
  }

  /**
   * Whether a block is the certificate of an earlier one's issuer, who must not sign tokens.
   *
   * @param issuers those of the earlier certificates; this one's is added
   */
  private static boolean isAuthority(PemBlock block, Set<X500Principal> issuers)
      throws GeneralSecurityException {
    if (!block.label().equals("CERTIFICATE")) {
      return false;
    }
    X509Certificate certificate = ParsedCertificate.decode(block.content());
    boolean isIssuer = issuers.contains(certificate.getSubjectX500Principal());
    if (!certificate.getIssuerX500Principal().equals(certificate.getSubjectX500Principal())) {
      issuers.add(certificate.getIssuerX500Principal());
    }
    return isIssuer;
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

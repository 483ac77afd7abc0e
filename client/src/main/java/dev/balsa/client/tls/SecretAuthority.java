package dev.balsa.client.tls;

import static dev.balsa.client.x509.DerReader.BITS;
import static dev.balsa.client.x509.DerReader.CONTEXT_0;
import static dev.balsa.client.x509.DerReader.INTEGER;
import static dev.balsa.client.x509.DerReader.OCTETS;
import static dev.balsa.client.x509.DerReader.SEQUENCE;
import static dev.balsa.client.x509.DerReader.wrap;

import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A certificate authority that every holder of a secret derives alike. Its Ed25519 key is the
 * HMAC-SHA256 of a label under the secret; members of all releases must agree on that. Its
 * certificates never expire, and have no common name, which would be taken for a user's. Immutable.
 */
public final class SecretAuthority {

  /** Each role has its own authority, so that a client's certificate is of no use as a member's. */
  public enum Role {
    MEMBER,
    CLIENT;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  // Parts of a certificate in DER (RFC 5280 and RFC 8410).
  private static final String VERSION_3 = "a003020102";
  private static final String ED25519 = "300506032b6570";
  private static final String P_256 = "301306072a8648ce3d020106082a8648ce3d030107";
  private static final String ORGANIZATION = "060355040a";
  private static final String IS_AUTHORITY = "30120603551d130101ff040830060101ff020100";
  private static final String SIGNS_CERTIFICATES = "300e0603551d0f0101ff040403020204";
  private static final String SIGNS_HANDSHAKES = "300e0603551d0f0101ff040403020780";
  private static final String FOR_CLIENTS = "30130603551d25040c300a06082b06010505070302";
  private static final String FOR_SERVERS_AND_CLIENTS =
      "301d0603551d250416301406082b0601050507030106082b06010505070302";
  private static final String ALTERNATIVE_NAMES = "0603551d11";
  private static final String SUBJECT_KEY_ID = "0603551d0e";
  private static final String AUTHORITY_KEY_ID = "0603551d23";
  private static final int SET = 0x31;
  private static final int UTF8_STRING = 0x0c;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int KEY_ID = 0x80;
  private static final int DNS_NAME = 0x82;
  private static final int IP_ADDRESS = 0x87;
  private static final int POINT_BYTES = 65;
  private static final int ID_BYTES = 16;
  private static final int FINGERPRINT_BYTES = 4;

  /** The start of 1970: rustls rejects earlier years. */
  private static final String EARLIEST = "700101000000Z";

  private final Role role;
  private final KeyPair keys;

  /** Derives the authority of a role. */
  public SecretAuthority(byte[] secret, Role role) {
    this.role = role;
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(secret, "HmacSHA256"));
      byte[] seed = mac.doFinal(ascii("balsa " + role.label() + " authority 1"));
      // The JDK computes the public key of a private one only in its generator.
      KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519", JdkProviders.curves());
      generator.initialize(NamedParameterSpec.ED25519, new FixedBytes(seed));
      keys = generator.generateKeyPair();
      if (keys.getPrivate() instanceof EdECPrivateKey key
          && !Arrays.equals(seed, key.getBytes().orElse(null))) {
        throw new GeneralSecurityException("its Ed25519 generator ignores the given key");
      }
    } catch (GeneralSecurityException e) {
      throw unsupported(e);
    }
  }

  /** Creates a random key for {@link #issue}, of a kind that all TLS libraries accept. */
  public static KeyPair newKey() {
    try {
      // Any provider will do, and the JDK's generator fails if Conscrypt or Bouncy Castle is first.
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw unsupported(e);
    }
  }

  /**
   * Returns a {@link #newKey} in PKCS #8. The JDK would leave out its public part, without which
   * Rust's ring rejects it.
   */
  public static byte[] encode(KeyPair key) {
    byte[] info = key.getPublic().getEncoded();
    byte[] point = Arrays.copyOfRange(info, info.length - POINT_BYTES, info.length);
    byte[] scalar = hex("%064x".formatted(((ECPrivateKey) key.getPrivate()).getS()));
    byte[] both =
        wrap(
            SEQUENCE,
            wrap(INTEGER, new byte[] {1}),
            wrap(OCTETS, scalar),
            wrap(CONTEXT_0 + 1, wrap(BITS, new byte[1], point)));
    return wrap(SEQUENCE, wrap(INTEGER, new byte[1]), hex(P_256), wrap(OCTETS, both));
  }

  PublicKey publicKey() {
    return keys.getPublic();
  }

  /**
   * Returns a short name for logs. It is the start of the key identifier in each certificate that
   * this authority issues, so it is of no further help in guessing the secret.
   */
  public String fingerprint() {
    try {
      return HexFormat.of().formatHex(id(publicKey()), 0, FINGERPRINT_BYTES);
    } catch (GeneralSecurityException e) {
      throw unsupported(e);
    }
  }

  /** Returns the authority's own certificate, for programs that do not know the secret. */
  public X509Certificate certificate() {
    return sign(issuer(), publicKey(), hex(IS_AUTHORITY), hex(SIGNS_CERTIFICATES));
  }

  /**
   * Issues a certificate for this authority's role.
   *
   * @param hosts names and addresses, for clients that check them
   */
  public KeyPairFiles issue(KeyPair holder, List<String> hosts) {
    byte[][] names = hosts.stream().distinct().map(SecretAuthority::host).toArray(byte[][]::new);
    X509Certificate issued =
        sign(
            name("Balsa " + role.label()),
            holder.getPublic(),
            hex(SIGNS_HANDSHAKES),
            hex(role == Role.MEMBER ? FOR_SERVERS_AND_CLIENTS : FOR_CLIENTS),
            hosts.isEmpty() ? new byte[0] : extension(ALTERNATIVE_NAMES, wrap(SEQUENCE, names)));
    return new KeyPairFiles(List.of(issued), holder.getPrivate());
  }

  private X509Certificate sign(byte[] subject, PublicKey key, byte[]... extensions) {
    try {
      byte[] identifiers = extension(SUBJECT_KEY_ID, wrap(OCTETS, id(key)));
      byte[] signer = extension(AUTHORITY_KEY_ID, wrap(SEQUENCE, wrap(KEY_ID, id(publicKey()))));
      byte[][] all = Arrays.copyOf(extensions, extensions.length + 2);
      all[extensions.length] = identifiers;
      all[extensions.length + 1] = signer;
      byte[] body =
          wrap(
              SEQUENCE,
              hex(VERSION_3),
              wrap(INTEGER, new byte[] {1}, id(key)),
              hex(ED25519),
              issuer(),
              wrap(
                  SEQUENCE,
                  wrap(UTC_TIME, ascii(EARLIEST)),
                  wrap(GENERALIZED_TIME, ascii("99991231235959Z"))),
              subject,
              key.getEncoded(),
              wrap(CONTEXT_0 + 3, wrap(SEQUENCE, all)));
      Signature signature = Signature.getInstance("Ed25519", JdkProviders.curves());
      signature.initSign(keys.getPrivate());
      signature.update(body);
      byte[] whole = wrap(SEQUENCE, body, hex(ED25519), wrap(BITS, new byte[1], signature.sign()));
      return JdkProviders.parse(whole);
    } catch (GeneralSecurityException e) {
      throw unsupported(e);
    }
  }

  private byte[] issuer() {
    return name("Balsa " + role.label() + " authority");
  }

  private static byte[] name(String organization) {
    return wrap(
        SEQUENCE,
        wrap(SET, wrap(SEQUENCE, hex(ORGANIZATION), wrap(UTF8_STRING, ascii(organization)))));
  }

  private static byte[] host(String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    return address == null ? wrap(DNS_NAME, ascii(host)) : wrap(IP_ADDRESS, address);
  }

  private static byte[] extension(String oid, byte[] value) {
    return wrap(SEQUENCE, hex(oid), wrap(OCTETS, value));
  }

  private static byte[] id(PublicKey key) throws GeneralSecurityException {
    return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), ID_BYTES);
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static IllegalStateException unsupported(GeneralSecurityException cause) {
    return new IllegalStateException(
        "this Java runtime cannot derive certificates from a secret: " + cause.getMessage(), cause);
  }

  /** Hands a generator its private key, which for Ed25519 is any 32 bytes (RFC 8032). */
  private static final class FixedBytes extends SecureRandom {

    private static final long serialVersionUID = 1;

    private final byte[] key;

    FixedBytes(byte[] key) {
      this.key = key;
    }

    @Override
    public void nextBytes(byte[] bytes) {
      System.arraycopy(key, 0, bytes, 0, bytes.length);
    }
  }
}

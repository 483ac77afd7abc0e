package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.HostNames;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Creates self-signed certificates. The only class that uses BouncyCastle, which is an optional
 * dependency needed only for that.
 */
final class CertificateMaker {

  /**
   * etcd uses a curve of 521 bits, which clients with BoringSSL, such as our own members, reject.
   */
  private static final String CURVE = "secp256r1";

  private static final int CURVE_BITS = 256;
  private static final int SERIAL_BITS = 127;
  private static final Duration YEAR = Duration.ofDays(365);

  private CertificateMaker() {}

  static void generate(Path certificate, Path key, List<String> hosts, long years, Instant now)
      throws IOException {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec(CURVE));
      KeyPair pair = generator.generateKeyPair();
      byte[] generated =
          builder(pair, hosts, years, now)
              .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()))
              .getEncoded();
      new FileDisk().createDirectories(certificate.getParent());
      write(key, "PRIVATE KEY", withPublicKey(pair));
      write(certificate, "CERTIFICATE", generated);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("failed to generate a certificate: " + e.getMessage(), e);
    }
  }

  /**
   * Encodes the private key with the public point, which the JDK omits and other tools write. With
   * it a reader can see that key and certificate belong together; without it the reader would have
   * to sign and verify something.
   */
  private static byte[] withPublicKey(KeyPair pair) throws IOException {
    PrivateKeyInfo bare = PrivateKeyInfo.getInstance(pair.getPrivate().getEncoded());
    BigInteger secret = ECPrivateKey.getInstance(bare.parsePrivateKey()).getKey();
    ASN1BitString point =
        SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()).getPublicKeyData();
    return new PrivateKeyInfo(
            bare.getPrivateKeyAlgorithm(), new ECPrivateKey(CURVE_BITS, secret, point, null))
        .getEncoded();
  }

  private static X509v3CertificateBuilder builder(
      KeyPair pair, List<String> hosts, long years, Instant now)
      throws IOException, NoSuchAlgorithmException {
    X500Name self = new X500Name("O=etcd");
    return new X509v3CertificateBuilder(
            self,
            serial(pair.getPublic()),
            time(now),
            time(now.plus(YEAR.multipliedBy(years))),
            self,
            SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()))
        .addExtension(
            Extension.keyUsage,
            true,
            new KeyUsage(KeyUsage.keyEncipherment | KeyUsage.digitalSignature))
        .addExtension(
            Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
        .addExtension(Extension.subjectAlternativeName, false, names(hosts));
  }

  /**
   * A time as encoded in certificates: with a two-digit year until 2049, with four digits after
   * that.
   *
   * <p>With a {@link java.util.Date} the library would load the JDK's locale data for dates, which
   * takes a third of the time for the first certificate.
   */
  static Time time(Instant moment) throws IOException {
    OffsetDateTime utc = moment.atOffset(ZoneOffset.UTC);
    long date = utc.getYear() * 10_000L + utc.getMonthValue() * 100L + utc.getDayOfMonth();
    long clock = utc.getHour() * 10_000L + utc.getMinute() * 100L + utc.getSecond();
    String digits = (date * 1_000_000 + clock) + "Z";
    boolean shortYear = utc.getYear() >= 1950 && utc.getYear() < 2050;
    byte[] text = digits.substring(shortYear ? 2 : 0).getBytes(StandardCharsets.US_ASCII);
    byte[] encoded = new byte[2 + text.length];
    encoded[0] = (byte) (shortYear ? BERTags.UTC_TIME : BERTags.GENERALIZED_TIME);
    encoded[1] = (byte) text.length;
    System.arraycopy(text, 0, encoded, 2, text.length);
    return Time.getInstance(ASN1Primitive.fromByteArray(encoded));
  }

  /** The serial number, derived from the key and thus as unpredictable. */
  private static BigInteger serial(PublicKey key) throws NoSuchAlgorithmException {
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
    return new BigInteger(1, digest).shiftRight(8 * digest.length - SERIAL_BITS);
  }

  private static GeneralNames names(List<String> hosts) {
    return new GeneralNames(
        hosts.stream()
            .distinct()
            .map(
                host ->
                    new GeneralName(
                        HostNames.isLiteral(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                        host))
            .toArray(GeneralName[]::new));
  }

  /** Writes a PEM file that only its owner can read. */
  private static void write(Path path, String label, byte[] content) throws IOException {
    String text =
        "-----BEGIN "
            + label
            + "-----\n"
            + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content)
            + "\n-----END "
            + label
            + "-----\n";
    Files.deleteIfExists(path);
    if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createFile(
          path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    } else {
      Files.createFile(path);
    }
    Files.write(path, text.getBytes(StandardCharsets.US_ASCII), StandardOpenOption.WRITE);
  }
}

package dev.balsa.client.x509;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The fields of a certificate, as Go parses them. Immutable. */
public final class ParsedCertificate {

  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final Pattern TIME =
      Pattern.compile("(\\d{4})(\\d\\d)(\\d\\d)(\\d\\d)(\\d\\d)(\\d\\d)?(Z|[+-]\\d{4})");

  // Bits of the key usage.
  private static final int DIGITAL_SIGNATURE = 0x8000;
  private static final int CERTIFICATE_SIGNING = 0x0400;

  final byte[] encoded;
  final byte[] toBeSigned;

  /** The content of the AlgorithmIdentifier of the signature. */
  final byte[] algorithm;

  final byte[] signature;
  final int version;
  final DistinguishedName issuer;
  final DistinguishedName subject;
  final Instant notBefore;
  final Instant notAfter;
  final SubjectKey key;
  final Extensions extensions;
  private final BigInteger serial;

  private ParsedCertificate(byte[] encoded) throws CertificateParsingException {
    this.encoded = encoded;
    DerReader all = new DerReader(encoded);
    DerReader certificate = all.enter(DerReader.SEQUENCE);
    require(!all.hasMore(), "trailing data");
    toBeSigned = certificate.element(DerReader.SEQUENCE);
    algorithm = certificate.next(DerReader.SEQUENCE);
    signature = certificate.wholeBytes();

    DerReader fields = new DerReader(toBeSigned).enter(DerReader.SEQUENCE);
    boolean hasVersion = fields.tag() == DerReader.CONTEXT_0;
    DerReader explicit = fields.enterIfPresent(DerReader.CONTEXT_0);
    int number = hasVersion ? explicit.limit(DerReader.INTEGER) : 0;
    require(number <= 2 && !explicit.hasMore(), "invalid version");
    version = number + 1;
    serial = fields.integer(DerReader.INTEGER);
    require(serial.signum() >= 0, "negative serial number; issue the certificate again");
    require(
        Arrays.equals(algorithm, fields.next(DerReader.SEQUENCE)),
        "inner and outer signature algorithm identifiers don't match");
    issuer = DistinguishedName.read(fields);
    DerReader validity = fields.enter(DerReader.SEQUENCE);
    notBefore = time(validity);
    notAfter = time(validity);
    subject = DistinguishedName.read(fields);
    key = new SubjectKey(fields.element(DerReader.SEQUENCE));
    fields.enterIfPresent(DerReader.PRIMITIVE_0 + 1); // issuerUniqueID
    fields.enterIfPresent(DerReader.PRIMITIVE_0 + 2); // subjectUniqueID
    extensions =
        new Extensions(
            version == 3 && fields.tag() == DerReader.CONTEXT_0 + 3
                ? fields.enter(DerReader.CONTEXT_0 + 3).enter(DerReader.SEQUENCE)
                : new DerReader(new byte[0]));
  }

  /** Parses a certificate. Uses only its encoding, because the JDK may be unable to parse that. */
  public static ParsedCertificate of(X509Certificate certificate)
      throws CertificateParsingException {
    try {
      return new ParsedCertificate(certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new CertificateParsingException("x509: malformed certificate", e);
    }
  }

  /** Decodes DER into the type that TLS libraries take, even if the JDK refuses to parse it. */
  public static X509Certificate decode(byte[] encoded) throws CertificateException {
    try {
      return decodeWithJdk(encoded);
    } catch (CertificateException refusedByJdk) {
      ParsedCertificate parsed = new ParsedCertificate(encoded.clone());
      return new LenientCertificate(parsed, parsed.publicKey());
    }
  }

  private static X509Certificate decodeWithJdk(byte[] encoded) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
  }

  private static Instant time(DerReader in) throws CertificateParsingException {
    boolean shortYear = in.tag() == UTC_TIME;
    String text = DistinguishedName.ascii(in.next(shortYear ? UTC_TIME : GENERALIZED_TIME));
    String century = !shortYear ? "" : text.compareTo("50") < 0 ? "20" : "19";
    Matcher time = TIME.matcher(century + text);
    require(time.matches() && (shortYear || time.group(6) != null), "malformed time");
    int[] parts = new int[6];
    Arrays.setAll(parts, i -> time.group(i + 1) == null ? 0 : Integer.parseInt(time.group(i + 1)));
    try {
      return LocalDateTime.of(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5])
          .toInstant(ZoneOffset.of(time.group(7)));
    } catch (DateTimeException e) {
      throw new CertificateParsingException("x509: malformed time " + text);
    }
  }

  private static void require(boolean valid, String defect) throws CertificateParsingException {
    if (!valid) {
      throw new CertificateParsingException("x509: " + defect);
    }
  }

  /** Quotes text from a certificate for a message, without its control characters. */
  public static String quote(String text) {
    return '"' + text.replaceAll("\\p{Cc}", "?") + '"';
  }

  /** Returns the serial number. */
  public BigInteger serial() {
    return serial;
  }

  /** Returns the subject's last common name; empty if it has none. */
  public String commonName() {
    return subject.commonName();
  }

  /** Returns the DNS names among the alternative names. */
  public List<String> dnsNames() {
    return List.copyOf(extensions.names.dns);
  }

  /** Returns the IP addresses among the alternative names, with 4 or 16 bytes each. */
  public List<byte[]> addresses() {
    return extensions.names.ips.stream().map(byte[]::clone).toList();
  }

  /** Returns the public key, or throws an exception that names the supported keys. */
  public PublicKey publicKey() throws CertificateException {
    return key.get();
  }

  /** Returns whether the key usage is absent or has {@code digitalSignature}. Go ignores this. */
  public boolean allowsDigitalSignature() {
    return allows(DIGITAL_SIGNATURE);
  }

  /** Returns whether the JDK's TLS can receive this certificate. */
  public boolean isReadableByJdk() {
    try {
      decodeWithJdk(encoded);
      return true;
    } catch (CertificateException e) {
      return false;
    }
  }

  /** Returns whether the subject is empty, and so the issuer of all that it signs. */
  public boolean hasEmptySubject() {
    return subject.bytes().length == 2;
  }

  private boolean allows(int usage) {
    return extensions.keyUsage == 0 || (extensions.keyUsage & usage) != 0;
  }

  /** Whether it may sign certificates. Before version 3, a certificate could not say so. */
  boolean maySign() {
    return (version < 3 || extensions.isAuthority) && allows(CERTIFICATE_SIGNING);
  }

  void checkValidity(Instant now)
      throws CertificateExpiredException, CertificateNotYetValidException {
    String invalid = "x509: certificate has expired or is not yet valid: " + quote(commonName());
    if (now.isBefore(notBefore)) {
      throw new CertificateNotYetValidException(invalid + " is valid from " + notBefore);
    }
    if (now.isAfter(notAfter)) {
      throw new CertificateExpiredException(invalid + " was valid until " + notAfter);
    }
  }
}

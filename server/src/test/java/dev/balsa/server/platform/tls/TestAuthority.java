package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.client.tls.HostNames;
import dev.balsa.server.state.auth.TestPem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/** A certificate authority for tests, which writes files in the usual formats. */
@SuppressWarnings("JavaUtilDate") // the library only accepts Date
public final class TestAuthority {

  /** The format of a key file. */
  public enum Form {
    PKCS8,
    /** PKCS #1 for RSA, SEC 1 for EC. */
    OLD
  }

  /**
   * The content of a certificate.
   *
   * @param names IP addresses and host names
   * @param days the days for which it is valid; negative if it has expired
   */
  public record Wish(String commonName, List<String> names, KeyKind kind, int days, Form form) {

    public static Wish of(String commonName, String... names) {
      return new Wish(commonName, List.of(names), KeyKind.P256, 30, Form.PKCS8);
    }

    public Wish rsa() {
      return with(KeyKind.RSA);
    }

    public Wish with(KeyKind other) {
      return new Wish(commonName, names, other, days, form);
    }

    public Wish expired() {
      return new Wish(commonName, names, kind, -1, form);
    }

    public Wish inOldForm() {
      return new Wish(commonName, names, kind, days, Form.OLD);
    }
  }

  private final Path directory;
  private final X500Name name;
  private final KeyKind kind;
  private final KeyPair keys;
  private long lastSerial = 100;

  private TestAuthority(Path directory, String name, KeyKind kind) throws Exception {
    this.directory = directory;
    this.name = new X500Name("CN=" + name);
    this.kind = kind;
    this.keys = kind.make();
    byte[] made =
        builder(this.name, keys, Instant.now().plus(Duration.ofDays(30)))
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
            .build(signer())
            .getEncoded();
    write(certificate(), "CERTIFICATE", made);
  }

  /** Creates an authority, and writes its certificate to the directory. */
  public static TestAuthority in(Path directory, String name) {
    return in(directory, name, KeyKind.P256);
  }

  /** The same with a key of the given type. */
  public static TestAuthority in(Path directory, String name, KeyKind kind) {
    try {
      Files.createDirectories(directory);
      return new TestAuthority(directory, name, kind);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** The authority's own certificate. */
  public Path certificate() {
    return directory.resolve("ca.pem");
  }

  /** Signs a certificate and writes it and its key; replaces existing files. */
  public TlsConfig.KeyFiles issue(String file, Wish wish) {
    return issue(file, wish, Instant.now().plus(Duration.ofDays(wish.days())));
  }

  /** The same for a certificate that expires at the given time. */
  public TlsConfig.KeyFiles issue(String file, Wish wish, Instant until) {
    return issue(file, wish, until, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
  }

  /** The same for a certificate that is not valid for a server. */
  public TlsConfig.KeyFiles issueForClient(String file, Wish wish) {
    Instant until = Instant.now().plus(Duration.ofDays(wish.days()));
    return issue(file, wish, until, KeyPurposeId.id_kp_clientAuth);
  }

  private TlsConfig.KeyFiles issue(String file, Wish wish, Instant until, KeyPurposeId... usages) {
    try {
      KeyPair pair = wish.kind().make();
      byte[] made =
          builder(new X500Name("O=balsa,CN=" + wish.commonName()), pair, until)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(usages))
              .addExtension(Extension.subjectAlternativeName, false, names(wish.names()))
              .build(signer())
              .getEncoded();
      TlsConfig.KeyFiles files =
          new TlsConfig.KeyFiles(
              directory.resolve(file + ".pem"), directory.resolve(file + ".key"));
      if (wish.form() == Form.OLD) {
        write(files.key(), TestPem.oldForm(pair));
      } else {
        write(files.key(), "PRIVATE KEY", pair.getPrivate().getEncoded());
      }
      write(files.certificate(), "CERTIFICATE", made);
      return files;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** The serial number of the certificate that was signed last. */
  public long lastSerial() {
    return lastSerial;
  }

  /** Writes the certificate revocation list. */
  public Path revoke(long... serials) {
    try {
      X509v2CRLBuilder builder = new X509v2CRLBuilder(name, new Date());
      for (long serial : serials) {
        builder.addCRLEntry(BigInteger.valueOf(serial), new Date(), 0);
      }
      Path file = directory.resolve("revoked.crl");
      write(file, "X509 CRL", builder.build(signer()).getEncoded());
      return file;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * TLS settings for connections to servers and from clients.
   *
   * @param authorities the authorities that must have signed all certificates; null for the JVM's
   *     trust store, and clients then need no certificate
   */
  public static TlsConfig config(TlsConfig.KeyFiles own, Path authorities) {
    return new TlsConfig(
        "peer",
        own,
        own,
        authorities,
        false,
        null,
        List.of(),
        List.of(),
        false,
        ContextRecipe.ALL_VERSIONS,
        List.of(),
        false);
  }

  private ContentSigner signer() throws OperatorCreationException {
    return new JcaContentSignerBuilder(kind.signature()).build(keys.getPrivate());
  }

  private X509v3CertificateBuilder builder(X500Name subject, KeyPair pair, Instant until) {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
        name,
        BigInteger.valueOf(++lastSerial),
        Date.from(now.minus(Duration.ofDays(10))),
        Date.from(until),
        subject,
        pair.getPublic());
  }

  private static GeneralNames names(List<String> hosts) {
    return new GeneralNames(
        hosts.stream()
            .map(
                host ->
                    new GeneralName(
                        HostNames.isLiteral(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                        host))
            .toArray(GeneralName[]::new));
  }

  private static void write(Path path, String label, byte[] content) throws IOException {
    write(path, TestPem.write(new PemObject(label, content)));
  }

  /**
   * Writes a temporary file and renames it, as tools do, so that the server never reads an
   * incomplete file.
   */
  private static void write(Path path, byte[] text) throws IOException {
    Path fresh = Files.createTempFile(path.getParent(), "fresh", ".tmp");
    Files.write(fresh, text);
    Files.move(fresh, path, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
  }
}

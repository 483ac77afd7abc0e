package dev.balsa.client.pem;

import dev.balsa.client.x509.DerReader;
import dev.balsa.client.x509.ParsedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A PEM file with certificates, keys or revocation lists. Error messages contain the path, never a
 * key.
 */
public final class PemFile {

  private final Path path;
  private final AtomicReference<String> reported = new AtomicReference<>("");

  /** Does not read the file yet. */
  public PemFile(Path path) {
    this.path = path;
  }

  /** Reads all certificates in order; there is at least one. */
  public List<X509Certificate> certificates() throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    try {
      for (PemBlock block : blocks()) {
        if (isCertificate(block)) {
          found.add(ParsedCertificate.decode(block.content()));
        }
      }
    } catch (GeneralSecurityException e) {
      throw unreadable("certificate", e);
    }
    if (found.isEmpty()) {
      throw new IOException("no certificate found in " + path);
    }
    return List.copyOf(found);
  }

  /** Reads the first private key. */
  public PrivateKey privateKey() throws IOException {
    for (PemBlock block : blocks()) {
      if (PrivateKeys.isOne(block)) {
        try {
          return PrivateKeys.read(block);
        } catch (GeneralSecurityException e) {
          throw unreadable("key", e);
        }
      }
    }
    throw new IOException("no unencrypted private key found in " + path);
  }

  /** Reads all certificate revocation lists, which may also be in DER; there is at least one. */
  public List<X509CRL> revocationLists() throws IOException {
    try {
      return RevocationLists.parse(bytes());
    } catch (GeneralSecurityException e) {
      throw unreadable("certificate revocation list", e);
    }
  }

  /**
   * Logs a warning if {@link #certificates} and {@link #privateKey} skip anything but comments,
   * unless this instance has just logged the same. It is no error, because etcd uses such files.
   */
  public void warnOfSkippedParts() throws IOException {
    String skipped = skippedPart(PemText.of(bytes()));
    if (!reported.getAndSet(skipped).equals(skipped) && !skipped.isEmpty()) {
      System.getLogger(PemFile.class.getName())
          .log(System.Logger.Level.WARNING, "skipped a part of " + path + ": " + skipped);
    }
  }

  private static String skippedPart(PemText text) {
    if (text.hasStrayData()) {
      return "it is damaged, or not PEM in the encoding of the rest";
    }
    for (PemBlock block : text.blocks()) {
      if (!isCertificateOrKey(block)) {
        return "a block with the label " + block.label() + " has no effect there";
      } else if ((isCertificate(block) || PrivateKeys.isOne(block)) && !isOneValue(block)) {
        return "a block with the label " + block.label() + " does not hold exactly one value";
      }
    }
    boolean twoKeys = text.blocks().stream().filter(PrivateKeys::isOne).count() > 1;
    return twoKeys ? "only the first private key is used" : "";
  }

  private static boolean isOneValue(PemBlock block) {
    DerReader content = new DerReader(block.content());
    try {
      content.next(DerReader.SEQUENCE);
      return !content.hasMore();
    } catch (CertificateParsingException damaged) {
      return false;
    }
  }

  private static boolean isCertificate(PemBlock block) {
    return block.label().equals("CERTIFICATE") || block.label().equals("X509 CERTIFICATE");
  }

  /** One file may serve several flags, and tools write the parameters of a key next to it. */
  static boolean isCertificateOrKey(PemBlock block) {
    return isCertificate(block)
        || block.label().endsWith(" KEY")
        || block.label().endsWith(" PARAMETERS");
  }

  private List<PemBlock> blocks() throws IOException {
    try {
      return PemBlock.of(bytes());
    } catch (IllegalArgumentException e) {
      throw unreadable("text", e);
    }
  }

  private byte[] bytes() throws IOException {
    try {
      return Files.readAllBytes(path);
    } catch (IOException e) {
      throw new IOException("open " + FileErrors.say(path, e), e);
    }
  }

  private IOException unreadable(String what, Exception e) {
    return new IOException("cannot read the " + what + " in " + path + ": " + e.getMessage(), e);
  }
}

package dev.balsa.client.pem;

import dev.balsa.client.x509.ParsedCertificate;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A PEM file with certificates, keys or revocation lists. Error messages contain the path, never a
 * key.
 */
public final class PemFile {

  private final Path path;

  /** Does not read the file yet. */
  public PemFile(Path path) {
    this.path = path;
  }

  /** Reads all certificates in order; there is at least one. */
  public List<X509Certificate> certificates() throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    try {
      for (PemBlock block : blocks()) {
        if (block.label().equals("CERTIFICATE") || block.label().equals("X509 CERTIFICATE")) {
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

  /** Reads the serial numbers of all {@link #revocationLists}, whatever their issuers. */
  public Set<BigInteger> revoked() throws IOException {
    return revocationLists().readable().stream()
        .map(X509CRL::getRevokedCertificates)
        .filter(Objects::nonNull)
        .flatMap(Set::stream)
        .map(X509CRLEntry::getSerialNumber)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Reads all certificate revocation lists, which may also be in DER; there is at least one. */
  public RevocationLists revocationLists() throws IOException {
    try {
      return RevocationLists.parse(bytes());
    } catch (GeneralSecurityException e) {
      throw unreadable("certificate revocation list", e);
    }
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

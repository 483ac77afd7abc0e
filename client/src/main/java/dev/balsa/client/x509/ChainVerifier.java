package dev.balsa.client.x509;

import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds a valid path from a certificate to a trusted one, as Go's {@code Certificate.Verify} does.
 * Any certificate can be trusted: a root, an intermediate, or the leaf itself. Thread-safe.
 */
public final class ChainVerifier {

  /** The extended key usage that a path must allow. */
  public enum Purpose {
    SERVER("1.3.6.1.5.5.7.3.1", "serverAuth"),
    CLIENT("1.3.6.1.5.5.7.3.2", "clientAuth");

    private final String oid;
    private final String usage;

    Purpose(String oid, String usage) {
      this.oid = oid;
      this.usage = usage;
    }
  }

  private static final String ANY_PURPOSE = "2.5.29.37.0";

  /** Bounds the work that the sender of a chain can cause. */
  private static final int MAX_CANDIDATES = 100;

  private static final int MAX_REMEMBERED_SIGNATURES = 1_000;

  /** A certificate and the key that has signed it. */
  private record Link(ByteBuffer certificate, ByteBuffer key) {
    Link(ParsedCertificate child, ParsedCertificate parent) {
      this(ByteBuffer.wrap(child.encoded), ByteBuffer.wrap(parent.key.encoded));
    }
  }

  private final List<ParsedCertificate> trusted = new ArrayList<>();

  /** Why a trusted certificate was left out; empty if none was. */
  private final String ignored;

  /** The signatures of accepted paths: verifying one costs as much as the rest of a handshake. */
  private final Set<Link> verified = ConcurrentHashMap.newKeySet();

  /**
   * Trusts these certificates. Unusable ones are left out, because bundles often have some.
   *
   * @throws CertificateException if all are unusable
   */
  public ChainVerifier(List<X509Certificate> authorities) throws CertificateException {
    CertificateException unusable = null;
    for (X509Certificate authority : authorities) {
      try {
        ParsedCertificate parsed = ParsedCertificate.of(authority);
        parsed.publicKey();
        trusted.add(parsed);
      } catch (CertificateException e) {
        unusable = e;
      }
    }
    if (unusable != null && trusted.isEmpty()) {
      throw unusable;
    }
    ignored = unusable == null ? "" : "ignoring a trusted certificate: " + unusable.getMessage();
  }

  /**
   * Verifies the certificates that a peer has sent: its own, then others in any order. Does not
   * check host names.
   */
  public void verify(X509Certificate[] chain, Purpose purpose, Instant now)
      throws CertificateException {
    if (chain == null || chain.length == 0) {
      throw new CertificateParsingException("x509: no certificate");
    }
    List<ParsedCertificate> sent = new ArrayList<>();
    for (X509Certificate each : chain) {
      sent.add(ParsedCertificate.of(each));
    }
    new Search(sent, purpose, now).run();
  }

  /** A depth-first search through the possible issuers. */
  private final class Search {
    private final List<ParsedCertificate> sent;
    private final Purpose purpose;
    private final Instant now;

    /** Begins with the leaf. */
    private final List<ParsedCertificate> path = new ArrayList<>();

    private int candidates;

    /** The most specific reason so far why a candidate was rejected. */
    private CertificateException failure = new UnknownAuthorityException(ignored);

    private Search(List<ParsedCertificate> sent, Purpose purpose, Instant now) {
      this.sent = sent;
      this.purpose = purpose;
      this.now = now;
    }

    private void run() throws CertificateException {
      ParsedCertificate leaf = sent.get(0);
      leaf.publicKey();
      checkAlone(leaf);
      path.add(leaf);
      if (trusted.stream().anyMatch(each -> Arrays.equals(each.encoded, leaf.encoded))) {
        checkPath();
      } else if (!extend()) {
        throw failure;
      }
      if (verified.size() >= MAX_REMEMBERED_SIGNATURES) {
        verified.clear();
      }
      for (int i = 1; i < path.size(); i++) {
        verified.add(new Link(path.get(i - 1), path.get(i)));
      }
    }

    /** Completes the path; false, and the path is unchanged, if that is impossible. */
    private boolean extend() {
      return extendBy(trusted, true) || extendBy(sent.subList(1, sent.size()), false);
    }

    private boolean extendBy(List<ParsedCertificate> parents, boolean areTrusted) {
      ParsedCertificate child = path.get(path.size() - 1);
      for (ParsedCertificate parent : parents) {
        if (parent.subject.equals(child.issuer)
            && ++candidates <= MAX_CANDIDATES
            && !isInPath(parent)
            && hasSigned(parent, child)) {
          path.add(parent);
          if (isComplete(parent, areTrusted)) {
            return true;
          }
          path.remove(path.size() - 1);
        }
      }
      return false;
    }

    private boolean isInPath(ParsedCertificate candidate) {
      return path.stream()
          .anyMatch(
              each ->
                  each.subject.equals(candidate.subject)
                      && Arrays.equals(each.key.encoded, candidate.key.encoded)
                      && Arrays.equals(
                          each.extensions.encodedNames, candidate.extensions.encodedNames));
    }

    private boolean hasSigned(ParsedCertificate parent, ParsedCertificate child) {
      try {
        if (!parent.maySign()) {
          throw notAnAuthority(parent);
        }
        if (!verified.contains(new Link(child, parent))) {
          parent.key.verify(child);
        }
        return true;
      } catch (CertificateException e) {
        if (failure instanceof UnknownAuthorityException) {
          failure = new UnknownAuthorityException("possibly because of " + e.getMessage());
        }
        return false;
      }
    }

    /** Checks the last certificate of the path, and continues the search from it. */
    private boolean isComplete(ParsedCertificate last, boolean isTrusted) {
      try {
        checkAlone(last);
        if (!isTrusted && !last.extensions.isAuthority) {
          throw notAnAuthority(last);
        }
        if (path.size() - 2 > last.extensions.maxPathLength) {
          throw new CertificateException("x509: too many intermediates for path length constraint");
        }
        if (!isTrusted) {
          return extend();
        }
        checkPath();
        return true;
      } catch (CertificateException e) {
        failure = e;
        return false;
      }
    }

    private void checkAlone(ParsedCertificate certificate) throws CertificateException {
      if (certificate.extensions.unhandled != null) {
        throw new CertificateException(
            "x509: unhandled critical extension " + certificate.extensions.unhandled);
      }
      certificate.checkValidity(now);
    }

    /** Applies the rules by which certificates restrict all those below them. */
    private void checkPath() throws CertificateException {
      for (int i = 0; i < path.size(); i++) {
        Extensions extensions = path.get(i).extensions;
        Set<String> usages = extensions.extendedKeyUsage;
        if (!usages.isEmpty() && !usages.contains(purpose.oid) && !usages.contains(ANY_PURPOSE)) {
          throw new CertificateException(
              "x509: certificate specifies an incompatible key usage: the extendedKeyUsage of "
                  + ParsedCertificate.quote(path.get(i).commonName())
                  + " lacks "
                  + purpose.usage);
        }
        if (extensions.nameConstraints != null) {
          for (ParsedCertificate below : path.subList(0, i)) {
            extensions.nameConstraints.check(below.extensions.names);
          }
        }
      }
      if (!Policies.areValid(path)) {
        throw new CertificateException("x509: no valid chains built: invalid policies");
      }
    }
  }

  private static CertificateException notAnAuthority(ParsedCertificate certificate) {
    return new CertificateException(
        "x509: certificate is not authorized to sign other certificates: "
            + ParsedCertificate.quote(certificate.commonName())
            + " needs basicConstraints=CA:TRUE, and keyCertSign if it has a keyUsage");
  }
}

package dev.balsa.client.x509;

import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.math.BigInteger;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * The alternative names that an authority may issue certificates for (RFC 5280, section 4.2.1.10).
 * As in Go, subjects are not constrained.
 */
record NameConstraints(GeneralNames permitted, GeneralNames excluded) {

  static NameConstraints read(DerReader value) throws CertificateParsingException {
    DerReader both = value.enter(DerReader.SEQUENCE);
    DerReader permitted = both.enterIfPresent(DerReader.CONTEXT_0);
    DerReader excluded = both.enterIfPresent(DerReader.CONTEXT_0 + 1);
    boolean wellFormed =
        !value.hasMore() && !both.hasMore() && (permitted.hasMore() || excluded.hasMore());
    NameConstraints read =
        new NameConstraints(GeneralNames.subtrees(permitted), GeneralNames.subtrees(excluded));
    if (!wellFormed || !isValid(read.permitted) || !isValid(read.excluded)) {
      throw new CertificateParsingException("x509: invalid NameConstraints extension");
    }
    return read;
  }

  private static boolean isValid(GeneralNames subtrees) {
    return subtrees.dns.stream().allMatch(NameConstraints::isSubtree)
        && subtrees.uris.stream().allMatch(host -> isSubtree(host) && !isAddress(host))
        && subtrees.emails.stream().allMatch(e -> e.contains("@") ? isMailbox(e) : isSubtree(e))
        && subtrees.ips.stream().allMatch(NameConstraints::hasPrefixMask);
  }

  private static boolean isSubtree(String domain) {
    return !domain.equals(".")
        && GeneralNames.isDomain(domain.startsWith(".") ? domain.substring(1) : domain);
  }

  private static boolean isAddress(String host) {
    return host.startsWith("[") || NetUtil.createByteArrayFromIpAddressString(host) != null;
  }

  /** Quoted and escaped forms are refused: they could spell an excluded mailbox differently. */
  private static boolean isMailbox(String email) {
    int at = email.indexOf('@');
    return at > 0
        && at == email.lastIndexOf('@')
        && email.chars().noneMatch(c -> "\"\\(),:;<>[]".indexOf(c) >= 0)
        && GeneralNames.isDomain(email.substring(0, at))
        && GeneralNames.isDomain(email.substring(at + 1));
  }

  private static boolean hasPrefixMask(byte[] range) {
    int half = range.length / 2;
    BigInteger mask = new BigInteger(1, Arrays.copyOfRange(range, half, range.length));
    return mask.signum() == 0 || mask.getLowestSetBit() + mask.bitCount() == half * Byte.SIZE;
  }

  /** Whether there are constraints on other types of names, which are not enforced. */
  boolean hasOthers() {
    return permitted.hasOthers || excluded.hasOthers;
  }

  /** Checks the alternative names of a certificate below the authority. */
  void check(GeneralNames names) throws CertificateException {
    for (byte[] ip : names.ips) {
      Predicate<byte[]> contains = range -> contains(range, ip);
      require(
          permits(permitted.ips, contains) && excluded.ips.stream().noneMatch(contains),
          NetUtil.bytesToIpAddress(ip));
    }
    for (String name : names.dns) {
      require(allows(permitted.dns, excluded.dns, name), name);
    }
    for (String uri : names.uris) {
      String host = GeneralNames.hostOf(uri);
      require(
          !host.isEmpty() && !isAddress(host) && allows(permitted.uris, excluded.uris, host), uri);
    }
    for (String email : names.emails) {
      Predicate<String> contains = subtree -> containsMailbox(subtree, email);
      require(
          isMailbox(email)
              && permits(permitted.emails, contains)
              && excluded.emails.stream().noneMatch(contains),
          email);
    }
  }

  private static <T> boolean permits(List<T> subtrees, Predicate<T> contains) {
    return subtrees.isEmpty() || subtrees.stream().anyMatch(contains);
  }

  private static boolean allows(List<String> permitted, List<String> excluded, String name) {
    return GeneralNames.isDomain(name)
        && permits(permitted, subtree -> contains(subtree, name))
        && excluded.stream().noneMatch(tree -> contains(tree, name) || overlaps(tree, name));
  }

  private static boolean contains(String subtree, String name) {
    int start = name.length() - subtree.length();
    return subtree.isEmpty()
        || (name.regionMatches(true, start, subtree, 0, subtree.length())
            && (start == 0 || subtree.startsWith(".") || name.charAt(start - 1) == '.'));
  }

  private static boolean contains(byte[] range, byte[] ip) {
    boolean inside = range.length == 2 * ip.length;
    for (int i = 0; inside && i < ip.length; i++) {
      inside = ((range[i] ^ ip[i]) & range[ip.length + i]) == 0;
    }
    return inside;
  }

  /** Whether a name is a wildcard that would match the top of a subtree. */
  private static boolean overlaps(String subtree, String name) {
    return name.startsWith("*")
        && name.contains(".")
        && subtree.contains(".")
        && name.substring(name.indexOf('.'))
            .equalsIgnoreCase(subtree.substring(subtree.indexOf('.')));
  }

  private static boolean containsMailbox(String subtree, String email) {
    int domain = email.indexOf('@') + 1;
    return subtree.contains("@")
        ? subtree.equalsIgnoreCase(email) && subtree.startsWith(email.substring(0, domain))
        : contains(subtree, email.substring(domain));
  }

  private static void require(boolean allowed, String name) throws CertificateException {
    if (!allowed) {
      throw new CertificateException(
          "x509: a root or intermediate certificate is not authorized to sign for this name: "
              + ParsedCertificate.quote(name));
    }
  }
}

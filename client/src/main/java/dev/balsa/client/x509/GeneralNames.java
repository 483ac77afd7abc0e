package dev.balsa.client.x509;

import java.security.cert.CertificateParsingException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Alternative names, or the subtrees of name constraints, by type. Not modified after parsing. */
final class GeneralNames {

  private static final int EMAIL = DerReader.PRIMITIVE_0 + 1;
  private static final int DNS = DerReader.PRIMITIVE_0 + 2;
  private static final int URI = DerReader.PRIMITIVE_0 + 6;
  private static final int IP = DerReader.PRIMITIVE_0 + 7;

  /** The host of a URI, without user and port. */
  private static final Pattern URI_HOST =
      Pattern.compile("(?:[A-Za-z][A-Za-z0-9+.-]*+:)?//(?:[^/?#]*@)?(\\[[^/?#]*+|[^/?#:]*+)");

  final List<String> dns = new ArrayList<>();
  final List<String> emails = new ArrayList<>();
  final List<String> uris = new ArrayList<>();

  /** Addresses; in constraints, each is followed by its mask. */
  final List<byte[]> ips = new ArrayList<>();

  /** Whether there are names of other types, which are ignored. */
  boolean hasOthers;

  static GeneralNames alternatives(DerReader names) throws CertificateParsingException {
    GeneralNames found = new GeneralNames();
    while (names.hasMore()) {
      found.read(names, 1);
    }
    for (String uri : found.uris) {
      if (!isDomain(hostOf(uri)) || uri.chars().anyMatch(Character::isISOControl)) {
        throw new CertificateParsingException(
            "x509: cannot parse URI " + ParsedCertificate.quote(uri));
      }
    }
    return found;
  }

  static GeneralNames subtrees(DerReader subtrees) throws CertificateParsingException {
    GeneralNames found = new GeneralNames();
    while (subtrees.hasMore()) {
      found.read(subtrees.enter(DerReader.SEQUENCE), 2);
    }
    return found;
  }

  private void read(DerReader in, int addressesPerIp) throws CertificateParsingException {
    int tag = in.tag();
    byte[] value = in.next();
    switch (tag) {
      case DNS -> dns.add(DistinguishedName.ascii(value));
      case EMAIL -> emails.add(DistinguishedName.ascii(value));
      case URI -> uris.add(DistinguishedName.ascii(value));
      case IP -> {
        if (value.length != 4 * addressesPerIp && value.length != 16 * addressesPerIp) {
          throw new CertificateParsingException(
              "x509: cannot parse IP address of length " + value.length);
        }
        ips.add(value);
      }
      default -> hasOthers = true;
    }
  }

  /** The number of names of the four known types. */
  int size() {
    return dns.size() + emails.size() + uris.size() + ips.size();
  }

  /** Returns the host of a URI; empty if it has none. */
  static String hostOf(String uri) {
    Matcher host = URI_HOST.matcher(uri);
    return host.lookingAt() ? host.group(1) : "";
  }

  /** Whether a name is empty, or consists of labels of visible characters. */
  static boolean isDomain(String name) {
    return !name.startsWith(".")
        && !name.endsWith(".")
        && !name.contains("..")
        && name.chars().allMatch(c -> c > ' ' && c <= '~');
  }
}

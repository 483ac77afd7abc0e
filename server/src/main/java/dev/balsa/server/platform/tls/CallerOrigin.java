package dev.balsa.server.platform.tls;

import dev.balsa.client.dns.FreshDns;
import dev.balsa.client.tls.HostNames;
import dev.balsa.server.platform.dns.ReverseNames;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;

/**
 * Checks whether a caller's certificate is valid for the address that it connects from. Uses DNS,
 * so it may block for long.
 */
final class CallerOrigin {

  private CallerOrigin() {}

  /**
   * Applies etcd's rule: a certificate without names is valid everywhere; one with IP addresses is
   * valid for these; one with DNS names is valid for the addresses that they resolve to, and for
   * addresses that have one of them among their reverse names.
   *
   * @return the error; null if the certificate is valid
   */
  static String validationError(X509Certificate certificate, InetAddress from) {
    try {
      List<String> addresses = HostNames.addresses(certificate);
      List<String> names = HostNames.dnsNames(certificate);
      String host = from.getHostAddress();
      if (addresses.isEmpty() && names.isEmpty()) {
        return null;
      }
      if (!addresses.isEmpty() && HostNames.matches(certificate, host)) {
        return null;
      }
      if (names.isEmpty()) {
        return "x509: certificate is valid for " + String.join(", ", addresses) + ", not " + host;
      }
      return leadTo(names, from)
          ? null
          : "tls: \"" + host + "\" does not match any of DNSNames " + quoted(names);
    } catch (CertificateParsingException e) {
      return "failed to read the certificate's subject alternative names: " + e.getMessage();
    }
  }

  /** The JVM's own lookups come first, because they are the cheapest that usually match. */
  private static boolean leadTo(List<String> names, InetAddress from) {
    String first = from.getCanonicalHostName().toLowerCase(Locale.ROOT);
    return matches(names, first)
        || names.stream().anyMatch(name -> !name.startsWith("*.") && resolves(name, from))
        || ReverseNames.ofSystem().anyMatch(from, own -> matches(names, own));
  }

  private static boolean matches(List<String> names, String own) {
    return names.stream()
        .map(name -> name.toLowerCase(Locale.ROOT))
        .anyMatch(
            name -> name.startsWith("*.") ? own.endsWith(name.substring(1)) : own.equals(name));
  }

  private static boolean resolves(String name, InetAddress from) {
    try {
      return List.of(new FreshDns().addresses(name)).contains(from);
    } catch (UnknownHostException e) {
      return false; // an unknown name does not resolve to the caller
    }
  }

  private static String quoted(List<String> names) {
    return "[\"" + String.join("\" \"", names) + "\"]";
  }
}

package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.HostNames;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Checks whether a caller's certificate is valid for the address that it connects from. Uses DNS,
 * so it may block for long.
 */
final class CallerOrigin {

  private CallerOrigin() {}

  /**
   * Applies etcd's rule: a certificate without names is valid everywhere; one with IP addresses is
   * valid for these; one with DNS names is valid for the addresses that they resolve to, and for
   * addresses whose reverse lookup gives one of them.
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

  private static boolean leadTo(List<String> names, InetAddress from) {
    String own = from.getCanonicalHostName();
    for (String name : names) {
      boolean wild = name.startsWith("*.");
      if (wild ? own.endsWith(name.substring(1)) : own.equals(name) || resolves(name, from)) {
        return true;
      }
    }
    return false;
  }

  private static boolean resolves(String name, InetAddress from) {
    try {
      return List.of(InetAddress.getAllByName(name)).contains(from);
    } catch (UnknownHostException e) {
      return false; // an unknown name does not resolve to the caller
    }
  }

  private static String quoted(List<String> names) {
    return "[\"" + String.join("\" \"", names) + "\"]";
  }
}

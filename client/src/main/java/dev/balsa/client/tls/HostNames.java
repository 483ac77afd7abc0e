package dev.balsa.client.tls;

import dev.balsa.client.x509.ParsedCertificate;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Reads and matches the alternative names in a certificate, as Go does: the common name never
 * counts, and names may have an underscore, like those of Docker Compose ({@code shop_etcd_1}).
 */
public final class HostNames {

  private static final Pattern LITERAL = Pattern.compile("[0-9.]+|[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*");
  private static final Pattern NAME = Pattern.compile("\\w[\\w-]*+(?:\\.\\w[\\w-]*+)*+");

  private HostNames() {}

  /** Returns whether a host is an IP address, not a name. */
  public static boolean isLiteral(String host) {
    return LITERAL.matcher(host).matches();
  }

  /** Returns the DNS names. */
  public static List<String> dnsNames(X509Certificate certificate)
      throws CertificateParsingException {
    return ParsedCertificate.of(certificate).dnsNames();
  }

  /** Returns the IP addresses. */
  public static List<String> addresses(X509Certificate certificate)
      throws CertificateParsingException {
    return ParsedCertificate.of(certificate).addresses().stream().map(HostNames::text).toList();
  }

  /** The same text for all forms of an address, including IPv4 mapped to IPv6. */
  private static String text(byte[] address) {
    try {
      return InetAddress.getByAddress(address).getHostAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("an address of " + address.length + " bytes", e);
    }
  }

  /** Returns whether the certificate is valid for a host, which is a name or an IP address. */
  public static boolean matches(X509Certificate certificate, String host)
      throws CertificateParsingException {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    return address != null
        ? addresses(certificate).contains(text(address))
        : dnsNames(certificate).stream().anyMatch(name -> matches(name, host));
  }

  /** Throws an exception that lists the certificate's names unless it is valid for the host. */
  static void check(X509Certificate certificate, String host) throws CertificateException {
    if (matches(certificate, host)) {
      return;
    }
    boolean isAddress = NetUtil.createByteArrayFromIpAddressString(host) != null;
    List<String> names = isAddress ? addresses(certificate) : dnsNames(certificate);
    throw new CertificateException(
        "x509: certificate is valid for "
            + (names.isEmpty()
                ? "no " + (isAddress ? "IP address" : "DNS name")
                : ParsedCertificate.quote(String.join(", ", names)))
            + ", not "
            + host
            + "; add it to the subjectAltName");
  }

  /** A wildcard matches exactly the first label (RFC 9525). */
  private static boolean matches(String pattern, String host) {
    String want = pattern.toLowerCase(Locale.ROOT);
    String have = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    boolean wildcard = want.startsWith("*.");
    if (!NAME.matcher(have).matches()
        || !NAME.matcher(want.substring(wildcard ? 2 : 0)).matches()) {
      return !have.isEmpty() && want.equals(host.toLowerCase(Locale.ROOT));
    }
    int dot = have.indexOf('.');
    return wildcard
        ? dot > 0 && want.substring(1).equalsIgnoreCase(have.substring(dot))
        : want.equalsIgnoreCase(have);
  }
}

package dev.balsa.server.storage.s3;

import dev.balsa.client.dns.HostPort;
import dev.balsa.server.config.UrlList;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;

/**
 * A proxy that the variables {@code HTTP_PROXY}, {@code HTTPS_PROXY} and {@code NO_PROXY} choose.
 */
final class HttpProxy {

  /** The JDK reads it once; by default it sends no password to open a tunnel. */
  static final String DISABLED_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";

  private final HostPort address;

  /** The user, a colon and the password; null for none. */
  private final String login;

  private HttpProxy(HostPort address, String login) {
    this.address = address;
    this.login = login;
  }

  /**
   * The proxy for a URL; empty if there is none, or if the JVM's own properties decide.
   *
   * @throws IllegalArgumentException if the variable is invalid
   */
  static Optional<HttpProxy> of(URI target, AwsSettings settings) {
    String scheme = target.getScheme().toLowerCase(Locale.ROOT);
    String variable = scheme.toUpperCase(Locale.ROOT) + "_PROXY";
    if (System.getProperty(scheme + ".proxyHost") != null
        || isExempt(target, settings.variable("no_proxy", "NO_PROXY").orElse(""))) {
      return Optional.empty();
    }
    return settings.variable(scheme + "_proxy", variable).map(text -> parse(variable, text));
  }

  private static HttpProxy parse(String variable, String text) {
    // The message leaves the value out, which may have a password.
    String invalid = variable + " must be a URL such as http://proxy.example.com:3128";
    String rest = text.replaceFirst("(?i)^http://", "");
    int at = rest.lastIndexOf('@');
    HostPort address;
    try {
      address = HostPort.of(new URI("http://" + rest.substring(at + 1)));
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(invalid, e);
    }
    if (rest.contains("://") || address.host() == null) {
      throw new IllegalArgumentException(invalid);
    }
    // A percent sign that starts no escape, and a plus, stand for themselves.
    String login =
        rest.substring(0, Math.max(0, at))
            .replaceAll("%(?!\\p{XDigit}{2})", "%25")
            .replace("+", "%2B");
    return new HttpProxy(
        new HostPort(address.host(), address.port() < 0 ? 80 : address.port()),
        at < 0 ? null : URLDecoder.decode(login, StandardCharsets.UTF_8));
  }

  /** An entry is a domain with its subdomains, an address or a network; a port is optional. */
  private static boolean isExempt(URI target, String entries) {
    String host = String.valueOf(UrlList.hostOf(target)).toLowerCase(Locale.ROOT);
    int given = HostPort.of(target).port();
    int port = given >= 0 ? given : UrlList.isSecure(target) ? 443 : 80;
    for (String entry : entries.toLowerCase(Locale.ROOT).split("[,\\s]+", -1)) {
      String name = entry.replaceFirst(":" + port + "$", "").replaceAll("^\\*?\\.|[\\[\\]]", "");
      if (name.equals("*")
          || host.equals(name)
          || isIn(name, host)
          || (!name.isEmpty() && host.endsWith("." + name))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isIn(String network, String host) {
    String[] parts = network.split("/", -1);
    byte[] first = NetUtil.createByteArrayFromIpAddressString(parts[0]);
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (parts.length != 2
        || !parts[1].matches("[0-9]{1,3}")
        || first == null
        || address == null
        || first.length != address.length) {
      return false;
    }
    int hostBits = 8 * address.length - Integer.parseInt(parts[1]);
    return new BigInteger(1, first).xor(new BigInteger(1, address)).bitLength() <= hostBits;
  }

  HttpURLConnection open(URI target) throws IOException {
    if (login != null && System.getProperty(DISABLED_SCHEMES) == null) {
      System.setProperty(DISABLED_SCHEMES, "");
    }
    Proxy proxy =
        new Proxy(
            Proxy.Type.HTTP, InetSocketAddress.createUnresolved(address.host(), address.port()));
    HttpURLConnection connection = (HttpURLConnection) target.toURL().openConnection(proxy);
    if (login != null && UrlList.isSecure(target)) {
      connection.setAuthenticator(new ProxyLogin(login.split(":", 2)));
    } else if (login != null) { // a streamed body cannot be sent again after a challenge
      connection.setRequestProperty(
          "Proxy-Authorization",
          "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
    }
    return connection;
  }

  /** The address, without the password. */
  @Override
  public String toString() {
    return address.toString();
  }

  /** Answers the proxy's challenge, and no other. */
  private static final class ProxyLogin extends Authenticator {
    private final PasswordAuthentication login;

    ProxyLogin(String[] parts) {
      login =
          new PasswordAuthentication(parts[0], (parts.length > 1 ? parts[1] : "").toCharArray());
    }

    @Override
    protected PasswordAuthentication getPasswordAuthentication() {
      return getRequestorType() == RequestorType.PROXY ? login : null;
    }
  }
}

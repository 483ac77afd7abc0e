package dev.balsa.client.dns;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The host and port of a URL. It accepts host names that {@link URI#getHost} does not: with an
 * underscore, as Docker Compose creates them ({@code shop_etcd_1}), or with a last label that
 * starts with a digit ({@code etcd.1}).
 *
 * @param host an IPv6 address is in brackets; null if the URL has no host
 * @param port -1 if the URL has no port
 */
public record HostPort(String host, int port) {

  private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://");
  private static final Pattern NAME =
      Pattern.compile("([^@:\\[\\]]+)(?::([0-9]{1,5}))?", Pattern.DOTALL);

  /** Returns the host and port of a URL. */
  public static HostPort of(URI url) {
    if (url.getHost() != null || url.getRawAuthority() == null) {
      return new HostPort(url.getHost(), url.getPort());
    }
    Matcher name = NAME.matcher(url.getRawAuthority());
    if (!name.matches()) {
      return new HostPort(null, -1);
    }
    return new HostPort(
        name.group(1), name.group(2) == null ? -1 : Integer.parseInt(name.group(2)));
  }

  /** Returns the URL with its scheme in lower case. */
  public static String withSmallScheme(String url) {
    Matcher scheme = SCHEME.matcher(url);
    return scheme.lookingAt()
        ? scheme.group().toLowerCase(Locale.ROOT) + url.substring(scheme.end())
        : url;
  }

  /** Returns the gRPC target that resolves the host by DNS. */
  public String target() {
    try {
      return new URI("dns", "", "/" + this, null).toString();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("invalid host and port: " + this, e);
    }
  }

  /** Returns {@code host:port}. */
  @Override
  public String toString() {
    return host + ":" + port;
  }
}

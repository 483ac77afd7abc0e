package dev.balsa.server.config;

import dev.balsa.client.dns.HostPort;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Parser for comma-separated URLs, each with a host and a port but no path. */
public final class UrlList {

  private static final Set<String> SCHEMES = Set.of("http", "https", "unix", "unixs");
  private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}");
  private static final Pattern LOCALHOST =
      Pattern.compile(
          "(?i)(localhost[46]?(\\.localdomain[46]?)?|.+\\.localhost|ip6-(localhost|loopback))\\.?");

  private UrlList() {}

  /**
   * Parses the list; an empty text is an empty list.
   *
   * @throws IllegalArgumentException if one of them is not of the form {@code http://host:port}
   */
  static List<URI> parse(String text) {
    List<URI> urls = new ArrayList<>();
    if (!text.isBlank()) {
      for (String url : text.split(",", -1)) {
        urls.add(parseOne(url.strip()));
      }
    }
    return List.copyOf(urls);
  }

  /**
   * Parses one URL by etcd's rules for the URLs of members.
   *
   * @throws IllegalArgumentException if it is not of the form {@code http://host:port}
   */
  public static URI parseOne(String text) {
    URI url;
    try {
      url = new URI(HostPort.withSmallScheme(text));
    } catch (URISyntaxException e) {
      String example =
          text.startsWith("unix")
              ? "unix:///run/balsa.sock; write a space as %20, and % as %25"
              : "http://127.0.0.1:2379";
      throw new IllegalArgumentException("\"" + text + "\" is not a URL such as " + example, e);
    }
    if (url.getScheme() == null || !SCHEMES.contains(url.getScheme())) {
      throw new IllegalArgumentException("URL scheme must be http, https, unix, or unixs: " + text);
    }
    if (url.getScheme().startsWith("unix")) {
      return url;
    }
    HostPort place = HostPort.of(url);
    if (place.host() == null || place.port() < 0 || place.port() > 65_535) {
      throw new IllegalArgumentException("URL must have the form http://host:port: " + text);
    }
    boolean bare =
        url.getRawPath().isEmpty() && url.getRawQuery() == null && url.getRawFragment() == null;
    if (!bare || url.getRawUserInfo() != null) {
      throw new IllegalArgumentException("URL must not contain a path: " + text);
    }
    return url;
  }

  /** Whether connections to a URL use TLS. */
  public static boolean isSecure(URI url) {
    return url.getScheme().equalsIgnoreCase("https") || url.getScheme().equals("unixs");
  }

  /** Returns the host of a URL, an IPv6 address without its brackets; null if there is none. */
  public static String hostOf(URI url) {
    String host = HostPort.of(url).host();
    return host != null && host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  /** Whether a host is an IP address, with or without brackets. */
  public static boolean isAddress(String host) {
    return address(host).isPresent();
  }

  /** Whether a host is a loopback address in any spelling, or a name that stands for one. */
  public static boolean isLoopback(String host) {
    return LOCALHOST.matcher(host).matches()
        || address(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** Whether other machines may reach a URL: it is neither a Unix socket nor on loopback. */
  public static boolean isRemote(URI url) {
    return !url.getScheme().startsWith("unix") && !isLoopback(hostOf(url));
  }

  /** Whether a host stands for all addresses of the machine. */
  public static boolean isWildcard(String host) {
    return address(host).filter(InetAddress::isAnyLocalAddress).isPresent();
  }

  private static Optional<InetAddress> address(String host) {
    try {
      return Optional.of(
          InetAddress.getByAddress(NetUtil.createByteArrayFromIpAddressString(host)));
    } catch (UnknownHostException notAnAddress) {
      return Optional.empty();
    }
  }

  /** Whether a socket can be bound to the URL's host without a DNS query. */
  static boolean isBindable(URI url) {
    if (url.getScheme().startsWith("unix")) {
      return true;
    }
    String host = HostPort.of(url).host();
    return host.equals("localhost") || host.startsWith("[") || IPV4.matcher(host).matches();
  }
}

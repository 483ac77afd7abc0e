package dev.balsa.server.api.transport;

import dev.balsa.server.api.console.Console;
import dev.balsa.server.api.pages.HttpQuery;
import dev.balsa.server.api.pages.PageResponse;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.platform.http.Browsers;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Access rules for HTTP requests on the ports for clients and for monitoring.
 *
 * <p>A web page reaches whatever its visitor's browser reaches, and browsers send some requests and
 * all WebSockets without asking the server first. So it is not enough to withhold the CORS headers:
 * requests of other sites are refused. A site can also resolve its own name to this server (DNS
 * rebinding), so browsers must use an address or a name that the operator has given. Neither rule
 * applies to other programs.
 *
 * @param origins origins of web pages that may send requests ({@code --cors}); {@code *} for all
 * @param hosts host names accepted in requests without TLS ({@code --host-whitelist}); {@code *} or
 *     nothing for all
 * @param ownNames the host names that browsers may use, in lower case, in addition to IP addresses
 *     and {@code localhost}
 * @param gateway whether the services are also available as JSON
 */
public record HttpPolicy(
    Set<String> origins, Set<String> hosts, Set<String> ownNames, boolean gateway) {

  private static final String ALL = "*";
  private static final int FORBIDDEN = 403;
  private static final int MISDIRECTED = 421;

  /** No other sites, and the gateway. */
  public static final HttpPolicy DEFAULT = new HttpPolicy(Set.of(), Set.of(), Set.of(), true);

  public HttpPolicy {
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
    ownNames = Set.copyOf(ownNames);
  }

  static HttpPolicy of(BalsaConfig config) {
    List<String> listed = config.words(HttpSettings.HOST_WHITELIST);
    Stream<String> advertised =
        config.advertiseClientUrls().stream().map(UrlList::hostOf).filter(Objects::nonNull);
    return new HttpPolicy(
        config.words(HttpSettings.CORS).stream()
            .map(HttpPolicy::asBrowsersWrite)
            .collect(Collectors.toSet()),
        listed.stream().flatMap(host -> Stream.of(host, nameOf(host))).collect(Collectors.toSet()),
        Stream.concat(listed.stream(), advertised)
            .map(HttpPolicy::nameOf)
            .filter(name -> !name.equals(ALL))
            .collect(Collectors.toSet()),
        config.get(HttpSettings.ENABLE_GRPC_GATEWAY));
  }

  /** The rules of a port for monitoring. As in etcd, programs may use any host name there. */
  static HttpPolicy forMonitoring(BalsaConfig config) {
    HttpPolicy clients = of(config);
    return new HttpPolicy(clients.origins, Set.of(), clients.ownNames, false);
  }

  /** An origin in lower case, without a slash at its end and without a default port. */
  private static String asBrowsersWrite(String origin) {
    return origin
        .toLowerCase(Locale.ROOT)
        .replaceFirst("/$", "")
        .replaceFirst("^(http://.*):80$|^(https://.*):443$", "$1$2");
  }

  /**
   * The value of {@code Access-Control-Allow-Origin} for a request from {@code origin}; null for
   * none.
   */
  String allowedOrigin(String origin) {
    if (origins.contains(ALL)) {
      return ALL;
    }
    return origin != null && origins.contains(origin) ? origin : null;
  }

  /**
   * The response to a request that these rules forbid; null if they allow it.
   *
   * @param secure whether it came over TLS
   */
  PageResponse refusal(HttpQuery query, HttpHeaders headers, boolean secure) {
    String host = headers.get(HttpHeaderNames.HOST, "");
    if (!secure && !hosts.isEmpty() && !hosts.contains(ALL) && !hosts.contains(hostOf(host))) {
      return PageResponse.error(
          MISDIRECTED,
          "the host " + host + " is not allowed: add it to --host-whitelist, or use TLS");
    }
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    if (!Browsers.sent(query.method(), headers) || isNamed(origin, query) || isStaticFile(query)) {
      return null;
    }
    if (origin == null ? isLoadedByAnotherSite(query, headers) : !isOriginOf(host, origin)) {
      return PageResponse.error(FORBIDDEN, otherSite(origin));
    }
    // A certificate vouches for the name, unless a proxy has served the page without TLS.
    boolean certified = secure && (origin == null || origin.startsWith("https:"));
    String name = nameOf(host);
    return certified || isOwnName(name) ? null : PageResponse.error(FORBIDDEN, otherName(name));
  }

  /** Whether {@code --cors} admits an origin. As in etcd, a wildcard covers etcd's paths. */
  private boolean isNamed(String origin, HttpQuery query) {
    return (origin != null && origins.contains(origin))
        || (origins.contains(ALL) && !query.path().startsWith(Console.CALLS));
  }

  /**
   * The console's files and the redirects to them are the same on all members, and its page shows
   * why its calls are refused.
   */
  private static boolean isStaticFile(HttpQuery query) {
    String path = query.path();
    return query.method().equals("GET")
        && (path.equals("/") || (path + "/").startsWith(Console.PAGES));
  }

  /** A link from another site is fine, except to the profiles, which put load on the member. */
  private static boolean isLoadedByAnotherSite(HttpQuery query, HttpHeaders headers) {
    String site = headers.get(Browsers.FETCH_SITE, "none");
    boolean link =
        query.method().equals("GET")
            && headers.contains(Browsers.FETCH_MODE, "navigate", true)
            && !query.path().startsWith("/debug/pprof");
    return !site.equals("none") && !site.equals("same-origin") && !link;
  }

  private static boolean isOriginOf(String host, String origin) {
    return origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host);
  }

  /** Browsers resolve the names in {@code localhost} themselves. */
  private boolean isOwnName(String name) {
    return UrlList.isAddress(name)
        || name.equals("localhost")
        || name.endsWith(".localhost")
        || ownNames.contains(name);
  }

  private static String otherSite(String origin) {
    return origin == null || origin.equals("null")
        ? "pages of other sites may not use this member, unless --cors names them"
        : "pages of %s may not use this member: to allow them, set --cors=%s"
            .formatted(origin, origin);
  }

  private static String otherName(String name) {
    return ("browsers may not use this member as %s: add the name to --host-whitelist"
            + " (--host-whitelist='*,%s' changes nothing else), or use TLS or the member's IP"
            + " address")
        .formatted(name, name);
  }

  private static String nameOf(String header) {
    return hostOf(header).toLowerCase(Locale.ROOT);
  }

  /** A Host header without its port, and an IPv6 address without its brackets. */
  private static String hostOf(String header) {
    boolean bracketed = header.startsWith("[");
    int colon = header.lastIndexOf(':');
    if (bracketed) {
      int end = header.indexOf(']');
      return end < 0 ? header : header.substring(1, end);
    }
    // More than one colon and no bracket: an IPv6 address without a port.
    return colon < 0 || header.indexOf(':') != colon ? header : header.substring(0, colon);
  }
}

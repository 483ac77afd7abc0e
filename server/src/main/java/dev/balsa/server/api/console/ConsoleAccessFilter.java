package dev.balsa.server.api.console;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Refuses calls from pages of other sites, and changes from the pages of a read-only console.
 *
 * <p>A browser sends the origin of the page with every POST; other clients send none and are served
 * normally. A site that temporarily resolves its own name to this server (DNS rebinding) is
 * recognized by that name: only IP addresses, names without a dot, and configured names count as
 * this server's own.
 */
final class ConsoleAccessFilter {

  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-fA-F:.%]+\\]");
  private static final Pattern PORT = Pattern.compile(":[0-9]+$");

  /** The gateway's read-only paths. */
  private static final Set<String> READ_ONLY_PATHS =
      Set.of(
          "/v3/kv/range",
          "/v3/watch",
          "/v3/lease/timetolive",
          "/v3/lease/leases",
          "/v3/cluster/member/list",
          "/v3/cluster/status",
          "/v3/maintenance/status",
          "/v3/maintenance/snapshot",
          "/v3/maintenance/hashkv",
          "/v3/auth/status",
          "/v3/auth/authenticate",
          "/v3/auth/user/get",
          "/v3/auth/user/list",
          "/v3/auth/role/get",
          "/v3/auth/role/list");

  private final ConsoleSettings settings;

  ConsoleAccessFilter(ConsoleSettings settings) {
    this.settings = settings;
  }

  /** Why a call to the console is refused; null if it is allowed. */
  String refusal(ConsoleRequest request) {
    String origin = request.header().apply("origin");
    if (origin == null || settings.origins().contains(origin)) {
      return null;
    }
    if (!isOwnPage(request, origin)) {
      return "pages of " + origin + " may not use this server's console: see --cors";
    }
    String name = nameIn(request.header().apply("host"));
    return request.secure() || isOwnName(name)
        ? null
        : "the console does not accept the host name "
            + name
            + ": add it to --host-whitelist (--host-whitelist='*,"
            + name
            + "' changes nothing else), or use TLS or the server's address";
  }

  /** Whether a page of a read-only console calls the gateway to change something. */
  boolean isForbiddenChange(ConsoleRequest request) {
    String origin = request.header().apply("origin");
    return settings.readOnly()
        && origin != null
        && isOwnPage(request, origin)
        && !READ_ONLY_PATHS.contains(request.path());
  }

  private static boolean isOwnPage(ConsoleRequest request, String origin) {
    String host = request.header().apply("host");
    int scheme = origin.indexOf("://");
    return host != null && scheme > 0 && origin.substring(scheme + 3).equalsIgnoreCase(host);
  }

  private static String nameIn(String host) {
    return PORT.matcher(host).replaceFirst("").toLowerCase(Locale.ROOT);
  }

  private boolean isOwnName(String name) {
    return ADDRESS.matcher(name).matches()
        || !name.contains(".")
        || name.endsWith(".localhost")
        || settings.hosts().contains(name);
  }
}

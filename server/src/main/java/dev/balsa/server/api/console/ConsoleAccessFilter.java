package dev.balsa.server.api.console;

import dev.balsa.server.platform.http.Browsers;
import java.util.Set;

/** Refuses changes from the pages of a read-only console. */
final class ConsoleAccessFilter {

  /** The gateway's read-only paths. */
  static final Set<String> READ_ONLY_PATHS =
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

  private final boolean readOnly;

  ConsoleAccessFilter(boolean readOnly) {
    this.readOnly = readOnly;
  }

  /** Whether a page of a read-only console calls the gateway to change something. */
  boolean isForbiddenChange(ConsoleRequest request) {
    String origin = request.header().apply("origin");
    return readOnly
        && origin != null
        && isOwnPage(request, origin)
        && !READ_ONLY_PATHS.contains(request.path());
  }

  /** Behind a proxy that changes the Host header, only the browser knows. */
  private static boolean isOwnPage(ConsoleRequest request, String origin) {
    return "same-origin".equals(request.header().apply(Browsers.FETCH_SITE))
        || origin.replaceFirst("^https?://", "").equalsIgnoreCase(request.header().apply("host"));
  }
}

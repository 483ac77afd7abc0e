package dev.balsa.server.api.console;

import dev.balsa.raft.node.AgentHandle;
import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.api.top.UsageMeter;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.metrics.Metrics;
import java.util.Set;
import java.util.function.Consumer;

/** Serves the console's pages and the calls that they need. Thread-safe. */
public final class Console implements AutoCloseable {

  /** What a member without a console answers at the console's paths. */
  public static final String OFF =
      "this member serves no console. Open it with balsactl console, or set --balsa-console=on (in"
          + " Spring Boot: balsa.embedded.flags.balsa-console=on), and do not disable"
          + " --enable-grpc-gateway";

  /** The path of the static files. */
  public static final String PAGES = "/console/";

  /** The path of the calls. */
  public static final String CALLS = "/balsa/";

  /** Answers the calls under {@link #CALLS}. */
  @FunctionalInterface
  public interface CallHandler {
    /**
     * Answers one call.
     *
     * @param name the last element of the path
     * @param reply called once, on any thread
     */
    void serve(String name, ConsoleRequest request, Consumer<ConsoleResponse> reply);
  }

  private final StaticFiles files;
  private final ConsoleAccessFilter accessFilter;
  private final CallHandler api;
  private final Runnable onClose;

  private Console(StaticFiles files, boolean readOnly, CallHandler api, Runnable onClose) {
    this.files = files;
    this.accessFilter = new ConsoleAccessFilter(readOnly);
    this.api = api;
    this.onClose = onClose;
  }

  /**
   * Creates the console of a process that is no member, and passes the calls on to one.
   *
   * @param edition a number that differs for each start
   */
  public static Console relaying(long edition, boolean readOnly, CallHandler calls) {
    return new Console(new StaticFiles(edition, readOnly, true), readOnly, calls, () -> {});
  }

  /** Returns the gateway's paths that change nothing. */
  public static Set<String> readOnlyPaths() {
    return ConsoleAccessFilter.READ_ONLY_PATHS;
  }

  /**
   * Creates the console and starts to collect metrics. It must be closed before the environment.
   *
   * @param audit null for no audit log
   */
  public static Console open(
      ConsoleSettings settings,
      MemberApi memberApi,
      Metrics metrics,
      UsageMeter usage,
      AuditLog audit,
      Environment environment) {
    MetricsHistory figures =
        new MetricsHistory(
            memberApi.cluster(),
            memberApi.reads(),
            memberApi.maintenance(),
            metrics,
            environment.clock());
    ConsoleApi api =
        new ConsoleApi(
            memberApi,
            settings,
            figures,
            usage,
            ConsoleAudit.of(audit, memberApi.authority(), environment.clock()));
    StaticFiles files =
        new StaticFiles(environment.clock().wallMillis(), settings.readOnly(), false);
    AgentHandle sampling = environment.start(figures);
    return new Console(files, settings.readOnly(), api::serve, sampling::close);
  }

  /** Whether the console serves a request: its own paths, and {@code /} for browsers. */
  public static boolean owns(ConsoleRequest request) {
    String path = request.path();
    return path.startsWith(PAGES)
        || path.startsWith(CALLS)
        || path.equals("/console")
        || (path.equals("/") && request.wantsPage());
  }

  /** Whether a page of a read-only console calls the gateway to change something. */
  public boolean isForbiddenChange(ConsoleRequest request) {
    return accessFilter.isForbiddenChange(request);
  }

  /**
   * Answers a request for the console.
   *
   * @param reply called once, on any thread
   */
  public void serve(ConsoleRequest request, Consumer<ConsoleResponse> reply) {
    String path = request.path();
    if (path.startsWith(CALLS)) {
      api.serve(path.substring(CALLS.length()), request, reply);
    } else if (!request.method().equals("GET")) {
      reply.accept(ConsoleResponse.text(405, "Method Not Allowed"));
    } else if (!path.startsWith(PAGES)) {
      reply.accept(ConsoleResponse.redirect(PAGES));
    } else if (path.equals(PAGES) || path.equals(PAGES + "index.html")) {
      reply.accept(files.page(request.header().apply("if-none-match")));
    } else {
      String name = path.substring(PAGES.length());
      reply.accept(files.get(name, request.header().apply("if-none-match")));
    }
  }

  @Override
  public void close() {
    onClose.run();
  }
}

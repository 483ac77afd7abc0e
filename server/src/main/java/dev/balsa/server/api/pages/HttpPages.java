package dev.balsa.server.api.pages;

import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.console.Console;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.platform.env.BackgroundExecutor;
import dev.balsa.server.platform.logging.LogLevel;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.ClusterSnapshot;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Routes HTTP requests of one server to its pages. Thread-safe. */
public final class HttpPages {

  private static final String GET = "GET";
  private static final int UNAVAILABLE = 503;
  private static final Pattern MONITORING =
      Pattern.compile("/metrics|/health|/(livez|readyz)(/\\w+)?");
  private static final String NOT_READY = "[-]serving failed: the client ports are not open\n";
  private static final String NOT_HEALTHY =
      "{\"health\":\"false\",\"reason\":\"NOT SERVING CLIENTS\"}";

  /** Null while the member waits for its cluster, and in a process that is no member. */
  private final MemberApi memberApi;

  private final ApiSettings settings;
  private final Map<String, HttpPage> pages = new HashMap<>();

  /** Null on ports that serve only metrics and health checks. */
  private final OperatorPages operator;

  /** Null if the console is off. */
  private volatile Console console;

  /** Creates the pages without log level and profiles. */
  public HttpPages(MemberApi memberApi, ApiSettings settings, Metrics metrics) {
    this(memberApi, settings, metrics, Optional.empty(), false);
  }

  /**
   * Creates all pages of one replica.
   *
   * @param logLevel lets root change the log level; empty if the log belongs to an embedding
   *     application
   * @param profiles whether root may profile the JVM ({@code --enable-pprof})
   */
  public HttpPages(
      MemberApi memberApi,
      ApiSettings settings,
      Metrics metrics,
      Optional<LogLevel> logLevel,
      boolean profiles) {
    this.memberApi = memberApi;
    this.settings = settings;
    this.operator =
        new OperatorPages(memberApi.authority(), memberApi.background(), logLevel, profiles);
    HealthChecks checks =
        new HealthChecks(memberApi.cluster(), memberApi.reads(), memberApi.membership());
    pages.put("/version", (query, reply) -> reply.accept(versions()));
    pages.put("/health", new HealthPage(checks, metrics.server));
    pages.put("/metrics", new MetricsPage(memberApi.background(), metrics));
    pages.put("/debug/vars", (query, reply) -> reply.accept(DebugVars.answer(memberApi.cluster())));
    ProbePages.livez(checks, metrics.server).addTo(pages);
    ProbePages.readyz(checks, metrics.server).addTo(pages);
  }

  private HttpPages(HttpPages whole, Predicate<String> kept) {
    this.memberApi = whole.memberApi;
    this.settings = whole.settings;
    this.operator = null;
    // The order does not matter, as each page has its own path.
    whole.pages.forEach(
        (path, page) -> {
          if (kept.test(path)) {
            pages.put(path, page);
          }
        });
  }

  private HttpPages(Map<String, HttpPage> waiting) {
    this.memberApi = null;
    this.settings = null;
    this.operator = null;
    pages.putAll(waiting);
  }

  /**
   * Returns the pages of a member that waits for its cluster: it is alive, and not ready.
   *
   * @param reason what it waits for
   */
  public static HttpPages whileWaiting(
      Supplier<String> reason, BackgroundExecutor background, Metrics metrics) {
    return new HttpPages(
        Map.of(
            "/metrics",
            new MetricsPage(background, metrics),
            "/livez",
            (query, reply) -> reply.accept(PageResponse.ok(PageResponse.PLAIN_TEXT, "ok\n")),
            "/readyz",
            (query, reply) -> reply.accept(waiting(reason.get())),
            "/health",
            (query, reply) ->
                reply.accept(
                    HealthPage.isLocal(query)
                        ? PageResponse.ok(
                            PageResponse.JSON, "{\"health\":\"true\",\"reason\":\"\"}")
                        : PageResponse.error(UNAVAILABLE, NOT_HEALTHY))));
  }

  /** Returns the pages of a process that serves nothing but a console. */
  public static HttpPages ofConsole(Console console) {
    HttpPages pages = new HttpPages(Map.of());
    pages.show(console);
    return pages;
  }

  private static PageResponse waiting(String reason) {
    return PageResponse.error(UNAVAILABLE, "[-]cluster failed: " + reason);
  }

  /** Whether these are the pages of a member that waits for its cluster. */
  public boolean isWaiting() {
    return memberApi == null && console == null;
  }

  /**
   * Returns only the pages for monitoring: metrics, health and probes.
   *
   * @param serving whether the client ports are open. The monitoring port opens earlier and closes
   *     later, and must not attract clients meanwhile; liveness is not affected
   * @param waitingFor what a starting member waits for; empty if it does not wait
   */
  public HttpPages forMonitoring(BooleanSupplier serving, Supplier<String> waitingFor) {
    HttpPages monitoring = new HttpPages(this, HttpPages::isForMonitoring);
    monitoring.pages.put(
        "/readyz",
        (query, reply) -> {
          String reason = waitingFor.get();
          if (reason.isEmpty()) {
            pages.get("/readyz").get(query, unless(serving, NOT_READY, reply));
          } else {
            reply.accept(waiting(reason));
          }
        });
    monitoring.pages.put(
        "/health",
        (query, reply) ->
            pages
                .get("/health")
                .get(
                    query,
                    HealthPage.isLocal(query) ? reply : unless(serving, NOT_HEALTHY, reply)));
    return monitoring;
  }

  /** Whether a path is that of the metrics or of a probe, which show no data. */
  public static boolean isForMonitoring(String path) {
    return MONITORING.matcher(path).matches();
  }

  /** Replaces a good answer with a failure while clients are not served. */
  private static Consumer<PageResponse> unless(
      BooleanSupplier serving, String failure, Consumer<PageResponse> reply) {
    return answer ->
        reply.accept(
            answer.status() == UNAVAILABLE || serving.getAsBoolean()
                ? answer
                : PageResponse.error(UNAVAILABLE, failure));
  }

  /**
   * Adds the console.
   *
   * @param shown closed together with the pages; null for none
   */
  public void show(Console shown) {
    console = shown;
  }

  /** Closes the console and stops JVM profiles in progress. Idempotent. */
  public void stop() {
    if (console != null) {
      console.close();
    }
    if (operator != null) {
      operator.stop();
    }
  }

  /** Whether authentication is enabled. */
  public boolean authEnabled() {
    return memberApi.authority().isEnabled();
  }

  /** Whether the request comes from a page of the console that may not make changes. */
  public boolean isForbiddenChange(HttpRequestIn request) {
    return console != null && console.isForbiddenChange(request.forConsole());
  }

  /**
   * Handles a request. {@code HEAD} is handled like GET, and the transport omits the content.
   *
   * @param reply called once, on any thread
   */
  public void serve(HttpRequestIn request, Consumer<PageResponse> reply) {
    HttpQuery query = request.query();
    HttpPage page = pages.get(query.path());
    if (query.method().equals("HEAD") && !(operator != null && operator.owns(query.path()))) {
      serve(request.asGet(), reply);
      return;
    }
    if (console != null && page == null && Console.owns(request.forConsole())) {
      console.serve(request.forConsole(), answer -> reply.accept(PageResponse.of(answer)));
    } else if (operator != null && operator.owns(query.path())) {
      operator.serve(request, reply);
    } else if (page == null && isWaiting()) {
      pages.get("/readyz").get(query, reply); // clients of the gateway retry after a 503
    } else if (page == null) {
      reply.accept(
          Console.owns(request.forConsole())
              ? PageResponse.error(404, Console.OFF)
              : PageResponse.notFound());
    } else if (!query.method().equals(GET)) {
      reply.accept(PageResponse.methodNotAllowed(GET));
    } else {
      page.get(query, reply);
    }
  }

  private PageResponse versions() {
    return PageResponse.ok(
        PageResponse.JSON,
        ClusterSnapshot.versions(
            settings.serverVersion(),
            memberApi.cluster().clusterVersion(),
            memberApi.cluster().downgrade()));
  }
}

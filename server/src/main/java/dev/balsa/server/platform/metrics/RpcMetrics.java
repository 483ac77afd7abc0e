package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Histogram;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * {@code grpc_server_*}: calls by method and code, and {@code etcd_server_client_requests_total}.
 */
public final class RpcMetrics extends Series {

  /**
   * The series of one gRPC method, looked up once so that a call only pays for additions.
   * Thread-safe.
   */
  public static final class Method {

    private final Counter.Child started;
    private final Counter.Child received;
    private final Counter.Child sent;
    private final Counter.Child[] handledByCode;
    private final Histogram.Child handlingSeconds;

    Method(
        Counter.Child started,
        Counter.Child received,
        Counter.Child sent,
        Counter.Child[] handledByCode,
        Histogram.Child handlingSeconds) {
      this.started = started;
      this.received = received;
      this.sent = sent;
      this.handledByCode = handledByCode;
      this.handlingSeconds = handlingSeconds;
    }

    /** Counts a started call. */
    public void started() {
      started.inc();
    }

    /** Counts a received message. */
    public void received() {
      received.inc();
    }

    /** Counts sent messages. */
    public void sent(int messages) {
      sent.inc(messages);
    }

    /** Counts a finished call by its status code. */
    public void handled(int code) {
      handledByCode[code].inc();
    }

    /** Whether call durations are measured. */
    public boolean timesCalls() {
      return handlingSeconds != null;
    }

    /** Records the duration of a call. Only if {@link #timesCalls}. */
    public void took(double seconds) {
      handlingSeconds.observe(seconds);
    }
  }

  /**
   * How many client versions get their own label value. Clients choose the text, so the number must
   * be limited.
   */
  static final int MAX_CLIENT_VERSIONS = 32;

  private static final String OTHER_VERSIONS = "other";

  private static final String[] METHOD = {"grpc_type", "grpc_service", "grpc_method"};

  private final Counter started = counter("grpc_server_started_total", "Calls started.", METHOD);
  private final Counter handled =
      counter(
          "grpc_server_handled_total",
          "Calls finished.",
          "grpc_type",
          "grpc_service",
          "grpc_method",
          "grpc_code");
  private final Counter received =
      counter("grpc_server_msg_received_total", "Messages received.", METHOD);
  private final Counter sent = counter("grpc_server_msg_sent_total", "Messages sent.", METHOD);
  private final Counter clientRequests =
      counter(
          "etcd_server_client_requests_total",
          "Requests by the version of the client.",
          "type",
          "client_api_version");

  /** Null if call durations are not measured. */
  private final Histogram handlingSeconds;

  private final Set<String> clientVersions = ConcurrentHashMap.newKeySet();

  /** Looked up once for every version, so that a call only pays for an addition. */
  private final Map<String, Counter.Child> unaryClients = new ConcurrentHashMap<>();

  private final Map<String, Counter.Child> streamClients = new ConcurrentHashMap<>();

  RpcMetrics(CollectorRegistry registry, boolean extensive) {
    super(registry);
    handlingSeconds =
        extensive
            ? histogram(
                "grpc_server_handling_seconds",
                "Latency of gRPC calls.",
                new double[] {.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10},
                METHOD)
            : null;
  }

  /**
   * Returns the series of one method and exports all of them as 0.
   *
   * @param type unary, client_stream, server_stream or bidi_stream
   * @param codes canonical names of the status codes in the order of their numbers
   */
  public Method method(String type, String service, String method, List<String> codes) {
    Counter.Child[] byCode = new Counter.Child[codes.size()];
    for (int i = 0; i < byCode.length; i++) {
      byCode[i] = handled.labels(type, service, method, codes.get(i));
    }
    return new Method(
        started.labels(type, service, method),
        received.labels(type, service, method),
        sent.labels(type, service, method),
        byCode,
        handlingSeconds == null ? null : handlingSeconds.labels(type, service, method));
  }

  /**
   * Returns the counter of requests from clients of one version.
   *
   * @param type unary or stream
   * @param version as reported by the client, or unknown
   */
  public Counter.Child clientRequests(String type, String version) {
    Map<String, Counter.Child> byVersion = type.equals("unary") ? unaryClients : streamClients;
    Counter.Child known = byVersion.get(version);
    if (known != null) {
      return known;
    }
    boolean room = clientVersions.contains(version);
    if (!room && clientVersions.size() < MAX_CLIENT_VERSIONS) {
      clientVersions.add(version);
      room = true;
    }
    if (!room) {
      return clientRequests.labels(type, OTHER_VERSIONS);
    }
    return byVersion.computeIfAbsent(version, text -> clientRequests.labels(type, text));
  }
}

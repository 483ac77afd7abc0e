package dev.balsa.server.api.calls;

import dev.balsa.server.api.audit.MethodAudit;
import dev.balsa.server.api.top.UsageMeter;
import dev.balsa.server.api.top.UsageSample;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.StatusNames;
import dev.balsa.server.platform.metrics.KindMetrics;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.platform.metrics.RpcMetrics;
import dev.balsa.server.platform.tracing.CallTrace;
import dev.balsa.server.platform.tracing.Tracing;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.prometheus.client.Counter;
import java.util.function.Predicate;

/** Counts the calls and messages of one method. Thread-safe. */
final class CallMeter {

  private static final double NANOS_PER_SECOND = 1e9;

  private final RpcMetrics.Method method;
  private final Counter receivedBytes;
  private final Counter sentBytes;
  private final Clock clock;

  /** Durations of unary calls; null for streams, which stay open as long as the client likes. */
  private final KindMetrics requests;

  private final SlowCalls slow;
  private final String fullName;

  /** Null if tracing is off. */
  private final Tracing tracing;

  /** Null if calls of this method are not in the audit log. */
  private final MethodAudit audit;

  private final UsageMeter usage;
  private final String name;

  /**
   * @param slowNanos a unary call that takes longer is logged; 0 or less for never
   * @param background runs slow tasks; see {@link SlowCalls}
   * @param tracing null if tracing is off
   * @param audit null to log no calls
   * @param usage sums up what calls cost
   */
  CallMeter(
      MethodDescriptor<?, ?> descriptor,
      Metrics metrics,
      Clock clock,
      long slowNanos,
      Predicate<Runnable> background,
      Tracing tracing,
      MethodAudit audit,
      UsageMeter usage) {
    this.audit = audit;
    this.usage = usage;
    this.name = descriptor.getBareMethodName();
    this.fullName = descriptor.getFullMethodName();
    this.tracing = tracing;
    boolean unary = descriptor.getType() == MethodDescriptor.MethodType.UNARY;
    this.requests = unary ? metrics.server.request(descriptor.getBareMethodName()) : null;
    this.slow = new SlowCalls(descriptor, slowNanos, background);
    this.method =
        metrics.rpc.method(
            typeName(descriptor.getType()),
            descriptor.getServiceName(),
            descriptor.getBareMethodName(),
            StatusNames.ALL);
    this.receivedBytes = metrics.network.clientReceivedBytes;
    this.sentBytes = metrics.network.clientSentBytes;
    this.clock = clock;
  }

  /** Counts the start of a call; returns the start time that {@link #ended} needs. */
  long started() {
    method.started();
    return isTimed() ? clock.nanoTime() : 0;
  }

  private boolean isTimed() {
    return requests != null || method.timesCalls() || tracing != null;
  }

  /** Starts the trace of a call; null if it is not traced. */
  CallTrace trace(Metadata headers) {
    return tracing == null ? null : tracing.begin(fullName, headers);
  }

  /** The clock for call durations. */
  long now() {
    return clock.nanoTime();
  }

  void received(long bytes) {
    method.received();
    receivedBytes.inc((double) bytes);
  }

  /** Counts sent messages and their total size. */
  void sent(int messages, long bytes) {
    method.sent(messages);
    sentBytes.inc((double) bytes);
  }

  /** Counts the end of a call; returns its duration, 0 if durations are not measured. */
  long ended(Status.Code code, long startedNanos) {
    method.handled(code.value());
    if (!isTimed()) {
      return 0;
    }
    long nanos = clock.nanoTime() - startedNanos;
    if (method.timesCalls()) {
      method.took(nanos / NANOS_PER_SECOND);
    }
    if (requests != null) {
      requests.took(code == Status.Code.OK, nanos);
    }
    return nanos;
  }

  /** Measures the cost of this request; null if it is not sampled. */
  UsageSample sample(byte[] request, long nowNanos) {
    return usage.sample(name, request, nowNanos);
  }

  /** The audit log; null if calls of this method are not in it. */
  MethodAudit audit() {
    return audit;
  }

  /** Logs calls that took too long. */
  SlowCalls slow() {
    return slow;
  }

  private static String typeName(MethodDescriptor.MethodType type) {
    return switch (type) {
      case UNARY -> "unary";
      case CLIENT_STREAMING -> "client_stream";
      case SERVER_STREAMING -> "server_stream";
      default -> "bidi_stream";
    };
  }
}

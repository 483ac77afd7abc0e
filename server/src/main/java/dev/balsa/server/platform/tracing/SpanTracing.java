package dev.balsa.server.platform.tracing;

import io.grpc.Metadata;
import io.grpc.Status;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Records calls as OpenTelemetry spans, by its conventions for RPC: {@code rpc.system}, {@code
 * rpc.service}, {@code rpc.method}, {@code rpc.grpc.status_code}.
 */
public final class SpanTracing implements Tracing {

  private static final String SCOPE = "dev.balsa.server";
  private static final AttributeKey<String> SYSTEM = AttributeKey.stringKey("rpc.system");
  private static final AttributeKey<String> SERVICE = AttributeKey.stringKey("rpc.service");
  private static final AttributeKey<String> METHOD = AttributeKey.stringKey("rpc.method");
  private static final AttributeKey<Long> CODE = AttributeKey.longKey("rpc.grpc.status_code");

  /** Status codes that mean a failure of the server, not of the client. */
  private static final Set<Status.Code> FAULTS =
      Set.of(
          Status.Code.UNKNOWN,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.UNIMPLEMENTED,
          Status.Code.INTERNAL,
          Status.Code.UNAVAILABLE,
          Status.Code.DATA_LOSS);

  private final Tracer tracer;
  private final TextMapPropagator propagator;
  private final LongSupplier wallMicros;
  private final Runnable onClose;

  /**
   * @param spans receives the spans; its sampler decides which are recorded
   * @param wallMicros microseconds since 1970
   * @param onClose called at the end
   */
  public SpanTracing(OpenTelemetry spans, LongSupplier wallMicros, Runnable onClose) {
    this.tracer = spans.getTracer(SCOPE);
    this.propagator = spans.getPropagators().getTextMapPropagator();
    this.wallMicros = wallMicros;
    this.onClose = onClose;
  }

  @Override
  public CallTrace begin(String method, Metadata headers) {
    int slash = method.indexOf('/');
    long startNanos = TimeUnit.MICROSECONDS.toNanos(wallMicros.getAsLong());
    Span span =
        tracer
            .spanBuilder(method)
            .setSpanKind(SpanKind.SERVER)
            .setParent(propagator.extract(Context.root(), headers, HeaderGetter.INSTANCE))
            .setStartTimestamp(startNanos, TimeUnit.NANOSECONDS)
            .setAttribute(SYSTEM, "grpc")
            .setAttribute(SERVICE, method.substring(0, slash))
            .setAttribute(METHOD, method.substring(slash + 1))
            .startSpan();
    return span.isRecording() ? new Recorded(span, startNanos) : null;
  }

  @Override
  public void close() {
    onClose.run();
  }

  private record Recorded(Span span, long startNanos) implements CallTrace {

    @Override
    public void reached(String stage, long sinceStartNanos) {
      span.addEvent(stage, startNanos + sinceStartNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void ended(Status.Code code, long sinceStartNanos) {
      span.setAttribute(CODE, (long) code.value());
      if (FAULTS.contains(code)) {
        span.setStatus(StatusCode.ERROR);
      }
      span.end(startNanos + sinceStartNanos, TimeUnit.NANOSECONDS);
    }
  }

  /** Lets OpenTelemetry read the parent span from a call's metadata. */
  enum HeaderGetter implements TextMapGetter<Metadata> {
    INSTANCE;

    @Override
    @SuppressWarnings("deprecation") // an application may have a version that requires it
    public Iterable<String> keys(Metadata headers) {
      return headers.keys();
    }

    @Override
    public String get(Metadata headers, String name) {
      return headers == null
          ? null
          : headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
    }
  }
}

package dev.balsa.server.platform.tracing;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Sets up OpenTelemetry's SDK and OTLP exporter. The only class that uses them. */
final class OtlpSpans {

  /** An unreachable collector must not delay the server's stop for longer. */
  private static final long CLOSE_SECONDS = 2;

  private OtlpSpans() {}

  /**
   * Starts exporting.
   *
   * @throws IllegalArgumentException if the address is invalid
   * @throws IllegalStateException if there is no library to send with
   */
  static Tracing toCollector(TracingConfig config, LongSupplier wallMicros) {
    OtlpGrpcSpanExporter exporter =
        OtlpGrpcSpanExporter.builder().setEndpoint(config.endpoint()).build();
    SdkTracerProvider spans =
        SdkTracerProvider.builder()
            .setResource(resource(config))
            .setSampler(Sampler.parentBased(rootSampler(config)))
            .addSpanProcessor(BatchSpanProcessor.builder(exporter).build())
            .build();
    OpenTelemetrySdk sdk =
        OpenTelemetrySdk.builder()
            .setTracerProvider(spans)
            .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
            .build();
    return new SpanTracing(
        sdk, wallMicros, () -> spans.shutdown().join(CLOSE_SECONDS, TimeUnit.SECONDS));
  }

  /** Returns the sampler for calls without a parent span. */
  private static Sampler rootSampler(TracingConfig config) {
    return config.samplesPerMillion() == 0
        ? Sampler.alwaysOff()
        : Sampler.traceIdRatioBased(config.ratio());
  }

  private static Resource resource(TracingConfig config) {
    AttributesBuilder attributes = Attributes.builder().put("service.name", config.serviceName());
    if (!config.instanceId().isEmpty()) {
      attributes.put("service.instance.id", config.instanceId());
    }
    return Resource.getDefault().merge(Resource.create(attributes.build()));
  }
}

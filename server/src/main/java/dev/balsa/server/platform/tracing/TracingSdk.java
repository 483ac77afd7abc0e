package dev.balsa.server.platform.tracing;

import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Starts OpenTelemetry's SDK without referring to its classes, so that an embedding application
 * without these libraries gets a readable error.
 */
public final class TracingSdk {

  private TracingSdk() {}

  /**
   * Starts exporting.
   *
   * @param wallMicros microseconds since 1970
   * @throws IOException if the address is invalid, or the libraries are missing; the message is one
   *     line for the operator
   */
  public static Tracing start(TracingConfig config, LongSupplier wallMicros) throws IOException {
    try {
      return OtlpSpans.toCollector(config, wallMicros);
    } catch (NoClassDefFoundError | IllegalStateException e) {
      throw new IOException(
          "tracing needs OpenTelemetry's exporter (io.opentelemetry:opentelemetry-exporter-otlp and"
              + " io.opentelemetry:opentelemetry-exporter-sender-grpc-managed-channel), which is"
              + " not on the class path",
          e);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "--distributed-tracing-address: "
              + config.address()
              + " is not a valid address: "
              + e.getMessage(),
          e);
    }
  }
}

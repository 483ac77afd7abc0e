package dev.balsa.server.platform.tracing;

/**
 * The settings of tracing.
 *
 * @param address of the collector, which accepts OTLP over gRPC: host and port for plain text, or a
 *     URL
 * @param serviceName the resource attribute {@code service.name}
 * @param instanceId the resource attribute {@code service.instance.id}; empty for none
 * @param samplesPerMillion how many of a million calls without a parent span are recorded
 */
public record TracingConfig(
    String address, String serviceName, String instanceId, long samplesPerMillion) {

  /** The largest rate: all calls are recorded. */
  public static final long ALL_SAMPLES = 1_000_000;

  double ratio() {
    return (double) samplesPerMillion / ALL_SAMPLES;
  }

  /** Returns the address as a URL. */
  String endpoint() {
    return address.contains("://") ? address : "http://" + address;
  }
}

package dev.balsa.server.config;

import java.util.List;

/** Settings for tracing with OpenTelemetry. */
public final class TracingSettings {

  private TracingSettings() {}

  public static final Setting<Boolean> ENABLE_DISTRIBUTED_TRACING =
      Setting.off("enable-distributed-tracing", "Record requests as OpenTelemetry spans.");

  public static final Setting<String> DISTRIBUTED_TRACING_ADDRESS =
      Setting.of(
          "distributed-tracing-address",
          ValueTypes.text("HOST:PORT"),
          "localhost:4317",
          "Address of the trace collector (OTLP over plaintext gRPC).");

  public static final Setting<String> DISTRIBUTED_TRACING_SERVICE_NAME =
      Setting.of(
          "distributed-tracing-service-name",
          ValueTypes.text("NAME"),
          "etcd",
          "Service name in spans; must be the same on all members.");

  public static final Setting<String> DISTRIBUTED_TRACING_INSTANCE_ID =
      Setting.text(
          "distributed-tracing-instance-id",
          "ID",
          "Service instance ID in spans; must be unique per member.");

  public static final Setting<Long> DISTRIBUTED_TRACING_SAMPLING_RATE =
      Setting.of(
          "distributed-tracing-sampling-rate",
          ValueTypes.count(),
          "0",
          "Requests to sample per million; requests that the client samples are always"
              + " recorded.");

  static SettingGroup group() {
    return new SettingGroup(
        "Tracing",
        List.of(
            ENABLE_DISTRIBUTED_TRACING,
            DISTRIBUTED_TRACING_ADDRESS,
            DISTRIBUTED_TRACING_SERVICE_NAME,
            DISTRIBUTED_TRACING_INSTANCE_ID,
            DISTRIBUTED_TRACING_SAMPLING_RATE));
  }
}

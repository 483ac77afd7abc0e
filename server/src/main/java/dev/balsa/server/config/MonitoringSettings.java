package dev.balsa.server.config;

import java.net.URI;
import java.util.List;

/** Settings for metrics and profiles. */
public final class MonitoringSettings {

  private MonitoringSettings() {}

  public static final Setting<String> METRICS =
      Setting.of(
          "metrics",
          ValueTypes.oneOf("basic", "extensive"),
          "basic",
          "extensive adds a latency histogram for each gRPC method.");

  public static final Setting<List<URI>> LISTEN_METRICS_URLS =
      Setting.of(
          "listen-metrics-urls",
          ValueTypes.urls(),
          "",
          "Additional URLs that serve /metrics, /health, /livez and /readyz.");

  public static final Setting<Boolean> ENABLE_PPROF =
      Setting.off(
          "enable-pprof",
          "Serve JVM thread dumps, heap data and profiles under /debug/pprof/ on the client"
              + " URLs.");

  static SettingGroup group() {
    return new SettingGroup("Monitoring", List.of(METRICS, LISTEN_METRICS_URLS, ENABLE_PPROF));
  }
}

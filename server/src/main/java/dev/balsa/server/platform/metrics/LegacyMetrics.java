package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import java.util.List;

/**
 * {@code etcd_debugging_store_*}: counters of etcd's version 2 store. etcd still exports them
 * although that store cannot be used any more. They are always 0 here, for dashboards that query
 * them.
 */
final class LegacyMetrics extends Series {

  private static final List<String> READS = List.of("get", "getRecursive");
  private static final List<String> WRITES =
      List.of("set", "create", "update", "delete", "compareAndSwap", "compareAndDelete");

  LegacyMetrics(CollectorRegistry registry) {
    super(registry);
    actions("reads_total", "Reads of the version 2 store.", READS);
    actions("reads_failed_total", "Failed reads of the version 2 store.", READS);
    actions("writes_total", "Writes to the version 2 store.", WRITES);
    actions("writes_failed_total", "Failed writes to the version 2 store.", WRITES);
    counter("etcd_debugging_store_expires_total", "Expired keys of the version 2 store.");
    counter("etcd_debugging_store_watch_requests_total", "Watch requests to the version 2 store.");
    gauge("etcd_debugging_store_watchers", "Watchers of the version 2 store.");
  }

  private void actions(String name, String help, List<String> actions) {
    var counter = counter("etcd_debugging_store_" + name, help, "action");
    actions.forEach(counter::labels);
  }
}

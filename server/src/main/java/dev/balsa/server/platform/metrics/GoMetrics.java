package dev.balsa.server.platform.metrics;

import dev.balsa.server.platform.env.FileDescriptors;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import io.prometheus.client.SummaryMetricFamily;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code go_*}: the metrics of Go programs that dashboards for etcd use, with the closest
 * equivalent in a JVM. Threads are reported as goroutines, the heap as memory. Also {@code
 * os_fd_*}, which is etcd's own; 0 if the platform does not provide them.
 */
final class GoMetrics extends Collector {

  private static final double MILLIS_PER_SECOND = 1e3;

  @Override
  public List<MetricFamilySamples> collect() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    MemoryUsage heap = memory.getHeapMemoryUsage();
    MemoryUsage rest = memory.getNonHeapMemoryUsage();
    List<MetricFamilySamples> all = new ArrayList<>();
    all.add(gauge("go_goroutines", "Threads of the JVM.", threads.getThreadCount()));
    all.add(gauge("go_threads", "Threads of the JVM.", threads.getThreadCount()));
    all.add(gauge("go_memstats_alloc_bytes", "Bytes of the heap in use.", heap.getUsed()));
    all.add(gauge("go_memstats_heap_alloc_bytes", "Bytes of the heap in use.", heap.getUsed()));
    all.add(gauge("go_memstats_heap_inuse_bytes", "Bytes of the heap in use.", heap.getUsed()));
    all.add(
        gauge(
            "go_memstats_heap_idle_bytes",
            "Heap bytes that are committed but unused.",
            heap.getCommitted() - heap.getUsed()));
    all.add(
        gauge(
            "go_memstats_heap_sys_bytes",
            "Heap bytes obtained from the operating system.",
            heap.getCommitted()));
    all.add(
        gauge(
            "go_memstats_sys_bytes",
            "Bytes that the JVM manages.",
            heap.getCommitted() + rest.getCommitted()));
    all.add(gauge("os_fd_used", "File descriptors in use.", FileDescriptors.used()));
    all.add(gauge("os_fd_limit", "Maximum number of file descriptors.", FileDescriptors.limit()));
    all.add(collections());
    all.add(version());
    return all;
  }

  private static MetricFamilySamples gauge(String name, String help, long value) {
    return new GaugeMetricFamily(name, help, (double) value);
  }

  private static MetricFamilySamples collections() {
    double count = 0;
    double millis = 0;
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      count += Math.max(0, collector.getCollectionCount());
      millis += Math.max(0, collector.getCollectionTime());
    }
    return new SummaryMetricFamily(
        "go_gc_duration_seconds",
        "Pauses of the garbage collector.",
        count,
        millis / MILLIS_PER_SECOND);
  }

  private static MetricFamilySamples version() {
    return new GaugeMetricFamily("go_info", "The version of Java.", List.of("version"))
        .addMetric(List.of("java" + System.getProperty("java.version")), 1);
  }
}

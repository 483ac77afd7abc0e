package dev.balsa.spring;

import dev.balsa.client.CacheSize;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/** The gauges of the open caches, with the tag {@code name}. Caches with one name are added up. */
final class CacheMetrics {

  private record Gauged(Set<CacheSize> caches, List<Gauge> gauges) {}

  private final MeterRegistry registry;

  // Guarded by this. A gauge does not take the monitor, because the registry may hold its own.
  private final Map<String, Gauged> names = new HashMap<>();

  CacheMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  void add(CacheSize cache) {
    synchronized (this) {
      names.computeIfAbsent(cache.name(), this::register).caches().add(cache);
    }
    var unused = cache.ended().whenComplete((none, reason) -> remove(cache));
  }

  private Gauged register(String name) {
    Set<CacheSize> caches = ConcurrentHashMap.newKeySet();
    var records =
        gauge("balsa.cache.records", caches, CacheSize::records)
            .description("Records or keys in a cache of the client.");
    var size =
        gauge("balsa.cache.size", caches, CacheSize::bytes)
            .baseUnit("bytes")
            .description("An estimate of the heap that a cache takes with its indexes.");
    return new Gauged(
        caches,
        List.of(
            records.tag("name", name).register(registry),
            size.tag("name", name).register(registry)));
  }

  private static Gauge.Builder<?> gauge(
      String metric, Set<CacheSize> caches, ToLongFunction<CacheSize> reading) {
    return Gauge.builder(metric, () -> caches.stream().mapToLong(reading).sum());
  }

  private synchronized void remove(CacheSize cache) {
    Gauged gauged = names.get(cache.name());
    if (gauged != null && gauged.caches().remove(cache) && gauged.caches().isEmpty()) {
      names.remove(cache.name());
      gauged.gauges().forEach(registry::remove);
    }
  }
}

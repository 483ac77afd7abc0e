package dev.balsa.client;

import static java.util.stream.Collectors.joining;

import dev.balsa.api.DirectMemory;
import dev.balsa.client.env.Recovery;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Knows the caches of a client, and warns before they fill the heap. Their sizes are estimates, and
 * the application needs memory, too. So it warns if they take half of the heap, and also if they
 * keep growing while the heap stays nearly full. Thread-safe.
 */
final class CacheMonitor {

  private static final Consumer<Throwable> OBSERVER_FAILED =
      Recovery.logging(CacheMonitor.class, "an observer of caches has failed");

  private static final int NAMED_CACHES = 3;

  // Each is a divisor of the heap.
  private static final int CHECK_EVERY = 512;
  private static final int NEARLY_FULL_IF_FREE = 5;
  private static final int GROWTH_BETWEEN_WARNINGS = 8;

  /** To grow so much, caches make enough garbage for a collection, which would free the heap. */
  private static final int GROWTH_IN_A_FULL_HEAP = 64;

  private final long heap;
  private final LongSupplier usedHeap;
  private final Consumer<String> log;
  private final AtomicLong unchecked = new AtomicLong();

  // Guarded by this.
  private final Set<CacheSize> caches = new LinkedHashSet<>();
  private final List<Consumer<CacheSize>> observers = new ArrayList<>();

  /** The size of all caches when the heap last had room. */
  private long withRoom;

  /** Their size at the last warning; 0 if they have shrunk to half since. */
  private long warned;

  CacheMonitor() {
    this(DirectMemory.maxHeapBytes(), DirectMemory::usedHeapBytes, CacheMonitor::warn);
  }

  CacheMonitor(long heap, LongSupplier usedHeap, Consumer<String> log) {
    this.heap = heap;
    this.usedHeap = usedHeap;
    this.log = log;
  }

  private static void warn(String message) {
    System.getLogger(CacheMonitor.class.getName()).log(System.Logger.Level.WARNING, message);
  }

  CacheSize add(String name, CompletableFuture<Void> ended) {
    CacheSize cache = new CacheSize(name, ended.minimalCompletionStage(), this::grown);
    List<Consumer<CacheSize>> told;
    synchronized (this) {
      caches.add(cache);
      told = List.copyOf(observers);
    }
    var unused = ended.whenComplete((none, reason) -> remove(cache));
    told.forEach(each -> Recovery.guard(each, cache, OBSERVER_FAILED));
    return cache;
  }

  private synchronized void remove(CacheSize cache) {
    caches.remove(cache);
  }

  void observe(Consumer<CacheSize> observer) {
    List<CacheSize> open;
    synchronized (this) {
      observers.add(observer);
      open = List.copyOf(caches);
    }
    open.forEach(observer);
  }

  private void grown(long bytes) {
    if (unchecked.addAndGet(bytes) >= heap / CHECK_EVERY) {
      unchecked.set(0);
      String warning = check(usedHeap.getAsLong());
      if (warning != null) {
        log.accept(warning);
      }
    }
  }

  /** Returns null if no warning is due. */
  private synchronized String check(long used) {
    long total = caches.stream().mapToLong(CacheSize::bytes).sum();
    withRoom = heap - used > heap / NEARLY_FULL_IF_FREE ? total : Math.min(withRoom, total);
    warned = total < warned / 2 ? 0 : warned;
    boolean large = total > heap / 2 || total - withRoom > heap / GROWTH_IN_A_FULL_HEAP;
    if (!large || (warned > 0 && total - warned < heap / GROWTH_BETWEEN_WARNINGS)) {
      return null;
    }
    warned = total;
    String largest =
        caches.stream()
            .map(each -> Map.entry(each.name(), each.bytes())) // a size may change during the sort
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(NAMED_CACHES)
            .map(each -> each.getKey() + " with " + (each.getValue() >> 20) + " MiB")
            .collect(joining(", "));
    return ("caches may fill the heap: they take about %d MiB, and %d of its %d MiB are in use. The"
            + " largest: %s. Raise -Xmx, remove records, or read them without a cache")
        .formatted(total >> 20, used >> 20, heap >> 20, largest);
  }
}

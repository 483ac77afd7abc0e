package dev.balsa.client;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The current size of a cache, for a gauge; see {@link BalsaClient#onCache}. Reading it sends no
 * request and takes no lock. Thread-safe.
 */
public final class CacheSize {

  private final String name;
  private final CompletionStage<@Nullable Void> ended;
  private final LongConsumer onGrowth;
  private final AtomicLong bytes = new AtomicLong();
  private volatile int records;

  CacheSize(String name, CompletionStage<@Nullable Void> ended, LongConsumer onGrowth) {
    this.name = name;
    this.ended = ended;
    this.onGrowth = onGrowth;
  }

  /** Returns the cache's prefix or first key, shortened as in the log. Caches may share a name. */
  public String name() {
    return name;
  }

  /** Returns the number of records or keys. */
  public int records() {
    return records;
  }

  /**
   * Returns an estimate of the heap that the cache takes, with its indexes and a load that is under
   * way. It assumes that a decoded value takes twice its stored bytes.
   */
  public long bytes() {
    return bytes.get();
  }

  /** Completes, normally or not, when the cache has ended and freed its memory. */
  public CompletionStage<@Nullable Void> ended() {
    return ended;
  }

  /** Notes what the cache shows. */
  void set(int count, long estimate) {
    records = count;
    bytes.set(estimate);
  }

  /** Notes something that the cache is about to show. */
  void add(long estimate) {
    bytes.addAndGet(estimate);
    onGrowth.accept(estimate);
  }
}

package dev.balsa.client;

/**
 * A distributed counter that stays cheap when many threads and clients add to it. Additions are
 * linearizable, so concurrent increments get different results. It starts at 0, and overflows like
 * a {@code long}. Thread-safe.
 *
 * <pre>{@code
 * long number = client.kv().counter("invoices").incrementAndGet().await();
 * }</pre>
 *
 * <p>An addition never counts twice. If it fails with {@link OutcomeUnknownException} or {@link
 * ClientClosedException}, it has counted once or not at all; after any other failure it has not
 * counted. It waits for room like the writes of a {@link SharedMap}.
 *
 * <p>A restore from a backup sets the counter back, so that it issues numbers again. If they must
 * be unique, skip the lost ones with {@link #addAndGet} before you use it.
 *
 * <p>The value is the sum of up to 64 keys with the prefix {@code <name>#/}, so that clients do not
 * compete for one key. Deleting that prefix resets the counter.
 */
public final class SharedCounter {

  /** Keeps the keys out of the queue of a lock with the same name, which is {@code <name>/}. */
  private static final String SUFFIX = "#/";

  private final Kv kv;
  private final Bytes prefix;

  /** 0 if the counter does not expire. */
  private final long ttlSeconds;

  SharedCounter(Kv kv, String name, long ttlSeconds) {
    if (name.contains(SUFFIX)) {
      throw new IllegalArgumentException("the name of a counter cannot contain #/: " + name);
    }
    this.kv = kv;
    this.ttlSeconds = ttlSeconds;
    this.prefix = Bytes.of(name + SUFFIX);
    kv.claims.addRecipe("counter", name, name + SUFFIX);
  }

  /** Returns the current value. */
  public Reply<Long> get() {
    return kv.read(Get.prefix(prefix), cells -> CounterRound.sum(cells.kvs()));
  }

  /** Adds 1 and returns the new value. */
  public Reply<Long> incrementAndGet() {
    return addAndGet(1);
  }

  /** Adds a number, which may be negative, and returns the new value. */
  public Reply<Long> addAndGet(long delta) {
    return kv.writes.submit(new QueuedWrite.Addition(kv.calls, prefix, delta, ttlSeconds));
  }
}

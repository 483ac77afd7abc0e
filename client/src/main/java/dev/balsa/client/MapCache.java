package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.settings.DurationText;
import dev.balsa.client.engine.threads.CallbackExecutor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * All records of a {@link SharedMap} in memory, kept up to date by a watch. You get it only when it
 * has loaded. Thread-safe; all readers share the values, so these should be immutable.
 *
 * <pre>{@code
 * try (MapCache<Item> cache = items.cache().await()) {
 *   items.compute("sku-1", (id, old) -> old.restock(5)).await();
 *   cache.awaitOwnWrites().await();
 *   Item restocked = cache.get("sku-1").orElseThrow();
 * }
 * }</pre>
 *
 * <p>It shows the map as of one revision, usually a few milliseconds ago. While no server can be
 * reached, it keeps its content. It catches up afterwards, and loads the map again if the history
 * was compacted or the cluster restored. If it can never be updated again, as when it or the client
 * is closed or the user may no longer read the map, its methods throw the reason.
 *
 * @param <V> the type of the values
 */
public final class MapCache<V> implements AutoCloseable {

  /**
   * A value, or the stored record if the codec has failed. Each reader then tries again, because
   * the cause may have been a full heap.
   */
  private record Cached<V>(String id, V value, KeyValue undecoded) {}

  /** Waits for a revision of the history that the client knew after so many restores. */
  private record Waiter(long epoch, long revision, Reply<@Nullable Void> reply) {}

  private final SharedMap<V> map;
  private final KeyRange range;
  private final ClientContext context;
  private final MapWrites writes;
  private final RangeFollower follower;
  private final Reply<MapCache<V>> loaded = new Reply<>();
  private final ObjLongConsumer<Bytes> observer = this::written;

  // Guarded by this.
  private NavigableMap<Bytes, Cached<V>> content = new TreeMap<>();
  private final List<Waiter> waiters = new ArrayList<>();
  private long revision;

  /** How many restores the client had noticed when it loaded the content. */
  private long epoch;

  /** The client's last write of a record, and how many restores it had noticed by then. */
  private long ownRevision;

  private long ownEpoch;

  /** Null while the cache is updated. */
  private RuntimeException endReason;

  MapCache(SharedMap<V> map, ClientContext context, Kv kv, Watches watches, MapWrites writes) {
    this.map = map;
    this.context = context;
    this.writes = writes;
    range = map.range();
    follower = new RangeFollower(context, kv, watches, range, new Updates());
  }

  Reply<MapCache<V>> start() {
    loaded.readsOnly();
    loaded.completesIn(context);
    loaded.onCancel(this::close);
    writes.addObserver(observer);
    follower.start();
    return loaded;
  }

  /**
   * Returns the cached value of a record; empty if there is none.
   *
   * @throws InvalidRequestException if the codec cannot read this record
   */
  public Optional<V> get(String id) {
    Bytes key = map.key(id);
    Cached<V> cached;
    synchronized (this) {
      requireLive();
      cached = content.get(key);
    }
    if (cached != null && cached.undecoded() != null) {
      return Optional.of(map.entry(cached.undecoded()).value());
    }
    return Optional.ofNullable(cached).map(Cached::value);
  }

  /**
   * Returns a copy of all records, in the order of {@link SharedMap#page}. It lacks those that the
   * codec cannot read, each of which the cache has logged. An {@link OutOfMemoryError} of the codec
   * reaches the caller, here and in {@link #get}, because that record may be valid.
   */
  public Map<String, V> snapshot() {
    List<Cached<V>> all;
    synchronized (this) {
      requireLive();
      all = new ArrayList<>(content.values());
    }
    Map<String, V> copy = new LinkedHashMap<>();
    for (Cached<V> each : all) {
      if (each.undecoded() == null) {
        copy.put(each.id(), each.value());
      } else {
        decodedAgain(each.undecoded()).ifPresent(entry -> copy.put(entry.id(), entry.value()));
      }
    }
    return Collections.unmodifiableMap(copy);
  }

  private Optional<SharedMap.Entry<V>> decodedAgain(KeyValue stored) {
    try {
      return Optional.of(map.entry(stored));
    } catch (InvalidRequestException alreadyLogged) {
      return Optional.empty();
    }
  }

  private void requireLive() {
    if (endReason != null) {
      throw endReason instanceof BalsaException known ? known.copy() : endReason;
    }
  }

  /**
   * Completes when the cache shows the changes that any map of this client has made so far. A call
   * that found nothing to change may not count. It sends no request. After a {@link Txn} or {@code
   * Stm}, use {@link #awaitRevision}.
   */
  public Reply<@Nullable Void> awaitOwnWrites() {
    long restores = context.epoch();
    long wanted;
    synchronized (this) {
      wanted = ownEpoch == restores ? ownRevision : 0;
    }
    return await(new Waiter(restores, wanted, new Reply<>()));
  }

  /**
   * Completes when the cache shows this revision or a later one. That takes a few seconds if the
   * revision has changed no record of this map. Fails with {@link UnavailableException} after the
   * client's request timeout.
   */
  public Reply<@Nullable Void> awaitRevision(long wanted) {
    return await(new Waiter(context.epoch(), wanted, new Reply<>()));
  }

  private boolean hasReached(Waiter waiter) {
    return epoch == waiter.epoch() ? revision >= waiter.revision() : epoch > waiter.epoch();
  }

  private Reply<@Nullable Void> await(Waiter waiter) {
    waiter.reply().readsOnly();
    waiter.reply().completesIn(context);
    RuntimeException failure;
    boolean waits;
    synchronized (this) {
      failure = endReason;
      waits = failure == null && !hasReached(waiter) && waiters.add(waiter);
    }
    if (!waits) {
      waiter.reply().settle(null, failure);
      return waiter.reply();
    }
    long timeoutNanos = context.settings().requestTimeout().toNanos();
    var alarm = context.timer().after(timeoutNanos, () -> giveUp(waiter));
    var unused = waiter.reply().whenComplete((result, thrown) -> alarm.cancel());
    return waiter.reply();
  }

  private void giveUp(Waiter waiter) {
    String text =
        "the cache of %s has not reached revision %d within %s"
            .formatted(
                range.key(),
                waiter.revision(),
                DurationText.of(context.settings().requestTimeout()));
    settle(waiter, new UnavailableException(text, null));
  }

  /** On the executor, because the caller's callbacks must not hold up the watch or the timer. */
  private void settle(Waiter waiter, RuntimeException failure) {
    context.execute(
        CallbackExecutor.URGENT, waiter.reply(), () -> waiter.reply().settle(null, failure));
    synchronized (this) { // only now, so that the waiter is not lost if that has thrown
      waiters.remove(waiter);
    }
  }

  private void written(Bytes key, long at) {
    if (range.contains(key)) {
      long restores = context.epoch();
      synchronized (this) {
        ownRevision = ownEpoch == restores ? Math.max(ownRevision, at) : at;
        ownEpoch = restores;
      }
    }
  }

  private Cached<V> decoded(KeyValue stored) {
    try {
      SharedMap.Entry<V> entry = map.entry(stored);
      return new Cached<>(entry.id(), entry.value(), null);
    } catch (InvalidRequestException unreadable) {
      SharedMap.warn("a cache leaves out a record: " + unreadable.getMessage());
    } catch (OutOfMemoryError full) { // loading again would never end if the record is the cause
      SharedMap.warn("a cache cannot decode the value of the key " + stored.key() + ": " + full);
    }
    return new Cached<>(null, null, stored);
  }

  private void releaseWaiters() {
    List<Waiter> due;
    RuntimeException failure;
    synchronized (this) {
      failure = endReason;
      due = waiters.stream().filter(it -> failure != null || hasReached(it)).toList();
    }
    for (Waiter each : due) {
      settle(each, failure);
    }
  }

  private void end(RuntimeException reason) {
    synchronized (this) {
      endReason = endReason == null ? reason : endReason;
      content = new TreeMap<>();
    }
    follower.close();
    writes.removeObserver(observer);
    releaseWaiters();
    loaded.completeExceptionally(reason);
  }

  /** Ends the watch and frees the memory. */
  @Override
  public void close() {
    end(new IllegalStateException("the cache of " + range.key() + " is closed"));
  }

  /** Decodes outside the monitor, because the codec is the application's code. */
  private final class Updates implements RangeFollower.Target {
    @Override
    public void loaded(List<KeyValue> all, long at, long restores) {
      NavigableMap<Bytes, Cached<V>> next = new TreeMap<>();
      all.forEach(each -> next.put(each.key(), decoded(each)));
      synchronized (MapCache.this) {
        content = next;
        revision = at; // lower than before after a restore
        epoch = restores;
      }
      releaseWaiters();
      context.execute(CallbackExecutor.URGENT, loaded, this::handOut);
    }

    private void handOut() {
      if (!loaded.complete(MapCache.this) && loaded.isCompletedExceptionally()) {
        close(); // the caller has given up, as with orTimeout
      }
    }

    @Override
    public void changed(List<WatchEvent> events, long at) {
      List<Cached<V>> values = new ArrayList<>(events.size());
      events.forEach(each -> values.add(each.isPut() ? decoded(each.kv()) : null));
      synchronized (MapCache.this) {
        for (int i = 0; i < events.size(); i++) {
          Cached<V> value = values.get(i);
          content.compute(events.get(i).kv().key(), (key, old) -> value);
        }
        revision = Math.max(revision, at);
      }
      releaseWaiters();
    }

    @Override
    public void ended(RuntimeException reason) {
      try {
        if (loaded.isDone() && !(reason instanceof ClientClosedException)) {
          SharedMap.warn("the cache of " + range.key() + " has ended: " + reason);
        }
      } finally {
        end(reason);
      }
    }
  }
}

package dev.balsa.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.client.SharedMap.Entry;
import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.env.Recovery;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All records of a {@link SharedMap} in memory, kept up to date by a watch. You get it only when it
 * has loaded. Thread-safe; all readers share the values, so these should be immutable. In Balsa's
 * own format, their lists, sets and maps are unmodifiable, unless a field's type or a constructor
 * asks for a mutable class such as {@code ArrayList}.
 *
 * <pre>{@code
 * try (MapCache<Item> cache = items.cache().await()) {
 *   items.compute("sku-1", (id, old) -> old.restock(5)).await();
 *   cache.awaitOwnWrites().await();
 *   Item restocked = cache.get("sku-1").orElseThrow();
 * }
 * }</pre>
 *
 * <p>It shows the map as of one revision, usually a few milliseconds ago, and a read by ID takes no
 * lock. While no server can be reached, it keeps its content. It catches up afterwards, and loads
 * the map again if the history was compacted or the cluster restored. It then shows the old content
 * until the new one is complete, and needs memory for the records that have changed. If the heap is
 * too small for that, it logs a warning and replaces them in place: reads wait for that, and throw
 * after the client's request timeout. With {@link BalsaClient.Builder#executor}, it never does so.
 * If it can never be updated again, as when it or the client is closed or the user may no longer
 * read the map, its methods throw the reason.
 *
 * @param <V> the type of the values
 */
public final class MapCache<V> implements AutoCloseable {

  /** About how much larger than its stored bytes a decoded value is. */
  private static final int EXPANSION = 2;

  /**
   * A record for which the codec has failed, and whose value is null. Each reader tries again,
   * because the cause may have been a full heap.
   */
  private static final class Undecoded<V> extends CacheEntry<V> {
    private final KeyValue stored;

    Undecoded(byte[] id, KeyValue stored) {
      super(id, stored, null, stored.value().size());
      this.stored = stored;
    }
  }

  private final SharedMap<V> map;
  private final ClientContext context;
  private final OwnWrites ownWrites;
  private final boolean skipsUnreadable;
  private final RangeFollower<CacheEntry<V>> follower;
  private final RangeContent<CacheEntry<V>> content;
  private final SharedChanges<MapFeed.Change<V>> changes;

  private volatile boolean hasLeasedKeys;

  /** The call that waits for the first load; null afterwards. */
  private volatile FunctionMonitor.Call loading;

  MapCache(SharedMap<V> map, FunctionMonitor.Call loading) {
    this.map = map;
    this.loading = loading;
    context = map.calls.context();
    ownWrites = map.calls.ownWrites();
    skipsUnreadable = false;
    var form =
        new FollowerCore.Form<CacheEntry<V>>(
            map.prefix(), this::decoded, CacheEntry::isVersionOf, true);
    follower = map.kv.follower(map.range(), form);
    content = follower.content();
    changes = new SharedChanges<>(map.kv.watches.buffers());
    follower.observe(
        (epoch, revision, watched) -> changes.shown(epoch, revision, watched, this::forFeeds));
  }

  private MapCache(MapCache<V> strict) {
    map = strict.map;
    context = strict.context;
    ownWrites = strict.ownWrites;
    skipsUnreadable = true;
    follower = strict.follower;
    content = strict.content;
    changes = strict.changes;
  }

  Reply<MapCache<V>> start() {
    Reply<MapCache<V>> loaded = follower.ready(this);
    loaded.onCancel(this::close);
    Consumer<Throwable> giveUp = thrown -> close();
    // The load may fail, or the caller may give up, as with orTimeout.
    Recovery.whenDone(
        loaded, (self, failure) -> Optional.ofNullable(failure).ifPresent(giveUp), giveUp);
    Recovery.whenDone(follower.firstRevision(), (_, _) -> loading = null, giveUp);
    ownWrites.add(map.prefix());
    var unused = follower.ended().whenComplete((none, reason) -> ownWrites.remove(map.prefix()));
    follower.start();
    return loaded;
  }

  /**
   * Returns the cached value of a record; empty if there is none.
   *
   * @throws InvalidRequestException if the codec cannot read this record
   */
  public Optional<V> get(String id) {
    CacheEntry<V> cached = content.get(Objects.requireNonNull(id, "id"));
    return Optional.ofNullable(cached == null ? null : valueOf(cached));
  }

  /**
   * Returns a copy of all records, in the order of {@link SharedMap#page}.
   *
   * @throws InvalidRequestException if the codec cannot read one; see {@link #skippingUnreadable}
   */
  public Map<String, V> snapshot() {
    SortedTree<CacheEntry<V>> all = content.snapshot();
    Map<String, V> copy = LinkedHashMap.newLinkedHashMap(all.size());
    all.forEach(each -> entry(each).ifPresent(entry -> copy.put(entry.id(), entry.value())));
    return Collections.unmodifiableMap(copy);
  }

  /**
   * Returns a view of this cache that treats the records that the codec cannot read as absent, also
   * in its indexes and feeds. The cache logs each of them. An {@link OutOfMemoryError} of the codec
   * still reaches the caller, because that record may be valid. Closing either closes both.
   */
  public MapCache<V> skippingUnreadable() {
    return new MapCache<>(this);
  }

  /**
   * Creates an index that finds records by a field, in the order of their IDs. That reads all
   * records, so create it once and keep it.
   *
   * @param key must be quick, and depend only on the value
   * @throws RetryLaterException if the function of another index is blocked for a request timeout,
   *     as a lambda is while this thread initializes its class
   */
  public <K extends @Nullable Object> MapIndex<K, V> index(Function<? super V, ? extends K> key) {
    return index(key, MapIndex.Order.ofIds());
  }

  /**
   * Like {@link #index(Function)}, in the order of another field.
   *
   * @throws IllegalArgumentException if a record's field has a class that cannot order an index
   */
  public <K extends @Nullable Object> MapIndex<K, V> index(
      Function<? super V, ? extends K> key, MapIndex.Order<V> order) {
    Objects.requireNonNull(key, "key");
    return indexEach(value -> Collections.<K>singletonList(key.apply(value)), order);
  }

  /**
   * Like {@link #index(Function)}, for records with several keys, such as a user's roles. A record
   * is found once under each of them, and under none if the collection is empty or null.
   */
  public <K extends @Nullable Object> MapIndex<K, V> indexEach(
      Function<? super V, ? extends @Nullable Collection<? extends K>> keys) {
    return indexEach(keys, MapIndex.Order.ofIds());
  }

  /** Like {@link #index(Function, MapIndex.Order)}, for records with several keys. */
  public <K extends @Nullable Object> MapIndex<K, V> indexEach(
      Function<? super V, ? extends @Nullable Collection<? extends K>> keys,
      MapIndex.Order<V> order) {
    Objects.requireNonNull(keys, "keys");
    IndexRows<V> rows = new IndexRows<>(content, map.prefix(), this::valueOf, keys, order::fieldOf);
    follower.add(rows);
    rows.checkOrder();
    return new MapIndex<>(rows, order);
  }

  /**
   * Starts a feed whose listener is called only when this cache and its indexes show that revision
   * or a later one. All feeds share the cache's watch and values, and a slow listener delays
   * neither the cache nor another feed. The feed ends with the cache.
   *
   * @param after the last revision that the listener has got, on any instance; 0 to start afresh
   */
  public MapFeed<V> feed(long after, MapFeed.Listener<V> listener) {
    follower.requireRunning();
    var source = new MapFeed.Source<>(content, follower::awaitRevision, changes, skipsUnreadable);
    return map.feed(after, listener, source);
  }

  private MapFeed.Change<V> forFeeds(FollowerCore.Change<CacheEntry<V>> change) {
    Bytes id = change.key().from(map.prefix().size());
    return MapFeed.Change.of(id, change.before(), change.after(), this::valueOf);
  }

  /** Returns null for a record that is skipped. */
  private V valueOf(CacheEntry<V> cached) {
    return cached.value != null ? cached.value : entry(cached).map(Entry::value).orElse(null);
  }

  private Optional<Entry<V>> entry(CacheEntry<V> cached) {
    return cached instanceof Undecoded<V> undecoded
        ? entry(undecoded.stored)
        : Optional.of(new Entry<>(new String(cached.id, UTF_8), cached.value, cached.revision));
  }

  private Optional<Entry<V>> entry(KeyValue stored) {
    try {
      return Optional.of(map.sharedEntry(stored));
    } catch (InvalidRequestException unreadable) {
      if (skipsUnreadable) {
        return Optional.empty();
      }
      throw unreadable;
    }
  }

  /**
   * Completes when the cache shows all writes of this client that have completed, by any of its
   * calls. One that found nothing to change may not count. It sends no request, unless the last
   * such write has deleted a range that reaches beyond the map, or revoked a lease while records
   * have leases; then it takes as long as {@link #sync}.
   */
  public Reply<@Nullable Void> awaitOwnWrites() {
    OwnWrites.LastWrite last = ownWrites.last(map.prefix(), context.epoch());
    Reply<Void> shown =
        last.changedPrefix()
            ? follower.awaitChange(last.epoch(), last.revision())
            : follower.awaitRevision(last.epoch(), last.revision());
    return follower.inTime(shown, last.revision());
  }

  /**
   * Completes when the cache shows this revision or a later one. It takes as long as {@link #sync},
   * and fails with {@link UnavailableException} after the client's request timeout.
   */
  public Reply<@Nullable Void> awaitRevision(long wanted) {
    return follower.inTime(follower.awaitRevision(wanted), wanted);
  }

  /**
   * Completes when the cache shows everything that any client had written before this call. That
   * takes about one round trip, and needs a quorum. It fails as a read of the map does, or with
   * {@link UnavailableException} if the cache does not catch up within the request timeout. It may
   * have to wait while another watch of this client replays a long history.
   *
   * <p>etcd before 3.4.31 and 3.5.13, and its gRPC proxy, cannot tell that a watch is up to date.
   * If the latest revision has changed no record of this map, the cache then loads the map again.
   */
  public Reply<@Nullable Void> sync() {
    return follower.sync();
  }

  private CacheEntry<V> decoded(byte[] id, KeyValue stored) {
    if (stored.lease() != 0 && !hasLeasedKeys) {
      ownWrites.hasLeasedKeys(map.prefix());
      hasLeasedKeys = true;
    }
    try {
      FunctionMonitor.Call call = loading;
      Supplier<V> decode = () -> map.sharedEntry(stored).value();
      V value = call == null ? decode.get() : call.run(stored.key(), decode);
      return new CacheEntry<>(id, stored, value, EXPANSION * stored.value().size());
    } catch (InvalidRequestException unreadable) {
      SharedMap.warn("a cache has an unreadable record: " + KeyRedaction.messageOf(unreadable));
    } catch (OutOfMemoryError full) { // loading again would never end if the record is the cause
      SharedMap.warn(
          "a cache cannot decode the value of the key "
              + KeyRedaction.of(stored.key())
              + ": "
              + full);
    }
    return new Undecoded<>(id, stored);
  }

  /** Ends the watch and frees the memory. */
  @Override
  public void close() {
    follower.close();
  }
}

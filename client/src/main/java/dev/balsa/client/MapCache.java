package dev.balsa.client;

import dev.balsa.client.SharedMap.Entry;
import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.env.Recovery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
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
 * was compacted or the cluster restored. If that finds several megabytes of changes, reads wait for
 * it, and throw after the client's request timeout; with {@link BalsaClient.Builder#executor}, it
 * holds both the old and the new values instead. If it can never be updated again, as when it or
 * the client is closed or the user may no longer read the map, its methods throw the reason.
 *
 * @param <V> the type of the values
 */
public final class MapCache<V> implements AutoCloseable {

  /**
   * A value, or the stored record if the codec has failed. Each reader then tries again, because
   * the cause may have been a full heap.
   */
  record Cached<V>(Entry<V> entry, KeyValue undecoded, long stamp) {}

  private final SharedMap<V> map;
  private final ClientContext context;
  private final OwnWrites ownWrites;
  private final boolean skipsUnreadable;
  private final RangeFollower<Cached<V>> follower;
  private final SharedChanges<V> changes;

  MapCache(SharedMap<V> map) {
    this.map = map;
    context = map.calls.context();
    ownWrites = map.writes.ownWrites;
    skipsUnreadable = false;
    BiPredicate<Cached<V>, KeyValue> isSame =
        (kept, now) -> kept.stamp() == RangeFollower.stamp(now);
    follower = map.kv.follower(map.range(), new FollowerCore.Form<>(this::decoded, isSame, true));
    changes = new SharedChanges<>(map.kv.watches.buffers());
    follower.observe(changes.observer(this::forFeeds));
  }

  private MapCache(MapCache<V> strict) {
    map = strict.map;
    context = strict.context;
    ownWrites = strict.ownWrites;
    skipsUnreadable = true;
    follower = strict.follower;
    changes = strict.changes;
  }

  Reply<MapCache<V>> start() {
    Reply<MapCache<V>> loaded = follower.ready(this);
    loaded.onCancel(this::close);
    Consumer<Throwable> giveUp = thrown -> close();
    // The load may fail, or the caller may give up, as with orTimeout.
    Recovery.whenDone(
        loaded, (self, failure) -> Optional.ofNullable(failure).ifPresent(giveUp), giveUp);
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
    Bytes key = map.key(id);
    Cached<V> cached = follower.read(records -> records.get(key));
    return Optional.ofNullable(cached).flatMap(this::entry).map(Entry::value);
  }

  /**
   * Returns a copy of all records, in the order of {@link SharedMap#page}.
   *
   * @throws InvalidRequestException if the codec cannot read one; see {@link #skippingUnreadable}
   */
  public Map<String, V> snapshot() {
    List<Cached<V>> all = follower.read(records -> new ArrayList<>(records.values()));
    Map<String, V> copy = new LinkedHashMap<>();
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
   */
  public <K extends @Nullable Object> MapIndex<K, V> index(Function<? super V, ? extends K> key) {
    return index(key, MapIndex.ascending(value -> null));
  }

  /** Like {@link #index(Function)}, in the order of another field. */
  public <K extends @Nullable Object> MapIndex<K, V> index(
      Function<? super V, ? extends K> key, MapIndex.Order<V> order) {
    Objects.requireNonNull(key, "key");
    IndexRows<K, V> rows = new IndexRows<>(this::entry, key, order.field, order.direction);
    follower.add(rows);
    return new MapIndex<>(follower.content(), rows);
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
    var source = new MapFeed.Source<>(follower.content(), changes, skipsUnreadable);
    return new MapFeed<>(map, source, listener).start(after);
  }

  private MapFeed.Change<V> forFeeds(FollowerCore.Change<Cached<V>> change) {
    Function<Cached<V>, V> value = cached -> entry(cached).orElseThrow().value();
    return MapFeed.Change.of(map, change.key(), change.before(), change.after(), value);
  }

  private Optional<Entry<V>> entry(Cached<V> cached) {
    return cached.undecoded() == null ? Optional.of(cached.entry()) : entry(cached.undecoded());
  }

  private Optional<Entry<V>> entry(KeyValue stored) {
    try {
      return Optional.of(map.entry(stored));
    } catch (InvalidRequestException unreadable) {
      if (skipsUnreadable) {
        return Optional.empty();
      }
      throw unreadable;
    }
  }

  /**
   * Completes when the cache shows the changes that any map of this client has made so far. A call
   * that found nothing to change may not count. It sends no request. After a {@link Txn} or {@code
   * Stm}, use {@link #awaitRevision} or {@link #sync}.
   */
  public Reply<@Nullable Void> awaitOwnWrites() {
    long restores = context.epoch();
    long revision = ownWrites.revision(map.prefix(), restores);
    return follower.inTime(follower.awaitChange(restores, revision), revision);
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
   * {@link UnavailableException} if the cache does not catch up within the request timeout.
   *
   * <p>etcd before 3.4.31 and 3.5.13, and its gRPC proxy, cannot tell that a watch is up to date.
   * If the latest revision has changed no record of this map, the cache then loads the map again.
   */
  public Reply<@Nullable Void> sync() {
    return follower.sync();
  }

  private Cached<V> decoded(KeyValue stored) {
    try {
      return new Cached<>(map.entry(stored), null, RangeFollower.stamp(stored));
    } catch (InvalidRequestException unreadable) {
      SharedMap.warn("a cache has an unreadable record: " + KeyRedaction.messageOf(unreadable));
    } catch (OutOfMemoryError full) { // loading again would never end if the record is the cause
      SharedMap.warn(
          "a cache cannot decode the value of the key "
              + KeyRedaction.of(stored.key())
              + ": "
              + full);
    }
    return new Cached<>(null, stored, RangeFollower.stamp(stored));
  }

  /** Ends the watch and frees the memory. */
  @Override
  public void close() {
    follower.close();
  }
}

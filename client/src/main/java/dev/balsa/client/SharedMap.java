package dev.balsa.client;

import dev.balsa.client.QueuedWrite.Change;
import dev.balsa.client.QueuedWrite.Plain;
import dev.balsa.client.QueuedWrite.Update;
import dev.balsa.client.QueuedWrite.Updater;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The records under a prefix, as objects. Thread-safe; it needs no setup and no closing.
 *
 * <pre>{@code
 * SharedMap<Item> items = client.kv().map("items/", Item.class);
 * items.put("sku-1", new Item("Bolt", 10)).await();
 * Item now = items.compute("sku-1", (id, old) -> old.restock(5)).await();
 * }</pre>
 *
 * <p>A record is one plain key, the prefix plus its ID, with the codec's bytes as its value. Every
 * key under the prefix counts as a record. If the codec cannot read one, a call that needs it fails
 * with an {@link InvalidRequestException} that names the key; {@link #put} and {@link #remove}
 * still work. Reads and writes are linearizable, and are retried as {@link Kv} describes.
 *
 * <p>Writes of different keys that a client has under way may share a transaction, and then have
 * the same revision. A write that the server refuses fails alone. One client's writes of a key take
 * effect in the order of the calls, unless one ends with {@link OutcomeUnknownException}. For that,
 * each waits for the one before it, and only those of {@link #compute} share a round trip. A call
 * blocks while about 8,000 writes or 16 MiB are pending; it fails with {@link RetryLaterException}
 * if none of them ends for two request timeouts, or if the client refuses requests when it is busy.
 *
 * <p>If a function or the codec has not returned within the client's request timeout, its call
 * fails with a {@link RetryLaterException} that says where it waits, and its result is never
 * stored.
 *
 * <p>Inside the function of an {@code Stm} of the same client, a map's own reads and writes would
 * bypass the transaction, so they throw {@link IllegalStateException}.
 *
 * @param <V> the type of the values
 */
public final class SharedMap<V> {

  /**
   * A record as it was read.
   *
   * @param revision that of its last change; see {@link #unchanged}
   */
  public record Entry<V>(String id, V value, long revision) {}

  /**
   * Some records, in the order of their IDs' bytes in UTF-8, or of their index or range.
   *
   * @param next the cursor for the next page, which is safe in a URL; null on the last page
   */
  public record Page<V>(List<Entry<V>> entries, @Nullable String next) {}

  /** Receives the changes of a map in order, as a {@link WatchListener} does. */
  public interface Listener<V> {

    /**
     * Called when a record has changed.
     *
     * @param value empty if the record was removed or has expired
     */
    void changed(String id, Optional<V> value);

    /**
     * Called instead of {@link #changed} if the codec cannot read a record's new value. What you
     * know of that record is then out of date. Later changes still follow.
     */
    void onUnreadable(String id, InvalidRequestException failure);

    /** Called last if the watch cannot continue; see {@link WatchListener#onEnd}. */
    default void onEnd(RuntimeException reason) {
      warnOfEnd(reason);
    }
  }

  final Calls calls;
  final Kv kv;
  final KeyWrites writes;
  private final Bytes prefix;
  private final ValueCodec<V> codec;

  /** The time to live that each write sets; 0 for none. */
  private final long ttlSeconds;

  SharedMap(Kv kv, Bytes prefix, ValueCodec<V> codec, long ttlSeconds) {
    this.ttlSeconds = ttlSeconds;
    this.kv = kv;
    calls = kv.calls;
    writes = kv.writes;
    this.prefix = prefix;
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  private static void warnOfEnd(RuntimeException reason) {
    if (!(reason instanceof ClientClosedException)) {
      warn("a map's listener receives no more changes: " + KeyRedaction.ofThrown(reason));
    }
  }

  static void warn(String message) {
    System.getLogger(SharedMap.class.getName()).log(System.Logger.Level.WARNING, message);
  }

  /**
   * Returns a map of the same records, each of whose writes sets this time to live, as in {@link
   * Put#withTtl}. That includes {@link #compute}, {@link #replace}, {@link #putOp}, {@link #asMap}
   * and the writes of an {@code Stm}. Reads do not extend the time; see {@link #touch}.
   */
  public SharedMap<V> expiringAfter(Duration ttl) {
    return new SharedMap<>(kv, prefix, codec, ExpiryLeasePool.seconds(ttl));
  }

  /** Returns the time of {@link #expiringAfter}, in whole seconds; empty for any other map. */
  public Optional<Duration> ttl() {
    return ttlSeconds == 0 ? Optional.empty() : Optional.of(Duration.ofSeconds(ttlSeconds));
  }

  // --- Reading. ---

  /** Returns the service for a read of this map, which an {@code Stm} would not know of. */
  Kv reader() {
    writes.stm.requireOutside("tx.get(map, id)");
    return kv;
  }

  /** Returns the value of a record; empty if there is none. */
  public Reply<Optional<V>> get(String id) {
    return read(Get.key(key(id)), (found, decode) -> found.first().map(decode).map(Entry::value));
  }

  /** Returns a record with its revision; empty if there is none. */
  public Reply<Optional<Entry<V>>> getEntry(String id) {
    return read(Get.key(key(id)), (found, decode) -> found.first().map(decode));
  }

  private <T> Reply<T> read(
      Get get, BiFunction<GetResult, Function<KeyValue, Entry<V>>, T> result) {
    return writes.functions.call(
        call -> reader().read(get, found -> result.apply(found, stored -> entry(stored, call))));
  }

  /**
   * Returns the values of any number of records at one revision, in the order of the given IDs. IDs
   * without a record are left out.
   */
  public Reply<Map<String, V>> getAll(Collection<String> ids) {
    return writes.functions.call(call -> getAll(ids, call));
  }

  private Reply<Map<String, V>> getAll(Collection<String> ids, FunctionMonitor.Call call) {
    Kv reader = reader();
    return MultiGet.read(
        calls,
        (keys, revision) ->
            reader.commit(
                Txn.of(
                    keys.stream()
                        .map(key -> Get.key(key).atRevision(revision))
                        .toArray(Op[]::new))),
        ids.stream().distinct().map(this::key).toList(),
        found -> {
          Map<String, V> values = new LinkedHashMap<>();
          found.forEach(each -> values.put(id(each.key()), entry(each, call).value()));
          return Collections.unmodifiableMap(values);
        });
  }

  /** Returns the number of records, without reading their values. */
  public Reply<Long> count() {
    return reader().read(Get.range(range()).countOnly(), GetResult::count);
  }

  /**
   * Returns a page of records. Each page is current when it is read. So a cursor never expires,
   * works with any client, and neither skips nor repeats a record that exists all the time.
   *
   * @param cursor the {@link Page#next} of the previous page; null or empty for the first page
   * @throws IllegalArgumentException if the cursor is malformed, or the limit is not positive
   */
  public Reply<Page<V>> page(@Nullable String cursor, int limit) {
    return page(IdRange.all(), cursor, limit);
  }

  /**
   * Like {@link #page(String, int)}, for some IDs and in either direction. Pass the same range with
   * each cursor. It needs no cache, and on Balsa it takes as long in a large map as in a small one.
   * etcd reads the whole rest of the range for each descending page.
   */
  public Reply<Page<V>> page(IdRange ids, @Nullable String cursor, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("the limit of a page must be at least 1: " + limit);
    }
    Optional<KeyRange> keys = ids.rest(cursor).in(prefix);
    if (keys.isEmpty()) {
      return Reply.of(new Page<>(List.of(), null));
    }
    Get get = Get.range(keys.get()).limit(limit);
    return read(
        ids.isDescending() ? get.descending(Get.SortBy.KEY) : get,
        (found, decode) ->
            new Page<>(
                found.kvs().stream().map(decode).toList(),
                found.more()
                    ? ids.cursorAfter(found.kvs().getLast().key().from(prefix.size()))
                    : null));
  }

  /**
   * Calls a listener for every change until the watcher is closed. Await {@link Watcher#started}
   * before a write that it has to see.
   *
   * <p>If the changes that it needs next are compacted, or the cluster is restored, the listener
   * gets one call for each record that differs by then. For that, the client reads the whole map
   * first, and keeps each ID in memory.
   */
  public Watcher listen(Listener<V> listener) {
    return listen(listener::changed, listener::onUnreadable, listener::onEnd);
  }

  /** Like {@link #listen(Listener)}, with a function for each of the listener's two methods. */
  public Watcher listen(
      BiConsumer<? super String, ? super Optional<V>> changed,
      BiConsumer<? super String, ? super InvalidRequestException> onUnreadable) {
    return listen(changed, onUnreadable, SharedMap::warnOfEnd);
  }

  private Watcher listen(
      BiConsumer<? super String, ? super Optional<V>> changed,
      BiConsumer<? super String, ? super InvalidRequestException> onUnreadable,
      Consumer<RuntimeException> onEnd) {
    var form =
        new FollowerCore.Form<CacheEntry<Void>>(
            prefix,
            (id, stored) -> new CacheEntry<>(id, stored, null, 0),
            CacheEntry::isVersionOf,
            false);
    var follower = kv.follower(range(), form);
    follower.onChange(
        change -> {
          String id = change.key().from(prefix.size()).utf8();
          Optional<V> value;
          try {
            value =
                Optional.ofNullable(change.after()).map(exists -> entry(change.stored()).value());
          } catch (InvalidRequestException unreadable) {
            onUnreadable.accept(id, unreadable);
            return;
          }
          changed.accept(id, value);
        });
    Watcher handle = kv.watches.prepare(Watch.range(range()), batch -> {}, 0);
    handle.standFor(follower, follower.firstRevision(), onEnd);
    follower.start();
    return handle;
  }

  /** Like {@link #listen(Listener)}, but only logs the changes that the codec cannot read. */
  public Watcher listenSkippingUnreadable(BiConsumer<? super String, ? super Optional<V>> changed) {
    return listen(
        changed,
        (id, failure) -> warn("a listener skips a change: " + KeyRedaction.messageOf(failure)));
  }

  /**
   * Starts a feed of whole revisions, which can resume where another has stopped. A listener that
   * reads a cache needs {@link MapCache#feed} instead.
   *
   * @param after the last revision that the listener has got, on any instance; 0 to start afresh
   */
  public MapFeed<V> feed(long after, MapFeed.Listener<V> listener) {
    return feed(after, listener, null);
  }

  MapFeed<V> feed(long after, MapFeed.Listener<V> listener, MapFeed.Source<V> cache) {
    Get any = Get.key(key("\0")).countOnly();
    MapFeed.Store<V> store =
        new MapFeed.Store<>(
            prefix,
            revision -> kv.read(any.atRevision(revision), GetResult::revision),
            kv.watches,
            stored -> entry(stored).value());
    return new MapFeed<>(calls.context(), store, cache, listener).start(after);
  }

  /** Loads all records into a cache that stays up to date until it is closed. */
  public Reply<MapCache<V>> cache() {
    return writes.functions.call(call -> new MapCache<>(this, call).start());
  }

  /**
   * Returns a blocking view of this map, for code that expects a {@link ConcurrentMap}. Its methods
   * throw the exceptions of {@link Reply#await}, and it holds no nulls.
   *
   * <p>It compares values with {@code equals}. Iterators read page by page, and are weakly
   * consistent. All functions run on the calling thread, and so does the codec. Those of {@code
   * compute}, {@code computeIfPresent}, {@code merge} and {@code replaceAll} otherwise follow the
   * rules of {@link #compute}, so they may run several times. Like {@code replace}, these methods
   * keep a time to live, while {@code put} removes it. If the codec cannot read the value that
   * {@code put} or {@code remove} has replaced, they log that and return null. {@code clear} does
   * not wait for earlier writes. It is one delete of the prefix, or several if that is too large
   * for a member's heap.
   */
  public ConcurrentMap<String, V> asMap() {
    return new MapView<>(this);
  }

  // --- Writing. ---

  /**
   * Stores a record, and returns the revision. It has no time to live but the map's {@link #ttl}.
   */
  public Reply<Long> put(String id, V value) {
    return writes.submit(put(key(id), value, ttlSeconds));
  }

  /** Stores a record that expires, as in {@link Put#withTtl}, and returns the revision. */
  public Reply<Long> put(String id, V value, Duration ttl) {
    return writes.submit(put(key(id), value, ExpiryLeasePool.seconds(ttl)));
  }

  private Plain<Long> put(Bytes key, V value, long ttlSeconds) {
    Bytes encoded = codec.encode(key, value);
    Put put = Put.of(key, encoded).withTtlSeconds(ttlSeconds);
    return new Plain<>(calls, key, encoded.size(), put, (result, revision) -> revision);
  }

  /**
   * Stores any number of records, in as few transactions as the server allows. That is not atomic;
   * see {@link #putOp}. If some records fail and others do not, the reply fails with an {@link
   * OutcomeUnknownException} that names the first key that has failed.
   */
  public Reply<@Nullable Void> putAll(Map<String, ? extends V> records) {
    List<Plain<Long>> puts = new ArrayList<>(records.size());
    records.forEach((id, value) -> puts.add(put(key(id), value, ttlSeconds)));
    Reply<Void> all = AllWrites.of(puts, calls);
    writes.submit(puts);
    return all;
  }

  /** Creates a record unless it exists, and returns whether this call created it. */
  public Reply<Boolean> putIfAbsent(String id, V value) {
    return create(id, value, ttlSeconds);
  }

  /** Like {@link #putIfAbsent(String, Object)}, for a record that expires. */
  public Reply<Boolean> putIfAbsent(String id, V value, Duration ttl) {
    return create(id, value, ExpiryLeasePool.seconds(ttl));
  }

  private Reply<Boolean> create(String id, V value, long ttlSeconds) {
    Bytes encoded = encode(id, value);
    Txn create = Put.of(key(id), encoded).withTtlSeconds(ttlSeconds).ifAbsent();
    return write(key(id), encoded.size(), create, result -> ((TxnResult) result).succeeded());
  }

  /**
   * Replaces a record if it still has this {@link Entry#revision}, as HTTP's {@code If-Match} does.
   * The record keeps its time to live. There is no write if the bytes stay the same.
   *
   * @return false if the record has changed or is gone
   */
  public Reply<Boolean> replace(String id, long revision, V value) {
    Bytes key = key(id);
    Bytes encoded = codec.encode(key, value); // now, because the caller may change the object
    return update(
        key,
        (stored, current) ->
            current != 0 && current == revision
                ? change(codec.merge(key, stored, encoded), true)
                : new Change<>(stored, 0, false));
  }

  /**
   * Restarts a record's time to live, for a sliding expiry. That is a write of the same value, so
   * the record gets a new revision.
   *
   * @return false if the record is gone, which it then stays
   * @throws IllegalStateException if this map is not from {@link #expiringAfter}
   */
  public Reply<Boolean> touch(String id) {
    if (ttlSeconds == 0) {
      throw new IllegalStateException("touch needs a time to live: call expiringAfter(ttl) first");
    }
    Put renew = Put.of(key(id), Bytes.EMPTY).keepingValue().withTtlSeconds(ttlSeconds);
    return write(key(id), 0, Txn.when(exists(id)).then(renew), it -> ((TxnResult) it).succeeded());
  }

  /** Removes a record, and returns whether there was one. */
  public Reply<Boolean> remove(String id) {
    return write(key(id), 0, removeOp(id), result -> ((DeleteResult) result).deleted() > 0);
  }

  /**
   * Replaces a record's value atomically by what a function makes of it, and returns the new value.
   * The function gets null if there is no record, and returns null to remove it. The record keeps
   * its time to live.
   *
   * <p>The update takes effect once, but <b>the function may run several times</b>, also with a
   * value that is out of date. Only the last run counts, for its result as for its exception, with
   * which the reply then fails. It runs on the client's executor; if that rejects it or runs tasks
   * directly, on a thread of the client's own. So <b>it never sees the caller's {@code
   * ScopedValue}s or {@code ThreadLocal}s</b>, such as a Spring transaction: read them before the
   * call. If it needs a lock that the caller holds, or a class that the caller is initializing, use
   * {@link #asMap} instead. Other writes of the key wait for it, and may then time out. So it
   * should be quick, wait for no request, and have no side effects. There, any write through a
   * client throws {@link IllegalStateException}.
   *
   * <p>One client's waiting updates of a key are applied in turn and share one write, for which
   * watchers see one event with the last value. There is no write if the bytes stay the same.
   *
   * <p>The reply fails with {@link RetryLaterException} if other clients get ahead for a whole
   * request timeout. That can happen to a client that is much farther from the leader, or has a
   * much slower function, than one that changes the record all the time.
   */
  public Reply<@Nullable V> compute(
      String id, BiFunction<? super String, ? super @Nullable V, ? extends @Nullable V> function) {
    return update(key(id), computing(id, function));
  }

  Updater<@Nullable V> computing(
      String id, BiFunction<? super String, ? super @Nullable V, ? extends @Nullable V> function) {
    Objects.requireNonNull(function, "function");
    Bytes key = key(id);
    return (stored, revision) -> {
      V old = stored == null ? null : codec.decode(key, stored);
      // Before the function, which may change the object.
      Bytes toKeep = old == null || codec.isPlain(stored, old) ? null : stored;
      V next = function.apply(id, old);
      return change(next == null ? null : codec.merge(key, toKeep, codec.encode(key, next)), next);
    };
  }

  /**
   * Migrates all records: stores what a function makes of each, as the class now writes it. That
   * drops the fields that the class no longer has, and renames those with an alias. So unlike
   * {@link #compute}, <b>it is for the time after the last old instance has gone</b>.
   *
   * <p>The map may be in use. The call works page by page, loses no concurrent update, and keeps
   * each time to live. It may miss a record that is created meanwhile. The function runs on the
   * client's executor, several times for some records if there are concurrent writes, and must not
   * return null.
   *
   * <p>The call is not atomic. It stops at the first failure, such as an unreadable record, and
   * earlier records then stay rewritten, whatever the exception. To repeat it, let the function
   * leave a migrated value as it is.
   *
   * @return how many records were changed; one whose bytes stay the same is not written
   */
  public Reply<Long> rewriteAll(BiFunction<? super String, ? super V, ? extends V> function) {
    writes.stm.requireOutside("tx.put(map, id, value)");
    Objects.requireNonNull(function, "function");
    return writes.functions.call(call -> new MapRewrite<>(this, function, call).start());
  }

  /** Returns the change that stores these bytes, or removes the record for null. */
  <T extends @Nullable Object> Change<T> change(@Nullable Bytes value, T result) {
    return new Change<>(value, ttlSeconds, result);
  }

  /** See {@link ValueCodec#merge}. */
  Bytes merge(String id, @Nullable Bytes stored, Bytes encoded) {
    return codec.merge(key(id), stored, encoded);
  }

  <T> Reply<T> write(Bytes key, int valueBytes, Op op, Function<OpResult, T> result) {
    return writes.submit(
        new Plain<>(calls, key, valueBytes, op, (outcome, revision) -> result.apply(outcome)));
  }

  private <T extends @Nullable Object> Reply<T> update(Bytes key, Updater<T> function) {
    return writes.submit(new Update<>(calls, key, function, null));
  }

  // --- Parts of transactions. ---

  /**
   * Returns the put of a record, for a {@link Txn} of the same client. If that transaction has a
   * condition that is false without the record, such as {@link #unchanged}, {@link #exists} or one
   * on its value, this is an update: as with {@link #replace}, the record keeps its time to live
   * and the fields that its class does not know. For those fields, the client first reads the
   * record, so a later request can overtake a commit that you do not await. Without {@code
   * unchanged}, such a record counts twice towards the limit of operations. With no such condition,
   * this is like {@link #put}.
   *
   * <pre>{@code
   * Txn.when(lock.held(), items.unchanged("sku-1", read.revision())).then(items.putOp("sku-1", item))
   * }</pre>
   */
  public Put putOp(String id, V value) {
    Bytes encoded = encode(id, value);
    return Put.of(key(id), encoded)
        .withTtlSeconds(ttlSeconds)
        .ofRecord(codec.merges() ? stored -> merge(id, stored, encoded) : null);
  }

  /** Returns the removal of a record, for a {@link Txn}. */
  public Delete removeOp(String id) {
    return Delete.key(key(id));
  }

  /** Returns the condition that a record does not exist. */
  public Compare absent(String id) {
    return Compare.createRevision(KeyRange.key(key(id))).equalTo(0);
  }

  /** Returns the condition that a record exists. */
  public Compare exists(String id) {
    return Compare.createRevision(KeyRange.key(key(id))).greaterThan(0);
  }

  /** Returns the condition that a record still has this {@link Entry#revision}. */
  public Compare unchanged(String id, long revision) {
    return Compare.modRevision(KeyRange.key(key(id))).equalTo(revision);
  }

  // --- Keys and bytes. ---

  /**
   * Returns the key under which a record is stored.
   *
   * @throws IllegalArgumentException if the ID has half of a surrogate pair, as do the other
   *     methods of this class
   */
  public Bytes key(String id) {
    return prefix.plus(Objects.requireNonNull(id, "id"));
  }

  /**
   * Returns the bytes that are stored for a record.
   *
   * @throws IllegalArgumentException if the codec fails; the message names the key
   */
  public Bytes encode(String id, V value) {
    return codec.encode(key(id), value);
  }

  /**
   * Like {@link #encode(String, Object)}, for an update of a record: the result has what the codec
   * keeps of the stored bytes, which are null if there are none.
   */
  public Bytes encode(String id, V value, @Nullable Bytes stored) {
    return merge(id, stored, encode(id, value));
  }

  /**
   * Returns the value for a record's stored bytes.
   *
   * @throws InvalidRequestException if the codec fails; the message names the key
   */
  public V decode(String id, Bytes stored) {
    return codec.decode(key(id), stored);
  }

  Bytes prefix() {
    return prefix;
  }

  KeyRange range() {
    return KeyRange.prefix(prefix);
  }

  String id(Bytes key) {
    Bytes id = key.from(prefix.size());
    if (!id.toByteString().isValidUtf8()) {
      throw new InvalidRequestException("the key " + key + " is not text in UTF-8", null)
          .about(key);
    }
    return id.utf8();
  }

  Entry<V> entry(KeyValue stored, FunctionMonitor.Call call) {
    return call.run(stored.key(), () -> entry(stored));
  }

  /** Like {@link #entry}, for a cache, whose readers share the value. */
  Entry<V> sharedEntry(KeyValue stored) {
    V value = codec.decode(stored.key(), stored.value(), true);
    return new Entry<>(id(stored.key()), value, stored.modRevision());
  }

  Entry<V> entry(KeyValue stored) {
    return new Entry<>(
        id(stored.key()), codec.decode(stored.key(), stored.value()), stored.modRevision());
  }
}

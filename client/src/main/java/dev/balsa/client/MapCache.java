package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.settings.DurationText;
import dev.balsa.client.engine.threads.CallbackExecutor;
import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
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
  private record Cached<V>(String id, V value, KeyValue undecoded, long stamp) {}

  private final SharedMap<V> map;
  private final ClientContext context;
  private final OwnWrites ownWrites;
  private final RangeFollower<Cached<V>> follower;

  MapCache(SharedMap<V> map, ClientContext context, Kv kv, OwnWrites ownWrites) {
    this.map = map;
    this.context = context;
    this.ownWrites = ownWrites;
    BiPredicate<Cached<V>, KeyValue> isSame =
        (kept, now) -> kept.stamp() == RangeFollower.stamp(now);
    follower = kv.follower(map.range(), new FollowerCore.Form<>(this::decoded, isSame, true));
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
    List<Cached<V>> all = follower.read(records -> new ArrayList<>(records.values()));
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

  /**
   * Completes when the cache shows the changes that any map of this client has made so far. A call
   * that found nothing to change may not count. It sends no request. After a {@link Txn} or {@code
   * Stm}, use {@link #awaitRevision}.
   */
  public Reply<@Nullable Void> awaitOwnWrites() {
    long restores = context.epoch();
    return await(restores, ownWrites.revision(map.prefix(), restores));
  }

  /**
   * Completes when the cache shows this revision or a later one. That takes a few seconds if the
   * revision has changed no record of this map. Fails with {@link UnavailableException} after the
   * client's request timeout.
   */
  public Reply<@Nullable Void> awaitRevision(long wanted) {
    return await(context.epoch(), wanted);
  }

  private Reply<@Nullable Void> await(long epoch, long revision) {
    Reply<Void> reply = follower.awaitRevision(epoch, revision);
    if (!reply.isDone()) {
      Duration timeout = context.settings().requestTimeout();
      Runnable giveUp =
          () -> {
            String text = "the cache of %s has not reached revision %d within %s";
            text = text.formatted(map.prefix(), revision, DurationText.of(timeout));
            reply.completeExceptionally(new UnavailableException(text, null));
          };
      // On the executor, because the caller's callbacks must not hold up the timer.
      var alarm =
          context
              .timer()
              .after(
                  timeout.toNanos(), () -> context.execute(CallbackExecutor.URGENT, reply, giveUp));
      var unused = reply.whenComplete((result, thrown) -> alarm.cancel());
    }
    return reply;
  }

  private Cached<V> decoded(KeyValue stored) {
    try {
      SharedMap.Entry<V> entry = map.entry(stored);
      return new Cached<>(entry.id(), entry.value(), null, RangeFollower.stamp(stored));
    } catch (InvalidRequestException unreadable) {
      SharedMap.warn("a cache leaves out a record: " + unreadable.getMessage());
    } catch (OutOfMemoryError full) { // loading again would never end if the record is the cause
      SharedMap.warn("a cache cannot decode the value of the key " + stored.key() + ": " + full);
    }
    return new Cached<>(null, null, stored, RangeFollower.stamp(stored));
  }

  /** Ends the watch and frees the memory. */
  @Override
  public void close() {
    follower.close();
  }
}

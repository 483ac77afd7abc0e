package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.RangeCopy;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A local cache of a range of keys, which is loaded once and then kept up to date by a watch. It
 * always shows the range as of one revision, and goes back to an earlier one only if the cluster is
 * restored from a backup. Thread-safe.
 *
 * <pre>{@code
 * try (KeyRangeCache config = KeyRangeCache.follow(client, KeyRange.prefix("config/"))) {
 *   config.ready().toCompletableFuture().join();
 *   config.get("config/limit").ifPresent(limit -> use(limit.valueText()));
 * }
 * }</pre>
 *
 * <p>A read takes no lock. It waits for the first load, and throws if that takes longer than the
 * client's request timeout. A later load shows the old content until it is complete, and needs
 * memory for the values that have changed. Only if the heap is too small for that, and the cache
 * has no listeners and the client no executor of yours, do reads wait for it, too.
 *
 * <p>When the connection is lost, the cache keeps its content and catches up afterwards. If the
 * history that it needs for that has been compacted, or the cluster was restored, it loads the
 * range again and reports the differences to listeners. If the first load finds no server, the
 * cache keeps trying.
 *
 * <p>The cache ends if it can never be updated again: when its user may no longer read the range,
 * or the client's embedded member is down for good and there is no other. It then logs the reason,
 * and {@link #get} and {@link #snapshot} throw it instead of returning old values. They also throw
 * after {@link #close}.
 */
public final class KeyRangeCache implements AutoCloseable {

  private final RangeCopy<Bytes, KeyValue> copy;

  /**
   * Receives changes in order, on the client's executor. If it throws an exception, the cache logs
   * it and continues; that change is not reported again.
   */
  @FunctionalInterface
  public interface Listener {
    /**
     * Called when a key has changed.
     *
     * @param before empty if the key was created
     * @param after empty if the key was deleted
     */
    void changed(Bytes key, Optional<KeyValue> before, Optional<KeyValue> after);
  }

  private KeyRangeCache(RangeCopy<Bytes, KeyValue> copy) {
    this.copy = copy;
  }

  /** Creates a cache of a range and starts loading it. */
  @SuppressWarnings("unchecked") // the package of RangeCopy cannot name the client's types
  public static KeyRangeCache follow(BalsaClient client, KeyRange range) {
    RangeCopy.Factory copies =
        ClientEnvironment.shared(client, RangeCopy.Factory.class, () -> null);
    return new KeyRangeCache((RangeCopy<Bytes, KeyValue>) copies.follow(range));
  }

  /**
   * Completes when the range has been loaded. Fails if no server answers within the client's
   * request timeout. The cache then keeps trying until it is closed, and another call of this
   * method waits for the next attempt.
   */
  public CompletionStage<KeyRangeCache> ready() {
    return copy.ready(this);
  }

  /**
   * Completes when the cache is no longer updated: normally if it was closed, otherwise
   * exceptionally with the reason.
   */
  public CompletionStage<@Nullable Void> ended() {
    return copy.ended();
  }

  /** Returns the cached value of a key; empty if the key does not exist. */
  public Optional<KeyValue> get(String key) {
    return Optional.ofNullable(copy.get(key));
  }

  /** Returns the cached value of a key; empty if the key does not exist. */
  public Optional<KeyValue> get(Bytes key) {
    return Optional.ofNullable(copy.get(key));
  }

  /** Returns a copy of the whole range, as of one revision. */
  public NavigableMap<Bytes, KeyValue> snapshot() {
    List<KeyValue> values = copy.values();
    // A TreeMap copies a sorted map without comparing its keys, which is many times faster.
    SortedMap<Bytes, KeyValue> sorted =
        new TreeMap<>() {
          @Override
          public int size() {
            return values.size();
          }

          @Override
          public Set<Map.Entry<Bytes, KeyValue>> entrySet() {
            return new AbstractSet<>() {
              @Override
              public int size() {
                return values.size();
              }

              @Override
              public Iterator<Map.Entry<Bytes, KeyValue>> iterator() {
                return values.stream().map(each -> Map.entry(each.key(), each)).iterator();
              }
            };
          }
        };
    return Collections.unmodifiableNavigableMap(new TreeMap<>(sorted));
  }

  /** Returns the revision that the cache shows; 0 until it has loaded. */
  public long revision() {
    return copy.revision();
  }

  /**
   * Completes when the cache shows this revision or a later one, and listeners have been called for
   * its changes. Use it to read your own writes from the cache. It takes as long as {@link #sync},
   * waits through an outage, and fails if the cache is no longer updated.
   */
  public CompletionStage<@Nullable Void> awaitRevision(long wanted) {
    return copy.awaitRevision(wanted);
  }

  /**
   * Completes when the cache shows everything that any client had written before this call, and
   * listeners have been called for it. That takes about one round trip, and needs a quorum. It
   * fails as a read does, or if the cache does not catch up within the client's request timeout.
   *
   * <p>etcd before 3.4.31 and 3.5.13, and its gRPC proxy, cannot tell that a watch is up to date.
   * If the latest revision has changed nothing in the range, the cache then loads the range again.
   * With listeners, {@link #awaitRevision} waits for the next change instead.
   */
  public CompletionStage<@Nullable Void> sync() {
    return copy.sync();
  }

  /**
   * Adds a listener. It is first called for every existing key, as if it had just been created, and
   * then for every change. Throws like {@link #get} if the cache has loaded and ended.
   */
  public void listen(Listener listener) {
    copy.listen(
        (key, before, after) ->
            listener.changed(key, Optional.ofNullable(before), Optional.ofNullable(after)));
  }

  /** Reads what a listener has built while it has seen all changes of a revision, or none. */
  <T> T betweenRevisions(Supplier<T> read) {
    return copy.betweenRevisions(read);
  }

  @Override
  public void close() {
    copy.close();
  }
}

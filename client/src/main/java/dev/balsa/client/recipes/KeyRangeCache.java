package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.UnavailableException;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchListener;
import dev.balsa.client.Watcher;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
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
 * <p>When the connection is lost, the cache keeps its content and catches up afterwards. If the
 * history that it needs for that has been compacted, or the cluster was restored, it loads the
 * range again and reports the differences to listeners. If the client's embedded member is down for
 * good and there is no other, the cache ends, and {@link #get} and {@link #snapshot} throw {@link
 * UnavailableException} instead of returning old values.
 */
public final class KeyRangeCache implements AutoCloseable {

  private static final int PAGE_KEYS = 5_000;
  private static final long RELOAD_DELAY_MILLIS = 500;

  private final BalsaClient client;
  private final KeyRange range;
  private final CompletableFuture<KeyRangeCache> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Held while listeners are called, so that each of them sees the changes in order. */
  private final Object notifyLock = new Object();

  private final List<Listener> listeners = new ArrayList<>();

  // Guarded by this.
  private final NavigableMap<Bytes, KeyValue> content = new TreeMap<>();
  private final List<Waiter> waiters = new ArrayList<>();
  private long revision;

  /** The revision up to which all changes have been reported to listeners. */
  private long notifiedRevision;

  private long restoresAtLoad;
  private Watcher watcher;
  private boolean closed;

  /** Why the cache is no longer updated; null while it is. */
  private Throwable endReason;

  /** Why the content may no longer be read; null while it may. */
  private UnavailableException outage;

  /**
   * Receives changes in order, on the client's executor. If it throws an exception, the cache is no
   * longer updated and {@link #ended} fails with that exception.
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

  private record Waiter(long revision, CompletableFuture<Void> arrived) {}

  private record Change(Bytes key, Optional<KeyValue> before, Optional<KeyValue> after) {}

  private KeyRangeCache(BalsaClient client, KeyRange range) {
    this.client = client;
    this.range = range;
  }

  /** Creates a cache of a range and starts loading it. */
  public static KeyRangeCache follow(BalsaClient client, KeyRange range) {
    KeyRangeCache cache = new KeyRangeCache(client, range);
    cache.load();
    return cache;
  }

  /**
   * Completes when the range has been loaded. Fails if no server answers within the client's
   * request timeout; create another cache then.
   */
  public CompletionStage<KeyRangeCache> ready() {
    return ready;
  }

  /**
   * Completes when the cache is no longer updated: normally if it was closed, otherwise
   * exceptionally with the reason.
   */
  public CompletionStage<@Nullable Void> ended() {
    return ended;
  }

  /** Returns the cached value of a key; empty if the key does not exist. */
  public Optional<KeyValue> get(String key) {
    return get(Bytes.of(key));
  }

  /** Returns the cached value of a key; empty if the key does not exist. */
  public synchronized Optional<KeyValue> get(Bytes key) {
    requireAvailable();
    return Optional.ofNullable(content.get(key));
  }

  /** Returns a copy of the whole range, as of one revision. */
  public synchronized NavigableMap<Bytes, KeyValue> snapshot() {
    requireAvailable();
    return Collections.unmodifiableNavigableMap(new TreeMap<>(content));
  }

  private void requireAvailable() {
    if (outage != null) {
      throw outage;
    }
  }

  /** Returns the revision that the cache shows. */
  public synchronized long revision() {
    return revision;
  }

  /**
   * Completes when the cache shows this revision or a later one, and listeners have been called for
   * its changes. Use it to read your own writes from the cache. If a revision changed nothing in
   * the range, this may take up to the server's progress interval. Fails if the cache is no longer
   * updated.
   */
  public CompletionStage<@Nullable Void> awaitRevision(long wanted) {
    synchronized (this) {
      boolean listener = Thread.holdsLock(notifyLock); // a listener would wait for itself
      if ((listener ? revision : notifiedRevision) >= wanted) {
        return CompletableFuture.completedFuture(null);
      }
      if (endReason != null) {
        return CompletableFuture.failedFuture(endReason);
      }
      Waiter waiter = new Waiter(wanted, new CompletableFuture<>());
      waiters.add(waiter);
      return waiter.arrived();
    }
  }

  /**
   * Adds a listener. It is first called for every existing key, as if it had just been created, and
   * then for every change.
   */
  public void listen(Listener listener) {
    synchronized (notifyLock) {
      snapshot().forEach((key, kv) -> listener.changed(key, Optional.empty(), Optional.of(kv)));
      listeners.add(listener);
    }
  }

  private void load() {
    synchronized (this) {
      restoresAtLoad = client.restoresDetected();
    }
    loadPage(range, 0, new TreeMap<>());
  }

  private void loadPage(KeyRange rest, long at, NavigableMap<Bytes, KeyValue> loaded) {
    var unused =
        client
            .kv()
            .get(Get.range(rest).atRevision(at).limit(PAGE_KEYS))
            .whenComplete(
                (page, failure) -> {
                  if (failure == null) {
                    try {
                      loadedPage(page, rest, at == 0 ? page.revision() : at, loaded);
                    } catch (RuntimeException
                        | Error e) { // thrown by a listener, or because the client is closed
                      end(e);
                    }
                  } else if (failure instanceof CompactedException
                      || (at > 0 && isFuture(failure))) {
                    load();
                  } else if (isReloading() && isTemporary(failure)) {
                    CompletableFuture.delayedExecutor(
                            RELOAD_DELAY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(this::load);
                  } else {
                    end(failure);
                  }
                });
  }

  /** Whether the revision of the first page no longer exists, because of a restore. */
  private static boolean isFuture(Throwable failure) {
    return "etcdserver: mvcc: required revision is a future revision".equals(failure.getMessage());
  }

  /** Whether what was loaded may be from before a restore, which a new watch cannot notice. */
  private synchronized boolean isLoadOutdated() {
    return restoresAtLoad != client.restoresDetected();
  }

  /** Whether the cache has been loaded before, and still has its content. */
  private synchronized boolean isReloading() {
    return !closed && ready.isDone();
  }

  private static boolean isTemporary(Throwable failure) {
    return failure instanceof UnavailableException || failure instanceof RetryLaterException;
  }

  private void loadedPage(
      GetResult page, KeyRange rest, long at, NavigableMap<Bytes, KeyValue> loaded) {
    page.kvs().forEach(kv -> loaded.put(kv.key(), kv));
    if (page.more()) {
      Bytes next = loaded.lastKey().plus(Bytes.of(new byte[1]));
      loadPage(KeyRange.between(next, rest.end()), at, loaded);
    } else if (isLoadOutdated()) {
      load();
    } else {
      replaceContent(loaded, at);
      watch(at + 1);
    }
  }

  private void replaceContent(NavigableMap<Bytes, KeyValue> loaded, long at) {
    synchronized (notifyLock) {
      List<Change> changes = new ArrayList<>();
      synchronized (this) {
        content.forEach(
            (key, kv) -> {
              if (!loaded.containsKey(key)) {
                changes.add(new Change(key, Optional.of(kv), Optional.empty()));
              }
            });
        loaded.forEach(
            (key, kv) -> {
              KeyValue before = content.get(key);
              if (!kv.equals(before)) {
                changes.add(new Change(key, Optional.ofNullable(before), Optional.of(kv)));
              }
            });
        content.clear();
        content.putAll(loaded);
        revision = at; // lower than before after a restore
        notifiedRevision = Math.min(notifiedRevision, at - 1);
      }
      shown(at, changes);
    }
    ready.complete(this);
  }

  private void apply(WatchBatch batch) {
    synchronized (notifyLock) {
      List<Change> changes = new ArrayList<>();
      synchronized (this) {
        for (WatchEvent event : batch.events()) {
          Bytes key = event.kv().key();
          KeyValue before = event.isPut() ? content.put(key, event.kv()) : content.remove(key);
          changes.add(
              new Change(
                  key,
                  Optional.ofNullable(before),
                  event.isPut() ? Optional.of(event.kv()) : Optional.empty()));
        }
      }
      shown(batch.revision(), changes);
    }
  }

  private void shown(long at, List<Change> changes) {
    synchronized (this) {
      revision = Math.max(revision, at);
    }
    try {
      for (Change each : changes) {
        for (Listener listener : List.copyOf(listeners)) {
          listener.changed(each.key(), each.before(), each.after());
        }
      }
    } finally { // the cache shows the revision, even if a listener fails
      notifiedUpTo(at);
    }
  }

  private void notifiedUpTo(long at) {
    List<Waiter> arrived;
    synchronized (this) {
      notifiedRevision = Math.max(notifiedRevision, at);
      arrived = waiters.stream().filter(each -> each.revision() <= notifiedRevision).toList();
      waiters.removeAll(arrived);
    }
    arrived.forEach(each -> each.arrived().complete(null));
  }

  private void watch(long from) {
    WatchListener watchListener =
        new WatchListener() {
          @Override
          public void onBatch(WatchBatch batch) {
            try {
              apply(batch);
            } catch (RuntimeException | Error thrown) {
              closeWithError(thrown);
            }
          }

          @Override
          public void onProgress(long at) {
            shown(at, List.of());
          }

          @Override
          public void onEnd(RuntimeException reason) {
            if (reason instanceof CompactedException) {
              load();
            } else {
              end(reason);
            }
          }
        };
    synchronized (this) {
      if (closed) {
        return;
      }
      if (!isLoadOutdated()) {
        watcher =
            client
                .watches()
                .listen(Watch.range(range).fromRevision(from).withProgress(), watchListener);
        return;
      }
    }
    load();
  }

  /** Ends the cache, because the listener that failed has missed a change. */
  private void closeWithError(Throwable thrown) {
    synchronized (this) {
      closed = true;
      watcher.close();
    }
    end(thrown);
  }

  private void end(Throwable reason) {
    List<Waiter> left;
    synchronized (this) {
      if (endReason == null) {
        endReason = reason;
        outage = reason instanceof UnavailableException unavailable ? unavailable : null;
      }
      left = List.copyOf(waiters);
      waiters.clear();
    }
    ready.completeExceptionally(reason);
    ended.completeExceptionally(reason);
    left.forEach(each -> each.arrived().completeExceptionally(reason));
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (watcher != null) {
        watcher.close();
      }
    }
    ended.complete(null);
    end(new IllegalStateException("the cache was closed"));
  }
}

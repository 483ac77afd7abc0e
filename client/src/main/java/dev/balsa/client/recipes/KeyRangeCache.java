package dev.balsa.client.recipes;

import dev.balsa.api.ServerError;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Bytes;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchListener;
import dev.balsa.client.Watcher;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.ReadFailures;
import dev.balsa.client.env.Recovery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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
 * <p><b>Wait for {@link #ready} before you read.</b> Until then, the cache is empty whatever is
 * stored, and logs a warning at the first read.
 *
 * <p>When the connection is lost, the cache keeps its content and catches up afterwards. If the
 * history that it needs for that has been compacted, or the cluster was restored, it loads the
 * range again and reports the differences to listeners. If the first load finds no server, the
 * cache keeps trying.
 *
 * <p>The cache ends if it can never be updated again: when its user may no longer read the range,
 * or the client's embedded member is down for good and there is no other. It then logs the reason,
 * and {@link #get} and {@link #snapshot} throw it instead of returning old values.
 */
public final class KeyRangeCache implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(KeyRangeCache.class.getName());
  private static final int PAGE_KEYS = 5_000;
  private static final long RELOAD_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final BalsaClient client;
  private final KeyRange range;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Held while listeners are called, so that each of them sees the changes in order. */
  private final Object notifyLock = new Object();

  private final List<Listener> listeners = new ArrayList<>();
  private final Consumer<Throwable> startOver = this::startOver;

  // Guarded by this.
  private final NavigableMap<Bytes, KeyValue> content = new TreeMap<>();
  private final List<Waiter> waiters = new ArrayList<>();
  private long revision;

  /** Replaced after each attempt at the first load that fails. */
  private CompletableFuture<KeyRangeCache> ready = new CompletableFuture<>();

  private boolean loadedOnce;
  private boolean readTooEarly;

  /** Whether the failure of the current load has been logged. */
  private boolean failing;

  /** The revision up to which all changes have been reported to listeners. */
  private long notifiedRevision;

  private long restoresAtLoad;
  private Watcher watcher;
  private boolean closed;

  /** Why the cache is no longer updated; null while it is. */
  private Throwable endReason;

  /** Why the content may no longer be read; null while it may. */
  private RuntimeException outage;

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
   * request timeout. The cache then keeps trying until it is closed, and another call of this
   * method waits for the next attempt.
   */
  public synchronized CompletionStage<KeyRangeCache> ready() {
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
    } else if (!loadedOnce && !readTooEarly) {
      readTooEarly = true;
      String text = " is read before it has loaded, so it lacks the stored keys; wait for ready()";
      LOG.log(System.Logger.Level.WARNING, "the cache of " + range + text);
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
      existing().forEach((key, kv) -> listener.changed(key, Optional.empty(), Optional.of(kv)));
      listeners.add(listener);
    }
  }

  /** Reads what a listener has built while it has seen all changes of a revision, or none. */
  <T> T betweenRevisions(Supplier<T> read) {
    synchronized (notifyLock) {
      return read.get();
    }
  }

  /** A cache that has never been loaded accepts listeners; {@link #ready} reports its failure. */
  private synchronized NavigableMap<Bytes, KeyValue> existing() {
    return loadedOnce ? snapshot() : Collections.emptyNavigableMap();
  }

  private void load() {
    synchronized (this) {
      if (closed) {
        return;
      }
      restoresAtLoad = client.restoresDetected();
    }
    try {
      loadPage(range, 0, new TreeMap<>());
    } catch (Throwable thrown) {
      Recovery.run(startOver, thrown);
    }
  }

  private void loadPage(KeyRange rest, long at, NavigableMap<Bytes, KeyValue> loaded) {
    Recovery.whenDone(
        client.kv().get(Get.range(rest).atRevision(at).limit(PAGE_KEYS)),
        (page, failure) -> {
          if (failure == null) {
            try {
              loadedPage(page, rest, at == 0 ? page.revision() : at, loaded);
            } catch (RuntimeException e) { // the client is closed
              end(e);
            }
          } else if (failure instanceof CompactedException || (at > 0 && isFuture(failure))) {
            load();
          } else if (ReadFailures.of(client).isTemporary(failure)) {
            loadLater(failure);
          } else {
            end(failure);
          }
        },
        startOver);
  }

  /** Whether the revision of the first page no longer exists, because of a restore. */
  private static boolean isFuture(Throwable failure) {
    return ServerError.FUTURE_REV.is(failure);
  }

  /** Whether what was loaded may be from before a restore, which a new watch cannot notice. */
  private synchronized boolean isLoadOutdated() {
    return restoresAtLoad != client.restoresDetected();
  }

  private void loadLater(Throwable failure) {
    CompletableFuture<KeyRangeCache> next = new CompletableFuture<>();
    RuntimeException unreadable = unreadable(failure);
    CompletableFuture<KeyRangeCache> attempt = null;
    boolean news;
    synchronized (this) {
      if (closed) {
        return;
      }
      ClientEnvironment.of(client).runLater(RELOAD_DELAY_NANOS, this::load);
      news = !failing;
      failing = true;
      if (!loadedOnce) {
        outage = unreadable;
        attempt = ready;
        ready = next;
      }
    }
    if (news) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot load the cache of " + range + "; it keeps trying: " + failure);
    }
    if (attempt != null) {
      attempt.completeExceptionally(failure);
    }
  }

  private RuntimeException unreadable(Throwable reason) {
    return reason instanceof BalsaException known
        ? known
        : new IllegalStateException("the cache of " + range + " is not up to date", reason);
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
        loadedOnce = true;
        failing = false;
        outage = endReason == null ? null : outage;
        revision = at; // lower than before after a restore
        notifiedRevision = Math.min(notifiedRevision, at - 1);
      }
      shown(at, changes);
    }
    ready().toCompletableFuture().complete(this);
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
    for (Change each : changes) {
      for (Listener listener : List.copyOf(listeners)) {
        try {
          listener.changed(each.key(), each.before(), each.after());
        } catch (Throwable thrown) { // other JVM languages throw checked exceptions, too
          LOG.log(
              System.Logger.Level.ERROR,
              "a listener failed on the key " + each.key() + "; the cache continues",
              thrown);
        }
      }
    }
    notifiedUpTo(at);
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
              Recovery.run(startOver, thrown);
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
        if (watcher != null) { // a handler that ran twice may have begun two loads
          watcher.close();
        }
        watcher =
            client
                .watches()
                .listen(Watch.range(range).fromRevision(from).withProgress(), watchListener);
        return;
      }
    }
    load();
  }

  /** Loads the range again, because a change may be missing. */
  private void startOver(Throwable thrown) {
    synchronized (this) {
      if (watcher != null) {
        watcher.close();
      }
    }
    loadLater(thrown);
  }

  private void end(Throwable reason) {
    List<Waiter> left;
    boolean unexpected;
    synchronized (this) {
      unexpected = endReason == null && !closed && !(reason instanceof ClientClosedException);
      endReason = endReason == null ? reason : endReason;
      outage = unexpected ? unreadable(reason) : outage;
      left = List.copyOf(waiters);
      waiters.clear();
    }
    if (unexpected) {
      LOG.log(System.Logger.Level.ERROR, "the cache of " + range + " has ended: " + reason);
    }
    ended.completeExceptionally(reason);
    ready().toCompletableFuture().completeExceptionally(reason);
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

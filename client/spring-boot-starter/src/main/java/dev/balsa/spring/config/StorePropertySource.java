package dev.balsa.spring.config;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.recipes.KeyRangeCache;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.EnumerablePropertySource;

/** A property source with the current values in the store. */
final class StorePropertySource extends EnumerablePropertySource<BalsaClient>
    implements OriginLookup<String>, AutoCloseable {

  private static final System.Logger LOG = System.getLogger(StorePropertySource.class.getName());
  private static final long RETRY_MILLIS = 500;

  private final StoreConnection connection;
  private final String prefix;

  /** The revision that the application's start has seen; 0 for none. */
  private final long firstRevision;

  /** The first revision at which this source had keys; 0 if it never had any. */
  private volatile long firstRevisionWithKeys;

  private final CompletableFuture<Void> read = new CompletableFuture<>();
  private volatile Properties current;

  /** Held while the listener is called, so that it receives changes in order. */
  private final Object notifyLock = new Object();

  // Guarded by telling.
  private Properties lastNotified;
  private Consumer<Set<String>> listener;

  // Guarded by this.
  /** Null until the store has been read. */
  private KeyRangeCache cache;

  /** Why the store cannot be read; null while it can. */
  private Throwable outage;

  private boolean closed;

  /** After a restore, the same revision may have other content. Guarded by telling. */
  private long restoresSeen;

  /**
   * Takes ownership of the client and the cache, and closes both.
   *
   * @throws IllegalArgumentException if a key contains a malformed file
   */
  StorePropertySource(
      StoreConnection connection,
      ApplicationProfiles profiles,
      OpenSources open,
      BalsaClient client,
      KeyRangeCache cache) {
    super(connection.toString(), client);
    this.connection = connection;
    this.prefix = connection.prefix();
    this.firstRevision = cache.revision();
    this.current = Properties.load(prefix, 0, new TreeMap<>(), profiles);
    this.cache = cache;
    open.add(this); // so that it is closed if the next line throws
    this.current = Properties.load(prefix, firstRevision, keysOf(cache), profiles);
    this.lastNotified = current;
    follow(cache);
    profiles.whenKnown(this::select);
  }

  /**
   * Starts without properties, because the store cannot be read yet, and keeps trying.
   *
   * @param failure why it cannot be read
   */
  StorePropertySource(
      StoreConnection connection,
      ApplicationProfiles profiles,
      OpenSources open,
      BalsaClient client,
      Throwable failure) {
    super(connection.toString(), client);
    this.connection = connection;
    this.prefix = connection.prefix();
    this.firstRevision = 0;
    open.add(this);
    this.current = Properties.load(prefix, 0, new TreeMap<>(), profiles);
    this.lastNotified = current;
    profiles.whenKnown(this::select);
    rewatch(failure);
  }

  /**
   * Selects the documents for the active profiles, before there are beans that need to follow
   * changes.
   */
  private void select() {
    KeyRangeCache from;
    synchronized (this) {
      from = cache;
    }
    if (from == null) {
      return;
    }
    synchronized (notifyLock) {
      current = current.next(prefix, from.revision(), keysOf(from));
      lastNotified = current;
    }
  }

  private void follow(KeyRangeCache next) {
    synchronized (this) {
      if (closed) {
        next.close();
        return;
      }
      cache = next;
      outage = null;
    }
    next.ended()
        .whenComplete(
            (end, failure) -> {
              if (failure != null) {
                rewatch(failure);
              }
            });
    next.listen((key, before, after) -> refresh(next));
    refresh(next); // needed for a range that has become empty, for which the listener is not called
    read.complete(null);
  }

  /**
   * Retries after a failure. For example, permissions may be revoked and granted again while the
   * application runs.
   */
  private void rewatch(Throwable failure) {
    boolean news;
    synchronized (this) {
      if (closed) {
        return;
      }
      news = outage == null && read.isDone();
      outage = failure;
    }
    if (news) {
      LOG.log(
          System.Logger.Level.WARNING,
          "failed to reload the configuration from "
              + name
              + "; keeping the current values and retrying: "
              + failure);
    }
    // No backoff: the application has outdated values for as long as this waits.
    CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS).execute(this::reload);
  }

  /** Begins with a request, because each cache that cannot load would log that. */
  private void reload() {
    var unused =
        source
            .kv()
            .get(Get.key(prefix).countOnly())
            .thenCompose(answered -> loadCache())
            .whenComplete(
                (next, failure) -> {
                  if (failure == null) {
                    follow(next);
                  } else {
                    rewatch(Objects.requireNonNullElse(failure.getCause(), failure));
                  }
                });
  }

  private CompletionStage<KeyRangeCache> loadCache() {
    KeyRangeCache next = KeyRangeCache.follow(source, KeyRange.prefix(prefix));
    return next.ready()
        .whenComplete(
            (loaded, failure) -> {
              if (failure != null) {
                next.close();
              }
            });
  }

  private void refresh(KeyRangeCache from) {
    synchronized (notifyLock) {
      long revision = from.revision();
      long restores = source.restoresDetected();
      if (revision != current.revision() || restores != restoresSeen) {
        restoresSeen = restores;
        current = current.next(prefix, revision, keysOf(from));
        notifyListener();
      }
    }
  }

  private NavigableMap<Bytes, KeyValue> keysOf(KeyRangeCache from) {
    long revision = from.revision();
    NavigableMap<Bytes, KeyValue> keys = from.snapshot();
    if (firstRevisionWithKeys == 0 && !keys.isEmpty()) {
      firstRevisionWithKeys = revision;
    }
    return keys;
  }

  private void notifyListener() {
    if (listener == null) {
      return;
    }
    Set<String> names = lastNotified.differences(current);
    lastNotified = current;
    if (!names.isEmpty()) {
      listener.accept(names);
    }
  }

  /**
   * Reports the names of properties that have changed since they were loaded, until this source is
   * closed.
   *
   * @param changed must not throw
   */
  void follow(Consumer<Set<String>> changed) {
    synchronized (notifyLock) {
      listener = changed;
      notifyListener();
    }
    synchronized (this) {
      if (outage != null && !read.isDone()) {
        LOG.log(
            System.Logger.Level.WARNING,
            "using defaults until " + name + " can be read: " + outage);
      }
    }
  }

  StoreConnection connection() {
    return connection;
  }

  long firstRevisionWithKeys() {
    return firstRevisionWithKeys;
  }

  long firstRevision() {
    return firstRevision;
  }

  /** Completes when the store has been read for the first time, and the listener has been told. */
  CompletableFuture<Void> read() {
    return read;
  }

  Stream<String> malformedKeys() {
    return current.malformedKeys();
  }

  synchronized boolean isClosed() {
    return closed;
  }

  Map<String, Object> values() {
    return current.values();
  }

  @Override
  public String[] getPropertyNames() {
    return current.names();
  }

  @Override
  public Object getProperty(String name) {
    return current.values().get(name);
  }

  @Override
  public Origin getOrigin(String name) {
    return current.origins().get(name);
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (cache != null) {
        cache.close();
      }
    }
    source.close();
  }
}

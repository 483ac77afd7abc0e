package dev.balsa.spring.config;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.recipes.KeyRangeCache;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.EnumerablePropertySource;

/** A property source with the current values in the store. */
final class StorePropertySource extends EnumerablePropertySource<BalsaClient>
    implements OriginLookup<String>, AutoCloseable {

  private static final System.Logger LOG = System.getLogger(StorePropertySource.class.getName());
  private static final long INITIAL_BACKOFF_MILLIS = 100;
  private static final long MAX_BACKOFF_MILLIS = 60_000;

  private final String prefix;
  private volatile Properties current;

  /** Held while the listener is called, so that it receives changes in order. */
  private final Object notifyLock = new Object();

  // Guarded by telling.
  private Properties lastNotified;
  private Consumer<Set<String>> listener;

  // Guarded by this.
  /** Null until the store has been read. */
  private KeyRangeCache cache;

  private long backoffMillis = INITIAL_BACKOFF_MILLIS;
  private boolean closed;

  /** After a restore, the same revision may have other content. Guarded by telling. */
  private long restoresSeen;

  /**
   * Takes ownership of the client and the cache, and closes both.
   *
   * @throws IllegalArgumentException if a key contains a malformed file
   */
  StorePropertySource(StoreResource resource, BalsaClient client, KeyRangeCache cache) {
    super(resource.toString(), client);
    resource.open.add(this);
    this.prefix = resource.prefix;
    this.current = Properties.load(prefix, cache.revision(), cache.snapshot(), resource.profiles);
    this.lastNotified = current;
    follow(cache);
    resource.profiles.whenKnown(this::select);
  }

  /**
   * Starts without properties, because the store cannot be read yet, and keeps trying.
   *
   * @param failure why it cannot be read
   */
  StorePropertySource(StoreResource resource, BalsaClient client, Throwable failure) {
    super(resource.toString(), client);
    resource.open.add(this);
    this.prefix = resource.prefix;
    this.current = Properties.load(prefix, 0, new TreeMap<>(), resource.profiles);
    this.lastNotified = current;
    resource.profiles.whenKnown(this::select);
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
      current = current.next(prefix, from.revision(), from.snapshot());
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
      backoffMillis = INITIAL_BACKOFF_MILLIS;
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
  }

  /**
   * Retries after a failure. For example, permissions may be revoked and granted again while the
   * application runs.
   */
  private void rewatch(Throwable failure) {
    long backoff;
    synchronized (this) {
      if (closed) {
        return;
      }
      backoff = backoffMillis;
      backoffMillis = Math.min(2 * backoff, MAX_BACKOFF_MILLIS);
    }
    LOG.log(
        System.Logger.Level.WARNING,
        "failed to reload the configuration from "
            + name
            + "; keeping the current values and retrying in "
            + backoff
            + " ms: "
            + failure);
    CompletableFuture.delayedExecutor(backoff, TimeUnit.MILLISECONDS).execute(this::reload);
  }

  private void reload() {
    synchronized (this) {
      if (closed) {
        return;
      }
    }
    KeyRangeCache next = KeyRangeCache.follow(source, KeyRange.prefix(prefix));
    var unused =
        next.ready()
            .whenComplete(
                (loaded, failure) -> {
                  if (failure == null) {
                    follow(next);
                  } else {
                    next.close();
                    rewatch(failure);
                  }
                });
  }

  private void refresh(KeyRangeCache from) {
    synchronized (notifyLock) {
      long revision = from.revision();
      long restores = source.restoresDetected();
      if (revision != current.revision() || restores != restoresSeen) {
        restoresSeen = restores;
        current = current.next(prefix, revision, from.snapshot());
        notifyListener();
      }
    }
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
  }

  /** Whether this source is open and has the keys with this prefix. */
  synchronized boolean follows(String keys) {
    return !closed && prefix.equals(keys);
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

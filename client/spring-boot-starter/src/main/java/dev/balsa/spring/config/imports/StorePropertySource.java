package dev.balsa.spring.config.imports;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.env.KeyNamespace;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.spring.PrefixReader;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.util.PropertyPlaceholderHelper;

/** A property source with the current values in the store. */
public final class StorePropertySource extends EnumerablePropertySource<BalsaClient>
    implements OriginLookup<String>, PrefixReader, AutoCloseable {

  static final String SCHEME = "balsa:";

  private static final System.Logger LOG = System.getLogger(StorePropertySource.class.getName());
  private static final long RETRY_MILLIS = 500;

  private final Supplier<BalsaClient> clients;
  private final String prefix;

  /** The revision that the application's start has seen; 0 for none. */
  private volatile long firstRevision;

  /** Null unless the start has found a malformed file. */
  private volatile IllegalArgumentException malformed;

  /** The first revision at which this source had keys; 0 if it never had any. */
  private volatile long firstRevisionWithKeys;

  private final CompletableFuture<Void> read = new CompletableFuture<>();
  private volatile Properties current;

  /**
   * The properties that the start asked for before the store could be read. They stay absent until
   * the beans follow changes, or it would seem that the beans had got the stored values.
   */
  private final Set<ConfigurationPropertyName> missed = ConcurrentHashMap.newKeySet();

  /** Those of them that code has asked for by name, as a condition or a factory method does. */
  private final Set<String> missedByCode = ConcurrentHashMap.newKeySet();

  private volatile boolean followed;

  /** Held while the listener is called, so that it receives changes in order. */
  private final Object notifyLock = new Object();

  // Guarded by notifyLock.
  private Properties lastNotified;
  private Consumer<Set<String>> listener;

  // Guarded by this.
  /** Null until the store has been read. */
  private volatile KeyRangeCache cache;

  /** Why the store cannot be read; null while it can. */
  private Throwable outage;

  private boolean closed;

  /** After a restore, the same revision may have other content. Guarded by notifyLock. */
  private long restoresSeen;

  /** Starts without properties. */
  StorePropertySource(String name, Supplier<BalsaClient> clients, Supplier<Profiles> profiles) {
    super(name, clients.get());
    this.clients = clients;
    this.prefix = name.substring(SCHEME.length());
    this.current = new Properties(0, Map.of(), Map.of(), Map.of(), profiles, new String[0]);
    this.lastNotified = current;
  }

  /** Reads the store for the start of an application. */
  void load(Duration timeout) throws InterruptedException, ExecutionException, TimeoutException {
    KeyRangeCache first = KeyRangeCache.follow(source, KeyRange.prefix(prefix));
    try {
      // A request reports why it fails, while the cache would keep retrying.
      long unused = source.kv().get(Get.key(prefix).countOnly()).await().count();
      first.ready().toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      firstRevision = first.revision();
      try {
        adopt(first, true);
        follow(first);
      } catch (IllegalArgumentException e) { // it does no harm if the import moves to another store
        malformed = e;
      }
    } finally {
      if (!read.isDone()) {
        first.close();
      }
    }
  }

  void requireWellFormed() {
    if (malformed != null) {
      close();
      throw malformed;
    }
  }

  /** Selects the documents for the active profiles, before any bean follows changes. */
  void select() {
    Optional.ofNullable(cache).ifPresent(from -> adopt(from, false));
  }

  private void adopt(KeyRangeCache from, boolean strict) {
    synchronized (notifyLock) {
      current = current.next(prefix, from.revision(), from.snapshot(), strict);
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
  void rewatch(Throwable failure) {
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
      if (firstRevisionWithKeys == 0 && !from.snapshot().isEmpty()) {
        firstRevisionWithKeys = revision;
      }
      long restores = source.restoresDetected();
      if (revision != current.revision() || restores != restoresSeen) {
        restoresSeen = restores;
        current = current.next(prefix, revision, from.snapshot(), false);
        notifyListener();
      }
    }
  }

  private void notifyListener() {
    if (listener == null) {
      return;
    }
    Set<String> names = Properties.differences(lastNotified.values(), current.values());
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
  public void follow(Consumer<Set<String>> changed) {
    synchronized (notifyLock) {
      listener = changed;
      followed = true;
      missed.clear();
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

  /** Returns a new client of this store, which the caller closes. */
  public BalsaClient connect() {
    return clients.get();
  }

  @Override
  public void claimIn(BalsaClient client) {
    if (KeyNamespace.of(client).equals(KeyNamespace.of(source))) {
      KeyClaims.of(client).reserve("the imported configuration", prefix, ValueCodec.text());
    }
  }

  public String prefix() {
    return prefix;
  }

  /** Returns the revision whose keys the start has got, or that had none. */
  public long seenRevision() {
    return Math.max(firstRevision, firstRevisionWithKeys);
  }

  /** Whether the application has started without this store. */
  public boolean isLate() {
    return firstRevision == 0;
  }

  /** Completes when the store has been read for the first time, and the listener has been told. */
  public CompletableFuture<Void> read() {
    return read;
  }

  public Stream<String> malformedKeys() {
    return current.malformedKeys();
  }

  public boolean wasMalformed() {
    return malformed != null;
  }

  synchronized boolean isClosed() {
    return closed;
  }

  public Map<String, Object> values() {
    return current.values();
  }

  @Override
  public String[] getPropertyNames() {
    return current.names();
  }

  @Override
  public Object getProperty(String name) {
    if (isLate() && !followed) {
      var canonical = ConfigurationPropertyName.adapt(name, '.');
      if (!read.isDone()) {
        missed.add(canonical);
      }
      if (missed.contains(canonical)) {
        if (StackWalker.getInstance()
            .walk(frames -> frames.noneMatch(StorePropertySource::binds))) {
          missedByCode.add(name);
        }
        return null;
      }
    }
    return current.values().get(name);
  }

  /** What Spring binds or puts in place of a placeholder can be checked at the beans. */
  private static boolean binds(StackWalker.StackFrame frame) {
    return frame.getClassName().equals(Binder.class.getName())
        || frame.getClassName().equals(PropertyPlaceholderHelper.class.getName());
  }

  /** Returns the names that code has looked up while the start could not read the store. */
  public Stream<String> missedByCode() {
    return missedByCode.stream();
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

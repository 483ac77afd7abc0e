package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.env.Recovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a {@link SharedMap}, a revision at a time. Its listener gets every revision once
 * and in order, or is told to start afresh. Another feed, on any instance, can resume after the
 * last revision that it has got. Thread-safe.
 *
 * <p>The feeds of a cache share its watch and its decoded values. A feed of the map itself is a
 * watch of its own. A listener that falls behind catches up from the store, within the memory that
 * {@link Watcher} describes. A feed outlasts failures of connections and servers.
 *
 * @param <V> the type of the values
 */
public final class MapFeed<V> implements AutoCloseable {

  /**
   * Receives a feed, by one thread at a time, as a {@link WatchListener} does. It may block. If it
   * throws, the feed ends, because the listener would otherwise have missed that revision. Only the
   * exception of an unreadable {@link Change} leads to {@link #reset} instead, because every feed
   * that resumed would end at the same revision.
   *
   * @param <V> the type of the values
   */
  public interface Listener<V> {

    /** Called with all changes that a revision has made to the map. */
    void changed(long revision, List<Change<V>> changes) throws IOException;

    /**
     * Called if the feed was started afresh, if the changes that it needs next are compacted or
     * unreadable, or if the cluster was restored. Forget what you know, and read the records again.
     * Except after a restore, this revision is not below any that the listener has got. All changes
     * after it follow, so your read may already show the first of them.
     */
    void reset(long revision) throws IOException;

    /**
     * Called last if the feed ends for another reason than {@link #close}. By default, it logs a
     * warning, unless the client was closed or the listener has thrown an {@link IOException}, as
     * it does whenever a browser has gone. That one arrives as an {@link UncheckedIOException}.
     */
    default void onEnd(RuntimeException reason) {
      if (!(reason instanceof ClientClosedException || reason instanceof UncheckedIOException)) {
        warn("a map's feed has ended: " + KeyRedaction.ofThrown(reason));
      }
    }
  }

  /**
   * A change of a record. Its values throw {@link InvalidRequestException} if the codec cannot read
   * them. Those of a cache's feed are shared with all readers of the cache.
   *
   * @param <V> the type of the values
   */
  public static final class Change<V> {
    private final String id;

    // Null if the record does not exist there.
    private final Supplier<V> before;
    private final Supplier<V> after;

    private final boolean skipsUnreadable;
    private volatile boolean unreadable;

    private Change(String id, Supplier<V> before, Supplier<V> after, boolean skipsUnreadable) {
      this.id = id;
      this.before = before;
      this.after = after;
      this.skipsUnreadable = skipsUnreadable;
    }

    /** Either side may be null. They are decoded only when the listener asks for them. */
    static <K, V> Change<V> of(Bytes id, K before, K after, Function<K, V> decode) {
      return new Change<>(
          id.utf8(),
          before == null ? null : () -> decode.apply(before),
          after == null ? null : () -> decode.apply(after),
          false);
    }

    private Change<V> skippingUnreadable() {
      return new Change<>(id, before, after, true);
    }

    /** Returns the ID of the record. */
    public String id() {
      return id;
    }

    /** Returns the old value; empty if the record was created. */
    public Optional<V> before() {
      return value(before);
    }

    /** Returns the new value; empty if the record was removed or has expired. */
    public Optional<V> after() {
      return value(after);
    }

    private Optional<V> value(Supplier<V> side) {
      try {
        return Optional.ofNullable(side).map(Supplier::get);
      } catch (InvalidRequestException failure) {
        if (skipsUnreadable) {
          return Optional.empty();
        }
        unreadable = true;
        throw failure;
      }
    }
  }

  /**
   * What a feed needs of its map.
   *
   * @param probe reads at a revision, or at the current one for 0, and returns the current one
   */
  record Store<V>(
      Bytes prefix,
      LongFunction<Reply<Long>> probe,
      Watches watches,
      Function<KeyValue, V> decode) {}

  /**
   * What a feed needs of its cache.
   *
   * @param catchUp waits for an epoch and a revision, which need not have changed a record
   */
  record Source<V>(
      RangeContent<?> content,
      BiFunction<Long, Long, Reply<Void>> catchUp,
      SharedChanges<Change<V>> changes,
      boolean skipsUnreadable) {}

  private interface Call {
    void run() throws IOException;

    default void runUnchecked() {
      try {
        run();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Store<V> map;
  private final ClientContext context;
  private final Listener<V> listener;
  private final Reply<Void> ended = new Reply<>();
  private final Consumer<Throwable> listenerFailed = this::listenerFailed;

  /** Null for a feed of the map itself. */
  private final Source<V> cache;

  /** Held while the listener runs. */
  private final Object order = new Object();

  /** The listener has got all changes up to this revision; 0 if it has to start afresh. */
  private volatile long position;

  /** Whether the listener has got a revision, here or elsewhere, which the cache may still lack. */
  private volatile boolean hasBegun;

  private final LongSupplier reader = this::position;
  private volatile Pass current;

  MapFeed(ClientContext context, Store<V> map, Source<V> cache, Listener<V> listener) {
    this.map = map;
    this.context = context;
    this.cache = cache;
    this.listener = Objects.requireNonNull(listener, "listener");
  }

  MapFeed<V> start(long after) {
    position = Math.max(after, 0);
    hasBegun = after > 0;
    Pass first = new Pass();
    current = first;
    Recovery.whenDone(ended, (none, reason) -> current.stop(), first);
    if (cache != null) {
      Recovery.whenDone(ended, (none, reason) -> cache.changes().leave(reader), first);
      cache.changes().join(reader);
      // A wait that only the cache's end completes, and that can be withdrawn.
      Reply<Void> never = cache.content().await(Long.MAX_VALUE, 0, false);
      Recovery.whenDone(never, (none, reason) -> end(Failures.toException(reason)), first);
      var unused = ended.whenComplete((none, reason) -> never.cancel(false));
    }
    first.start();
    return this;
  }

  private long position() {
    return position;
  }

  /** Completes when the feed has ended: normally if it was closed, otherwise with the reason. */
  public Reply<@Nullable Void> ended() {
    return ended;
  }

  /** Ends the feed. A call of the listener that is in progress may still finish. */
  @Override
  public void close() {
    ended.complete(null);
  }

  private static void warn(String message) {
    System.getLogger(MapFeed.class.getName()).log(System.Logger.Level.WARNING, message);
  }

  private void listenerFailed(Throwable thrown) {
    end(
        thrown instanceof RuntimeException unchecked
            ? unchecked
            : new IllegalStateException("the listener has failed: " + thrown, thrown));
  }

  private void end(RuntimeException reason) {
    if (!ended.isDone()) { // a caller of close must not wait for the listener
      synchronized (order) {
        if (ended.completeExceptionally(reason)) {
          Recovery.guard(
              Listener::onEnd, listener, reason, Recovery.logging(MapFeed.class, "onEnd failed"));
        }
      }
    }
  }

  /**
   * Reads the changes of the cache for as long as it has the next ones. Otherwise, it checks that
   * the store has them, and watches.
   */
  private final class Pass extends WatchPass implements SharedChanges.Waiter {
    private final Runnable follow = this::follow;
    private final Consumer<Runnable> dispatch = this::dispatch;

    /** Whether the store is known to have reached the position. */
    private volatile boolean exists;

    /** The cache's watch has shown that nothing has changed between the position and this. */
    private volatile long quietUntil;

    /** The same from the feed's own watch, once the batch in hand is delivered. */
    private volatile long progress;

    private volatile boolean hasBatch;

    Pass() {
      super(context);
    }

    @Override
    void begin() {
      if (cache == null) {
        probe();
      } else {
        dispatch(follow);
      }
    }

    @Override
    public void wake(long restores, long revision) {
      quietUntil = restores == epoch ? revision : 0;
      Recovery.guard(dispatch, follow, this);
    }

    private void follow() {
      skipTo(quietUntil);
      while (continues()) {
        switch (cache.changes().next(reader, epoch, exists, this)) {
          case SharedChanges.Revision<Change<V>>(long number, var changes, long _) ->
              tell(number, () -> changed(number, changes));
          case SharedChanges.Afresh<Change<V>>(long head) -> {
            if (hasBegun) { // only the store knows a revision that is not behind the listener
              probe();
              return;
            }
            exists = true;
            reset(Math.max(head, cache.content().revision()));
          }
          case SharedChanges.Elsewhere<Change<V>>() -> {
            probe();
            return;
          }
          case SharedChanges.Nothing<Change<V>>() -> {
            return;
          }
        }
      }
    }

    /** A watch alone would wait silently for a revision that this cluster has never had. */
    private void probe() {
      Recovery.whenDone(
          map.probe().apply(position),
          (latest, failure) -> {
            exists = failure == null;
            if (failure != null) {
              onEnd(Failures.toException(failure));
            } else if (position == 0) {
              whenCached(
                  () -> cache.catchUp().apply(epoch, latest),
                  () -> {
                    reset(latest);
                    resume();
                  });
            } else {
              resume();
            }
          },
          this);
    }

    private void resume() {
      if (cacheHasTheRest()) {
        dispatch(follow);
      } else {
        watch();
      }
    }

    private boolean cacheHasTheRest() {
      return cache != null && cache.changes().continues(epoch, position);
    }

    private void reset(long revision) {
      hasBegun = true;
      tell(revision, () -> listener.reset(revision));
    }

    private void watch() {
      Watch changes =
          Watch.range(KeyRange.prefix(map.prefix())).fromRevision(position + 1).withPrevious();
      watcher = map.watches().prepare(cache == null ? changes : changes.withProgress(), this, 1);
      map.watches().start(watcher);
      if (!continues()) {
        stop();
      }
    }

    @Override
    void report(WatchBatch batch) {
      hasBatch = true;
      whenCached(
          () -> cache.content().await(epoch, batch.revision(), false),
          () -> deliver(batch.events()));
    }

    @Override
    public void onProgress(long revision) {
      progress = revision;
      if (!hasBatch) {
        Recovery.guard(Pass::rejoin, this, this);
      }
    }

    private void deliver(List<WatchEvent> events) {
      Map<Long, List<Change<V>>> revisions = new LinkedHashMap<>();
      for (WatchEvent each : events) {
        if (each.previous().isEmpty() && !each.isCreate()) {
          onEnd(new CompactedException("an old value is compacted", each.revision(), null));
          return;
        }
        Bytes id = each.kv().key().from(map.prefix().size());
        KeyValue after = each.isPut() ? each.kv() : null;
        revisions
            .computeIfAbsent(each.revision(), first -> new ArrayList<>())
            .add(Change.of(id, each.previous().orElse(null), after, map.decode()));
      }
      revisions.forEach((revision, changes) -> tell(revision, () -> changed(revision, changes)));
      hasBatch = false;
      rejoin();
      watcher.request(1);
    }

    /** Gives up the feed's own watch once it has caught up with the cache's. */
    private void rejoin() {
      skipTo(progress);
      if (cacheHasTheRest() && continues()) {
        stop();
        next();
      }
    }

    private void skipTo(long revision) {
      if (position > 0 && revision > position) {
        tell(revision, () -> {});
      }
    }

    private void changed(long revision, List<Change<V>> changes) throws IOException {
      try {
        boolean skips = cache != null && cache.skipsUnreadable();
        listener.changed(
            revision,
            skips
                ? changes.stream().map(Change::skippingUnreadable).toList()
                : Collections.unmodifiableList(changes));
      } catch (InvalidRequestException failure) {
        if (changes.stream().noneMatch(each -> each.unreadable)) {
          throw failure;
        }
        warn("a feed's listener starts afresh: " + KeyRedaction.messageOf(failure));
        listener.reset(revision);
      }
    }

    private void dispatch(Runnable step) {
      context.execute(null, () -> Recovery.guard(Runnable::run, step, this));
    }

    private void whenCached(Supplier<Reply<Void>> wait, Runnable step) {
      if (cache == null) {
        dispatch(step);
      } else { // if the wait fails, the cache has ended, and the feed with it
        Recovery.whenDone(
            wait.get(),
            (none, failure) -> {
              if (failure == null) {
                dispatch(step);
              }
            },
            this);
      }
    }

    private void tell(long revision, Call call) {
      synchronized (order) {
        if (continues()) {
          Recovery.guard(Call::runUnchecked, call, listenerFailed);
          position = Math.max(position, revision);
        }
      }
    }

    /** Also notices a restore that has come before the watch, or after the events in hand. */
    private boolean continues() {
      if (context.epoch() != epoch) {
        onEnd(new ClusterRestoredException("the cluster was restored", null));
      }
      return !over && !ended.isDone();
    }

    @Override
    void fail(RuntimeException reason) {
      boolean gone = reason instanceof CompactedException || ServerError.FUTURE_REV.is(reason);
      synchronized (order) {
        if (current != this || ended.isDone()) {
          return;
        }
        stop();
        position = gone ? 0 : position;
      }
      if (gone || (Failures.isTemporary(reason, context) && !context.isClosed())) {
        nextAfter(context, RETRY_NANOS);
      } else {
        end(reason);
      }
    }

    @Override
    void next() {
      Pass next = new Pass();
      synchronized (order) {
        if (current != this || ended.isDone()) {
          return;
        }
        current = next;
        position = next.epoch == epoch ? position : 0;
      }
      next.start();
    }
  }
}

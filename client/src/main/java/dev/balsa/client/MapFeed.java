package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.client.SharedMap.Entry;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a {@link SharedMap}, a revision at a time. Its listener gets every revision once
 * and in order, or is told to start afresh. Another feed, on any instance, can resume after the
 * last revision that it has got. Thread-safe.
 *
 * <p>Each feed is a watch of its own, and keeps no copy of the map. While its listener is behind,
 * it buffers about 8 MiB of changes. It outlasts failures of connections and servers.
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
     * All changes after this revision follow, so your read may already show the first of them.
     */
    void reset(long revision) throws IOException;

    /** Called last if the feed ends for another reason than {@link #close}. By default, it logs. */
    default void onEnd(RuntimeException reason) {
      if (!(reason instanceof ClientClosedException)) {
        warn("a map's feed has ended: " + KeyRedaction.ofThrown(reason));
      }
    }
  }

  /**
   * A change of a record. Its values are decoded when you ask for them, and throw {@link
   * InvalidRequestException} if the codec cannot read them.
   *
   * @param <V> the type of the values
   */
  public static final class Change<V> {
    private final MapFeed<V> feed;
    private final WatchEvent event;
    private boolean unreadable;

    private Change(MapFeed<V> feed, WatchEvent event) {
      this.feed = feed;
      this.event = event;
    }

    /** Returns the ID of the record. */
    public String id() {
      return event.kv().key().from(feed.prefix.size()).utf8();
    }

    /** Returns the old value; empty if the record was created. */
    public Optional<V> before() {
      return event.previous().flatMap(this::value);
    }

    /** Returns the new value; empty if the record was removed or has expired. */
    public Optional<V> after() {
      return event.isPut() ? value(event.kv()) : Optional.empty();
    }

    private Optional<V> value(KeyValue stored) {
      try {
        return feed.reader.apply(stored).map(Entry::value);
      } catch (InvalidRequestException failure) {
        unreadable = true;
        throw failure;
      }
    }
  }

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

  private final Bytes prefix;
  private final ClientContext context;

  /** Reads at a revision, or at the current one for 0, and returns the current one. */
  private final LongFunction<Reply<Long>> probe;

  private final Watches watches;
  private final Function<KeyValue, Optional<Entry<V>>> reader;
  private final Listener<V> listener;
  private final Reply<Void> ended = new Reply<>();
  private final Consumer<Throwable> listenerFailed = this::listenerFailed;

  /** Null for a feed of the map itself. */
  private final RangeContent<?> cache;

  /** Held while the listener runs. */
  private final Object order = new Object();

  /** The last revision that the listener has got; 0 if it has to start afresh. */
  private volatile long position;

  private volatile Pass current;

  MapFeed(
      Bytes prefix,
      ClientContext context,
      LongFunction<Reply<Long>> probe,
      Watches watches,
      RangeContent<?> cache,
      Function<KeyValue, Optional<Entry<V>>> reader,
      Listener<V> listener) {
    this.prefix = prefix;
    this.context = context;
    this.probe = probe;
    this.watches = watches;
    this.cache = cache;
    this.reader = reader;
    this.listener = Objects.requireNonNull(listener, "listener");
  }

  MapFeed<V> start(long after) {
    position = Math.max(after, 0);
    Pass first = new Pass();
    current = first;
    Recovery.whenDone(ended, (none, reason) -> current.stop(), first);
    if (cache != null) { // a wait that only the cache's end completes, and that can be withdrawn
      Reply<Void> never = cache.await(Long.MAX_VALUE, 0, false);
      Recovery.whenDone(never, (none, reason) -> end(Failures.toException(reason)), first);
      var unused = ended.whenComplete((none, reason) -> never.cancel(false));
    }
    first.start();
    return this;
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

  /** One check that the history is there, with the watch after it. */
  private final class Pass extends WatchPass {
    Pass() {
      super(context);
    }

    /** A watch alone would wait silently for a revision that this cluster has never had. */
    @Override
    void begin() {
      long from = position == 0 && cache != null ? cache.revision() : position;
      Recovery.whenDone(
          probe.apply(from),
          (latest, failure) -> {
            if (failure != null) {
              onEnd(Failures.toException(failure));
            } else if (position > 0) {
              watch();
            } else {
              long revision = from > 0 ? from : latest;
              whenCached(revision, () -> reset(revision));
            }
          },
          this);
    }

    private void reset(long revision) {
      tell(revision, () -> listener.reset(revision));
      watch();
    }

    private void watch() {
      Watch changes =
          Watch.range(KeyRange.prefix(prefix)).fromRevision(position + 1).withPrevious();
      watcher = watches.prepare(changes, this, 1);
      watches.start(watcher);
      if (!continues()) {
        stop();
      }
    }

    @Override
    void report(WatchBatch batch) {
      whenCached(batch.revision(), () -> deliver(batch.events()));
    }

    private void deliver(List<WatchEvent> events) {
      Map<Long, List<Change<V>>> revisions = new LinkedHashMap<>();
      for (WatchEvent each : events) {
        if (each.previous().isEmpty() && !each.isCreate()) {
          onEnd(new CompactedException("an old value is compacted", each.revision(), null));
          return;
        }
        revisions
            .computeIfAbsent(each.revision(), first -> new ArrayList<>())
            .add(new Change<>(MapFeed.this, each));
      }
      revisions.forEach((revision, changes) -> tell(revision, () -> changed(revision, changes)));
      watcher.request(1);
    }

    private void changed(long revision, List<Change<V>> changes) throws IOException {
      try {
        listener.changed(revision, Collections.unmodifiableList(changes));
      } catch (InvalidRequestException failure) {
        if (changes.stream().noneMatch(each -> each.unreadable)) {
          throw failure;
        }
        warn("a feed's listener starts afresh: " + KeyRedaction.messageOf(failure));
        listener.reset(revision);
      }
    }

    private void whenCached(long revision, Runnable step) {
      Runnable dispatch =
          () -> context.execute(null, () -> Recovery.guard(Runnable::run, step, this));
      if (cache == null) {
        dispatch.run();
      } else { // if the wait fails, the cache has ended, and the feed with it
        Recovery.whenDone(
            cache.await(epoch, revision, false),
            (none, failure) -> {
              if (failure == null) {
                dispatch.run();
              }
            },
            this);
      }
    }

    private void tell(long revision, Call call) {
      synchronized (order) {
        if (continues()) {
          Recovery.guard(Call::runUnchecked, call, listenerFailed);
          position = revision;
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

package dev.balsa.client;

import dev.balsa.client.FollowerCore.Change;
import dev.balsa.client.FollowerCore.Commit;
import dev.balsa.client.engine.ClientContext;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the readers of a {@link RangeFollower} see: the range as of one revision, or an exception.
 * Thread-safe; only the follower changes it.
 */
final class RangeContent<V> {

  /** Something that is derived from the keys, and changes with them under the monitor. */
  interface Index<V> {

    /** Runs outside the monitor, and returns the step that applies the changes under it. */
    Runnable prepare(List<Change<V>> changes);

    void clear();
  }

  /** A revision of the history that the client knew after so many restores. */
  private record Point(long epoch, long revision) {
    boolean reaches(Point other) {
      return epoch == other.epoch ? revision >= other.revision : epoch > other.epoch;
    }
  }

  private record Waiter(Point point, Reply<@Nullable Void> reply) {}

  private final ClientContext context;
  private final String name;

  // Guarded by this.
  private NavigableMap<Bytes, V> keys = new TreeMap<>();
  private final Set<Waiter> waiters = new LinkedHashSet<>();
  private Point shown = new Point(-1, 0);

  /** Weak, so that a caller who creates an index for each look-up does not fill the heap. */
  private final List<WeakReference<Index<V>>> indexes = new ArrayList<>();

  /** Up to here, the listeners have been called. */
  private Point reported = shown;

  /** False while the keys are not those of one revision. */
  private boolean whole;

  /** What readers wait for until then; null if there are none. */
  private CompletableFuture<Void> loaded;

  /** Why the last load has failed, or the content has ended; null for neither. */
  private RuntimeException failure;

  private volatile boolean ended;

  RangeContent(ClientContext context, String name) {
    this.context = context;
    this.name = name;
  }

  /** Runs a short function under the monitor. Waits for a load, up to the request timeout. */
  <T> T read(Function<NavigableMap<Bytes, V>, T> reader) {
    CompletableFuture<Void> awaited;
    synchronized (this) {
      if (whole || ended) {
        return reader.apply(wholeKeys());
      }
      loaded = loaded == null ? new CompletableFuture<>() : loaded;
      awaited = loaded;
    }
    context.environment().await(awaited, context.settings().requestTimeout().toNanos());
    synchronized (this) {
      return reader.apply(wholeKeys());
    }
  }

  private NavigableMap<Bytes, V> wholeKeys() {
    if (whole) {
      return keys;
    } else if (failure == null) {
      throw new UnavailableException(name + " has not finished loading", null);
    }
    throw failure instanceof BalsaException known ? known.copy() : failure;
  }

  synchronized long revision() {
    return shown.revision();
  }

  /**
   * @param byListener whether the caller would wait for itself, if it waited for the listeners
   */
  Reply<@Nullable Void> await(long epoch, long revision, boolean byListener) {
    Waiter waiter = new Waiter(new Point(epoch, revision), new Reply<>());
    waiter.reply().readsOnly();
    waiter.reply().completesIn(context);
    RuntimeException reason;
    boolean waits;
    synchronized (this) {
      reason = ended ? failure : null;
      waits = !ended && !(byListener ? shown : reported).reaches(waiter.point());
      waits = waits && waiters.add(waiter);
    }
    if (waits) {
      var unused = waiter.reply().whenComplete((none, thrown) -> forget(waiter));
    } else {
      waiter.reply().settle(null, reason);
    }
    return waiter.reply();
  }

  private synchronized void forget(Waiter waiter) {
    waiters.remove(waiter);
  }

  // --- For the follower, which may repeat each of these. ---

  /** The follower reads them without the monitor, because no other thread changes them. */
  synchronized NavigableMap<Bytes, V> keys() {
    return keys;
  }

  synchronized boolean isWhole() {
    return whole;
  }

  boolean hasEnded() {
    return ended;
  }

  /** Fills an index, while readers continue, and keeps it up to date from then on. */
  void add(Index<V> index) {
    keys()
        .forEach((key, kept) -> index.prepare(List.of(new Change<>(key, null, kept, null))).run());
    synchronized (this) {
      indexes.add(new WeakReference<>(index));
    }
  }

  private synchronized List<Index<V>> indexes() {
    indexes.removeIf(each -> each.refersTo(null));
    return indexes.stream().map(WeakReference::get).filter(Objects::nonNull).toList();
  }

  /** Needs no memory, because it is how a follower gets some back. */
  private void clearIndexes() {
    for (int i = 0; i < indexes.size(); i++) {
      Index<V> index = indexes.get(i).get();
      if (index != null) {
        index.clear();
      }
    }
  }

  void apply(Commit<V> commit) {
    apply(commit, indexes().stream().map(each -> each.prepare(commit.changes())).toList());
  }

  private synchronized void apply(Commit<V> commit, List<Runnable> indexSteps) {
    if (!ended) {
      whole = false; // it stays so if the heap is full halfway
      for (Change<V> each : commit.changes()) {
        keys.compute(each.key(), (key, before) -> each.after());
      }
      indexSteps.forEach(Runnable::run);
      if (commit.whole()) {
        shown = new Point(commit.epoch(), commit.revision()); // lower than before after a restore
        reported = reported.reaches(shown) ? new Point(-1, 0) : reported;
        failure = null;
        whole = true;
      }
    }
  }

  /** Releases the callers that wait for what is shown, after the listeners have been called. */
  void release() {
    List<Waiter> due;
    CompletableFuture<Void> readers;
    RuntimeException reason;
    synchronized (this) {
      reported = shown;
      reason = ended ? failure : null;
      due = waiters.stream().filter(each -> ended || reported.reaches(each.point())).toList();
      readers = loaded;
      loaded = null;
    }
    if (readers != null) {
      readers.complete(null);
    }
    for (Waiter each : due) { // the caller's callbacks must not hold up the watch
      context.execute(each.reply(), () -> each.reply().settle(null, reason));
    }
  }

  /** Notes why a load has failed, and returns whether the one before it had succeeded. */
  synchronized boolean failed(RuntimeException reason) {
    boolean news = failure == null;
    failure = ended ? failure : reason;
    return news;
  }

  /** Frees the keys, and returns whether this is the first reason for that. */
  synchronized boolean end(RuntimeException reason) {
    boolean first = !ended;
    keys = new TreeMap<>();
    clearIndexes();
    failure = first ? reason : failure;
    whole = false;
    ended = true;
    return first;
  }

  /** Frees keys that no reader may see, and returns whether they were such. */
  synchronized boolean dropUnlessWhole() {
    if (!whole) {
      keys.clear();
      clearIndexes();
    }
    return !whole;
  }
}

package dev.balsa.client;

import dev.balsa.client.FollowerCore.Change;
import dev.balsa.client.FollowerCore.Commit;
import dev.balsa.client.engine.ClientContext;
import java.lang.invoke.VarHandle;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the readers of a {@link RangeFollower} see: the range as of one revision, or an exception.
 * Thread-safe; only the follower changes it.
 *
 * <p>The keys are an immutable tree, which one write replaces with that of the next revision. A
 * hash table only makes reads by ID faster. They use the tree while the table is being changed, so
 * they take no lock and never wait for the follower.
 */
final class RangeContent<V extends CacheEntry<?>> {

  /** An estimate of a packed row, which is in two trees. */
  private static final int INDEX_ROW_BYTES = 25;

  /** An estimate of a key's node in a hash map, with its only row or the root of its tree. */
  private static final int INDEX_KEY_BYTES = 150;

  /** The keys of a revision. The table is null unless it has the same. */
  private record View<V extends CacheEntry<?>>(SortedTree<V> keys, EntryTable<V> table) {}

  /** Something that is derived from the keys, and changes with them under the monitor. */
  interface Index<V> {

    /**
     * Runs outside the monitor, and returns the step that applies the changes under it.
     *
     * @param ranks for each change, a hint at how many keys precede its own
     */
    Runnable prepare(List<Change<V>> changes, int[] ranks);

    /** Adds the first entries, before the index has readers. */
    void fill(SortedTree<V> entries);

    int keyCount();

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
  private final CacheSize size;
  private final SortedTree<V> noKeys = SortedTree.empty();

  /** Null while the keys are not those of one revision. Written under the monitor. */
  private volatile View<V> view;

  // Guarded by this.
  private SortedTree<V> keys = noKeys;
  private long bytes;
  private final Set<Waiter> waiters = new LinkedHashSet<>();
  private Point shown = new Point(-1, 0);

  /** Weak, so that a caller who creates an index for each look-up does not fill the heap. */
  private final List<WeakReference<Index<V>>> indexes = new ArrayList<>();

  /** Up to here, the listeners have been called. */
  private Point reported = shown;

  /** What readers wait for until there is a view; null if there are none. */
  private CompletableFuture<Void> loaded;

  /** Why the last load has failed, or the content has ended; null for neither. */
  private RuntimeException failure;

  private volatile boolean ended;

  RangeContent(ClientContext context, String name, CacheSize size) {
    this.context = context;
    this.name = name;
    this.size = size;
  }

  /** Returns null if there is no such entry. Throws if the ID has half of a surrogate pair. */
  V get(String id) {
    View<V> seen = view;
    if (seen != null && seen.table() != null) {
      V found = seen.table().findPlain(id);
      if (confirms(seen, found) && (found != null || isPlain(id))) {
        return found;
      }
    }
    return get(Bytes.of(id));
  }

  /** Returns null if there is no such entry. */
  V get(Bytes id) {
    View<V> seen = view;
    if (seen != null && seen.table() != null) {
      V found = seen.table().find(id);
      if (confirms(seen, found)) {
        return found;
      }
    }
    return snapshot().find(CacheEntry.at(id.toByteArray()));
  }

  private static boolean isPlain(String id) {
    for (int i = 0; i < id.length(); i++) {
      if (!IdHash.isPlain(id.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  /** Whether the table's answer counts, as in an optimistic read of a {@code StampedLock}. */
  @SuppressWarnings("ReferenceEquality") // each change makes a new view
  private boolean confirms(View<V> seen, V found) {
    boolean answered = found != null || seen.table().isComplete();
    VarHandle.acquireFence();
    return answered && view == seen;
  }

  /** Waits for a load as {@link #read} does. */
  SortedTree<V> snapshot() {
    View<V> seen = view;
    return seen != null ? seen.keys() : read(whole -> whole);
  }

  /** Runs a short function under the monitor. Waits for a load, up to the request timeout. */
  <T> T read(Function<SortedTree<V>, T> reader) {
    CompletableFuture<Void> awaited;
    synchronized (this) {
      if (view != null || ended) {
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

  private SortedTree<V> wholeKeys() {
    if (view != null) {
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

  /** Unlike {@link #snapshot}, it also returns the keys of a load that is under way. */
  synchronized SortedTree<V> keys() {
    return keys;
  }

  boolean isWhole() {
    return view != null;
  }

  boolean hasEnded() {
    return ended;
  }

  /** Fills an index, while readers continue, and keeps it up to date from then on. */
  void add(Index<V> index) {
    SortedTree<V> entries = keys();
    size.add((long) INDEX_ROW_BYTES * entries.size());
    index.fill(entries);
    size.add((long) INDEX_KEY_BYTES * index.keyCount());
    synchronized (this) {
      indexes.add(new WeakReference<>(index));
    }
  }

  private synchronized List<Index<V>> indexes() {
    indexes.removeIf(each -> each.refersTo(null));
    return indexes.stream().map(WeakReference::get).filter(Objects::nonNull).toList();
  }

  /** Needs no memory, because it is how a follower gets some back. */
  private void clear() {
    view = null;
    keys = noKeys;
    bytes = 0;
    for (int i = 0; i < indexes.size(); i++) {
      Index<V> index = indexes.get(i).get();
      if (index != null) {
        index.clear();
      }
    }
    reportSize();
  }

  void apply(Commit<V> commit) {
    List<Change<V>> changes = commit.changes();
    SortedTree<V> next = keys();
    long growth = 0;
    int[] ranks = new int[changes.size()];
    if (areAppended(changes, next)) {
      next = next.withLast(changes.stream().map(Change::after).toList());
      growth = changes.stream().mapToLong(each -> each.after().bytes).sum();
    } else {
      for (int i = 0; i < ranks.length; i++) {
        Change<V> each = changes.get(i);
        V any = each.after() != null ? each.after() : each.before();
        if (any != null) {
          SortedTree.Position<V> position = CacheEntry.at(any.id);
          V old = next.find(position); // not the one before the change, if this is a repetition
          growth += (each.after() == null ? 0 : each.after().bytes) - (old == null ? 0 : old.bytes);
          ranks[i] = next.countBefore(position);
          next = next.with(position, each.after());
        }
      }
    }
    show(commit, next, growth, indexes().stream().map(it -> it.prepare(changes, ranks)).toList());
  }

  /** Whether changes only add keys at the end, as those of a first load do. */
  private boolean areAppended(List<Change<V>> changes, SortedTree<V> tree) {
    V last = tree.size() == 0 ? null : tree.get(tree.size() - 1);
    for (Change<V> each : changes) {
      if (each.after() == null
          || (last != null && Arrays.compareUnsigned(last.id, each.after().id) >= 0)) {
        return false;
      }
      last = each.after();
    }
    return !changes.isEmpty();
  }

  private synchronized void show(
      Commit<V> commit, SortedTree<V> next, long growth, List<Runnable> indexSteps) {
    if (ended) {
      return;
    }
    EntryTable<V> table = view == null ? null : view.table();
    View<V> nextView = commit.whole() ? new View<>(next, null) : null;
    Point point = new Point(commit.epoch(), commit.revision()); // lower than before after a restore
    Point stillReported = reported.reaches(point) ? new Point(-1, 0) : reported;
    boolean indexed = false;
    try {
      indexSteps.forEach(Runnable::run);
      indexed = true;
    } finally { // if the heap is full halfway, the indexes are not those of any revision
      view = indexed ? nextView : null;
    }
    keys = next;
    bytes += growth;
    reportSize();
    if (commit.whole()) {
      shown = point;
      reported = stillReported;
      failure = null;
      VarHandle.storeStoreFence(); // readers see the new view before any change of the table
      view = new View<>(next, updated(table, commit.changes()));
    }
  }

  synchronized void reportSize() {
    long total = bytes + (long) INDEX_ROW_BYTES * indexes.size() * keys.size();
    for (int i = 0; i < indexes.size(); i++) { // an iterator would need memory
      Index<V> index = indexes.get(i).get();
      total += index == null ? 0 : (long) INDEX_KEY_BYTES * index.keyCount();
    }
    size.set(keys.size(), total);
  }

  private EntryTable<V> updated(EntryTable<V> table, List<Change<V>> changes) {
    // A batch may add many keys and remove them again.
    if (table == null || !table.suits(keys.size()) || changes.size() > keys.size() / 2) {
      return new EntryTable<>(keys);
    }
    for (Change<V> each : changes) {
      if (each.after() != null) {
        table.put(each.after());
      } else if (each.before() != null) {
        table.remove(each.before());
      }
    }
    return table;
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
    clear();
    failure = first ? reason : failure;
    ended = true;
    return first;
  }

  /** Frees keys that no reader may see. */
  synchronized void dropUnlessWhole() {
    if (view == null) {
      clear();
    }
  }
}

package dev.balsa.client;

import dev.balsa.api.RangeRequest;
import dev.balsa.api.ServerError;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;

/**
 * Decides how a copy of a range is loaded and kept up to date. Each method without {@code private}
 * is an event, and returns what the {@link RangeFollower} has to do. Not thread-safe.
 *
 * <p>A load compares each page with the content, and keeps only the differences, which it commits
 * at its end. It commits large ones early if no reader needs the content, as in the first load, or
 * if the heap has turned out too small for both the old and the new values.
 *
 * @param <V> what the copy keeps of a key
 */
final class FollowerCore<V extends CacheEntry<?>> {

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** After this many loads in a row that have lost their revision, the user is told. */
  private static final int MAX_OVERTAKEN = 3;

  /**
   * How a copy keeps a key.
   *
   * @param prefix what all keys begin with, and entries leave out
   * @param keep takes the ID and the stored key
   * @param isSame whether what was kept still stands for a stored key
   * @param readable whether the copy has readers, or only listeners
   */
  record Form<V>(
      Bytes prefix,
      BiFunction<byte[], KeyValue, V> keep,
      BiPredicate<V, KeyValue> isSame,
      boolean readable) {

    byte[] idOf(Bytes key) {
      return key.from(prefix.size()).toByteArray();
    }

    Bytes keyOf(CacheEntry<?> entry) {
      return prefix.plus(Bytes.wrap(entry.id));
    }
  }

  /**
   * A change of a key. Either side is null if the key does not exist there.
   *
   * @param stored null if a load has found the key removed, or is that of a copy with readers
   */
  record Change<V>(Bytes key, V before, V after, KeyValue stored) {}

  /**
   * Changes that become visible together.
   *
   * @param epoch how many restores the client had noticed when the load began
   * @param whole whether the content is that of the revision afterwards
   */
  record Commit<V>(List<Change<V>> changes, long epoch, long revision, boolean whole) {}

  /** What follows an event: first the commit, and then the effect. Either may be null. */
  record Step<V>(Commit<V> commit, Effect effect) {}

  sealed interface Effect {}

  /** Reads a page; {@link #pageRead} follows. */
  record Read(RangeRequest request) implements Effect {}

  /** Watches the changes after a revision; {@link #changed} follows. */
  record Follow(long revision) implements Effect {}

  /** Ends the watch and has {@link #began} follow. The failure is null if it is an ordinary one. */
  record Retry(long delayNanos, RuntimeException failure) implements Effect {}

  record End(RuntimeException reason) implements Effect {}

  private final Pager start;
  private final Form<V> form;
  private final IntConsumer onGrowth;
  private long epoch;
  private boolean loadedOnce;
  private int overtaken;

  /** Null while the range is watched. */
  private Pager pager;

  /** Soft, so that the JVM says when the differences do not fit, and throws in no other thread. */
  private SoftReference<List<Change<V>>> staged = new SoftReference<>(null);

  /** Holds the same list if the load has no other way than to keep it; null otherwise. */
  private List<Change<V>> pinned;

  private long stagedBytes;

  /** Whether the heap has been full since the last load that succeeded. */
  private boolean lacksRoom;

  /** Takes a function that is told the bytes of each entry that is created. */
  FollowerCore(Pager start, Form<V> form, IntConsumer onGrowth) {
    this.start = start;
    this.form = form;
    this.onGrowth = onGrowth;
  }

  Step<V> began(long restores) {
    epoch = restores;
    pager = start;
    dropStaged();
    return new Step<>(null, new Read(pager.request()));
  }

  /**
   * @param staysWhole whether readers could not wait for the load, so that nothing is committed
   *     early
   */
  Step<V> pageRead(GetResult page, SortedTree<V> content, long restores, boolean staysWhole) {
    if (restores != epoch) { // the pages may be from two histories
      return retry(0, null);
    }
    boolean inPlace = !form.readable() || (!staysWhole && (!loadedOnce || lacksRoom));
    pinned = inPlace || staysWhole ? staged.get() : null;
    long revision = pager.revisionOf(page);
    int from = indexIn(content);
    pager = pager.after(page);
    List<Change<V>> differences = differences(page, content.slice(from, indexIn(content)));
    List<Change<V>> all = staged.get();
    if (all == null) {
      lacksRoom = true;
      String text = "the heap is too small for both the old and the new values, so reads will wait";
      return retry(0, new UnavailableException(text, null));
    }
    all.addAll(differences);
    if (pager == null) {
      loadedOnce = true;
      lacksRoom = false;
      overtaken = 0;
      return new Step<>(commit(all, revision, true), new Follow(revision));
    }
    boolean early = inPlace && stagedBytes > Pager.PAGE_BYTES;
    return new Step<>(early ? commit(all, revision, false) : null, new Read(pager.request()));
  }

  /** Returns how many entries the pages so far have covered. */
  private int indexIn(SortedTree<V> content) {
    return pager == null
        ? content.size()
        : content.countBefore(CacheEntry.at(form.idOf(pager.position())));
  }

  /** Compares a page with the entries in its range. Both are sorted. */
  private List<Change<V>> differences(GetResult page, List<V> covered) {
    List<Change<V>> changes = new ArrayList<>();
    int next = 0;
    for (KeyValue each : page.kvs()) {
      byte[] id = form.idOf(each.key());
      while (next < covered.size() && Arrays.compareUnsigned(covered.get(next).id, id) < 0) {
        changes.add(removal(covered.get(next++)));
      }
      boolean known = next < covered.size() && Arrays.equals(covered.get(next).id, id);
      V before = known ? covered.get(next++) : null;
      if (before == null || !form.isSame().test(before, each)) {
        changes.add(
            new Change<>(each.key(), before, keep(id, each), form.readable() ? null : each));
        stagedBytes += Pager.bytesOf(each);
      }
    }
    covered.subList(next, covered.size()).forEach(gone -> changes.add(removal(gone)));
    return changes;
  }

  private Change<V> removal(V before) {
    return new Change<>(form.keyOf(before), before, null, null);
  }

  private V keep(byte[] id, KeyValue stored) {
    V kept = form.keep().apply(id, stored);
    onGrowth.accept(kept.bytes);
    return kept;
  }

  private Commit<V> commit(List<Change<V>> changes, long revision, boolean whole) {
    changes.sort(Comparator.comparing(each -> each.after() != null)); // removals come first
    dropStaged();
    return new Commit<>(changes, epoch, revision, whole);
  }

  private void dropStaged() {
    pinned = new ArrayList<>();
    staged = new SoftReference<>(pinned);
    stagedBytes = 0;
  }

  /** The watch has delivered all changes up to a revision. */
  Step<V> changed(List<WatchEvent> events, long revision, SortedTree<V> content) {
    List<Change<V>> changes = new ArrayList<>(events.size());
    Map<Bytes, V> latest = new HashMap<>();
    for (WatchEvent each : events) {
      Bytes key = each.kv().key();
      byte[] id = form.idOf(key);
      V before = latest.containsKey(key) ? latest.get(key) : content.find(CacheEntry.at(id));
      V after = each.isPut() ? keep(id, each.kv()) : null;
      changes.add(new Change<>(key, before, after, each.kv()));
      latest.put(key, after);
    }
    return new Step<>(new Commit<>(changes, epoch, revision, true), null);
  }

  /**
   * A read has failed, the watch has ended, or a step has thrown. May be repeated.
   *
   * @param hopeless whether no request of the client can succeed any more
   */
  Step<V> failed(RuntimeException reason, boolean hopeless) {
    pinned = null; // first, because the heap may be full
    staged.clear();
    lacksRoom |= reason.getCause() instanceof OutOfMemoryError;
    if (reason instanceof CompactedException || ServerError.FUTURE_REV.is(reason)) {
      return pager != null && ++overtaken >= MAX_OVERTAKEN
          ? retry(RETRY_NANOS, reason)
          : retry(0, null);
    }
    boolean temporary =
        reason instanceof UnavailableException
            || reason instanceof RetryLaterException
            // The same read has worked before, so this is the like of a proxy's 404.
            || (loadedOnce && pager != null && !(reason instanceof NotAllowedException));
    return temporary && !hopeless ? retry(RETRY_NANOS, reason) : new Step<>(null, new End(reason));
  }

  private Step<V> retry(long delayNanos, RuntimeException failure) {
    dropStaged();
    return new Step<>(null, new Retry(delayNanos, failure));
  }
}

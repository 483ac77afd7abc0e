package dev.balsa.client;

import dev.balsa.api.RangeRequest;
import dev.balsa.api.ServerError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Decides how a copy of a range is loaded and kept up to date. Each method without {@code private}
 * is an event, and returns what the {@link RangeFollower} has to do. Not thread-safe.
 *
 * <p>A load compares each page with the content, and keeps only the differences, which it commits
 * at its end. If they grow large, it commits them early, so that the old values can be freed.
 *
 * @param <V> what the copy keeps of a key
 */
final class FollowerCore<V> {

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** After this many loads in a row that have lost their revision, the user is told. */
  private static final int MAX_OVERTAKEN = 3;

  /**
   * How a copy keeps a key.
   *
   * @param isSame whether what was kept still stands for a stored key
   * @param readable whether the copy has readers, or only listeners
   */
  record Form<V>(Function<KeyValue, V> keep, BiPredicate<V, KeyValue> isSame, boolean readable) {}

  /** A change of a key. Either side is null if the key does not exist there. */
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
  private long epoch;
  private boolean loadedOnce;
  private int overtaken;

  /** Null while the range is watched. */
  private Pager pager;

  private List<Change<V>> staged = new ArrayList<>();
  private long stagedBytes;

  FollowerCore(Pager start, Form<V> form) {
    this.start = start;
    this.form = form;
  }

  Step<V> began(long restores) {
    epoch = restores;
    pager = start;
    return new Step<>(null, new Read(pager.request()));
  }

  /**
   * @param staysWhole whether readers could not wait for the load, so that nothing is committed
   *     early
   */
  Step<V> pageRead(
      GetResult page, NavigableMap<Bytes, V> content, long restores, boolean staysWhole) {
    if (restores != epoch) { // the pages may be from two histories
      return retry(0, null);
    }
    long revision = pager.revisionOf(page);
    NavigableMap<Bytes, V> rest = content.tailMap(pager.position(), true);
    pager = pager.after(page);
    if (pager == null) {
      stage(page, rest);
      loadedOnce = true;
      overtaken = 0;
      return new Step<>(commit(revision, true), new Follow(revision));
    }
    stage(page, rest.headMap(pager.position(), false));
    boolean early = stagedBytes > Pager.PAGE_BYTES && !(staysWhole && form.readable());
    return new Step<>(early ? commit(revision, false) : null, new Read(pager.request()));
  }

  private void stage(GetResult page, Map<Bytes, V> covered) {
    Map<Bytes, V> gone = new LinkedHashMap<>(covered);
    for (KeyValue each : page.kvs()) {
      V before = gone.remove(each.key());
      if (before == null || !form.isSame().test(before, each)) {
        staged.add(new Change<>(each.key(), before, form.keep().apply(each), each));
        stagedBytes += Pager.bytesOf(each);
      }
    }
    gone.forEach((key, before) -> staged.add(new Change<>(key, before, null, null)));
  }

  private Commit<V> commit(long revision, boolean whole) {
    staged.sort(Comparator.comparing(each -> each.after() != null)); // removals come first
    Commit<V> commit = new Commit<>(staged, epoch, revision, whole);
    dropStaged();
    return commit;
  }

  private void dropStaged() {
    staged = new ArrayList<>();
    stagedBytes = 0;
  }

  /** The watch has delivered all changes up to a revision. */
  Step<V> changed(List<WatchEvent> events, long revision, Map<Bytes, V> content) {
    List<Change<V>> changes = new ArrayList<>(events.size());
    Map<Bytes, V> latest = new HashMap<>();
    for (WatchEvent each : events) {
      Bytes key = each.kv().key();
      V after = each.isPut() ? form.keep().apply(each.kv()) : null;
      changes.add(new Change<>(key, latest.getOrDefault(key, content.get(key)), after, each.kv()));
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
    staged.clear(); // first, because the heap may be full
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

package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The first few waiting tasks of a range. It has all that a worker could run up to a horizon, which
 * pages move forward, and which falls back when events add too many. Pages and events may arrive in
 * any order, so it can also have tasks that are gone; their claims just fail. Not thread-safe.
 */
final class TaskWindow {

  /** A task or marker below {@code due}. */
  record Candidate(Bytes key, long revision, long dueMillis, TaskState state) {}

  private final int capacity;
  private final Bytes end;
  private final Function<KeyValue, Optional<TaskState>> runnable;
  private final NavigableMap<Bytes, Candidate> candidates = new TreeMap<>();

  /** The first key that is not covered. */
  private Bytes horizon;

  /** Where the page that is being read begins; null if there is none. */
  private Bytes loadingFrom;

  TaskWindow(String prefix, int capacity, Function<KeyValue, Optional<TaskState>> runnable) {
    this.capacity = capacity;
    this.runnable = runnable;
    horizon = Bytes.of(prefix);
    end = horizon.afterPrefix();
  }

  /** Returns the tasks that are known to be the first, in order. */
  Collection<Candidate> first() {
    return (loadingFrom == null ? candidates : candidates.headMap(loadingFrom)).values();
  }

  void put(KeyValue stored) {
    if (stored.key().compareTo(horizon) < 0 && removeOlder(stored)) {
      runnable
          .apply(stored)
          .map(state -> new Candidate(stored.key(), stored.modRevision(), state.dueMillis(), state))
          .ifPresent(candidate -> candidates.put(stored.key(), candidate));
      if (candidates.size() > 2 * capacity) {
        limitTo(candidates.lastKey());
      }
    }
  }

  /** Removes what a change has replaced, and returns false if that change is no news. */
  boolean removeOlder(KeyValue change) {
    Candidate known = candidates.get(change.key());
    if (known != null && known.revision() >= change.modRevision()) {
      return false;
    }
    candidates.remove(change.key());
    return true;
  }

  void remove(Candidate taken) {
    candidates.remove(taken.key());
  }

  boolean needsPage() {
    return loadingFrom == null && !horizon.equals(end) && candidates.size() <= capacity / 2;
  }

  /**
   * Returns the range of the next page if one is needed. Until that arrives, no event is dropped as
   * too far.
   */
  Optional<KeyRange> nextPage() {
    if (!needsPage()) {
      return Optional.empty();
    }
    loadingFrom = horizon;
    horizon = end;
    return Optional.of(KeyRange.between(loadingFrom, end));
  }

  void loaded(GetResult page) {
    loadingFrom = null;
    if (page.more()) {
      limitTo(page.kvs().getLast().key().plus("\0"));
    }
    page.kvs().forEach(this::put);
  }

  private void limitTo(Bytes key) {
    if (key.compareTo(horizon) < 0) {
      horizon = key;
      candidates.tailMap(key).clear();
    }
  }
}

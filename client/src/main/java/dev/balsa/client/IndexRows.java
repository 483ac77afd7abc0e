package dev.balsa.client;

import dev.balsa.client.FollowerCore.Change;
import dev.balsa.client.MapCache.Cached;
import dev.balsa.client.SharedMap.Entry;
import dev.balsa.client.env.Recovery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The content of a {@link MapIndex}. The monitor of the cache's {@link RangeContent} guards it, but
 * the codec and the application's functions run outside that.
 */
final class IndexRows<K, V> implements RangeContent.Index<Cached<V>> {

  /** A row remembers its place, so that it can be removed even if its value has been modified. */
  record Row<K, V>(K group, IndexPosition position, Entry<V> entry) {}

  private final Function<Cached<V>, Optional<Entry<V>>> reader;
  private final Function<? super V, ? extends K> groupOf;
  private final Function<? super V, ?> fieldOf;
  private final Comparator<IndexPosition> order;

  private final BiConsumer<List<Runnable>, Change<Cached<V>>> addStep = this::addStep;
  private final Map<Bytes, Row<K, V>> rows = new HashMap<>();
  private final Map<K, NavigableMap<IndexPosition, Entry<V>>> groups = new HashMap<>();

  /** The records for which the codec or a function has failed. Each may belong to any group. */
  private final NavigableMap<Bytes, Cached<V>> unplaced = new TreeMap<>();

  /**
   * @param reader returns nothing for a record that the caller wants left out
   */
  IndexRows(
      Function<Cached<V>, Optional<Entry<V>>> reader,
      Function<? super V, ? extends K> groupOf,
      Function<? super V, ?> fieldOf,
      Comparator<IndexPosition> order) {
    this.reader = reader;
    this.groupOf = groupOf;
    this.fieldOf = fieldOf;
    this.order = order;
  }

  @Override
  public Runnable prepare(List<Change<Cached<V>>> changes) {
    List<Runnable> steps = new ArrayList<>(changes.size());
    BiConsumer<Change<Cached<V>>, Throwable> leaveToReaders = // each of them tries again
        (change, thrown) -> steps.add(() -> unplace(change.key(), change.after()));
    for (Change<Cached<V>> each : changes) {
      Recovery.guardWith(addStep, steps, each, leaveToReaders);
    }
    return () -> steps.forEach(Runnable::run);
  }

  private void addStep(List<Runnable> steps, Change<Cached<V>> change) {
    Row<K, V> row = change.after() == null ? null : rowOf(change.key(), change.after());
    steps.add(() -> put(change.key(), row));
  }

  private void unplace(Bytes key, Cached<V> cached) {
    put(key, null);
    if (cached != null) { // a full heap can fail the step of a removal, too
      unplaced.put(key, cached);
    }
  }

  /** Returns null for a record that is left out. */
  Row<K, V> rowOf(Bytes key, Cached<V> cached) {
    Entry<V> entry = reader.apply(cached).orElse(null);
    if (entry == null) {
      return null;
    }
    try {
      IndexPosition position = IndexPosition.of(fieldOf.apply(entry.value()), entry.id());
      return new Row<>(groupOf.apply(entry.value()), position, entry);
    } catch (RuntimeException e) {
      throw new IllegalStateException("cannot index the value of the key " + key + ": " + e, e);
    }
  }

  /** May be repeated after a full heap has interrupted it. */
  private void put(Bytes key, Row<K, V> row) {
    Row<K, V> old = rows.get(key);
    NavigableMap<IndexPosition, Entry<V>> left = old == null ? null : groups.get(old.group());
    if (left != null) {
      left.remove(old.position());
      if (left.isEmpty()) {
        groups.remove(old.group());
      }
    }
    if (row == null) {
      rows.remove(key);
    } else {
      rows.put(key, row);
      groups
          .computeIfAbsent(row.group(), first -> new TreeMap<>(order))
          .put(row.position(), row.entry());
    }
    unplaced.remove(key);
  }

  /** Returns null if the groups are complete. */
  Map.Entry<Bytes, Cached<V>> firstUnplaced() {
    return unplaced.firstEntry();
  }

  /** Adds the row that a reader has made of an unplaced record, unless that has changed since. */
  @SuppressWarnings("ReferenceEquality") // equals would run the application's code
  boolean place(Bytes key, Cached<V> cached, Row<K, V> row) {
    boolean same = unplaced.get(key) == cached;
    if (same) {
      put(key, row);
    }
    return same;
  }

  NavigableMap<IndexPosition, Entry<V>> group(K group) {
    NavigableMap<IndexPosition, Entry<V>> found = groups.get(group);
    return found == null ? new TreeMap<>(order) : found;
  }

  @Override
  public void clear() {
    rows.clear();
    groups.clear();
    unplaced.clear();
  }
}

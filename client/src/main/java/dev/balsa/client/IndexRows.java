package dev.balsa.client;

import dev.balsa.client.FollowerCore.Change;
import dev.balsa.client.env.Recovery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The content of a {@link MapIndex}: a tree of rows for each key. Only the follower changes it,
 * under the monitor of the cache's {@link RangeContent}. Readers hold that only to fetch a tree,
 * and the codec and the application's functions run outside it.
 */
final class IndexRows<V> implements RangeContent.Index<CacheEntry<V>> {

  /** The keys of a row that has more than one. */
  private record Keys(List<?> all) {}

  /** The rows of a key, and the records that may belong there, too. */
  private record Group<V>(SortedTree<IndexRow<V>> rows, SortedTree<CacheEntry<V>> unplaced) {}

  private final RangeContent<CacheEntry<V>> content;
  private final Bytes prefix;
  private final Function<CacheEntry<V>, V> reader;
  private final Function<? super V, ? extends Collection<?>> keysOf;
  private final Function<? super V, ?> fieldOf;

  // Created early, because their first use needs memory.
  private final BiConsumer<Draft, CacheEntry<V>> evaluate = Draft::evaluate;
  private final SortedTree<IndexRow<V>> noRows = SortedTree.leaf(PackedRows.none());
  private final SortedTree<CacheEntry<V>> noRecords = SortedTree.empty();

  /** A key's tree, or its only row: in an index of unique keys, trees would double the size. */
  private final Map<Object, Object> groups = new HashMap<>();

  private SortedTree<IndexRow<V>> byId = noRows;

  /** The records for which the codec or a function has failed. Each may belong to any group. */
  private SortedTree<CacheEntry<V>> unplaced = noRecords;

  /** Whether a reader has placed all those records, so that the follower should try again. */
  private volatile boolean placeable;

  /**
   * @param reader returns null for a record that the caller wants left out
   * @param keysOf may return null for no keys
   */
  IndexRows(
      RangeContent<CacheEntry<V>> content,
      Bytes prefix,
      Function<CacheEntry<V>, V> reader,
      Function<? super V, ? extends Collection<?>> keysOf,
      Function<? super V, ?> fieldOf) {
    this.content = content;
    this.prefix = prefix;
    this.reader = reader;
    this.keysOf = keysOf;
    this.fieldOf = fieldOf;
  }

  /** Returns the rows of a key. It throws while the codec or a function fails for any record. */
  SortedTree<IndexRow<V>> read(Object key) {
    Group<V> group = content.read(whole -> new Group<>(group(key), unplaced));
    SortedTree<IndexRow<V>> rows = group.rows();
    for (int i = 0; i < group.unplaced().size(); i++) {
      // Throws, unless the cause was the like of a full heap.
      IndexRow<V> row = rowOf(group.unplaced().get(i), any -> null);
      rows = row != null && keysOf(row).contains(key) ? rows.with(row, row) : rows;
    }
    if (group.unplaced().size() > 0) {
      placeable = true;
    }
    return rows;
  }

  V valueOf(CacheEntry<V> entry) {
    return reader.apply(entry);
  }

  /** Throws if the class of a record's order field cannot order an index. */
  void checkOrder() {
    content.read(whole -> unplaced).forEach(this::checkOrder);
  }

  private void checkOrder(CacheEntry<V> entry) {
    try {
      var unused = rowOf(entry, any -> null);
    } catch (IllegalStateException | InvalidRequestException reportedByLookUps) {
      if (reportedByLookUps.getCause() instanceof OrderField.UnsupportedTypeException lasting) {
        throw lasting;
      }
    }
  }

  @SuppressWarnings("unchecked")
  private SortedTree<IndexRow<V>> group(Object key) {
    Object found = groups.getOrDefault(key, noRows);
    return found instanceof IndexRow<?> only
        ? SortedTree.leaf(PackedRows.of((IndexRow<V>) only))
        : (SortedTree<IndexRow<V>>) found;
  }

  private static List<?> keysOf(IndexRow<?> row) {
    return row.keys instanceof Keys(List<?> all) ? all : Collections.singletonList(row.keys);
  }

  /** Returns null for a record that is left out, or has no key. */
  private IndexRow<V> rowOf(CacheEntry<V> entry, Function<Object, IndexRow<V>> firstOf) {
    V value = reader.apply(entry);
    if (value == null) {
      return null;
    }
    try {
      Object field = OrderField.normalized(fieldOf.apply(value));
      Collection<?> given = keysOf.apply(value);
      if (given == null || given.isEmpty()) {
        return null;
      }
      Object[] keys = (given.size() == 1 ? given : new LinkedHashSet<>(given)).toArray();
      for (int i = 0; i < keys.length; i++) { // rows share one of the equal objects
        IndexRow<V> first = firstOf.apply(keys[i]);
        keys[i] = first == null || first.keys instanceof Keys ? keys[i] : first.keys;
      }
      return IndexRow.of(entry, keys.length == 1 ? keys[0] : new Keys(Arrays.asList(keys)), field);
    } catch (RuntimeException e) {
      Bytes key = prefix.plus(Bytes.wrap(entry.id));
      throw new IllegalStateException("cannot index the value of the key " + key + ": " + e, e);
    }
  }

  @Override
  public Runnable prepare(List<Change<CacheEntry<V>>> changes, int[] ranks) {
    Draft draft = new Draft();
    if (placeable) {
      placeable = false;
      unplaced.forEach(each -> draft.replace(each.id, 0, each));
    }
    for (int i = 0; i < ranks.length; i++) {
      Change<CacheEntry<V>> each = changes.get(i);
      CacheEntry<V> any = each.after() != null ? each.after() : each.before();
      if (any != null) {
        draft.replace(any.id, ranks[i], each.after());
      }
    }
    return draft;
  }

  /** Sorts each key's rows once, which is faster than to insert them one by one. */
  @Override
  public void fill(SortedTree<CacheEntry<V>> entries) {
    Draft draft = new Draft();
    List<IndexRow<V>> all = new ArrayList<>(entries.size());
    Map<Object, List<IndexRow<V>>> byKey = new LinkedHashMap<>();
    draft.firstOf = key -> byKey.containsKey(key) ? byKey.get(key).getFirst() : null;
    entries.forEach(
        entry -> {
          IndexRow<V> row = draft.rowFor(entry);
          if (row != null) {
            all.add(row);
            keysOf(row)
                .forEach(key -> byKey.computeIfAbsent(key, first -> new ArrayList<>(1)).add(row));
          }
        });
    byKey.forEach(
        (key, rows) -> {
          rows.sort(IndexRow::compareWith);
          draft.changed.put(key, noRows.withLast(rows));
        });
    draft.nextById = noRows.withLast(all);
    draft.run();
  }

  /** The next state of the index. Changes may be repeated after a full heap has interrupted it. */
  private final class Draft implements Runnable, BiConsumer<CacheEntry<V>, Throwable> {
    private final Map<Object, SortedTree<IndexRow<V>>> changed = new LinkedHashMap<>();
    private SortedTree<IndexRow<V>> nextById = byId;
    private SortedTree<CacheEntry<V>> nextUnplaced = unplaced;

    /** Returns any row of a key; null if there is none. */
    private Function<Object, IndexRow<V>> firstOf = key -> nextGroup(key).first();

    /** The result of {@link #evaluate}. */
    private IndexRow<V> row;

    private SortedTree<IndexRow<V>> nextGroup(Object key) {
      SortedTree<IndexRow<V>> rows = changed.get(key);
      return rows != null ? rows : group(key);
    }

    void replace(byte[] id, int rank, CacheEntry<V> after) {
      SortedTree.Position<IndexRow<V>> at = each -> Arrays.compareUnsigned(id, each.entry().id);
      if (nextUnplaced.size() > 0) {
        nextUnplaced = nextUnplaced.with(CacheEntry.at(id), null);
      }
      IndexRow<V> next = after == null ? null : rowFor(after);
      // If each record has a row, the rank is right, and saves a search.
      IndexRow<V> hinted = rank < nextById.size() ? nextById.get(rank) : null;
      boolean right = hinted != null && at.compareWith(hinted) == 0;
      IndexRow<V> old = right ? hinted : nextById.find(at);
      if (old != null && (next == null || !next.hasPlaceOf(old))) {
        place(old, null);
      }
      place(next, next);
      nextById = right && next != null ? nextById.withAt(rank, next) : nextById.with(at, next);
    }

    /** Returns null for a record without a place. */
    IndexRow<V> rowFor(CacheEntry<V> entry) {
      row = null;
      Recovery.guardWith(evaluate, this, entry, this);
      return row;
    }

    private void place(IndexRow<V> position, IndexRow<V> element) {
      if (position != null) {
        keysOf(position).forEach(key -> changed.put(key, nextGroup(key).with(position, element)));
      }
    }

    private void evaluate(CacheEntry<V> entry) {
      row = rowOf(entry, firstOf);
    }

    /** Leaves a record to the readers, each of whom tries again. */
    @Override
    public void accept(CacheEntry<V> entry, Throwable thrown) {
      nextUnplaced = nextUnplaced.with(CacheEntry.at(entry.id), entry);
    }

    @Override
    public void run() {
      changed.forEach(
          (key, rows) -> {
            if (rows.size() == 0) {
              groups.remove(key);
            } else {
              groups.put(key, rows.size() == 1 ? rows.first() : rows);
            }
          });
      byId = nextById;
      unplaced = nextUnplaced;
    }
  }

  @Override
  public int keyCount() {
    return groups.size();
  }

  @Override
  public void clear() {
    groups.clear();
    byId = noRows;
    unplaced = noRecords;
  }
}

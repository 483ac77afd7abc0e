package dev.balsa.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * The rows in a node of an index, as a column for each of their fields. That takes far less memory
 * than an object for each row. A column of references that are all the same has only one.
 */
@SuppressWarnings("ReferenceEquality") // equals would fetch each object from memory
final class PackedRows<V> implements Items<IndexRow<V>> {

  private final Object[] records;
  private final Object[] keys;
  private final Object[] fieldsOrTags;
  private final PackedLongs numbers;

  private PackedRows(Object[] records, Object[] keys, Object[] fieldsOrTags, PackedLongs numbers) {
    this.records = records;
    this.keys = keys;
    this.fieldsOrTags = fieldsOrTags;
    this.numbers = numbers;
  }

  static <V> PackedRows<V> none() {
    return new PackedRows<>(new Object[0], new Object[1], new Object[1], PackedLongs.repeating(0));
  }

  static <V> PackedRows<V> of(IndexRow<V> row) {
    return new PackedRows<>(
        new Object[] {row.record},
        new Object[] {row.keys},
        new Object[] {row.fieldOrTag},
        PackedLongs.repeating(row.number));
  }

  /** Returns the records of a tree of packed rows, from an index to before another. */
  @SuppressWarnings("unchecked")
  static <V> List<CacheEntry<V>> recordsOf(SortedTree<IndexRow<V>> rows, int from, int to) {
    List<Object> all = new ArrayList<>(to - from);
    rows.forEach(from, to, (leaf, index) -> all.add(((PackedRows<V>) leaf).records[index]));
    return (List<CacheEntry<V>>) (List<?>) all;
  }

  @Override
  public int size() {
    return records.length;
  }

  @Override
  public IndexRow<V> get(int index) {
    return new IndexRow<>(
        records[index], cell(keys, index), cell(fieldsOrTags, index), numbers.get(index));
  }

  private static Object cell(Object[] column, int index) {
    return column[column.length == 1 ? 0 : index];
  }

  @Override
  public PackedRows<V> splice(int index, int removed, List<IndexRow<V>> added) {
    long[] addedNumbers = new long[added.size()];
    Arrays.setAll(addedNumbers, i -> added.get(i).number);
    return new PackedRows<>(
        spliced(records, index, removed, added, row -> row.record),
        splicedIfChanged(keys, index, removed, added, row -> row.keys),
        splicedIfChanged(fieldsOrTags, index, removed, added, row -> row.fieldOrTag),
        numbers.splice(size(), index, removed, addedNumbers));
  }

  /** Most changes leave these columns as they are, and copying them would slow each write. */
  private Object[] splicedIfChanged(
      Object[] column,
      int index,
      int removed,
      List<IndexRow<V>> added,
      Function<IndexRow<V>, Object> field) {
    boolean same = column.length == 1 || removed == added.size();
    for (int i = 0; same && i < added.size(); i++) {
      same = field.apply(added.get(i)) == cell(column, index + i);
    }
    return same ? column : packed(spliced(full(column), index, removed, added, field));
  }

  private Object[] spliced(
      Object[] column,
      int index,
      int removed,
      List<IndexRow<V>> added,
      Function<IndexRow<V>, Object> field) {
    Object[] copy = ItemArray.resized(column, index, removed, added.size());
    for (int i = 0; i < added.size(); i++) {
      copy[index + i] = field.apply(added.get(i));
    }
    return copy;
  }

  private Object[] full(Object[] column) {
    if (column.length == size()) {
      return column;
    }
    Object[] full = new Object[size()];
    Arrays.fill(full, column[0]);
    return full;
  }

  private static Object[] packed(Object[] column) {
    for (Object each : column) {
      if (each != column[0]) {
        return column;
      }
    }
    return Arrays.copyOf(column, 1);
  }

  @Override
  public PackedRows<V> range(int from, int to) {
    return new PackedRows<>(
        Arrays.copyOfRange(records, from, to),
        range(keys, from, to),
        range(fieldsOrTags, from, to),
        numbers.range(from, to));
  }

  private static Object[] range(Object[] column, int from, int to) {
    return column.length == 1 ? column : packed(Arrays.copyOfRange(column, from, to));
  }
}

package dev.balsa.client;

import java.util.Arrays;
import java.util.Objects;

/**
 * The place of a record in a {@link MapIndex}: its order field, and then its ID. A row remembers
 * its keys and its field, so that an index stays in order even if a value is modified. Immutable.
 */
sealed class IndexRow<V> implements SortedTree.Position<IndexRow<V>> {

  final CacheEntry<V> entry;

  /** The record's only key, or what {@link IndexRows} makes of several. */
  final Object keys;

  private final Object field;

  /** Saves the box of the most common field. */
  private static final class OfLong<V> extends IndexRow<V> {
    private final long number;

    OfLong(CacheEntry<V> entry, Object keys, long number) {
      super(entry, keys, null);
      this.number = number;
    }

    @Override
    Object field() {
      return number;
    }
  }

  private IndexRow(CacheEntry<V> entry, Object keys, Object field) {
    this.entry = entry;
    this.keys = keys;
    this.field = field;
  }

  /** Takes a field from {@link OrderField#normalized}. */
  static <V> IndexRow<V> of(CacheEntry<V> entry, Object keys, Object field) {
    return field instanceof Long number
        ? new OfLong<>(entry, keys, number)
        : new IndexRow<>(entry, keys, field);
  }

  Object field() {
    return field;
  }

  /** Whether it replaces the other row in each of that one's trees. */
  boolean hasPlaceOf(IndexRow<V> other) {
    return Objects.equals(keys, other.keys) && compareWith(other) == 0;
  }

  @Override
  public int compareWith(IndexRow<V> other) {
    int order =
        this instanceof OfLong<V> one && other instanceof OfLong<V> two
            ? Long.compare(one.number, two.number)
            : OrderField.compare(field(), other.field());
    return order != 0 ? order : Arrays.compareUnsigned(entry.id, other.entry.id);
  }
}

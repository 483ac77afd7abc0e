package dev.balsa.client;

import java.util.Arrays;
import java.util.Objects;

/**
 * The place of a record in a {@link MapIndex}: its order field, and then its ID. A row remembers
 * its keys and its field, so that an index stays in order even if a value is modified. Immutable.
 */
final class IndexRow<V> implements SortedTree.Position<IndexRow<V>> {

  /** Cast only when it is needed, because that fetches it from memory. */
  final Object record;

  /** The record's only key, or what {@link IndexRows} makes of several. */
  final Object keys;

  /** The field; {@code Long.class} if that is a whole number, which so needs no box. */
  final Object fieldOrTag;

  /** 0 unless it is the field. */
  final long number;

  IndexRow(Object record, Object keys, Object fieldOrTag, long number) {
    this.record = record;
    this.keys = keys;
    this.fieldOrTag = fieldOrTag;
    this.number = number;
  }

  /** Takes a field from {@link OrderField#normalized}. */
  static <V> IndexRow<V> of(CacheEntry<V> entry, Object keys, Object field) {
    return field instanceof Long whole
        ? new IndexRow<>(entry, keys, Long.class, whole)
        : new IndexRow<>(entry, keys, field, 0);
  }

  @SuppressWarnings("unchecked")
  CacheEntry<V> entry() {
    return (CacheEntry<V>) record;
  }

  private boolean hasNumber() {
    return fieldOrTag == Long.class;
  }

  Object field() {
    return hasNumber() ? Long.valueOf(number) : fieldOrTag;
  }

  /** Whether it replaces the other row in each of that one's trees. */
  boolean hasPlaceOf(IndexRow<V> other) {
    return Objects.equals(keys, other.keys) && compareWith(other) == 0;
  }

  @Override
  public int compareWith(IndexRow<V> other) {
    int order =
        hasNumber() && other.hasNumber()
            ? Long.compare(number, other.number)
            : OrderField.compare(field(), other.field());
    return order != 0 ? order : Arrays.compareUnsigned(entry().id, other.entry().id);
  }
}

package dev.balsa.client;

import dev.balsa.client.SharedMap.Page;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of a {@link MapCache} by a field. It changes together with the cache, a whole
 * revision at a time, and sends no requests. Thread-safe; it needs no closing.
 *
 * <pre>{@code
 * record User(String tenant, long created) {}
 * class Directory {
 *   final MapIndex<String, User> byTenant;
 *
 *   Directory(MapCache<User> users) {
 *     byTenant = users.index(User::tenant, MapIndex.descending(User::created));
 *   }
 *
 *   List<User> createdSince(String tenant, long time) {
 *     return byTenant.atLeast(time).get(tenant);
 *   }
 * }
 * }</pre>
 *
 * <p>Its methods wait and fail as those of the cache do. A record whose field is unknown may belong
 * to any result. So while the codec cannot read a record, they throw {@link
 * InvalidRequestException}, unless the index is from {@link MapCache#skippingUnreadable}. While one
 * of the index's functions fails for a record, they throw {@link IllegalStateException}. Both name
 * the record's key.
 *
 * @param <K> the type of the field, which is compared with {@code equals} and may be null
 * @param <V> the type of the values
 */
@SuppressWarnings({"overloads", "FunctionalInterfaceClash"})
public final class MapIndex<K extends @Nullable Object, V> {

  /**
   * The order of the records that an index has for one key.
   *
   * @param <V> the type of the values
   */
  public static final class Order<V> {

    /** Null for the order of the IDs. */
    private final Function<? super V, ?> field;

    private final boolean descending;

    private Order(Function<? super V, ?> field, boolean descending) {
      this.field = field;
      this.descending = descending;
    }

    static <V> Order<V> ofIds() {
      return new Order<>(null, false);
    }

    Object fieldOf(V value) {
      return field == null ? null : field.apply(value);
    }
  }

  /**
   * A lambda or method reference that returns an order field. It is serializable because the JVM
   * then knows its result type, so that it can be checked before there is a record. Because it is a
   * {@link Function}, the compiler chooses it for every lambda.
   *
   * @param <V> the type of the values
   * @param <F> the type of the field
   */
  @FunctionalInterface
  public interface Field<V, F extends @Nullable Comparable<?>>
      extends Function<V, F>, Serializable {}

  /**
   * An end of a range.
   *
   * @param afterEqual whether it lies after the rows with this field, or before them
   */
  private record Bound(Object field, boolean upper, boolean afterEqual) {

    <V> int indexIn(SortedTree<IndexRow<V>> rows) {
      int ifEqual = afterEqual ? 1 : -1;
      return rows.countBefore(row -> orElse(OrderField.compare(field, row.field()), ifEqual));
    }
  }

  /** The rows of a look-up, from one index to before another. */
  private record Span<V>(SortedTree<IndexRow<V>> rows, int from, int to) {}

  private final IndexRows<V> index;
  private final Order<V> order;
  private final List<Bound> bounds;

  MapIndex(IndexRows<V> index, Order<V> order) {
    this(index, order, List.of());
  }

  private MapIndex(IndexRows<V> index, Order<V> order, List<Bound> bounds) {
    this.index = index;
    this.order = order;
    this.bounds = bounds;
  }

  /**
   * Orders records by a field, and then by their IDs. The field may be a string, a character, a
   * number, a boolean, an enum, a UUID, a date, a time or a duration. Null comes first, and strings
   * are in the order of their bytes in UTF-8.
   *
   * @throws IllegalArgumentException if the field has another class, which a cursor could not hold
   */
  public static <V, F extends @Nullable Comparable<?>> Order<V> ascending(Field<V, F> field) {
    return orderBy(field, false);
  }

  /**
   * Like {@link #ascending(Field)}, for a function whose result type is unknown. {@link
   * MapCache#index(Function, Order)} checks the fields of the records that exist.
   */
  public static <V> Order<V> ascending(
      Function<? super V, ? extends @Nullable Comparable<?>> field) {
    return orderBy(field, false);
  }

  /** Returns the reverse of {@link #ascending(Field)}. */
  public static <V, F extends @Nullable Comparable<?>> Order<V> descending(Field<V, F> field) {
    return orderBy(field, true);
  }

  /** Returns the reverse of {@link #ascending(Function)}. */
  public static <V> Order<V> descending(
      Function<? super V, ? extends @Nullable Comparable<?>> field) {
    return orderBy(field, true);
  }

  private static <V> Order<V> orderBy(Function<? super V, ?> field, boolean descending) {
    if (Objects.requireNonNull(field, "field") instanceof Field<?, ?> typed) {
      OrderField.checkResultOf(typed);
    }
    return new Order<>(field, descending);
  }

  /**
   * Returns a view with the records whose order field is less than a value, such as those created
   * before a time. A view is cheap, keeps the index's order and cursors, and can be narrowed
   * further. It has no record whose field is null. Its look-ups throw {@link
   * IllegalArgumentException} if they would compare unlike values, such as a number and a date.
   *
   * @throws IllegalStateException if the index has no order field
   */
  public MapIndex<K, V> below(Comparable<?> value) {
    return within(value, true, false);
  }

  /** Like {@link #below}, for the fields that are less than a value or equal to it. */
  public MapIndex<K, V> atMost(Comparable<?> value) {
    return within(value, true, true);
  }

  /** Like {@link #below}, for the fields that are greater than a value. */
  public MapIndex<K, V> above(Comparable<?> value) {
    return within(value, false, true);
  }

  /** Like {@link #below}, for the fields that are greater than a value or equal to it. */
  public MapIndex<K, V> atLeast(Comparable<?> value) {
    return within(value, false, false);
  }

  private MapIndex<K, V> within(Object value, boolean upper, boolean afterEqual) {
    if (order.field == null) {
      throw new IllegalStateException(
          "a range needs an order field: create the index with MapIndex.ascending or descending");
    }
    Object field = OrderField.normalized(Objects.requireNonNull(value, "value"));
    Stream<Bound> added = Stream.of(new Bound(field, upper, afterEqual));
    return new MapIndex<>(index, order, Stream.concat(bounds.stream(), added).toList());
  }

  /** Returns a copy of the values that have this key, in order. {@link #page} has their IDs. */
  public List<V> get(K key) {
    Span<V> span = span(key);
    return Collections.unmodifiableList(valuesOf(slice(span, span.to() - span.from())));
  }

  /** Returns how many records have this key. */
  public int count(K key) {
    Span<V> span = span(key);
    return span.to() - span.from();
  }

  /**
   * Returns a page of the records that have this key. A cursor never expires and works on every
   * instance. It neither skips nor repeats a record that keeps its key and its place in the order.
   *
   * @param cursor the {@link Page#next} of the previous page; null or empty for the first page
   * @throws IllegalArgumentException if the cursor is malformed, or the limit is not positive
   */
  public Page<V> page(K key, @Nullable String cursor, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("the limit of a page must be at least 1: " + limit);
    }
    Span<V> rest =
        cursor == null || cursor.isBlank() ? span(key) : after(IndexCursor.parse(cursor), key);
    List<CacheEntry<V>> records = slice(rest, Math.min(limit, rest.to() - rest.from()));
    String next = limit < rest.to() - rest.from() ? IndexCursor.format(last(rest, limit)) : null;
    return new Page<>(new PageEntries<>(records, valuesOf(records)), next);
  }

  /** Returns the first records of a span in the order of this index. */
  private List<CacheEntry<V>> slice(Span<V> span, int count) {
    return order.descending
        ? PackedRows.recordsOf(span.rows(), span.to() - count, span.to()).reversed()
        : PackedRows.recordsOf(span.rows(), span.from(), span.from() + count);
  }

  /** Returns the row of the last record of that slice. */
  private IndexRow<V> last(Span<V> span, int count) {
    return span.rows().get(order.descending ? span.to() - count : span.from() + count - 1);
  }

  /** In a short loop of their own, the processor fetches many records from memory at once. */
  private List<V> valuesOf(List<CacheEntry<V>> records) {
    List<V> values = new ArrayList<>(records.size());
    for (int i = 0; i < records.size(); i++) {
      values.add(index.valueOf(records.get(i)));
    }
    return values;
  }

  private Span<V> after(IndexCursor cursor, K key) {
    Span<V> span = span(key);
    int own = order.descending ? -1 : 1; // the cursor's own row is done
    int before = span.rows().countBefore(row -> orElse(cursor.compareWith(row), own));
    int place = Math.clamp(before, span.from(), span.to());
    return order.descending
        ? new Span<>(span.rows(), span.from(), place)
        : new Span<>(span.rows(), place, span.to());
  }

  private Span<V> span(K key) {
    SortedTree<IndexRow<V>> rows = index.read(key);
    int from = bounds.isEmpty() ? 0 : new Bound(null, false, true).indexIn(rows);
    int to = rows.size();
    for (Bound each : bounds) {
      requireAlike(each.field(), rows.size() == 0 ? null : rows.get(rows.size() - 1).field());
      if (each.upper()) {
        to = Math.min(to, each.indexIn(rows));
      } else {
        from = Math.max(from, each.indexIn(rows));
      }
    }
    return new Span<>(rows, from, Math.max(from, to));
  }

  private static int orElse(int comparison, int ifEqual) {
    return comparison != 0 ? comparison : ifEqual;
  }

  private static void requireAlike(Object bound, Object field) {
    if (field != null && OrderField.kindOf(field) != OrderField.kindOf(bound)) {
      throw new IllegalArgumentException(
          "the index is ordered by %s, but the range is given as %s"
              .formatted(OrderField.kindOf(field).getName(), OrderField.kindOf(bound).getName()));
    }
  }
}

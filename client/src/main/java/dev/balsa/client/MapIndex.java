package dev.balsa.client;

import dev.balsa.client.MapCache.Cached;
import dev.balsa.client.SharedMap.Entry;
import dev.balsa.client.SharedMap.Page;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.function.Function;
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
public final class MapIndex<K extends @Nullable Object, V> {

  /**
   * The order of the records that an index has for one key.
   *
   * @param <V> the type of the values
   */
  public static final class Order<V> {
    final Function<? super V, ?> field;
    final Comparator<IndexPosition> direction;

    private Order(Function<? super V, ?> field, Comparator<IndexPosition> direction) {
      this.field = Objects.requireNonNull(field, "field");
      this.direction = direction;
    }
  }

  /** The result of a look-up, or the record that prevents one. */
  private record Attempt<T, V>(T result, Map.Entry<Bytes, Cached<V>> unplaced) {}

  private final RangeContent<Cached<V>> content;
  private final IndexRows<K, V> rows;

  MapIndex(RangeContent<Cached<V>> content, IndexRows<K, V> rows) {
    this.content = content;
    this.rows = rows;
  }

  /**
   * Orders records by a field, and then by their IDs. The field may be a string, a number, a
   * boolean, an enum, a date, a point in time or a duration. Null comes first, and strings are in
   * the order of their bytes in UTF-8.
   */
  public static <V> Order<V> ascending(
      Function<? super V, ? extends @Nullable Comparable<?>> field) {
    return new Order<>(field, IndexPosition.ASCENDING);
  }

  /** Returns the reverse of {@link #ascending}. */
  public static <V> Order<V> descending(
      Function<? super V, ? extends @Nullable Comparable<?>> field) {
    return new Order<>(field, IndexPosition.ASCENDING.reversed());
  }

  /** Returns a copy of the values that have this key, in order. {@link #page} has their IDs. */
  public List<V> get(K key) {
    return read(key, group -> group.values().stream().map(Entry::value).toList());
  }

  /** Returns how many records have this key. */
  public int count(K key) {
    return read(key, Map::size);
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
    IndexPosition after =
        cursor == null || cursor.isBlank() ? null : IndexPosition.ofCursor(cursor);
    return read(key, group -> pageOf(after == null ? group : group.tailMap(after, false), limit));
  }

  private Page<V> pageOf(Map<IndexPosition, Entry<V>> rest, int limit) {
    List<Entry<V>> entries = new ArrayList<>();
    IndexPosition last = null;
    for (Map.Entry<IndexPosition, Entry<V>> each : rest.entrySet()) {
      if (entries.size() == limit) {
        return new Page<>(List.copyOf(entries), last.cursor());
      }
      entries.add(each.getValue());
      last = each.getKey();
    }
    return new Page<>(List.copyOf(entries), null);
  }

  private <T> T read(K key, Function<NavigableMap<IndexPosition, Entry<V>>, T> reader) {
    while (true) {
      Attempt<T, V> attempt =
          content.read(
              whole -> {
                Map.Entry<Bytes, Cached<V>> unplaced = rows.firstUnplaced();
                return new Attempt<>(
                    unplaced == null ? reader.apply(rows.group(key)) : null, unplaced);
              });
      if (attempt.unplaced() == null) {
        return attempt.result();
      }
      Bytes stored = attempt.unplaced().getKey();
      Cached<V> cached = attempt.unplaced().getValue();
      var row = rows.rowOf(stored, cached); // throws, unless the cause was the like of a full heap
      var unused = content.read(whole -> rows.place(stored, cached, row));
    }
  }
}

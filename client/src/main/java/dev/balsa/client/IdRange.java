package dev.balsa.client;

import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The IDs that {@link SharedMap#page(IdRange, String, int)} lists, and their direction. IDs compare
 * by their bytes in UTF-8, so give the times and numbers in them a fixed width. Each method keeps
 * the limits that are set already. Immutable.
 *
 * <pre>{@code
 * SharedMap.Page<Item> last = items.page(IdRange.prefix("2027-").descending(), null, 20).await();
 * }</pre>
 */
public final class IdRange {

  private final Bytes from;

  /** Exclusive; null for no end. */
  private final @Nullable Bytes to;

  private final boolean descending;

  private IdRange(Bytes from, @Nullable Bytes to, boolean descending) {
    this.from = from;
    this.to = to;
    this.descending = descending;
  }

  /** Returns all IDs, in ascending order. */
  public static IdRange all() {
    return new IdRange(Bytes.EMPTY, null, false);
  }

  /** Returns the IDs that begin with this text, in ascending order. */
  public static IdRange prefix(String start) {
    Bytes bytes = Bytes.of(start);
    return new IdRange(bytes, start.isEmpty() ? null : bytes.afterPrefix(), false);
  }

  /** Leaves out the IDs before this one. Like all limits, it is a whole ID, with any prefix. */
  public IdRange atLeast(String id) {
    return from(Bytes.of(id));
  }

  /** Leaves out this ID and those before it. */
  public IdRange above(String id) {
    return from(successor(Bytes.of(id)));
  }

  /** Leaves out the IDs after this one, also those that begin with it. */
  public IdRange atMost(String id) {
    return to(successor(Bytes.of(id)));
  }

  /** Leaves out this ID and those after it. */
  public IdRange below(String id) {
    return to(Bytes.of(id));
  }

  /** Lists the greatest ID first. */
  public IdRange descending() {
    return new IdRange(from, to, true);
  }

  private static Bytes successor(Bytes id) {
    return id.plus("\0");
  }

  private IdRange from(Bytes first) {
    return first.compareTo(from) > 0 ? new IdRange(first, to, descending) : this;
  }

  private IdRange to(Bytes end) {
    return to == null || end.compareTo(to) < 0 ? new IdRange(from, end, descending) : this;
  }

  /** A cursor is one more limit, so one that a user has made up cannot lead out of the range. */
  String cursorAfter(Bytes lastId) {
    Bytes limit = descending ? lastId : successor(lastId);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(limit.toByteArray());
  }

  /** Returns the IDs that remain at a cursor, which is null or empty at the start. */
  IdRange rest(@Nullable String cursor) {
    if (cursor == null || cursor.isBlank()) {
      return this;
    }
    Bytes limit;
    try {
      limit = Bytes.wrap(Base64.getUrlDecoder().decode(cursor.strip()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("the cursor is not one that a page has returned", e);
    }
    return descending ? to(limit) : from(limit);
  }

  /** Returns the keys of these IDs in a map; empty if no ID can be in this range. */
  Optional<KeyRange> in(Bytes prefix) {
    KeyRange map = KeyRange.prefix(prefix);
    Bytes first = from.isEmpty() ? map.key() : prefix.plus(from);
    if (to != null && prefix.plus(to).compareTo(first) <= 0) {
      return Optional.empty();
    }
    return Optional.of(KeyRange.between(first, to == null ? map.end() : prefix.plus(to)));
  }

  boolean isDescending() {
    return descending;
  }
}

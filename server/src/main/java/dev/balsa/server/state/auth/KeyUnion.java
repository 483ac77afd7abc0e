package dev.balsa.server.state.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The keys of several roles. It answers as if their intervals were merged, but only refers to those
 * of a large role, so that its size depends on the number of roles alone. Immutable.
 */
final class KeyUnion implements Predicate<byte[]> {

  static final KeyUnion EMPTY = new KeyUnion(List.of());

  /** Roles up to this size are merged, so that a user with hundreds of them needs one search. */
  private static final int MAX_COPIED_INTERVALS = 4;

  private final List<KeyIntervals> parts;

  KeyUnion(List<KeyIntervals> roles) {
    List<KeyIntervals> large = new ArrayList<>();
    List<KeyIntervals> small = new ArrayList<>();
    roles.forEach(role -> (role.size() > MAX_COPIED_INTERVALS ? large : small).add(role));
    large.addAll(small.size() > 1 ? List.of(merge(small)) : small);
    parts = List.copyOf(large);
  }

  private static KeyIntervals merge(List<KeyIntervals> sets) {
    KeyIntervals.Builder merged = new KeyIntervals.Builder();
    sets.forEach(merged::addAll);
    return merged.build();
  }

  /** Whether a key is in the set. */
  @Override
  public boolean test(byte[] key) {
    return onePartCovers(UnsafeByteOperations.unsafeWrap(key), ByteString.EMPTY);
  }

  /** See {@link KeyIntervals#covers}. */
  boolean covers(ByteString key, ByteString rangeEnd) {
    return onePartCovers(key, rangeEnd) || KeyIntervals.around(key, parts).covers(key, rangeEnd);
  }

  /** See {@link KeyIntervals#coversBounds}. */
  boolean coversBounds(ByteString key, ByteString rangeEnd) {
    return onePartCovers(key, rangeEnd)
        || KeyIntervals.around(key, parts).coversBounds(key, rangeEnd);
  }

  /** The usual case, by the stricter of the two rules. */
  private boolean onePartCovers(ByteString key, ByteString rangeEnd) {
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i).coversBounds(key, rangeEnd)) {
        return true;
      }
    }
    return false;
  }
}

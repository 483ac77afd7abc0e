package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import dev.balsa.tools.history.Comparison;
import dev.balsa.tools.history.Difference;
import dev.balsa.tools.history.KeyPattern;
import dev.balsa.tools.history.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * A set of keys: the ranges to read, and patterns that narrow them on the client.
 *
 * @param ranges at least one; sorted and disjoint
 * @param patterns empty if all keys of the ranges are selected
 */
record KeySelection(List<Ranges> ranges, List<KeyPattern> patterns) {

  /** Selects one range of any kind, or several prefixes. */
  static KeySelection of(List<Ranges> ranges) {
    return new KeySelection(disjoint(ranges), List.of());
  }

  static KeySelection matching(List<KeyPattern> patterns) {
    return new KeySelection(
        disjoint(patterns.stream().map(KeySelection::rangeOf).toList()), patterns);
  }

  private static Ranges rangeOf(KeyPattern pattern) {
    return pattern.isSingleKey()
        ? new Ranges(pattern.literalPrefix(), ByteString.EMPTY)
        : Ranges.prefix(pattern.literalPrefix());
  }

  /** Prefixes and single keys overlap only if one contains the other, so the wider one remains. */
  private static List<Ranges> disjoint(List<Ranges> ranges) {
    Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
    List<Ranges> sorted = new ArrayList<>(ranges);
    sorted.sort(
        Comparator.comparing(Ranges::key, order)
            .thenComparing(range -> !range.isOpen())
            .thenComparing(Ranges::end, order.reversed()));
    List<Ranges> kept = new ArrayList<>();
    for (Ranges next : sorted) {
      Ranges last = kept.isEmpty() ? null : kept.get(kept.size() - 1);
      if (last == null
          || !(last.isOpen() || last.equals(next) || order.compare(next.key(), last.end()) < 0)) {
        kept.add(next);
      }
    }
    return List.copyOf(kept);
  }

  /** A range that the user must be allowed to read, for requests that only need a revision. */
  Ranges first() {
    return ranges.get(0);
  }

  /** Whether a key of one of the ranges is selected. */
  boolean matches(ByteString key) {
    return patterns.isEmpty() || patterns.stream().anyMatch(pattern -> pattern.matches(key));
  }

  /** The differences between two states, in key order. */
  Iterator<Difference> differences(State from, State to) {
    List<Comparison> parts = new ArrayList<>();
    for (Ranges range : ranges) {
      parts.add(
          new Comparison(MomentResolver.keys(range), key -> matches(key.toByteString()), from, to));
    }
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        while (!parts.isEmpty() && !parts.get(0).hasNext()) {
          parts.remove(0);
        }
        return !parts.isEmpty();
      }

      @Override
      public Difference next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return parts.get(0).next();
      }
    };
  }
}

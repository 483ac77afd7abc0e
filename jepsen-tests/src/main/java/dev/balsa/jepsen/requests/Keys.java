package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The keys of the store, and random choices among them. */
final class Keys {
  /** Numbered keys with a prefix, whose values usually have one size. */
  record Group(ByteString prefix, int keys, int valueBytes, boolean leased, int suffixBytes) {

    Group(ByteString prefix, int keys, int valueBytes, boolean leased) {
      this(prefix, keys, valueBytes, leased, 0);
    }

    ByteString key(int number) {
      String digits = String.format(Locale.ROOT, "%06d", number) + "s".repeat(suffixBytes);
      return ByteString.copyFrom(prefix.concat(ByteString.copyFromUtf8(digits)).toByteArray());
    }

    Span all() {
      return Span.below(prefix);
    }

    long bytes() {
      return (long) keys * valueBytes;
    }
  }

  /** The neighbours of a lock. */
  static final Group ORDERS = new Group(ByteString.copyFromUtf8("orders/"), 64, 20_000, false);

  private static final List<Integer> VALUE_BYTES =
      List.of(100_000, 1_000_000, 20_000, 100_000, Values.MAX_BYTES, 300_000, 8_000, 100_000);

  /** A group of values is this many heaps large, if the store is. */
  private static final double GROUP_HEAPS = 1.25;

  /** Keys that share this many bytes take about a sixth of their length in the heap. */
  private static final int LONG_PREFIX_BYTES = 1_000;

  /** Keys cannot share what follows their number. */
  private static final int SUFFIX_BYTES = 1_000;

  /** They sort after all others, so that deleting from one of them on leaves the groups. */
  private static final List<ByteString> FEW =
      Stream.of("x", "x\0", "x/1", "x/2", "xy", "y", "z", "\u00ff", "\u00ff\u00ff")
          .map(key -> ByteString.copyFrom(key, StandardCharsets.ISO_8859_1))
          .toList();

  private final Dice dice;
  private final StoreModel model;
  private final Group longKeys;
  private final List<Group> large = new ArrayList<>();
  private final List<Group> groups = new ArrayList<>();

  Keys(Setup setup, Dice dice, StoreModel model) {
    this.dice = dice;
    this.model = model;
    int count = (int) Math.max(1, setup.factor() / GROUP_HEAPS);
    for (int i = 0; i < count; i++) {
      int bytes = VALUE_BYTES.get(i % VALUE_BYTES.size());
      int keys = (int) Math.max(1, setup.storeBytes() / count / bytes);
      large.add(new Group(ByteString.copyFromUtf8("d/" + i + "/"), keys, bytes, false));
    }
    groups.addAll(large);
    groups.add(ORDERS);
    ByteString longPrefix = ByteString.copyFromUtf8("l/" + "l".repeat(LONG_PREFIX_BYTES) + "/");
    int longCount = (int) Math.max(1, setup.storeBytes() / 40 / LONG_PREFIX_BYTES);
    longKeys = new Group(longPrefix, longCount, 10, true);
    groups.add(longKeys);
    int tinyKeys = (int) Math.max(1, 2_000 * setup.factor());
    groups.add(new Group(ByteString.copyFromUtf8("n/"), tinyKeys, 10, true));
    if (setup.has(Setup.Feature.CROWDED)) {
      // Three quarters of a share, which leaves the steps room below the limit for writes.
      int keys = (int) (setup.heapBytes() / 4 * 3 / 4 / (SUFFIX_BYTES + 30));
      groups.add(new Group(ByteString.copyFromUtf8("s/"), keys, 10, false, SUFFIX_BYTES));
    }
  }

  List<Group> groups() {
    return groups;
  }

  Group group() {
    return dice.of(groups);
  }

  Group longKeys() {
    return longKeys;
  }

  /** A group that is larger than the heap. */
  Group largeGroup() {
    return dice.of(large);
  }

  ByteString key() {
    return dice.oneIn(3) ? dice.of(FEW) : key(group());
  }

  ByteString key(Group group) {
    return group.key(dice.below(group.keys()));
  }

  /** Mostly small, at times a whole group; never more, because it may be deleted. */
  Span span() {
    Group group = group();
    int first = dice.below(group.keys());
    return switch (dice.below(20)) {
      case 0 -> dice.oneIn(3) ? group.all() : part(group, first, group.keys() / 10);
      case 1, 2, 3 -> new Span(dice.of(FEW), dice.oneIn(3) ? Span.ZERO : dice.of(FEW));
      case 4, 5, 6, 7, 8, 9 -> part(group, first, dice.below(20));
      case 10 -> Span.of(dice.oneIn(10) ? ByteString.EMPTY : key());
      default -> Span.of(key());
    };
  }

  private static Span part(Group group, int first, int keys) {
    return new Span(group.key(first), group.key(first + keys));
  }

  /** A span to read: also whole groups, and the whole store. */
  Span wideSpan() {
    return dice.oneIn(100) ? Span.ALL : dice.oneIn(10) ? group().all() : span();
  }

  /** A value that keeps the key's group near its size. */
  ByteString value(ByteString key, int maxBytes) {
    int usual =
        groups.stream()
            .filter(group -> key.startsWith(group.prefix()))
            .mapToInt(Group::valueBytes)
            .findFirst()
            .orElse(dice.below(3));
    int bytes = dice.oneIn(8) ? dice.of(List.of(0, 17, 5_000, Values.MAX_BYTES)) : usual;
    return Values.of(dice.positive(), Math.min(bytes, maxBytes));
  }

  /** A revision that can mostly be read. */
  long revision() {
    long oldest = Math.max(1, model.compactRevision());
    return switch (dice.below(12)) {
      case 0 -> Math.max(1, oldest + dice.below(3) - 1);
      case 1 -> model.revision() + dice.below(3);
      default -> Math.max(oldest, model.revision() - dice.below(40));
    };
  }

  /** The ID of a lease that mostly exists. */
  long lease() {
    return model.leases().isEmpty() || dice.oneIn(10)
        ? dice.positive()
        : dice.of(List.copyOf(model.leases().keySet()));
  }
}

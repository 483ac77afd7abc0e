package dev.balsa.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Changes a key index and a sorted map of lists alike, at random. */
final class IndexModel {

  /** An entry of a history; create revision and version are 0 for a tombstone. */
  record Change(long main, int sub, long create, long version) {}

  /** A key with its changes up to some revision. */
  record Row(byte[] key, List<Change> changes) {

    @Override
    public boolean equals(Object other) {
      return other instanceof Row row && Arrays.equals(key, row.key) && changes.equals(row.changes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(key);
    }

    @Override
    public String toString() {
      return PrintableBytes.of(key) + changes;
    }

    Change last() {
      return changes.get(changes.size() - 1);
    }
  }

  /** The ways in which keys are chosen. */
  enum Keys {
    ASCENDING,
    DESCENDING,
    RANDOM,
    /** So few that their histories get long. */
    FEW,
    /** With long common prefixes, prefixes of each other, and ending in zeros. */
    SIMILAR,
    /** Some are too long for a leaf to hold many. */
    LONG
  }

  final KeyIndex index = new KeyIndex();
  private final NavigableMap<byte[], List<Change>> map = new TreeMap<>(Arrays::compareUnsigned);
  private final Random random;
  private final Keys keys;
  private long revision = 1;
  private long compacted;
  private int written;

  IndexModel(long seed, Keys keys) {
    this.random = new Random(seed);
    this.keys = keys;
  }

  long revision() {
    return revision;
  }

  /** A key that may have been written, or may not. */
  byte[] anyKey(Random from) {
    return switch (keys) {
      case ASCENDING, RANDOM -> number(from.nextInt(8_000), 3);
      case DESCENDING -> number(~from.nextInt(8_000), 3);
      case FEW -> number(from.nextInt(100), 3);
      case SIMILAR -> similarKey(from);
      case LONG -> number(from.nextInt(2_000), from.nextInt(20) == 0 ? 12_000 : 200);
    };
  }

  private static byte[] number(int number, int length) {
    byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    return Arrays.copyOfRange(bytes, 1, 1 + length);
  }

  private static byte[] similarKey(Random from) {
    byte[] letters = {0, 0, 1, (byte) 0x80, (byte) 0xff};
    int parts = from.nextInt(7);
    ByteBuffer key = ByteBuffer.allocate(parts * 7);
    for (int i = 0; i < parts; i++) {
      key.put(letters[from.nextInt(letters.length)]);
      key.position(key.position() + (from.nextInt(4) == 0 ? 6 : 0));
    }
    return Arrays.copyOf(key.array(), key.position());
  }

  /** Puts and deletes, some in one revision, some with very large revisions and sub revisions. */
  void write(int revisions) {
    for (int i = 0; i < revisions; i++) {
      revision += random.nextInt(500) == 0 ? 1L << 37 : 1;
      int sub = random.nextInt(200) == 0 ? 1 << 21 : 0;
      do {
        byte[] key =
            switch (keys) {
              case ASCENDING -> number(written++, 3);
              case DESCENDING -> number(~written++, 3);
              default -> anyKey(random);
            };
        change(key, sub++, isLive(key) && random.nextInt(3) == 0);
      } while (random.nextInt(8) == 0);
    }
  }

  private boolean isLive(byte[] key) {
    List<Change> changes = map.get(key);
    return changes != null && changes.get(changes.size() - 1).version > 0;
  }

  private void change(byte[] key, int sub, boolean delete) {
    boolean existed = isLive(key);
    List<Change> changes = map.computeIfAbsent(key, absent -> new ArrayList<>());
    Change last = existed ? changes.get(changes.size() - 1) : new Change(0, 0, revision, 0);
    changes.add(new Change(revision, sub, delete ? 0 : last.create, delete ? 0 : last.version + 1));
    KeyHistory after = delete ? index.tombstone(key, revision, sub) : index.put(key, revision, sub);
    assertEquals(changes.get(changes.size() - 1), changeAt(after, after.last()));
  }

  /** Deletes each existing key with this probability. */
  void deleteMany(double chance) {
    revision++;
    int sub = 0;
    for (byte[] key : map.keySet()) {
      if (isLive(key) && random.nextDouble() < chance) {
        change(key, sub++, true);
      }
    }
    revision++;
  }

  /** Compacts up to this many keys, some revisions before the current one. */
  void compact(int revisionsKept, int maxKeys) {
    compacted = Math.max(compacted, revision - revisionsKept);
    List<KeyIndex.Cut> cuts = new ArrayList<>();
    index
        .snapshot()
        .ascendUnsettled(
            new byte[0],
            entry -> {
              cuts.add(new KeyIndex.Cut(entry, entry.history().removableAt(compacted)));
              return cuts.size() < maxKeys;
            });
    index.remove(cuts);
    for (KeyIndex.Cut cut : cuts) {
      List<Change> changes = map.get(cut.entry().key());
      changes.subList(0, cut.count()).clear();
      if (changes.isEmpty()) {
        map.remove(cut.entry().key());
      }
    }
  }

  /** A snapshot of the index with a copy of the model; any thread may check it. */
  Published publish() {
    List<Row> rows = new ArrayList<>();
    map.forEach((key, changes) -> rows.add(new Row(key, List.copyOf(changes))));
    assertEquals(rows.stream().mapToLong(row -> row.changes.size()).sum(), index.entries());
    return new Published(index.snapshot(), rows, revision, compacted);
  }

  private static Change changeAt(KeyHistory history, int at) {
    boolean deleted = history.isTombstone(at);
    return new Change(
        history.main(at),
        history.sub(at),
        deleted ? 0 : history.createRevision(at),
        deleted ? 0 : history.version(at));
  }

  /** The state at one revision. */
  final class Published {

    private final IndexSnapshot snapshot;
    private final List<Row> rows;
    private final long at;
    private final long oldest;

    private Published(IndexSnapshot snapshot, List<Row> rows, long at, long oldest) {
      this.snapshot = snapshot;
      this.rows = rows;
      this.at = at;
      this.oldest = oldest;
    }

    /** Compares every kind of read with the model. */
    void check(Random from) {
      assertEquals(count(rows, row -> row.last().version > 0), snapshot.liveKeys());
      assertEquals(
          count(rows, row -> row.changes.size() > 1 || row.last().version == 0),
          snapshot.unsettledKeys());
      check(KeyRange.from(new byte[0]), from);
      check(KeyRange.from(anyKey(from)), from);
      for (int i = 0; i < 3; i++) {
        check(new KeyRange(anyKey(from), anyKey(from)), from);
        check(KeyRange.single(anyKey(from)), from);
      }
      for (int i = 0; i < Math.min(100, rows.size()); i++) {
        Row row = rows.get(from.nextInt(rows.size()));
        assertEquals(row, rowOf(snapshot.find(row.key)));
      }
    }

    private void check(KeyRange range, Random from) {
      List<Row> expected = rows.stream().filter(row -> range.contains(row.key)).toList();
      List<Row> seen = new ArrayList<>();
      snapshot.ascend(range, into(seen));
      assertEquals(expected, seen);

      long earlier = Math.max(oldest, at - from.nextInt(300));
      for (long revision : new long[] {at, earlier}) {
        List<Row> existing = expected.stream().filter(row -> existsAt(row, revision)).toList();
        seen.clear();
        new RangeRead(Op.Range.of(range, 0), revision, RangeRead.ALL)
            .visit(snapshot, range, true, into(seen));
        Collections.reverse(seen);
        seen.removeIf(row -> !existsAt(row, revision));
        assertEquals(existing, seen);
      }
      assertEquals(count(expected, row -> existsAt(row, at)), snapshot.count(range, at));
      assertEquals(count(expected, row -> existsAt(row, earlier)), snapshot.count(range, earlier));
      seen.clear();
      snapshot.ascendChanged(range, earlier, into(seen));
      seen.removeIf(row -> row.last().main < earlier); // changed after this snapshot
      assertEquals(expected.stream().filter(row -> row.last().main >= earlier).toList(), seen);
    }

    private IndexSnapshot.Visitor into(List<Row> seen) {
      return entry -> entry.history().find(at) < 0 || seen.add(rowOf(entry));
    }

    private Row rowOf(IndexEntry entry) {
      List<Change> changes = new ArrayList<>();
      for (int i = 0; i <= entry.history().find(at); i++) {
        changes.add(changeAt(entry.history(), i));
      }
      return new Row(entry.key(), changes);
    }
  }

  private static boolean existsAt(Row row, long revision) {
    boolean exists = false;
    for (Change change : row.changes) {
      exists = change.main <= revision ? change.version > 0 : exists;
    }
    return exists;
  }

  private static long count(List<Row> rows, Predicate<Row> condition) {
    return rows.stream().filter(condition).count();
  }
}

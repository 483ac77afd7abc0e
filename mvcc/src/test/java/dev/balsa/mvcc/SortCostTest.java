package dev.balsa.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.backend.ForwardingBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A sort by value in little memory reads each value a few times, whatever the values share. */
class SortCostTest {
  private static final int KEYS = 4_000;

  /** As much for each key as a heap of 256 MiB has for 100,000 keys. */
  private static final int SORT_BYTES = 42 * KEYS;

  private static final KeyRange ALL = KeyRange.from(new byte[1]);

  private int reads;

  @AutoClose private Store store = open(0);

  private Store open(long listedBytes) {
    return Store.open(
        new ForwardingBackend(new MemoryBackend()) {
          @Override
          public byte[] get(Space space, byte[] key) {
            reads++;
            return super.get(space, key);
          }
        },
        new StoreConfig(4, 1_000, 4, listedBytes, records -> {}));
  }

  @Test
  void aListThatFitsIntoTheCacheIsMeasuredSortedAndSentWithOneReadOfEachValue() {
    store.close();
    store = open(1 << 20);
    fill(i -> "v".repeat(45) + scattered(i));
    List<KeyValue> expected = store.view().range(byValue(SortOrder.ASCEND)).kvs();
    List<KeyValue> sorted = new ArrayList<>();
    reads = 0;
    try (ResultReader reader = store.view().read(byValue(SortOrder.ASCEND))) {
      reader.unorderedCursor(reader.outline(), SORT_BYTES).skip(store.view(), Long.MAX_VALUE);
      RangeCursor cursor = reader.cursor(reader.outline(), SORT_BYTES);
      while (!cursor.isDone()) {
        sorted.addAll(cursor.versions(store.view().reader(), 100, Long.MAX_VALUE));
      }
    }
    assertEquals(expected, sorted);
    assertEquals(KEYS, reads);
  }

  @Test
  void aCommonPrefixCostsNoReads() {
    assertReadsPerKey(2, i -> "v".repeat(45) + scattered(i));
  }

  @Test
  void equalValuesCostNoReads() {
    assertReadsPerKey(2, i -> "v".repeat(500));
  }

  @Test
  void valuesThatArePrefixesOfEachOtherCostFewReads() {
    assertReadsPerKey(5, i -> "v".repeat(100 + scattered(i) % 500));
  }

  @Test
  void documentsOfSeveralKindsCostFewReads() {
    String filler = "v".repeat(200);
    assertReadsPerKey(5, i -> filler + i % 3 + filler + i % 7 + filler + scattered(i) + filler);
  }

  @Test
  void aResultWithTooManyKeysForOnePageIsNotSortedToFindThatOut() {
    fill(i -> "v" + scattered(i));
    reads = 0;
    try (ResultReader reader = store.view().read(byValue(SortOrder.ASCEND))) {
      assertNull(reader.load(10_000));
    }
    assertEquals(0, reads);
  }

  @Test
  void aResultWithTooManyBytesForOnePageIsNotSortedToFindThatOut() {
    fill(i -> "v".repeat(45) + scattered(i));
    reads = 0;
    try (ResultReader reader = store.view().read(byValue(SortOrder.ASCEND))) {
      assertNull(reader.load(100L * KEYS));
    }
    assertTrue(reads < 10, reads + " reads");
  }

  private static int scattered(int i) {
    return (i * 0x9e3779b1) >>> 1;
  }

  private static Op.Range byValue(SortOrder order) {
    return new Op.Range(ALL, 0, 0, order, SortTarget.VALUE, false, false, 0, 0, 0, 0);
  }

  private void fill(IntFunction<String> value) {
    store.beginBatch();
    for (int i = 0; i < KEYS; i++) {
      var unused =
          store.apply(Op.Put.of(("k" + i).getBytes(UTF_8), value.apply(i).getBytes(UTF_8)));
    }
    store.commitBatch(1, 1);
  }

  /** The read that returns a value is not counted. */
  private void assertReadsPerKey(int most, IntFunction<String> value) {
    fill(value);
    Comparator<KeyValue> ascending = KeyValue::compareValue;
    for (SortOrder order : List.of(SortOrder.ASCEND, SortOrder.DESCEND)) {
      List<KeyValue> expected = new ArrayList<>(store.view().range(Op.Range.of(ALL, 0)).kvs());
      expected.sort(order == SortOrder.ASCEND ? ascending : ascending.reversed());
      reads = -KEYS;
      RangeReader state = store.view().reader();
      RangeCursor cursor = new RangeCursor(state.plan(byValue(order)), SORT_BYTES);
      List<KeyValue> sorted = new ArrayList<>();
      while (!cursor.isDone()) {
        sorted.addAll(cursor.versions(state, 100, Long.MAX_VALUE));
      }
      assertEquals(expected, sorted);
      assertTrue(reads <= most * KEYS, reads + " reads for " + KEYS + " keys, " + order);
    }
  }
}

package dev.balsa.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When versions are cached for lists, for how long, and how many. */
class LeafVersionCacheTest {

  private static final int MAX_LEAF_BYTES = 64 << 10;

  private final KeyIndex index = new KeyIndex();
  private long revision = 1;
  private int valueBytes = 20;
  private int reads;

  private final ValueSource values =
      (key, main, sub) -> {
        reads++;
        return KeyValue.of(key, main, main, 1, new byte[valueBytes], 0);
      };

  private void put(int from, int to) {
    for (int i = from; i < to; i++) {
      index.put(Scenario.bytes(String.format("%05d", i)), ++revision, 0);
    }
  }

  private List<IndexNode> leaves() {
    List<IndexNode> leaves = new ArrayList<>();
    index.publish().ascendLeaves(KeyRange.from(new byte[0]), (leaf, from, to) -> leaves.add(leaf));
    return leaves;
  }

  @Test
  void aLeafIsCachedByTheSecondListAndNotReadAgain() {
    put(0, 10);
    LeafVersionCache listed = new LeafVersionCache(1 << 20, MAX_LEAF_BYTES);
    IndexNode leaf = leaves().get(0);
    assertNull(listed.of(leaf, revision, values));
    assertEquals(0, reads);
    CachedLeafVersions ready = listed.of(leaf, revision, values);
    assertEquals(10, reads);
    assertEquals(10, ready.live(0, 10));
    assertSame(ready, listed.of(leaf, revision, values));
    assertEquals(10, reads);
    assertEquals(ready.sizeBytes(), listed.bytes());
  }

  @Test
  void aChangedLeafIsInvalidated() {
    put(0, 10);
    LeafVersionCache listed = new LeafVersionCache(1 << 20, MAX_LEAF_BYTES);
    IndexNode before = leaves().get(0);
    assertNull(listed.of(before, revision, values));
    assertNotNull(listed.of(before, revision, values));
    put(3, 4);
    IndexNode after = leaves().get(0);
    assertNotSame(before, after);
    assertNull(listed.of(after, revision, values));
  }

  @Test
  void anotherPutOfAKeyWithSeveralVersionsKeepsItsLeafButNotWhatWasCached() {
    put(0, 10);
    put(0, 10);
    LeafVersionCache listed = new LeafVersionCache(1 << 20, MAX_LEAF_BYTES);
    IndexNode leaf = leaves().get(0);
    assertNull(listed.of(leaf, revision, values));
    CachedLeafVersions before = listed.of(leaf, revision, values);
    put(3, 4);
    assertSame(leaf, leaves().get(0));
    assertNull(listed.of(leaf, revision, values));
    leaf.records = before; // as by a list that began before the put
    assertEquals(revision, listed.of(leaf, revision, values).revision());
    assertNull(listed.of(leaf, revision - 1, values));
  }

  @Test
  void theCacheStaysWithinItsLimitAndKeepsLeavesInUse() {
    put(0, 5_000);
    LeafVersionCache listed = new LeafVersionCache(20_000, MAX_LEAF_BYTES);
    List<IndexNode> leaves = leaves();
    assertTrue(leaves.size() > 50);
    IndexNode favourite = leaves.get(0);
    assertNull(listed.of(favourite, revision, values));
    CachedLeafVersions ready = listed.of(favourite, revision, values);
    for (IndexNode leaf : leaves.subList(1, leaves.size())) {
      assertNull(listed.of(leaf, revision, values));
      assertNotNull(listed.of(leaf, revision, values));
      assertSame(ready, listed.of(favourite, revision, values));
      assertTrue(listed.bytes() <= 20_000, () -> listed.bytes() + " bytes");
    }
    assertTrue(listed.bytes() > 10_000, () -> listed.bytes() + " bytes");
    assertNull(leaves.get(1).records);
  }

  @Test
  void anOversizedLeafIsNeverCached() {
    put(0, 10);
    valueBytes = MAX_LEAF_BYTES;
    LeafVersionCache listed = new LeafVersionCache(1 << 20, MAX_LEAF_BYTES);
    IndexNode leaf = leaves().get(0);
    assertNull(listed.of(leaf, revision, values));
    assertNull(listed.of(leaf, revision, values));
    int readOnce = reads;
    assertNull(listed.of(leaf, revision, values));
    assertEquals(readOnce, reads);
    assertEquals(0, listed.bytes());
  }
}

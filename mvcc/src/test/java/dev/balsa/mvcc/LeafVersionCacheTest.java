package dev.balsa.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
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

  private List<IndexLeaf> leaves() {
    List<IndexLeaf> leaves = new ArrayList<>();
    index
        .snapshot()
        .ascendLeaves(KeyRange.from(new byte[0]), revision, (leaf, from, to) -> leaves.add(leaf));
    return leaves;
  }

  @Test
  void aLeafIsCachedByTheSecondListAndNotReadAgain() {
    put(0, 10);
    LeafVersionCache listed = new LeafVersionCache(1 << 20, MAX_LEAF_BYTES);
    IndexLeaf leaf = leaves().get(0);
    assertNull(listed.of(leaf, revision, values));
    assertEquals(0, reads);
    CachedLeafVersions ready = listed.of(leaf, revision, values);
    assertEquals(10, reads);
    assertEquals(10, ready.count());
    assertSame(ready, listed.of(leaf, revision, values));
    assertEquals(10, reads);
    assertEquals(ready.sizeBytes(), listed.bytes());
  }

  @Test
  void aPutKeepsItsLeafButNotWhatWasCached() {
    put(0, 10);
    LeafVersionCache listed = new LeafVersionCache(1 << 20, MAX_LEAF_BYTES);
    IndexLeaf leaf = leaves().get(0);
    assertNull(listed.of(leaf, revision, values));
    CachedLeafVersions before = listed.of(leaf, revision, values);
    put(3, 4);
    assertSame(leaf, leaves().get(0));
    assertNull(listed.of(leaf, revision, values));
    leaf.cached = before; // as by a list that began before the put
    assertEquals(revision, listed.of(leaf, revision, values).revision());
    assertNull(listed.of(leaf, revision - 1, values));
  }

  @Test
  void theCacheStaysWithinItsLimitAndKeepsLeavesInUse() {
    put(0, 5_000);
    LeafVersionCache listed = new LeafVersionCache(20_000, MAX_LEAF_BYTES);
    List<IndexLeaf> leaves = leaves();
    assertTrue(leaves.size() > 50);
    IndexLeaf favourite = leaves.get(0);
    assertNull(listed.of(favourite, revision, values));
    CachedLeafVersions ready = listed.of(favourite, revision, values);
    for (IndexLeaf leaf : leaves.subList(1, leaves.size())) {
      assertNull(listed.of(leaf, revision, values));
      assertNotNull(listed.of(leaf, revision, values));
      assertSame(ready, listed.of(favourite, revision, values));
      assertTrue(listed.bytes() <= 20_000, () -> listed.bytes() + " bytes");
    }
    assertTrue(listed.bytes() > 10_000, () -> listed.bytes() + " bytes");
    assertNull(leaves.get(1).cached);
  }

  @Test
  void anEntryDoesNotKeepALeafThatTheIndexHasReplaced() {
    put(0, 10);
    LeafVersionCache listed = new LeafVersionCache(1 << 20, MAX_LEAF_BYTES);
    assertNull(listed.of(leaves().get(0), revision, values));
    assertNotNull(listed.of(leaves().get(0), revision, values));
    WeakReference<IndexLeaf> replaced = new WeakReference<>(leaves().get(0));
    put(10, 200);
    assertFalse(leaves().contains(replaced.get()));
    System.gc();
    assertNull(replaced.get());
    assertTrue(listed.bytes() > 0, "the entry is still in the cache");
  }

  @Test
  void anOversizedLeafIsNeverCached() {
    put(0, 10);
    valueBytes = MAX_LEAF_BYTES;
    LeafVersionCache listed = new LeafVersionCache(1 << 20, MAX_LEAF_BYTES);
    IndexLeaf leaf = leaves().get(0);
    assertNull(listed.of(leaf, revision, values));
    assertNull(listed.of(leaf, revision, values));
    int readOnce = reads;
    assertNull(listed.of(leaf, revision, values));
    assertEquals(readOnce, reads);
    assertEquals(0, listed.bytes());
  }
}

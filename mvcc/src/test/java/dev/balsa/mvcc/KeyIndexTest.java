package dev.balsa.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.IndexModel.Keys;
import dev.balsa.mvcc.IndexModel.Published;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

/** Compares the tree with a sorted map, and old snapshots with the state when they were taken. */
class KeyIndexTest {

  @Property(tries = 1, shrinking = ShrinkingMode.OFF)
  void theIndexEqualsASortedMapAndItsSnapshotsStayTheSame(@ForAll long seed) {
    for (Keys keys : Keys.values()) {
      Random random = new Random(seed);
      IndexModel model = new IndexModel(seed, keys);
      List<Published> kept = new ArrayList<>();
      for (int round = 0; round < 10; round++) {
        change(model, random);
        kept.add(model.publish());
        kept.get(round).check(random);
      }
      // Shrinks the tree to a few keys and to none, and starts again.
      for (double chance : new double[] {0.9, 1}) {
        model.deleteMany(chance);
        model.compact(0, Integer.MAX_VALUE);
        model.publish().check(random);
      }
      assertEquals(0, model.index.entries());
      assertEquals(0, model.index.liveSum());
      model.write(100);
      model.publish().check(random);
      kept.forEach(old -> old.check(random));
    }
  }

  private static void change(IndexModel model, Random random) {
    model.write(random.nextInt(1_500));
    if (random.nextInt(8) == 0) {
      model.deleteMany(random.nextDouble());
    }
    if (random.nextBoolean()) {
      model.compact(random.nextInt(200), random.nextBoolean() ? Integer.MAX_VALUE : 100);
    }
  }

  @Property(tries = 1, shrinking = ShrinkingMode.OFF)
  void readersSeeTheirRevisionWhileTheIndexChanges(@ForAll long seed)
      throws InterruptedException, ExecutionException {
    for (Keys keys : List.of(Keys.RANDOM, Keys.FEW, Keys.SIMILAR)) {
      IndexModel model = new IndexModel(seed, keys);
      AtomicReference<Published> newest = new AtomicReference<>(model.publish());
      FutureTask<Void> reader =
          new FutureTask<>(
              () -> {
                Random random = new Random(seed + 1);
                for (Published now = newest.get(); now != null; now = newest.get()) {
                  now.check(random);
                }
                return null;
              });
      new Thread(reader).start();
      try {
        Random random = new Random(seed);
        for (int round = 0; round < 15; round++) {
          change(model, random);
          newest.set(model.publish());
        }
      } finally {
        newest.set(null);
      }
      reader.get();
    }
  }

  private static byte[] key(int number) {
    return Scenario.bytes("/registry/pods/default/name-" + (1_000_000_000 + number));
  }

  private static List<IndexLeaf> leaves(KeyIndex index, KeyRange range) {
    List<IndexLeaf> leaves = new ArrayList<>();
    index.snapshot().ascendLeaves(range, Long.MAX_VALUE, (leaf, from, to) -> leaves.add(leaf));
    return leaves;
  }

  /** What a write allocates for good is what a young collection has to copy. */
  @Test
  void keysTakeFewBytesAndRandomPutsRarelyReplaceALeaf() {
    int keys = 20_000;
    KeyIndex index = new KeyIndex();
    long revision = 1;
    for (int i = 0; i < keys; i++) {
      index.put(key(i), ++revision, 0);
    }
    List<IndexLeaf> all = leaves(index, KeyRange.from(new byte[0]));
    assertTrue(all.size() < keys / 60, () -> all.size() + " leaves");
    assertTrue(all.stream().mapToInt(IndexLeaf::sizeBytes).sum() < 14 * keys);

    Random random = new Random(1);
    long newBytes = 0;
    int puts = 3 * keys;
    for (int i = 0; i < puts; i++) {
      byte[] key = key(random.nextInt(keys));
      IndexLeaf before = index.snapshot().find(key).leaf();
      index.put(key, ++revision, 0);
      IndexLeaf after = index.snapshot().find(key).leaf();
      newBytes += after == before ? 0 : after.sizeBytes();
    }
    assertTrue(newBytes < 40L * puts, newBytes / puts + " bytes for each put");
  }

  @Test
  void aListSkipsLeavesWhoseKeysAreAllDeleted() {
    int deleted = 10_000;
    KeyIndex index = new KeyIndex();
    for (int i = 0; i <= deleted; i++) {
      index.put(key(i), 2, i);
    }
    for (int i = 0; i < deleted; i++) {
      index.tombstone(key(i), 3, i);
    }
    assertEquals(1, leaves(index, KeyRange.from(new byte[0])).size());
  }

  @Test
  void aLocationBelongsToOneVersionAndOutlastsItsLeaf() {
    KeyIndex index = new KeyIndex();
    index.put(key(0), 2, 0);
    IndexEntry first = index.snapshot().find(key(0));
    index.put(key(0), 3, 0);
    first.setLocation(0, 77); // as by a reader that began before the put
    IndexEntry second = index.snapshot().find(key(0));
    assertEquals(0, second.location(1));
    second.setLocation(1, 88);
    assertEquals(0, second.location(0));
    for (int i = 1; i < 200; i++) {
      index.put(key(-i), 3 + i, 0);
    }
    assertEquals(88, index.snapshot().find(key(0)).location(1));
  }
}

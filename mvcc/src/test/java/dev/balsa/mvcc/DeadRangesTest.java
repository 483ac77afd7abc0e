package dev.balsa.mvcc;

import static dev.balsa.mvcc.Scenario.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.EncryptedBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.RangeSpy;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.mvcc.backend.TestCipher;
import dev.balsa.programs.Eventually;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compaction deletes long runs of dead versions as ranges, and nothing else with them. */
class DeadRangesTest {

  private static final int MAX_WORK = 16;

  /** Overwrites and deletes five keys, in transactions too; one change in 100 is of a new key. */
  private static void churn(Store store, Random random, int revisions) {
    store.beginBatch();
    for (int i = 0; i < revisions; i++) {
      List<Op> changes = new ArrayList<>();
      for (int hot = random.nextInt(5); hot < 5; hot += 1 + random.nextInt(4)) {
        byte[] key = bytes(random.nextInt(100) == 0 ? "cold" + random.nextLong() : "hot" + hot);
        byte[] value = new byte[50];
        random.nextBytes(value);
        changes.add(
            random.nextInt(10) == 0
                ? new Op.Delete(KeyRange.single(key), false)
                : Op.Put.of(key, value));
      }
      store.apply(new Op.Txn(List.of(), changes, List.of()));
    }
    store.commitBatch(store.appliedIndex() + 1, 1);
  }

  private static void schedule(Store store, long revision) {
    store.beginBatch();
    store.compact(revision);
    store.commitBatch(store.appliedIndex() + 1, 1);
  }

  private static void finish(Store store) {
    for (int work = 1; work > 0; ) {
      work = store.compactStep(MAX_WORK);
      assertTrue(work <= MAX_WORK);
    }
  }

  private static void compactAll(Store store) {
    schedule(store, store.revision());
    finish(store);
  }

  private static List<String> records(Backend backend) {
    List<String> keys = new ArrayList<>();
    backend.scan(Space.KEY, null, null, (key, value) -> keys.add(HexFormat.of().formatHex(key)));
    return keys;
  }

  private static MemoryBackend copy(MemoryBackend backend) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    backend.writeTo(out);
    return MemoryBackend.readFrom(new ByteArrayInputStream(out.toByteArray()), "copy");
  }

  private static Backend encrypted(Backend raw) {
    return EncryptedBackend.open(() -> raw, TestCipher.settled(1));
  }

  @Test
  void longRunsTakeOneDeletionEachAlthoughSomeVersionsSurvive() {
    RangeSpy spy = new RangeSpy(new MemoryBackend(), false);
    Store store = Store.open(spy, StoreConfig.DEFAULT);
    for (int round = 0; round < 3; round++) {
      churn(store, new Random(round), 2_000);
      compactAll(store);
    }
    int deletions = spy.ranges() + spy.singles();
    assertTrue(deletions < store.compactedVersions() / 40, deletions + " deletions");
    assertEquals(store.view().versionCount(), records(spy).size());
  }

  /** A store that is opened after the compaction was scheduled deletes versions one by one. */
  @Property(tries = 4, shrinking = ShrinkingMode.OFF)
  void aCrashAfterAnyStepLeavesAHistoryThatEndsAsWithoutRanges(@ForAll long seed)
      throws IOException {
    Random random = new Random(seed);
    MemoryBackend raw = new MemoryBackend();
    RangeSpy spy = new RangeSpy(raw, false);
    Store store = Store.open(encrypted(spy), StoreConfig.DEFAULT);
    for (int round = 0; round < 3; round++) {
      churn(store, random, 300);
      schedule(store, store.revision() - random.nextInt(20));
      List<List<String>> endings = new ArrayList<>();
      do {
        Backend crashed = encrypted(copy(raw));
        Store next = Store.open(crashed, StoreConfig.DEFAULT);
        finish(next);
        endings.add(records(crashed));
      } while (store.compactStep(MAX_WORK) > 0);
      endings.forEach(each -> assertEquals(each, records(raw)));
    }
    assertTrue(spy.ranges() > 0);
  }

  @Property(tries = 5, shrinking = ShrinkingMode.OFF)
  @Tag("extended")
  void survivorsAreFoundInALargeIndexThatChangesMeanwhileOrWasSaved(@ForAll long seed)
      throws IOException {
    Random random = new Random(seed);
    MemoryBackend raw = new MemoryBackend();
    Store store = Store.open(raw, StoreConfig.DEFAULT);
    Store twin = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
    twin.contents().compactor.limitRanges(new DeadRanges.Limits(Integer.MAX_VALUE, 1, 2));
    scatter(random, 10_000, 10_000, store, twin);
    for (int round = 0; round < 12; round++) {
      store.contents().compactor.limitRanges(new DeadRanges.Limits(2, 50, 2 << random.nextInt(9)));
      scatter(random, 1_500, 20, store, twin);
      long revision = store.revision() - random.nextInt(500);
      schedule(store, revision);
      schedule(twin, revision);
      for (int steps = random.nextInt(150); steps > 0; steps--) {
        store.compactStep(MAX_WORK);
        scatter(random, 1, 20, store, twin);
      }
      if (random.nextInt(3) == 0) {
        ByteArrayOutputStream image = new ByteArrayOutputStream();
        store.saveIndex(Channels.newChannel(image));
        raw = raw.crashed();
        store = Store.open(raw, StoreConfig.DEFAULT, new SavedIndexTest.Saved(image.toByteArray()));
      }
      if (random.nextBoolean() || round == 11) {
        finish(store);
        finish(twin);
        assertEquals(records(twin.view().backend()), records(raw));
      }
    }
  }

  /** Changes a few neighbouring keys of 10,000, and now and then any other. */
  private static void scatter(Random random, int revisions, int neighbours, Store... stores) {
    int first = random.nextInt(10_001 - neighbours);
    List<Op> changes = new ArrayList<>();
    for (int i = 0; i < revisions; i++) {
      boolean any = random.nextInt(30) == 0;
      byte[] key =
          bytes("key" + (any ? random.nextInt(10_000) : first + random.nextInt(neighbours)));
      changes.add(
          random.nextInt(10) == 0
              ? new Op.Delete(KeyRange.single(key), false)
              : Op.Put.of(key, key));
    }
    for (Store store : stores) {
      store.beginBatch();
      changes.forEach(store::apply);
      store.commitBatch(store.appliedIndex() + 1, 1);
    }
  }

  @Test
  void anEncryptedStoreStillNoticesEachMissingRecord() throws IOException {
    MemoryBackend raw = new MemoryBackend();
    Store store = Store.open(encrypted(raw), StoreConfig.DEFAULT);
    churn(store, new Random(1), 500);
    compactAll(store);
    assertNoticesEachMissingRecord(store, raw);
  }

  @Test
  void itDoesSoAlsoAfterAStopDuringTheRemoval() throws IOException {
    MemoryBackend raw = new MemoryBackend();
    Store store = Store.open(encrypted(raw), StoreConfig.DEFAULT);
    churn(store, new Random(1), 500);
    schedule(store, store.revision());
    while (store.compactStep(MAX_WORK) > 0) {
      ByteArrayOutputStream image = new ByteArrayOutputStream();
      store.saveIndex(Channels.newChannel(image));
      MemoryBackend stopped = copy(raw);
      SavedIndex saved = new SavedIndexTest.Saved(image.toByteArray());
      Store next = Store.open(encrypted(stopped), StoreConfig.DEFAULT, saved);
      finish(next);
      assertNoticesEachMissingRecord(next, stopped);
    }
  }

  private static void assertNoticesEachMissingRecord(Store store, MemoryBackend raw)
      throws IOException {
    assertEquals(store.view().versionCount(), records(encrypted(copy(raw))).size());
    for (String key : records(raw)) {
      Batch theft = new Batch();
      theft.delete(Space.KEY, HexFormat.of().parseHex(key));
      MemoryBackend damaged = copy(raw);
      damaged.write(theft);
      MvccException found = assertThrows(MvccException.class, () -> records(encrypted(damaged)));
      assertEquals(MvccException.Kind.CORRUPT, found.kind());
    }
  }

  @Test
  void theRecordOfARevisionBumpStaysAlsoAfterARestart() throws IOException {
    MemoryBackend raw = new MemoryBackend();
    Store store = Store.open(raw, StoreConfig.DEFAULT);
    churn(store, new Random(1), 300);
    store.beginBatch();
    store.raiseRevision(1_000);
    store.commitBatch(store.appliedIndex() + 1, 1);
    for (Store each : List.of(Store.open(copy(raw), StoreConfig.DEFAULT), store)) {
      churn(each, new Random(2), 300);
      compactAll(each);
      assertNotNull(each.view().backend().get(Space.KEY, RevisionKey.of(1_000, 0, false)));
    }
  }

  @Test
  void theSpaceOfRangesIsFreedInTheBackground(@TempDir Path directory) {
    try (Store store = Store.open(RocksBackend.open(directory), StoreConfig.DEFAULT)) {
      churn(store, new Random(1), 10_000);
      store.flush();
      long full = store.sizeBytes();
      compactAll(store);
      store.flush();
      Eventually.value("the last step", store::reclaimStep, more -> !more);
      assertTrue(store.sizeBytes() < full / 20, store.sizeBytes() + " of " + full);
    }
  }

  @Test
  void aSnapshotKeepsItsVersionsAndTheirSpaceIsFreedAfterIt(@TempDir Path directory) {
    try (Store store = Store.open(RocksBackend.open(directory), StoreConfig.DEFAULT)) {
      churn(store, new Random(1), 10_000);
      store.flush();
      long full = store.sizeBytes();
      long versions = store.view().versionCount();
      try (BackendSnapshot snapshot = store.snapshot()) {
        compactAll(store);
        assertTrue(store.sizeInUseBytes() < full / 20, store.sizeInUseBytes() + " of " + full);
        store.defragment();
        assertTrue(store.sizeInUseBytes() < full / 20, store.sizeInUseBytes() + " of " + full);
        try (BackendSnapshot.Cursor cursor = snapshot.cursor(Space.KEY)) {
          long found = 0;
          while (cursor.next()) {
            found++;
          }
          assertEquals(versions, found);
        }
      }
      store.defragment();
      assertTrue(store.sizeBytes() < full / 20, store.sizeBytes() + " of " + full);
      assertEquals(store.view().versionCount(), records(store.view().backend()).size());
    }
  }
}

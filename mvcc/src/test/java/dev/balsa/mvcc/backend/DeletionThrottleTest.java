package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.programs.Eventually;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;

/** The removal of history on the slowest of disks: one that flushes only when the test lets it. */
@Timeout(120)
class DeletionThrottleTest {
  private static final RocksConfig SMALL = new RocksConfig(1 << 20, 3, 1 << 20, 64);
  private static final int VERSIONS = 100_000;
  private static final int STEP_WORK = 128;

  @TempDir Path directory;

  private static void put(Store store, int key, int valueBytes) {
    store.apply(Op.Put.of(ByteBuffer.allocate(4).putInt(key).array(), new byte[valueBytes]));
  }

  private static void commit(Store store) {
    store.commitBatch(store.appliedIndex() + 1, 1);
    store.writeBatch();
  }

  private static void compactAllButEvery(int nth, Store store) {
    store.beginBatch();
    for (int i = 0; i < VERSIONS; i++) {
      put(store, i % nth == 0 ? i : 0, 1);
    }
    store.compact(VERSIONS);
    commit(store);
    store.flush();
  }

  private static long waitingMemtables(RocksBackend rocks) {
    return rocks.statistics().get("num-immutable-mem-table") / 2; // of two column families
  }

  /** Takes the steps that the store allows; returns whether the removal is finished. */
  private static boolean removeWhileAllowed(Store store, RocksBackend rocks) {
    while (store.mayCompactNow()) {
      if (store.compactStep(STEP_WORK) == 0) {
        return true;
      }
      assertTrue(waitingMemtables(rocks) <= 1, "the removal has filled a second memtable");
    }
    return false;
  }

  /** Runs of 19 are deleted as ranges, and runs of 3 one by one. */
  @ParameterizedTest
  @CsvSource({"20, false", "20, true", "4, false", "4, true"})
  @Tag("extended")
  void theRemovalLeavesAMemtableForPutsAndOneForACheckpoint(int nth, boolean encrypted)
      throws RocksDBException {
    RocksBackend rocks = RocksBackend.open(directory, SMALL);
    Backend backend = encrypted ? EncryptedBackend.open(() -> rocks, TestCipher.settled(1)) : rocks;
    try (Store store = Store.open(backend, StoreConfig.DEFAULT)) {
      compactAllButEvery(nth, store);
      int flushes = 0;
      for (boolean finished = false; !finished; flushes++) {
        rocks.db.pauseBackgroundWork();
        try {
          finished = removeWhileAllowed(store, rocks);
          store.beginBatch();
          put(store, -1 - flushes, 1);
          commit(store);
          assertTrue(waitingMemtables(rocks) <= 1);
        } finally {
          rocks.db.continueBackgroundWork();
        }
        Eventually.until("the flush", () -> waitingMemtables(rocks) == 0);
      }
      assertTrue(flushes > 1, "the removal never had to wait");
      assertEquals(VERSIONS, store.finishedCompactRevision());
    }
  }

  @Test
  void theRemovalGetsItsShareOfEachMemtableThatPutsFill() throws RocksDBException {
    RocksBackend rocks = RocksBackend.open(directory, SMALL);
    try (Store store = Store.open(rocks, StoreConfig.DEFAULT)) {
      compactAllButEvery(20, store);
      rocks.db.pauseBackgroundWork();
      try {
        assertFalse(removeWhileAllowed(store, rocks));
        while (waitingMemtables(rocks) < 2) {
          store.beginBatch();
          put(store, -1, 10_000);
          commit(store);
        }
        assertTrue(store.mayCompactNow());
      } finally {
        rocks.db.continueBackgroundWork();
      }
    }
  }
}

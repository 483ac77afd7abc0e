package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.storage.store.MemoryStoreLocation;
import dev.balsa.wal.disk.SimulatedDisk;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class CompactionFlowTest {

  @Test
  void theHistoryLevelsOffHoweverFastVersionsAreWritten() {
    ManualEnvironment environment =
        new ManualEnvironment(new SimulatedDisk(new SplittableRandom(1)), 1);
    MemoryStoreLocation location = new MemoryStoreLocation();
    try (Store store = location.open(0)) {
      MaintenanceConfig usual = MaintenanceConfig.DEFAULT;
      CompactionFlow flow =
          new CompactionFlow(
              store,
              location,
              new CompactionPace(usual.compactionBatch(), usual.compactionSleepNanos()),
              new CompactionMeter(new Metrics().mvcc, environment.clock()),
              environment,
              Assertions::fail);
      SplittableRandom keys = new SplittableRandom(1);
      for (int batch = 1; batch <= 200; batch++) {
        store.beginBatch();
        for (int i = 0; i < 500; i++) {
          store.apply(
              Op.Put.of(ByteBuffer.allocate(4).putInt(keys.nextInt(2_000)).array(), new byte[1]));
        }
        if (batch % 10 == 0) {
          store.compact(store.view().revision());
        }
        store.commitBatch(batch, 1);
        flow.step(environment.clock().nanoTime(), false);
        long versions = store.view().versionCount();
        assertTrue(versions < 20_000, versions + " versions after batch " + batch);
      }
    }
  }

  @Test
  void aCompactionThatWasScheduledBeforeTheStartLogsEtcdsLineOnceItIsFinished() {
    ManualEnvironment environment =
        new ManualEnvironment(new SimulatedDisk(new SplittableRandom(1)), 1);
    MemoryStoreLocation location = new MemoryStoreLocation();
    try (Store store = location.open(0);
        LogTap log = new LogTap(CompactionFlow.class.getName())) {
      store.beginBatch();
      for (int i = 0; i < 20; i++) {
        store.apply(Op.Put.of(new byte[] {'k'}, new byte[1]));
      }
      store.commitBatch(1, 1);
      store.beginBatch();
      store.compact(21);
      store.commitBatch(2, 1);
      CompactionFlow flow =
          new CompactionFlow(
              store,
              location,
              new CompactionPace(4, 0),
              new CompactionMeter(new Metrics().mvcc, environment.clock()),
              environment,
              Assertions::fail);
      for (int i = 0; i < 100; i++) {
        assertEquals(store.finishedCompactRevision() == 21 ? 1 : 0, log.lines.size());
        flow.step(environment.clock().nanoTime(), true);
      }
      assertEquals(1, log.lines.size());
      assertTrue(log.lines.get(0).startsWith("finished scheduled compaction"), log.lines::toString);
    }
  }
}

package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.ForwardingBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.storage.store.MemoryStoreLocation;
import dev.balsa.wal.disk.SimulatedDisk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
              0,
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
  void removedVersionsThatTheEngineKeepsAreFreedOnceTheStoreNearsItsQuota() throws Exception {
    ManualEnvironment environment =
        new ManualEnvironment(new SimulatedDisk(new SplittableRandom(1)), 1);
    LazyBackend backend = new LazyBackend();
    try (Store store = Store.open(backend, StoreConfig.DEFAULT)) {
      CompactionFlow flow =
          new CompactionFlow(
              store,
              new MemoryStoreLocation(),
              100_000,
              new CompactionPace(100, 0),
              new CompactionMeter(new Metrics().mvcc, environment.clock()),
              environment,
              Assertions::fail);
      for (int batch = 1; batch <= 80; batch++) {
        store.beginBatch();
        store.apply(Op.Put.of(new byte[] {(byte) Math.max(2, batch)}, new byte[1_000]));
        if (batch == 2) {
          store.compact(store.view().revision());
        }
        store.commitBatch(batch, 1);
        environment.advance(10_000_000_000L);
        flow.step(environment.clock().nanoTime(), true);
        environment.step();
        assertTrue(store.sizeBytes() < 100_000, "after batch " + batch);
        assertTrue(batch > 5 || backend.defragmented == 0, "while there is plenty of room");
      }
      assertEquals(1, backend.defragmented);
    }
  }

  @Test
  void anIdleMemberFreesWhatWasCompactedBeforeItsStart(@TempDir Path directory) throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    try (Store store = Store.open(RocksBackend.open(directory), StoreConfig.DEFAULT)) {
      store.beginBatch();
      for (int i = 0; i < 2_000; i++) {
        byte[] value = new byte[i % 100 == 0 ? 1 << 20 : 100];
        random.nextBytes(value);
        store.apply(Op.Put.of(ByteBuffer.allocate(4).putInt(i).array(), value));
      }
      store.commitBatch(1, 1);
      store.defragment();
      store.beginBatch();
      for (int i = 0; i < 2_000; i += 100) {
        store.apply(
            new Op.Delete(KeyRange.single(ByteBuffer.allocate(4).putInt(i).array()), false));
      }
      store.compact(2_021);
      store.commitBatch(2, 1);
      store.compactStep(10_000);
    }
    ManualEnvironment environment = new ManualEnvironment(new SimulatedDisk(random), 1);
    try (Store store = Store.open(RocksBackend.open(directory), StoreConfig.DEFAULT)) {
      CompactionFlow flow =
          new CompactionFlow(
              store,
              new MemoryStoreLocation(),
              0,
              new CompactionPace(100, 0),
              new CompactionMeter(new Metrics().mvcc, environment.clock()),
              environment,
              Assertions::fail);
      for (int i = 0; i < 10; i++) {
        environment.advance(10_000_000_000L);
        flow.step(environment.clock().nanoTime(), true);
        environment.step();
      }
      assertTrue(store.sizeBytes() < 600_000, store.sizeBytes() + " bytes");
    }
  }

  @Test
  void theRemovalWaitsWithoutSpinningWhileTheStoreTakesNoDeletions() {
    ManualEnvironment environment =
        new ManualEnvironment(new SimulatedDisk(new SplittableRandom(1)), 1);
    AtomicBoolean flushing = new AtomicBoolean(true);
    ForwardingBackend backend =
        new ForwardingBackend(new MemoryBackend()) {
          @Override
          public boolean takesDeletions() {
            return !flushing.get();
          }
        };
    try (Store store = Store.open(backend, StoreConfig.DEFAULT)) {
      CompactionFlow flow =
          new CompactionFlow(
              store,
              new MemoryStoreLocation(),
              0,
              new CompactionPace(100, 0),
              new CompactionMeter(new Metrics().mvcc, environment.clock()),
              environment,
              Assertions::fail);
      for (int batch = 1; batch <= 10; batch++) {
        store.beginBatch();
        for (int i = 0; i < 100; i++) {
          store.apply(Op.Put.of(new byte[] {'k'}, new byte[1]));
        }
        store.compact(100L * batch);
        store.commitBatch(batch, 1);
        environment.advance(CompactionPace.LULL_NANOS);
        long now = environment.clock().nanoTime();
        assertEquals(0, flow.step(now, batch > 5));
        assertEquals(now + CompactionPace.RETRY_NANOS, flow.deadlineNanos());
      }
      flushing.set(false);
      environment.advance(CompactionPace.RETRY_NANOS);
      for (int i = 0; i < 100; i++) {
        flow.step(environment.clock().nanoTime(), true);
      }
      assertEquals(store.scheduledCompactRevision(), store.finishedCompactRevision());
    }
  }

  /** Keeps 30 KB of removed versions until it is defragmented. */
  private static final class LazyBackend extends ForwardingBackend {
    int defragmented;

    LazyBackend() {
      super(new MemoryBackend());
    }

    @Override
    public long sizeBytes() {
      return super.sizeBytes() + (defragmented == 0 ? 30_000 : 0);
    }

    @Override
    public void defragment(long historyRecords) {
      defragmented++;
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
              0,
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

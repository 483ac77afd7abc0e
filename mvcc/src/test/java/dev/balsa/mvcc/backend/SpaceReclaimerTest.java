package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever is deleted, the files take about twice the space of what remains, or less. */
@Timeout(300)
class SpaceReclaimerTest {

  enum Deletion {
    NINE_OF_TEN(100),
    TWO_OF_THREE(100),
    LONG_RUNS(100),
    RANGES(100),
    ALL(100),
    THE_FEW_LARGE(1_000),
    THE_INCOMPRESSIBLE(300),
    THE_INCOMPRESSIBLE_IN_EACH_BLOCK(300),
    TINY_RECORDS(10_000);

    final int recordsPerMegabyte;

    Deletion(int recordsPerMegabyte) {
      this.recordsPerMegabyte = recordsPerMegabyte;
    }

    boolean deletes(int number) {
      return switch (this) {
        case NINE_OF_TEN -> new SplittableRandom(number).nextInt(10) > 0;
        case TWO_OF_THREE, TINY_RECORDS -> number % 3 > 0;
        case LONG_RUNS -> number % 2_000 > 200;
        case RANGES -> number % 50 > 0;
        case ALL -> true;
        case THE_FEW_LARGE -> number % 100 == 0;
        case THE_INCOMPRESSIBLE -> number % 3 == 0;
        case THE_INCOMPRESSIBLE_IN_EACH_BLOCK -> number % 2 == 1;
      };
    }

    byte[] value(int number) {
      byte[] value =
          switch (this) {
            case THE_FEW_LARGE -> new byte[deletes(number) ? 90_000 : 100];
            case THE_INCOMPRESSIBLE_IN_EACH_BLOCK -> new byte[deletes(number) ? 3_000 : 10_000];
            case TINY_RECORDS -> new byte[20];
            default -> new byte[10_000];
          };
      boolean restCompresses =
          this == THE_INCOMPRESSIBLE || this == THE_INCOMPRESSIBLE_IN_EACH_BLOCK;
      if (!restCompresses || deletes(number)) {
        new SplittableRandom(number).nextBytes(value);
      }
      value[0] = 10; // as in a stored version, which encryption relies on
      return value;
    }
  }

  @TempDir Path directory;

  private Backend open(boolean encrypted) {
    return encrypted
        ? EncryptedBackend.open(() -> RocksBackend.open(directory), TestCipher.settled(1))
        : RocksBackend.open(directory);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(17).putLong(number).array();
  }

  private static void fill(Backend backend, Deletion pattern, int records) {
    Batch batch = new Batch();
    for (int i = 1; i <= records; i++) {
      batch.put(Space.KEY, key(i), pattern.value(i));
      if (i % 100 == 0) {
        backend.write(batch);
        batch.clear();
      }
    }
  }

  /** Returns how many records remain. */
  private static int delete(Backend backend, Deletion pattern, int records) {
    Batch batch = new Batch();
    int remaining = records;
    for (int i = 1; i <= records; i++) {
      if (pattern.deletes(i)) {
        if (pattern != Deletion.RANGES) {
          batch.delete(Space.KEY, key(i));
        } else if (i % 50 == 1) {
          batch.deleteVersions(key(i), key(i + 49), 49);
        }
        remaining--;
      }
    }
    backend.write(batch);
    backend.flush();
    return remaining;
  }

  private static void reclaim(Backend backend) {
    for (int steps = 0; backend.reclaimStep(key(Integer.MAX_VALUE)); steps++) {
      assertTrue(steps < 100, "reclaiming comes to an end");
    }
  }

  private static void assertFreed(Backend backend, int remaining) {
    reclaim(backend);
    long size = backend.sizeBytes();
    backend.purge(true);
    long least = backend.sizeBytes();
    assertTrue(size < 2.1 * least + 10_000, size + " bytes for " + least);
    int[] found = {0};
    backend.scan(Space.KEY, key(0), null, (key, value) -> ++found[0] > 0);
    assertEquals(remaining, found[0]);
  }

  private void deleteAndRestart(Deletion pattern, int megabytes, boolean encrypted) {
    int records = megabytes * pattern.recordsPerMegabyte;
    try (Backend backend = open(encrypted)) {
      fill(backend, pattern, records);
    }
    int remaining;
    try (Backend backend = open(encrypted)) {
      remaining = delete(backend, pattern, records);
    }
    try (Backend backend = open(encrypted)) {
      assertFreed(backend, remaining);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void spaceIsFreedAfterARestart(Deletion pattern) {
    deleteAndRestart(pattern, 12, false);
  }

  @Test
  @Tag("extended")
  void spaceIsFreedInAnEncryptedStore() {
    deleteAndRestart(Deletion.THE_FEW_LARGE, 12, true);
  }

  @Test
  void spaceIsFreedInARestoredStore() {
    try (Backend backend = BulkLoadBackend.open(directory, 1L << 30, false, Runnable::run)) {
      fill(backend, Deletion.NINE_OF_TEN, 2_000);
    }
    try (Backend backend = open(false)) {
      assertFreed(backend, delete(backend, Deletion.NINE_OF_TEN, 2_000));
    }
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void spaceIsFreedInAStoreWithManyLevels(Deletion pattern) {
    try (Backend backend = open(false)) {
      int records = 600 * Math.min(3_000, pattern.recordsPerMegabyte);
      fill(backend, pattern, records);
      assertFreed(backend, delete(backend, pattern, records));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NINE_OF_TEN", "RANGES"})
  void whatASnapshotKeptIsFreedOnceItIsClosed(Deletion pattern) {
    try (Backend backend = open(false)) {
      fill(backend, pattern, 500);
      int remaining;
      try (BackendSnapshot snapshot = backend.snapshot()) {
        remaining = delete(backend, pattern, 500);
        assertTrue(backend.reclaimStep(key(Integer.MAX_VALUE)));
        assertTrue(backend.reclaimStep(key(Integer.MAX_VALUE)));
        assertEquals(10_000, snapshot.get(Space.KEY, key(1)).length);
      }
      assertFreed(backend, remaining);
    }
  }

  @Test
  void aSnapshotKeepsNothingThatWasWrittenAfterIt() {
    try (Backend backend = open(false)) {
      Batch batch = new Batch();
      batch.put(Space.KEY, key(0), new byte[1]);
      backend.write(batch);
      backend.flush();
      try (BackendSnapshot snapshot = backend.snapshot()) {
        fill(backend, Deletion.NINE_OF_TEN, 2_000);
        backend.defragment(0);
        assertFreed(backend, 1 + delete(backend, Deletion.NINE_OF_TEN, 2_000));
        assertEquals(1, snapshot.get(Space.KEY, key(0)).length);
      }
    }
  }

  @Test
  void defragmentingFreesEvenALittleThatASnapshotKept() {
    try (RocksBackend backend = RocksBackend.open(directory)) {
      fill(backend, Deletion.ALL, 100);
      try (BackendSnapshot snapshot = backend.snapshot()) {
        delete(backend, Deletion.ALL, 10);
        backend.defragment(90);
        assertEquals(10_000, snapshot.get(Space.KEY, key(1)).length);
      }
      backend.defragment(90);
      assertEquals(90, backend.storedRecords());
    }
  }

  @Test
  @Tag("extended")
  void aFewLargeRecordsThatAreNotWorthARewriteCountAsUnusedAndDefragmentingFreesThem() {
    try (Backend backend = open(false)) {
      fill(backend, Deletion.THE_FEW_LARGE, 80_000);
      backend.defragment(0);
      long full = backend.sizeBytes();
      Batch batch = new Batch();
      for (int i = 500; i <= 80_000; i += 500) {
        batch.delete(Space.KEY, key(i));
      }
      backend.write(batch);
      backend.flush();
      reclaim(backend);
      assertEquals(1, backend.sizeBytes() / (double) full, 0.03);
      assertEquals(0.82, backend.sizeInUseBytes(79_840) / (double) full, 0.08);
      backend.defragment(79_840);
      assertEquals(0.82, backend.sizeBytes() / (double) full, 0.02);
    }
  }
}

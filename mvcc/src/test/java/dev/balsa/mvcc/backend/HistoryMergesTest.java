package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What RocksDB does by itself with the files of the history. */
@Timeout(120)
class HistoryMergesTest {
  private static final int RECORDS = 8_000;
  private static final int VALUE_BYTES = 10_000;

  @TempDir Path directory;

  private final SplittableRandom random = new SplittableRandom(1);
  private final byte[] value = new byte[VALUE_BYTES];

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static void settle(RocksBackend backend) {
    backend.flush();
    Eventually.value(
        "no merge is left",
        () ->
            backend.statistics().get("num-running-compactions")
                + backend.statistics().get("estimate-pending-compaction-bytes"),
        seen -> seen == 0);
  }

  @Test
  void aFewScatteredDeletionsRewriteNothingAndManyFreeTheirSpace() {
    try (RocksBackend backend = RocksBackend.open(directory)) {
      Batch batch = new Batch();
      for (int i = 0; i < RECORDS; i++) {
        random.nextBytes(value);
        batch.put(Space.KEY, key(i), value);
        if (i % 800 == 799) {
          backend.write(batch);
          batch.clear();
          settle(backend);
        }
      }
      long full = backend.sizeBytes();
      for (int i = 0; i < RECORDS; i += 100) {
        batch.delete(Space.KEY, key(i));
      }
      backend.write(batch);
      settle(backend);
      assertTrue(backend.storedRecords() > RECORDS - 40, backend.storedRecords() + " records");

      for (int i = 0; i < RECORDS; i++) {
        batch.delete(Space.KEY, key(i % 10 == 1 ? 0 : i));
      }
      backend.write(batch);
      settle(backend);
      Eventually.value("half the size", backend::sizeBytes, seen -> seen < full / 2);
      assertTrue(backend.sizeBytes() < full / 2, backend.sizeBytes() + " of " + full);
    }
  }

  @Test
  void rangeDeletionsDoNotPileUpInMemory() {
    try (RocksBackend backend = RocksBackend.open(directory)) {
      Batch batch = new Batch();
      for (int i = 0; i < RocksOptions.RANGES_IN_MEMORY + 10; i++) {
        batch.clear();
        batch.put(Space.KEY, key(2 * i + 1), key(i));
        batch.deleteVersions(key(2 * i), key(2 * i + 1), 0);
        backend.write(batch);
      }
      Eventually.value(
          "a flush", () -> backend.statistics().get("live-sst-files-size"), seen -> seen > 0);
    }
  }

  @Test
  void largeValuesThatShareTheirTextAreStoredInAFractionOfTheirSize() {
    try (RocksBackend backend = RocksBackend.open(directory)) {
      random.nextBytes(value);
      Batch batch = new Batch();
      for (int i = 0; i < 500; i++) {
        value[random.nextInt(VALUE_BYTES)]++;
        batch.put(Space.KEY, key(i), value);
      }
      backend.write(batch);
      backend.flush();
      assertTrue(backend.sizeBytes() < 500 * VALUE_BYTES / 4, backend.sizeBytes() + " bytes");
    }
  }
}

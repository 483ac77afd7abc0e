package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.MvccException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compactions of a whole store, which may take long, end when the store is closed. */
class CompactionCancellationTest {

  private static final int RECORDS = 6_000;
  private static final int RECORD_BYTES = 4_096;

  /** A compaction may end before the test can stop it. */
  private static final int ATTEMPTS = 10;

  @TempDir Path root;

  /** A store with two overlapping files, so that a compaction has to rewrite them. */
  private static RocksBackend twoFiles(Path directory) {
    RocksBackend backend = RocksBackend.open(directory, RocksConfig.DEFAULT);
    Random random = new Random(1);
    for (int file = 0; file < 2; file++) {
      Batch batch = new Batch();
      for (int i = 0; i < RECORDS; i++) {
        byte[] value = new byte[RECORD_BYTES];
        random.nextBytes(value); // not compressible
        batch.put(Space.KEY, ByteBuffer.allocate(4).putInt(i).array(), value);
      }
      backend.write(batch);
      backend.flush();
    }
    return backend;
  }

  /** Whether closing the store also ended the compaction. */
  private static boolean endsWith(Path directory, boolean discarded) {
    RocksBackend backend = twoFiles(directory);
    CompletableFuture<Void> merge = CompletableFuture.runAsync(() -> backend.defragment(RECORDS));
    while (!merge.isDone() && backend.statistics().get("num-running-compactions") == 0) {
      // The close races with a merge that a pause could miss.
      Thread.onSpinWait();
    }
    if (discarded) {
      backend.discard();
    } else {
      backend.close();
    }
    try {
      merge.join();
      return false;
    } catch (CompletionException e) {
      assertTrue(e.getCause() instanceof MvccException, () -> String.valueOf(e.getCause()));
      assertEquals(MvccException.Kind.CLOSED, ((MvccException) e.getCause()).kind());
      return true;
    }
  }

  @Test
  void closingAStoreCancelsAFullCompaction() {
    Path directory = root.resolve("db");
    assertTrue(IntStream.range(0, ATTEMPTS).anyMatch(i -> endsWith(directory, false)));
    try (RocksBackend again = RocksBackend.open(directory)) {
      int[] count = {0};
      again.scan(Space.KEY, null, null, (key, value) -> ++count[0] > 0);
      assertEquals(RECORDS, count[0]);
    }
  }

  @Test
  void replacingAStoreCancelsAFullCompaction() {
    Path directory = root.resolve("db");
    assertTrue(IntStream.range(0, ATTEMPTS).anyMatch(i -> endsWith(directory, true)));
  }
}

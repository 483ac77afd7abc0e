package dev.balsa.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.backend.ForwardingBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The estimates of the history agree with what a compaction frees. */
class HistorySizeTest {

  @ParameterizedTest(name = "a current value of {0} bytes")
  @CsvSource({"100, 100", "1000000, 10001"})
  void aStoreThatIsMostlyHistoryIsReadOnlyInPart(int currentBytes, int maxRead) {
    int[] read = {0};
    ForwardingBackend counting =
        new ForwardingBackend(new MemoryBackend()) {
          @Override
          public void scan(Space space, byte[] from, byte[] to, Visitor visitor) {
            super.scan(space, from, to, (key, value) -> ++read[0] > 0 && visitor.visit(key, value));
          }
        };
    try (Store store = Store.open(counting, StoreConfig.DEFAULT)) {
      store.beginBatch();
      for (int i = 0; i <= 10_000; i++) {
        store.apply(Op.Put.of(new byte[] {1}, new byte[i < 10_000 ? 100 : currentBytes]));
      }
      store.commitBatch(1, 1);
      read[0] = 0;
      double expected = 1 - currentBytes / (double) store.sizeBytes();
      assertEquals(expected, HistorySize.storedPart(store.view()), 0.01);
      assertTrue(read[0] <= maxRead, read[0] + " records");
    }
  }

  @ParameterizedTest(name = "{0} keys of {1} bytes, {2} % deletions")
  @CsvSource({"5, 10, 0", "1000, 10, 0", "10000, 40, 0", "10000, 40, 50", "2000, 1000, 70"})
  void aCompactionFreesAboutWhatWasEstimated(int keys, int keyBytes, int deletions) {
    SplittableRandom random = new SplittableRandom(1);
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      store.beginBatch();
      for (int i = 0; i < 30_000; i++) {
        byte[] key = (random.nextInt(keys) + "x".repeat(keyBytes)).getBytes(StandardCharsets.UTF_8);
        store.apply(
            random.nextInt(100) < deletions
                ? new Op.Delete(KeyRange.single(key), false)
                : Op.Put.of(key, new byte[100]));
      }
      store.apply(Op.Put.of(new byte[] {1}, new byte[0]));
      store.commitBatch(1, 1);
      double heap = (double) store.view().heapUsage().indexBytes();
      double stored = (double) store.sizeBytes();
      long heapEstimate = HistorySize.heapBytes(store);
      double storedEstimate = HistorySize.storedPart(store.view());
      store.beginBatch();
      store.compact(store.revision());
      store.commitBatch(2, 1);
      while (store.compactStep(1_000) > 0) {}
      assertEquals(1 - store.view().heapUsage().indexBytes() / heap, heapEstimate / heap, 0.15);
      assertEquals(1 - store.sizeBytes() / stored, storedEstimate, 0.1);
      assertEquals(0, HistorySize.heapBytes(store));
    }
  }
}

package dev.balsa.mvcc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.ScratchSpace;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Versions that were read more than once are stored next to each other, in an unlinked file. */
class ValueRingTest {

  private static final int KEYS = 200;
  private static final int VALUE_BYTES = 2_000;
  private static final KeyRange ALL = KeyRange.from(new byte[0]);

  @TempDir private Path directory;
  private Backend backend;
  private Store store;
  private long index;

  /** A clock that advances by a step at every reading. */
  private final AtomicLong nanos = new AtomicLong();

  private long stepNanos = 1_000_000_000;

  @BeforeEach
  void fill() {
    backend =
        RocksBackend.open(
            directory, ScratchSpace.inFile(() -> nanos.addAndGet(stepNanos), Runnable::run), false);
    store = Store.open(backend, StoreConfig.DEFAULT);
    for (int i = 0; i < KEYS; i++) {
      put(i * 37 % KEYS, 1);
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void put(int key, int fill) {
    put(key, fill, VALUE_BYTES);
  }

  private void put(int key, int fill, int length) {
    byte[] value = new byte[length];
    Arrays.fill(value, (byte) fill);
    store.beginBatch();
    store.apply(Op.Put.of(key(key), value));
    store.commitBatch(++index, 1);
  }

  private static byte[] key(int number) {
    return Scenario.bytes(String.format("%05d", number));
  }

  private ValueRing ring() {
    return store.contents().values.ring();
  }

  private EncodedRange list() {
    return store.view().list(Op.Range.of(ALL, 0));
  }

  private byte[] value(int key) {
    EncodedRange list = store.view().list(Op.Range.page(KeyRange.from(key(key)), 0, 1));
    byte[] framed = list.parts().get(0).bytes();
    return Arrays.copyOfRange(framed, framed.length - VALUE_BYTES, framed.length);
  }

  @Test
  void theSecondListCachesValuesAndTheThirdAddsNothing() {
    EncodedRange first = list();
    assertEquals(0, ring().bytes());
    assertEquals(first.bytes(), list().bytes());
    long kept = ring().bytes();
    assertTrue(kept > KEYS * VALUE_BYTES, () -> kept + " bytes");
    assertEquals(first.bytes(), list().bytes());
    assertEquals(kept, ring().bytes());
  }

  @Test
  void aListOfLargeAndSmallValuesIsTheSameBeforeAndAfterItIsCached() {
    for (int key = 0; key < KEYS; key++) {
      put(key, key, key % 10 == 9 ? 100 : 10_000);
    }
    byte[] first = concatenated(list());
    assertEquals(0, ring().bytes());
    assertArrayEquals(first, concatenated(list()));
    assertTrue(ring().bytes() > KEYS * 9_000, () -> ring().bytes() + " bytes");
    assertArrayEquals(first, concatenated(list()));
  }

  private static byte[] concatenated(EncodedRange list) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    list.parts().forEach(part -> all.write(part.bytes(), part.offset(), part.length()));
    return all.toByteArray();
  }

  @Test
  void onlyAChangedKeyIsReadAgain() {
    for (int i = 0; i < 3; i++) {
      assertEquals(KEYS, list().keys());
    }
    long kept = ring().bytes();
    put(7, 2);
    for (int i = 0; i < 3; i++) {
      assertEquals(2, value(7)[0]);
      assertEquals(1, value(8)[0]);
    }
    assertTrue(ring().bytes() - kept < 3_000, () -> ring().bytes() - kept + " bytes more");
  }

  @Test
  void aCompactionKeepsCachedValues() {
    put(7, 2);
    for (int i = 0; i < 3; i++) {
      assertEquals(KEYS, list().keys());
    }
    long kept = ring().bytes();
    store.beginBatch();
    store.compact(store.revision());
    store.commitBatch(++index, 1);
    while (store.compactStep(1_000) > 0) {}
    assertEquals(2, value(7)[0]);
    assertEquals(2, value(7)[0]);
    assertEquals(kept, ring().bytes());
  }

  @Test
  void singleReadsAreCached() {
    for (int i = 0; i < 4; i++) {
      List<KeyValue> found = store.view().range(Op.Range.of(KeyRange.single(key(3)), 0)).kvs();
      byte[] value = found.get(0).value();
      assertArrayEquals(new byte[] {1, 1}, new byte[] {value[0], value[1_999]});
      assertEquals(i > 0, ring().bytes() > 2_000);
    }
  }

  @Test
  void writesAreThrottled() {
    stepNanos = 0;
    for (int i = 0; i < 6; i++) {
      assertEquals(KEYS, list().keys());
    }
    long atOnce = backend.scratch().sizeBytes();
    assertTrue(atOnce < KEYS * VALUE_BYTES / 2, () -> atOnce + " bytes in no time");
    stepNanos = 1_000_000_000;
    assertEquals(KEYS, list().keys());
    long later = backend.scratch().sizeBytes();
    assertTrue(later > KEYS * VALUE_BYTES / 2, () -> later + " bytes a second later");
  }

  @Test
  void theFileIsUnlinked() throws IOException {
    for (int i = 0; i < 2; i++) {
      assertEquals(KEYS, list().keys());
    }
    assertTrue(ring().bytes() > 0);
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(0, files.filter(file -> file.toString().contains("scratch")).count());
    }
  }
}

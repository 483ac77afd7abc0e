package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An encrypted store does not open if a record was removed or rolled back without the key. */
class DeletedRecordTest {

  private record Stored(Space space, byte[] key, byte[] value) {}

  private final MemoryBackend raw = new MemoryBackend();
  private List<Stored> earlier;

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @BeforeEach
  void fill() {
    Store store =
        Store.open(EncryptedBackend.open(() -> raw, TestCipher.settled(1)), StoreConfig.DEFAULT);
    for (int index = 1; index <= 6; index++) {
      earlier = records();
      store.beginBatch();
      store.putAux(Space.AUTH, bytes("authEnabled"), new byte[] {(byte) (index / 6)});
      store.putAux(Space.AUTH_USERS, bytes("user" + index), bytes("password"));
      store.grantLease(index, 600);
      store.apply(Op.Put.of(bytes("key" + index), bytes("value")));
      if (index == 5) {
        store.compact(4); // a record before this revision leaves no gap
      }
      store.commitBatch(index, 1);
      store.flush();
    }
  }

  /** All encrypted records. */
  private List<Stored> records() {
    List<Stored> all = new ArrayList<>();
    raw.scan(Space.KEY, null, null, (key, value) -> all.add(new Stored(Space.KEY, key, value)));
    raw.scan(
        Space.META,
        null,
        new byte[] {1},
        (key, value) -> all.add(new Stored(Space.META, key, value)));
    return all;
  }

  private MemoryBackend copy(Consumer<Batch> change) {
    Batch batch = new Batch();
    batch.put(Space.META, bytes("balsaFormat"), bytes("2"));
    records().forEach(each -> batch.put(each.space(), each.key(), each.value()));
    change.accept(batch);
    MemoryBackend copy = new MemoryBackend();
    copy.write(batch);
    return copy;
  }

  private static long keysIn(Backend backend) {
    try (Store store = Store.open(backend, StoreConfig.DEFAULT)) {
      return store.view().keyCount();
    }
  }

  private void assertDetected(Consumer<Batch> change) {
    for (TestCipher cipher : List.of(TestCipher.settled(1), TestCipher.changing(1, 2))) {
      MvccException started =
          assertThrows(
              MvccException.class, () -> keysIn(EncryptedBackend.open(() -> copy(change), cipher)));
      assertEquals(MvccException.Kind.CORRUPT, started.kind());
      assertThrows(
          MvccException.class, () -> keysIn(EncryptedBackend.readOnly(copy(change), cipher)));
    }
  }

  @Test
  void everyDeletedRecordIsDetected() {
    assertEquals(6, keysIn(EncryptedBackend.open(() -> copy(none -> {}), TestCipher.settled(1))));
    for (Stored each : records()) {
      assertDetected(batch -> batch.delete(each.space(), each.key()));
      assertDetected(
          batch -> {
            batch.delete(each.space(), each.key());
            batch.delete(Space.META, new byte[] {0, 0}); // the digest
          });
    }
  }

  @Test
  void anEarlierVersionOfARecordIsDetected() {
    int changed = 0;
    for (Stored old : earlier) {
      if (!Arrays.equals(old.value(), raw.get(old.space(), old.key()))) {
        changed++;
        assertDetected(batch -> batch.put(old.space(), old.key(), old.value()));
      }
    }
    assertTrue(changed >= 2, changed + " records");
  }
}

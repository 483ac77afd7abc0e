package dev.balsa.server.api.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.PreparedStore;
import dev.balsa.mvcc.ResultReader;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** "Compacted" is final for clients, and a read of the current revision has named no revision. */
class OvertakenReadTest {

  private static final ResponseHeaderBytes HEADER = ResponseHeaderBytes.inner(1);

  private static void putKeys(Store store, int count) {
    store.beginBatch();
    for (int key = 1; key <= count; key++) {
      var unused = store.apply(Op.Put.of(new byte[] {(byte) key}, new byte[100_000]));
    }
    store.compact(store.revision());
    store.commitBatch(count, 1);
    store.flush();
  }

  private static void assertUnavailable(Executable read) {
    assertEquals(
        Status.Code.UNAVAILABLE,
        assertThrows(StatusRuntimeException.class, read).getStatus().getCode());
  }

  @Test
  void aListThatLosesItsRevisionToASnapshotFailsSoThatClientsRepeatIt() {
    MemoryBackend later = new MemoryBackend();
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
        Store leader = Store.open(later, StoreConfig.DEFAULT)) {
      putKeys(store, 3);
      putKeys(leader, 4);
      try (ResultReader reader = store.view().read(Op.Range.of(KeyRange.from(new byte[1]), 0));
          PiecewiseMessage measuring =
              (PiecewiseMessage) KvResponses.read(HEADER, reader, 1, 1 << 20);
          PiecewiseMessage sending =
              (PiecewiseMessage) KvResponses.read(HEADER, reader, 1, 1 << 20)) {
        var unused = sending.measure(Long.MAX_VALUE);
        store.install(PreparedStore.open(later.crashed(), StoreConfig.DEFAULT));
        assertUnavailable(() -> KvResponses.read(HEADER, reader, Long.MAX_VALUE, 1 << 20));
        assertUnavailable(() -> measuring.measure(Long.MAX_VALUE));
        assertUnavailable(sending::next);
      }
    }
  }
}

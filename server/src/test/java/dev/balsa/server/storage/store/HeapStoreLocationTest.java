package dev.balsa.server.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Snapshots of a store on the heap. */
class HeapStoreLocationTest {

  private static void publishPut(Store store, long index) {
    store.beginBatch();
    store.apply(Op.Put.of(new byte[] {'k'}, new byte[] {'v'}));
    store.publishBatch(index, 1);
  }

  @Test
  void aSnapshotContainsBatchesThatTheStoreStillHoldsBack() throws IOException {
    try (HeapStoreLocation location = new HeapStoreLocation()) {
      Store store = location.open(0);
      publishPut(store, 1);
      store.writeBatch();
      publishPut(store, 2);
      try (StoreLocation.Outgoing snapshot = location.copy()) {
        assertEquals(2, snapshot.mark().index());
      }
      publishPut(store, 3);
      try (StoreLocation.Outgoing snapshot = location.copyRecords()) {
        assertEquals(3, snapshot.mark().index());
      }
    }
  }
}

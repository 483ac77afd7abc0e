package dev.balsa.server.storage.store;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotRecordStreamTest {

  @TempDir Path directory;

  @Test
  void aTransferFailsLikeAnyOtherWhenItsStoreIsClosed() throws IOException {
    Path scratch = Files.createDirectory(directory.resolve("scratch"));
    SnapshotRecordStream snapshot;
    try (Store store =
        Store.open(RocksBackend.open(directory.resolve("store")), StoreConfig.DEFAULT)) {
      snapshot =
          SnapshotRecordStream.of(
              store.snapshot(), scratch, () -> Directories.deleteTree(new FileDisk(), scratch));
    }

    try (snapshot) {
      assertThrows(
          IOException.class,
          () -> {
            while (snapshot.next(1 << 20) != null) {}
          });
    }
    assertFalse(Files.exists(scratch));
  }
}

package dev.balsa.server.storage.store;

import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps a store on the heap of a real process, which can also send snapshots to members that keep
 * theirs in a directory.
 */
public final class HeapStoreLocation extends MemoryStoreLocation {

  /** The store of a member that has never run. */
  public HeapStoreLocation() {
    this(new MemoryBackend());
  }

  private HeapStoreLocation(MemoryBackend backend) {
    super(backend);
  }

  @Override
  public synchronized HeapStoreLocation crashed() {
    return closeInto(new HeapStoreLocation(backend().crashed()));
  }

  @Override
  public StoreLocation.Outgoing copyRecords() throws IOException {
    MemoryBackend copy = read(storedBytes());
    Disk disk = new FileDisk();
    Path scratch = Files.createTempDirectory("balsa-");
    try {
      return new SnapshotRecordStream(copy, scratch, () -> {});
    } finally {
      StoreGenerations.removeTree(disk, scratch);
    }
  }
}

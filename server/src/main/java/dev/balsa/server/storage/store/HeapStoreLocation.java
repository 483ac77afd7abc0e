package dev.balsa.server.storage.store;

import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.wal.disk.Directories;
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

  private final int recordOverhead;
  private final StoreConfig caches;

  /** The store of a member that has never run. */
  public HeapStoreLocation() {
    this(0, StoreConfig.DEFAULT);
  }

  /**
   * @param recordOverhead bytes that each record adds to the store's size beside its key and value
   */
  public HeapStoreLocation(int recordOverhead, StoreConfig caches) {
    this(new MemoryBackend(), recordOverhead, caches);
  }

  private HeapStoreLocation(MemoryBackend backend, int recordOverhead, StoreConfig caches) {
    super(backend);
    this.recordOverhead = recordOverhead;
    this.caches = caches;
  }

  @Override
  protected StoreConfig caches() {
    return caches;
  }

  @Override
  public boolean hasRoomForLog() {
    return false;
  }

  @Override
  protected Backend wrapBackend(MemoryBackend real) {
    real.countRecordOverhead(recordOverhead);
    return real;
  }

  @Override
  public synchronized HeapStoreLocation crashed() {
    return closeInto(new HeapStoreLocation(backend().crashed(), recordOverhead, caches));
  }

  @Override
  public StoreLocation.Outgoing copyRecords() throws IOException {
    MemoryBackend copy = read(storedBytes());
    Disk disk = new FileDisk();
    Path scratch = Files.createTempDirectory("balsa-");
    try {
      return new SnapshotRecordStream(copy, null, scratch, () -> {});
    } finally {
      Directories.deleteTree(disk, scratch);
    }
  }
}

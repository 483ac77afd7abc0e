package dev.balsa.server.storage.store;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes snapshots of a store in a directory. That of a large store includes the key index, which
 * the receiver would otherwise rebuild from every record. Thread-safe.
 */
final class SnapshotSource {

  private static final Log LOG = Log.of(SnapshotSource.class);

  private final Disk disk;
  private final StoreGenerations generations;
  private final StoreBackends backends;
  private final long minIndexRecords;
  private final AtomicLong copies = new AtomicLong();

  SnapshotSource(
      Disk disk, StoreGenerations generations, StoreBackends backends, long minIndexRecords) {
    this.disk = disk;
    this.generations = generations;
    this.backends = backends;
    this.minIndexRecords = minIndexRecords;
  }

  /**
   * Makes a snapshot.
   *
   * @param asRecords whether it consists of records instead of the store's files
   */
  StoreLocation.Outgoing copy(Store store, boolean asRecords) throws IOException {
    String name = StoreGenerations.copy(copies.incrementAndGet());
    generations.remove(name);
    try {
      checkpoint(store, generations.path(name));
      return asRecords ? recordsOf(name) : filesOf(name);
    } catch (IOException | RuntimeException | Error e) {
      generations.remove(name);
      throw e;
    }
  }

  /**
   * As {@link #copy} of records, but also if the store has lost a file. It still reads that through
   * its open handle, and may have the last copy.
   */
  StoreLocation.Outgoing copyDespiteLostFiles(Store store) throws IOException {
    try {
      return copy(store, true);
    } catch (MvccException e) {
      LOG.warn("cannot copy the store's files; reading the store in use instead", e);
    }
    String name = StoreGenerations.copy(copies.incrementAndGet());
    try {
      Path scratch = generations.createEmpty(name);
      Closeable cleanup = () -> generations.remove(name);
      return SnapshotRecordStream.of(store.snapshot(), scratch, cleanup);
    } catch (IOException | RuntimeException | Error e) {
      generations.remove(name);
      throw e;
    }
  }

  /** The index is saved first, because it can be older than the records, but not newer. */
  private void checkpoint(Store store, Path directory) throws IOException {
    if (store.view().versionCount() < minIndexRecords) {
      store.checkpoint(directory);
      return;
    }
    String scratch = StoreGenerations.copy(copies.incrementAndGet());
    try {
      Path saved = generations.createEmpty(scratch);
      new IndexFile(disk, saved, minIndexRecords).save(store);
      store.checkpoint(directory);
      disk.rename(saved.resolve(IndexFile.NAME), directory.resolve(IndexFile.NAME));
    } finally {
      generations.remove(scratch);
    }
  }

  private StoreLocation.Outgoing filesOf(String name) throws IOException {
    Path directory = generations.path(name);
    List<String> files = disk.list(directory);
    SnapshotMetadata mark;
    try (Backend stored = backends.openReadOnly(directory)) {
      mark = SnapshotRecordStream.markOf(stored);
    }
    return new SnapshotFileStream(disk, generations, name, files, mark);
  }

  private StoreLocation.Outgoing recordsOf(String name) throws IOException {
    Path directory = generations.path(name);
    Path saved = directory.resolve(IndexFile.NAME);
    Backend stored = backends.openReadOnly(directory);
    DiskFile index = null;
    try {
      index = disk.exists(saved) ? disk.open(saved, Disk.Access.READ) : null;
      return new SnapshotRecordStream(stored, index, directory, () -> generations.remove(name));
    } catch (IOException | RuntimeException | Error e) {
      stored.close();
      if (index != null) {
        index.close();
      }
      throw e;
    }
  }
}

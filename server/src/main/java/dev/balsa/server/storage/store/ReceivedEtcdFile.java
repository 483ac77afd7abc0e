package dev.balsa.server.storage.store;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.PreparedStore;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.bolt.BoltFile;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Receives a snapshot of an etcd member's store: writes the bbolt file as it arrives, then converts
 * it to a store of ours. Its size is not known in advance.
 */
final class ReceivedEtcdFile implements StoreLocation.Incoming {

  private static final String NAME = DirectoryEntry.ETCD_SNAPSHOT.label();
  private static final Log LOG = Log.of(ReceivedEtcdFile.class);

  private final Disk disk;
  private final StoreGenerations generations;
  private final String directory;
  private final SnapshotMetadata mark;
  private final SnapshotFileReceiver.Whole whole;
  private final Path path;
  private DiskFile file;
  private long position;
  private boolean finished;

  /**
   * @param directory the name of an empty directory, owned by this snapshot from now on
   * @param mark the snapshot's position in the log
   */
  ReceivedEtcdFile(
      Disk disk,
      StoreGenerations generations,
      String directory,
      SnapshotMetadata mark,
      SnapshotFileReceiver.Whole whole)
      throws IOException {
    this.disk = disk;
    this.generations = generations;
    this.directory = directory;
    this.mark = mark;
    this.whole = whole;
    this.path = generations.path(directory).resolve(NAME);
    this.file = disk.open(path, Disk.Access.CREATE);
  }

  @Override
  public void write(byte[] bytes) throws IOException {
    file.write(ByteBuffer.wrap(bytes), position);
    position += bytes.length;
  }

  @Override
  public PreparedStore finish() throws IOException {
    closeFile();
    try (BoltFile state = BoltFile.open(path, source(disk.open(path, Disk.Access.READ)))) {
      state.check(pages -> {});
      Backend backend = generations.backends().open(generations.path(directory));
      try {
        new EtcdImport(state, backend, records -> {}).run(mark);
      } finally {
        backend.close();
      }
    } catch (MvccException e) {
      throw new IOException("failed to read etcd's snapshot file: " + e.getMessage(), e);
    }
    disk.delete(path);
    disk.syncDirectory(generations.path(directory));
    PreparedStore copy = whole.open();
    finished = true;
    return copy;
  }

  private static BoltFile.Source source(DiskFile file) {
    return new BoltFile.Source() {
      @Override
      public int read(ByteBuffer target, long position) throws IOException {
        int count = file.read(target, position);
        return count == 0 && target.hasRemaining() ? -1 : count;
      }

      @Override
      public long sizeBytes() throws IOException {
        return file.sizeBytes();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  private void closeFile() throws IOException {
    if (file != null) {
      DiskFile last = file;
      file = null;
      last.close();
    }
  }

  @Override
  public void close() {
    try {
      closeFile();
      if (!finished) {
        generations.remove(directory);
      }
    } catch (IOException e) {
      LOG.warn("failed to delete incomplete snapshot; will retry at next start", e);
    }
  }
}

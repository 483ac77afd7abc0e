package dev.balsa.server.storage.store;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.RocksConfig;
import dev.balsa.mvcc.bolt.BoltFile;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.memory.JvmHeap;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Converts etcd's store to a store of a member. */
public final class ImportedStore {

  private ImportedStore() {}

  /** Removes all of Balsa's stores, because the directory belongs to etcd. */
  public static void removeAll(Disk disk, Path memberDir) throws IOException {
    new StoreGenerations(disk, memberDir).removeAll();
  }

  /**
   * Creates the store durably; it gets its final name when it is complete. Existing Balsa stores
   * beside etcd's are removed first, because they are unfinished or older.
   *
   * @param cipher encrypts its records; empty for plain text
   * @param at the position of etcd's store in the log
   * @param members see {@link EtcdImport#run(SnapshotMetadata, ClusterSnapshot)}
   * @param progress receives the number of copied records from time to time
   * @return the newest revision
   * @throws dev.balsa.mvcc.MvccException if the data are inconsistent
   */
  public static long make(
      Disk disk,
      Path memberDir,
      Optional<RecordCipher> cipher,
      BoltFile from,
      SnapshotMetadata at,
      ClusterSnapshot members,
      LongConsumer progress)
      throws IOException {
    StoreGenerations generations = new StoreGenerations(disk, memberDir);
    generations.removeAll();
    String name = StoreGenerations.incoming(at.index());
    Path directory = generations.createEmpty(name);
    long revision;
    Backend backend =
        cipher.isEmpty()
            ? RocksBackend.open(directory, RocksConfig.forHeap(JvmHeap.maxBytes()))
            : new StoreBackends(() -> cipher, Runnable::run).open(directory);
    try {
      new EtcdImport(from, backend, progress).run(at, members);
      Store store = Store.open(backend, StoreConfig.DEFAULT);
      store.beginBatch();
      store.commitBatch(at.index(), at.term());
      store.flush();
      StoreDirectory.saveIndex(disk, directory, store);
      revision = store.revision();
    } finally {
      backend.close();
    }
    disk.syncDirectory(directory);
    generations.rename(name, StoreGenerations.STORE);
    return revision;
  }
}

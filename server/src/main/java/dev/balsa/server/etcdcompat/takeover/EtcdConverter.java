package dev.balsa.server.etcdcompat.takeover;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.state.apply.EtcdRelease;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.EtcdSnapshot;
import dev.balsa.server.storage.store.EtcdStub;
import dev.balsa.server.storage.store.ImportedStore;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.Recovered;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/**
 * Converts the data directory of a stopped Balsa member back to etcd's format. The etcd continues
 * as the same member, with the same term, vote and entries.
 *
 * <p>etcd's files are written beside Balsa's, and the directory remains Balsa's until the last of
 * them, {@code member/snap/db}, is renamed to its final name. Entries that the store has not
 * applied yet are in the log, which has the same format in both.
 */
public final class EtcdConverter {

  private static final int PART_BYTES = 1 << 20;
  static final String UNFINISHED = "tmp-db"; // etcd removes files with this prefix

  private final BalsaConfig config;
  private final DataEncryption encryption;
  private final Disk disk;
  private final Path memberDir;

  /**
   * @param config with the data directory, and the log's directory if that is elsewhere
   */
  public EtcdConverter(BalsaConfig config, Disk disk) {
    this(config, new DataEncryption(config, disk));
  }

  /**
   * As the other constructor, for a directory that may be encrypted.
   *
   * @param encryption is being disabled
   */
  public EtcdConverter(BalsaConfig config, DataEncryption encryption) {
    this.config = config;
    this.encryption = encryption;
    this.disk = encryption.disk();
    this.memberDir = config.memberDir();
  }

  /**
   * The result of a conversion.
   *
   * @param etcdRelease a release that can use it, like all others of its minor version
   * @param entriesToApply the number of log entries that etcd applies when it starts
   */
  public record Result(long memberId, String etcdRelease, long revision, long entriesToApply) {}

  /**
   * Undoes the start of an etcd by mistake, and completes a takeover that was interrupted at its
   * last steps. Call it before the log is read or decrypted.
   */
  public static void repair(Disk disk, Path memberDir, Path walDir) throws IOException {
    MistakenEtcdStart.undo(disk, memberDir, walDir);
    if (!EtcdStub.isEtcds(disk, memberDir)) {
      new LogReplacement(disk, walDir).install();
    }
  }

  /**
   * Converts the directory.
   *
   * @param progress receives the number of bytes written to etcd's store
   * @throws StartException if the log was not created by etcd, or a server is using it
   */
  public Result run(LongConsumer progress) throws IOException {
    repair(disk, memberDir, config.walDir());
    if (EtcdStub.isEtcds(disk, memberDir)) {
      throw new StartException(
          "the data directory " + config.dataDir() + " is already in etcd's format");
    }
    if (!Wal.exists(disk, config.walDir())) {
      throw new StartException("there is no log in " + config.walDir());
    }
    Recovered log = Wal.open(disk, config.walDir(), WalConfig.DEFAULT);
    Result result;
    try (Wal wal = log.wal();
        StoreDirectory directory = new StoreDirectory(config, encryption)) {
      WalMetadata owner = WalMetadata.decode(log.metadata());
      if (owner.etcdRelease().isEmpty()) {
        throw new StartException(
            "the log in "
                + config.walDir()
                + " was created by Balsa, so etcd cannot use it; start Balsa, run etcdctl"
                + " snapshot save, and restore that with etcdutl snapshot restore");
      }
      Store store = directory.open(log.snapshot().index());
      store.flush();
      SnapshotMetadata at = write(store, EtcdRelease.minorOf(owner.etcdRelease()), progress);
      if (at.index() > log.snapshot().index()) {
        wal.saveSnapshot(at);
      }
      long last = log.snapshot().index() + log.entries().size();
      result = new Result(owner.nodeId(), owner.etcdRelease(), store.revision(), last - at.index());
    }
    disk.syncDirectory(
        EtcdStub.directoryIn(memberDir)); // everything else must be durable before the last rename
    disk.rename(inSnap(UNFINISHED), EtcdStub.storePath(memberDir));
    disk.syncDirectory(EtcdStub.directoryIn(memberDir));
    ImportedStore.removeAll(disk, memberDir);
    encryption.records().ifPresent(RecordCipher::forgetOldKeys);
    return result;
  }

  /** Writes etcd's files, except for the last rename. */
  private SnapshotMetadata write(Store store, String version, LongConsumer progress)
      throws IOException {
    EtcdStub.unseal(disk, memberDir);
    try (EtcdSnapshot snapshot = EtcdSnapshot.of(store.snapshot(), version)) {
      try (DiskFile file = create(inSnap(UNFINISHED))) {
        long written = 0;
        for (byte[] part = snapshot.next(PART_BYTES);
            part != null;
            part = snapshot.next(PART_BYTES)) {
          file.write(ByteBuffer.wrap(part), written);
          written += part.length;
          progress.accept(written);
        }
        file.sync();
      }
      SnapshotMetadata mark = snapshot.mark();
      if (!mark.isEmpty()) {
        byte[] members = EtcdMemberTree.write(snapshot.cluster());
        try (DiskFile file = create(inSnap(EtcdSnapFile.name(mark)))) {
          file.write(ByteBuffer.wrap(EtcdSnapFile.write(mark, members)), 0);
          file.sync();
        }
      }
      return mark;
    }
  }

  private DiskFile create(Path path) throws IOException {
    if (disk.exists(path)) {
      disk.delete(path);
    }
    return disk.open(path, Disk.Access.CREATE);
  }

  private Path inSnap(String name) {
    return EtcdStub.directoryIn(memberDir).resolve(name);
  }
}

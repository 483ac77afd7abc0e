package dev.balsa.server.etcdcompat.takeover;

import dev.balsa.mvcc.MvccException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.history.EntryTime;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.store.EtcdStub;
import dev.balsa.wal.LogContents;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Undoes the start of an etcd on Balsa's data directory. That etcd creates an empty store before it
 * finds that it cannot use the log, and with a store the directory counts as etcd's.
 */
public final class MistakenEtcdStart {

  private static final Log LOG = Log.of(MistakenEtcdStart.class);

  private MistakenEtcdStart() {}

  /**
   * Makes the directory Balsa's again if an etcd was started there and has applied nothing;
   * otherwise does nothing.
   *
   * @param disk decrypts the log if it is encrypted
   * @throws IOException if a file is damaged or cannot be read, or a server is using the log
   */
  public static void undo(Disk disk, Path memberDir, Path walDir) throws IOException {
    if (EtcdStub.isEtcds(disk, memberDir)
        && !new MemberFiles(disk, memberDir.getParent(), walDir).stores().isEmpty()
        && Wal.exists(disk, walDir)
        && appliedIndex(disk, memberDir) == 0
        && isBalsas(disk, memberDir, walDir)) {
      LOG.warn(
          "etcd was started on this data directory by mistake and could not use it; no data was lost",
          "data-dir",
          memberDir.getParent());
      EtcdStub.put(disk, memberDir);
    }
  }

  /** The index up to which the store under etcd's name has applied the log. */
  static long appliedIndex(Disk disk, Path memberDir) throws IOException {
    try (EtcdStore store = EtcdStore.open(disk, EtcdStub.storePath(memberDir), memberDir, 0)) {
      return store.appliedIndex();
    } catch (MvccException e) {
      throw new StartException("cannot read etcd's store: " + e.getMessage(), e);
    }
  }

  /**
   * Whether a log belongs to the Balsa store beside an etcd's store that has applied nothing. A log
   * of that etcd begins at its first entry, and has neither a release nor the times of entries.
   */
  private static boolean isBalsas(Disk disk, Path memberDir, Path walDir) throws IOException {
    try (LogContents log =
        LogContents.read(disk, walDir, entry -> EntryTime.of(entry.data()) != 0)) {
      Path received =
          EtcdStub.directoryIn(memberDir).resolve(EtcdSnapFile.receivedStore(log.snapshot()));
      return !disk.exists(received)
          && (log.snapshot().index() > 0
              || !log.metadata().etcdRelease().isEmpty()
              || log.entries().stream().anyMatch(entry -> EntryTime.of(entry.data()) != 0));
    }
  }
}

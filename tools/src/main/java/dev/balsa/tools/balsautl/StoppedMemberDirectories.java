package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.SavedIndex;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.EncryptedBackend;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.RocksConfig;
import dev.balsa.raft.Entry;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.memory.JvmHeap;
import dev.balsa.server.state.apply.ApplyRules;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.storage.directory.DataMoves;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartFacts;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.encryption.KeyException;
import dev.balsa.server.storage.restore.FileOwners;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.server.storage.store.EtcdStub;
import dev.balsa.tools.encryption.EncryptionFlags;
import dev.balsa.wal.LogContents;
import dev.balsa.wal.RecordType;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalDamagedException;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.WalReader;
import dev.balsa.wal.WalRecord;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The directories of a stopped member, in whatever condition. Not thread-safe.
 *
 * @param encryption its keys, if it is encrypted
 */
public record StoppedMemberDirectories(Path dataDir, Path walDir, DataEncryption encryption) {

  /**
   * For a data directory.
   *
   * @param walDir the directory of the log; null if it is in the data directory
   * @param key the key, for an encrypted directory
   * @throws IOException if it is encrypted and this is not the key; the message names that
   */
  public static StoppedMemberDirectories in(Path dataDir, Path walDir, EncryptionFlags key)
      throws IOException {
    Path log = logOf(dataDir, walDir);
    return new StoppedMemberDirectories(dataDir, log, key.unlock(new FileDisk(), dataDir, log));
  }

  /** As {@link #in}, but damaged data keys only leave the files unreadable. */
  public static StoppedMemberDirectories toRebuild(Path dataDir, Path walDir, EncryptionFlags key)
      throws IOException {
    try {
      return in(dataDir, walDir, key);
    } catch (KeyException e) {
      if (DataDamagedException.in(e).isEmpty()) {
        throw e;
      }
      return new StoppedMemberDirectories(
          dataDir,
          logOf(dataDir, walDir),
          new DataEncryption(BalsaConfig.builder().build(), new FileDisk()));
    }
  }

  private static Path logOf(Path dataDir, Path walDir) {
    return walDir == null ? MemberFiles.of(new FileDisk(), dataDir).walDir() : walDir;
  }

  /** For a data directory that is not encrypted. */
  public static StoppedMemberDirectories in(Path dataDir, Path walDir) throws IOException {
    return in(dataDir, walDir, new EncryptionFlags());
  }

  Disk disk() {
    return encryption.disk();
  }

  /**
   * Locks the directories for a command that only reads them; creates no file.
   *
   * @throws IOException if a server or another tool is using them; the message says so
   */
  public DirectoryLock lockToRead() throws IOException {
    DataDirectories.requireUsable(files());
    if (Files.exists(memberDir()) && !Files.isWritable(memberDir())) {
      requireStopped();
      return DirectoryLock.none();
    }
    return DirectoryLock.acquireExisting(new FileDisk(), memberDir(), walDir);
  }

  /**
   * Files that cannot be written, as on a read-only mount, allow no exclusive lock. A shared one
   * still shows a running server, whose changing files would look damaged.
   */
  private void requireStopped() throws IOException {
    Optional<String> newest =
        Directories.names(new FileDisk(), walDir).stream()
            .filter(name -> name.endsWith(".wal"))
            .max(Comparator.naturalOrder());
    if (newest.isPresent()) {
      try (FileChannel segment = FileChannel.open(walDir.resolve(newest.get()))) {
        if (segment.tryLock(0, Long.MAX_VALUE, true) == null) {
          throw new IOException("a server is running on " + walDir + ": stop it first");
        }
      }
    }
  }

  /**
   * Like {@link #lockToRead}, for a command that changes them. When the lock is closed, even after
   * a failure, the owner of the directories gets the files that root has written.
   */
  Closeable lockToChange() throws IOException {
    DataDirectories.requireUsable(files());
    DirectoryLock lock =
        Files.isDirectory(memberDir())
            ? DirectoryLock.acquire(new FileDisk(), memberDir(), walDir)
            : lockToRead();
    return () -> {
      try (lock) {
        FileOwners.inherit(memberDir());
        FileOwners.inheritBelow(walDir);
      }
    };
  }

  /** Whether the store or the log has the entry that finishes a move from etcd. */
  boolean hasFinishedMove() throws IOException {
    Predicate<Entry> finishes = entry -> ApplyRules.finishesMove(entry.data());
    try (LogContents log = LogContents.read(disk(), walDir, finishes)) {
      if (log.entries().stream().anyMatch(finishes)) {
        return true;
      }
    }
    try (Backend stored = readOnly(RocksBackend.openReadOnly(store()))) {
      return ClusterState.isMoveFinishedIn(stored);
    }
  }

  private Path memberDir() {
    return DirectoryEntry.MEMBER.in(dataDir);
  }

  /** Refuses a member without a log. */
  StoppedMemberDirectories withLog() throws IOException {
    if (!Wal.exists(new FileDisk(), walDir)) {
      throw new UtlException("there is no log in " + walDir);
    }
    return this;
  }

  /**
   * The cluster and member that the log belongs to, from its first record; empty if that is missing
   * or damaged.
   */
  public Optional<WalMetadata> identity() throws IOException {
    Disk disk = disk();
    if (!Wal.exists(disk, walDir)) {
      return Optional.empty();
    }
    try (WalReader reader = WalReader.open(disk, walDir)) {
      WalRecord record = reader.next();
      while (record != null && record.type() == RecordType.CRC) { // the first record of a segment
        record = reader.next();
      }
      return record != null && record.type() == RecordType.METADATA
          ? Optional.of(record.metadata())
          : Optional.empty();
    } catch (WalDamagedException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }

  /**
   * Opens the store that a server would open, read-only. Another one may exist beside it: a
   * snapshot from another member, which counts once the log has its mark.
   *
   * @param err receives progress
   * @throws UtlException if there is none
   * @throws MvccException if it is damaged
   */
  Store openStore(PrintWriter err) throws IOException {
    return openStore(store(), err, SavedIndex.NONE);
  }

  /** Opens the store in a known directory, with its saved key index. */
  Store openStore(Path directory, PrintWriter err, SavedIndex saved) {
    RocksBackend stored = RocksBackend.openReadOnly(directory);
    return open(stored, readOnly(stored), err, saved);
  }

  private Backend readOnly(RocksBackend stored) {
    return encryption.records().isEmpty()
        ? stored
        : EncryptedBackend.readOnly(stored, encryption.records().get());
  }

  Store openToChange(PrintWriter err) throws IOException {
    RocksBackend stored = RocksBackend.open(store(), RocksConfig.forHeap(JvmHeap.maxBytes()));
    return open(stored, readOnly(stored), err, SavedIndex.NONE);
  }

  private static Store open(
      RocksBackend stored, Backend backend, PrintWriter err, SavedIndex saved) {
    try (ProgressReporter progress =
        new ProgressReporter(err, "reading", "revisions", stored.storedRecords())) {
      return Store.open(backend, StoreConfig.DEFAULT.withRebuildProgress(progress), saved);
    } catch (MvccException e) {
      backend.discard();
      throw e;
    }
  }

  /**
   * The directory of the store that a server would open.
   *
   * @throws UtlException if there is none
   */
  Path store() throws IOException {
    if (!hasStore()) {
      throw new UtlException(
          dataDir + " is not a Balsa data directory: it has no store in member/store");
    }
    long mark = files().stores().size() == 1 ? 0 : LogCheck.read(disk(), walDir).markIndex();
    return DataDirectories.store(files(), encryption.records(), mark).orElseThrow();
  }

  /**
   * Whether this is the directory of a Balsa member with a log, and not etcd's or a mistyped one.
   */
  boolean hasLogOfBalsa() throws IOException {
    return Files.isDirectory(memberDir())
        && Wal.exists(disk(), walDir)
        && !EtcdStub.isEtcds(disk(), memberDir());
  }

  boolean hasStore() throws IOException {
    return files().stores().stream().anyMatch(store -> Files.exists(store.resolve("CURRENT")));
  }

  /** Why a store without its file {@code CURRENT} cannot be replaced by an empty one; else null. */
  String lossOfStore() throws IOException {
    Path store = DirectoryEntry.STORE.in(memberDir());
    return Directories.names(disk(), store).stream()
            .anyMatch(name -> name.matches(".*\\.(sst|log)"))
        ? store.resolve("CURRENT") + " is missing"
        : null;
  }

  /** Sets the member's data aside under its ID, and returns where they are. */
  @SuppressWarnings("try") // the lock only has to be held
  public List<Path> setAside(long memberId) throws IOException {
    DataMoves moves = new DataMoves(files());
    try (Closeable lock = lockToChange()) {
      if (!StartPolicy.isVacant(facts()) || !files().memberFiles().isEmpty()) {
        moves.orderSetAside(memberId);
      }
      moves.finish();
      for (Path copy : files().setAside()) {
        FileOwners.inherit(copy);
      }
    }
    return moves.copiesOf(Long.toHexString(memberId));
  }

  /** What a start finds, apart from the contents of log and store. */
  StartFacts facts() throws IOException {
    return DataDirectories.read(files(), encryption.records());
  }

  MemberFiles files() {
    return new MemberFiles(new FileDisk(), dataDir, walDir);
  }
}

package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.BulkLoadBackend;
import dev.balsa.mvcc.backend.EncryptedBackend;
import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.server.platform.memory.JvmHeap;
import dev.balsa.server.storage.directory.DataMoves;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartFacts;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.server.storage.directory.StartProblem;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The data directory of a member while it is being created. Its subdirectory {@code member} is
 * named {@link DirectoryEntry#UNFINISHED} until everything is on disk; a server refuses a data
 * directory that contains that name. If {@code member} exists, perhaps as a mount point or link,
 * the finished files are moved into it. Remains of an earlier attempt are removed first.
 *
 * <p>A log in another place is created in a subdirectory there, and is renamed before the member. A
 * crash between the two leaves a log without a member, which the next attempt refuses.
 */
final class NewMemberDirectory implements AutoCloseable {

  private final Disk disk = new FileDisk();
  private final Path dataDir;
  private final Path walDir;
  private final MemberFiles target;
  private final Path building;
  private final Path buildingWal;
  private final boolean walElsewhere;

  /** The topmost directory that was created; null if all existed. */
  private Path created;

  private boolean walCreated;
  private DirectoryLock lock;

  /** The lock of an empty {@code member}. */
  private DirectoryLock existing = DirectoryLock.none();

  private boolean complete;

  /** Encrypts the new files if a key was given. */
  private DataEncryption encryption;

  private NewMemberDirectory(Path dataDir, Path walDir) {
    this.dataDir = dataDir.toAbsolutePath().normalize();
    this.walDir = walDir.toAbsolutePath().normalize();
    this.target = new MemberFiles(disk, this.dataDir, this.walDir);
    this.building = DirectoryEntry.UNFINISHED.in(this.dataDir);
    this.walElsewhere = target.hasSeparateLog();
    this.buildingWal =
        walElsewhere
            ? DirectoryEntry.UNFINISHED.in(this.walDir)
            : building.resolve(target.memberDir().relativize(this.walDir));
  }

  /**
   * Starts a new member.
   *
   * @throws IOException if the directory already has one
   */
  static NewMemberDirectory begin(RestoreConfig config) throws IOException {
    NewMemberDirectory member = new NewMemberDirectory(config.dataDir(), config.walDir());
    member.requireAbsent();
    for (Path at = member.dataDir; at != null && !member.disk.exists(at); at = at.getParent()) {
      member.created = at;
    }
    member.walCreated = member.walElsewhere && !member.disk.exists(member.walDir);
    member.lock =
        DirectoryLock.acquire(
            member.disk, member.building, member.walElsewhere ? member.walDir : member.buildingWal);
    try {
      member.prepare(config.encryption());
      return member;
    } catch (IOException | RuntimeException | Error e) {
      member.close();
      throw e;
    }
  }

  private void prepare(RestoreConfig.Encryption key) throws IOException {
    existing = DirectoryLock.acquireExisting(disk, target.memberDir(), target.memberDir());
    new DataMoves(target).finish(); // or the next start would set the new member aside
    requireAbsent(); // again, because another process may have been faster
    for (String name : disk.list(building)) {
      if (!DirectoryEntry.isLock(name)) {
        Directories.deleteTree(disk, building.resolve(name));
      }
    }
    Directories.deleteTree(disk, buildingWal);
    encryption = key.create(disk, building, buildingWal);
    Directories.createDurably(disk, storeDirectory());
    disk.createDirectories(buildingWal);
  }

  private void requireAbsent() throws IOException {
    boolean unmounted = disk.exists(target.memberDir()) && !Files.isDirectory(target.memberDir());
    boolean hasFiles =
        unmounted
            || !target.memberFiles().isEmpty()
            || (!walElsewhere && !target.logFiles().isEmpty());
    if (hasFiles) {
      throw new IOException(
          "a member already exists in "
              + dataDir
              + "; specify another --data-dir, or move it away");
    }
    StartFacts found = DataDirectories.read(target, Optional.empty());
    if (!StartPolicy.isVacant(found)) {
      throw new IOException(
          "a log already exists in " + walDir + "; specify another --wal-dir, or move it away");
    } else if (found.isFile()) {
      throw StartProblem.IS_A_FILE.refusal(target, found);
    }
  }

  Disk disk() {
    return encryption.disk();
  }

  /** Opens the empty store, for a history that is written in order. */
  Backend openStore(Executor workers) {
    Optional<RecordCipher> cipher = encryption.records();
    boolean encrypts = cipher.isPresent() && cipher.get().encrypts();
    Supplier<Backend> raw =
        () -> BulkLoadBackend.open(storeDirectory(), JvmHeap.maxBytes(), encrypts, workers);
    return cipher.isEmpty() ? raw.get() : EncryptedBackend.open(raw, cipher.get());
  }

  Path storeDirectory() {
    return DirectoryEntry.STORE.in(building);
  }

  Path walDirectory() {
    return buildingWal;
  }

  /**
   * Gives the files the owner of the directory above them: root may restore for a service that runs
   * as another user.
   */
  private void giveToOwner() throws IOException {
    FileOwners.inherit(created == null ? building : created);
    if (walElsewhere) {
      FileOwners.inherit(walCreated ? walDir : buildingWal);
    }
  }

  /** Renames the finished directories, durably. Everything in them must be closed. */
  void complete() throws IOException {
    giveToOwner();
    disk.syncDirectory(storeDirectory());
    disk.syncDirectory(building);
    if (walElsewhere) {
      for (String segment : disk.list(buildingWal)) {
        disk.rename(buildingWal.resolve(segment), walDir.resolve(segment));
      }
      disk.delete(buildingWal);
      disk.syncDirectory(walDir);
    }
    lock.close(); // Windows cannot rename a directory with open files
    if (disk.exists(target.memberDir())) {
      new DataMoves(target).moveIn(building, buildingWal);
      FileOwners.inheritBelow(target.memberDir());
    } else {
      disk.rename(building, target.memberDir());
    }
    complete = true;
    disk.syncDirectory(dataDir);
  }

  @Override
  public void close() throws IOException {
    lock.close();
    existing.close();
    if (!complete) {
      Directories.deleteTree(disk, building);
      if (walElsewhere) {
        Directories.deleteTree(disk, walCreated ? walDir : buildingWal);
      }
      for (Path at = dataDir; created != null && at.startsWith(created); at = at.getParent()) {
        Files.deleteIfExists(at);
      }
    }
  }
}

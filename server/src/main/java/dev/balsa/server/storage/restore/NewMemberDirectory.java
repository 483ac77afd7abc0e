package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.BulkLoadBackend;
import dev.balsa.mvcc.backend.EncryptedBackend;
import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The data directory of a member while it is being created. Its subdirectory {@code member} is
 * named {@link DataDirectories#UNFINISHED} until everything is on disk; a server refuses a data
 * directory that contains that name. So the data directory itself may be a mount or a link and hold
 * other files. Remains of an earlier attempt are removed first.
 *
 * <p>A log in another place is created in a subdirectory there, and is renamed before the member. A
 * crash between the two leaves a log without a member, which the next attempt refuses.
 */
final class NewMemberDirectory implements AutoCloseable {

  private final Disk disk = new FileDisk();
  private final Path dataDir;
  private final Path walDir;
  private final Path building;
  private final Path buildingWal;
  private final boolean walElsewhere;

  /** The topmost directory that was created; null if all existed. */
  private Path created;

  private boolean walCreated;
  private DirectoryLock lock;
  private boolean complete;

  /** Encrypts the new files if a key was given. */
  private DataEncryption encryption;

  private NewMemberDirectory(Path dataDir, Path walDir) {
    this.dataDir = dataDir.toAbsolutePath().normalize();
    this.walDir = walDir.toAbsolutePath().normalize();
    Path member = this.dataDir.resolve(DataDirectories.MEMBER);
    this.building = this.dataDir.resolve(DataDirectories.UNFINISHED);
    this.walElsewhere = !this.walDir.startsWith(member);
    this.buildingWal =
        walElsewhere
            ? this.walDir.resolve(DataDirectories.UNFINISHED)
            : building.resolve(member.relativize(this.walDir));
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
    requireAbsent(); // again, because another process may have been faster
    Path unused = dataDir.resolve(DataDirectories.MEMBER);
    DirectoryLock.acquireExisting(disk, unused, unused).close();
    deleteTree(unused);
    for (String name : disk.list(building)) {
      if (!DirectoryLock.FILES.contains(name)) {
        deleteTree(building.resolve(name));
      }
    }
    deleteTree(buildingWal);
    encryption = key.create(disk, building, buildingWal);
    Directories.createDurably(disk, storeDirectory());
    disk.createDirectories(buildingWal);
  }

  /** Whether a directory has only the lock files of a start that failed early. */
  private boolean isUnused(Path member) throws IOException {
    return Files.isDirectory(member, LinkOption.NOFOLLOW_LINKS)
        && DirectoryLock.FILES.containsAll(disk.list(member));
  }

  private void requireAbsent() throws IOException {
    Path member = dataDir.resolve(DataDirectories.MEMBER);
    if (disk.exists(member) && !isUnused(member)) {
      throw new IOException(
          "a member already exists in "
              + dataDir
              + "; specify another --data-dir, or move it away");
    }
    if (walElsewhere && Wal.exists(disk, walDir)) {
      throw new IOException(
          "a log already exists in " + walDir + "; specify another --wal-dir, or move it away");
    }
  }

  Disk disk() {
    return encryption.disk();
  }

  /** Opens the empty store, for a history that is written in order. */
  Backend openStore(Executor workers) {
    Optional<RecordCipher> cipher = encryption.records();
    boolean encrypts = cipher.isPresent() && cipher.get().encrypts();
    Supplier<Backend> raw = () -> BulkLoadBackend.open(storeDirectory(), encrypts, workers);
    return cipher.isEmpty() ? raw.get() : EncryptedBackend.open(raw, cipher.get());
  }

  Path storeDirectory() {
    return building.resolve("store");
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
    disk.rename(building, dataDir.resolve(DataDirectories.MEMBER));
    complete = true;
    disk.syncDirectory(dataDir);
  }

  @Override
  public void close() throws IOException {
    lock.close();
    if (!complete) {
      deleteTree(building);
      if (walElsewhere) {
        deleteTree(walCreated ? walDir : buildingWal);
      }
      for (Path at = dataDir; created != null && at.startsWith(created); at = at.getParent()) {
        Files.deleteIfExists(at);
      }
    }
  }

  private void deleteTree(Path root) throws IOException {
    if (disk.exists(root)) {
      try (Stream<Path> paths = Files.walk(root)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }
}

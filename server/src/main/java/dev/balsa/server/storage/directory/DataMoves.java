package dev.balsa.server.storage.directory;

import static dev.balsa.server.storage.directory.DirectoryEntry.MEMBER;
import static dev.balsa.server.storage.directory.DirectoryEntry.RESTORED;
import static dev.balsa.server.storage.directory.DirectoryEntry.RESTORING;
import static dev.balsa.server.storage.directory.DirectoryEntry.SET_ASIDE;
import static dev.balsa.server.storage.directory.DirectoryEntry.SET_ASIDE_ORDER;

import dev.balsa.server.platform.logging.Log;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Exchanges a member's files between two starts: sets its data aside, and moves restored data into
 * place. A directory in the data directory orders each move and is renamed or deleted last, so the
 * next start finishes a move that a crash has interrupted.
 *
 * <p>Only the entries of {@code member} and of the log's directory are moved, never these
 * directories, which may be mount points or links. Data are never copied to set them aside: they go
 * to {@code removed-ID} in the data directory if a rename reaches that, and otherwise in their own
 * directory.
 */
public final class DataMoves {

  private static final Log LOG = Log.of(DataMoves.class);

  /** Takes the place of a member ID for the files of an empty member, which are not kept. */
  private static final String EMPTY = "empty";

  /** Takes the place of a member ID for damaged data, of which one copy is kept. */
  private static final String DAMAGED = "damaged";

  /** Takes the place of a member ID for a cluster of one to which no client has written. */
  static final String UNUSED = "unused";

  private static final int COPY_BYTES = 1 << 20;

  private final MemberFiles own;
  private final Disk disk;
  private final Path dataDir;

  public DataMoves(MemberFiles directories) {
    this.own = directories.absolute();
    this.disk = own.disk();
    this.dataDir = own.dataDir();
  }

  /** Whether {@link #finish} has work to do. */
  public boolean areOrdered() throws IOException {
    return Directories.names(disk, dataDir).stream()
        .anyMatch(
            name ->
                SET_ASIDE_ORDER.matches(name) || RESTORED.matches(name) || RESTORING.matches(name));
  }

  /**
   * Carries out the moves that were ordered. The caller has locked the directories and has not
   * opened anything in them, and the disk does not encrypt.
   */
  public void finish() throws IOException {
    finish(false);
  }

  /**
   * Like {@link #finish()}.
   *
   * @param ephemeral whether the member leaves at every stop, so that its old data are no news
   */
  public void finish(boolean ephemeral) throws IOException {
    if (disk.exists(order(EMPTY)) && hasData()) {
      disk.rename(order(EMPTY), order("0")); // a volume with data was mounted since the order
      disk.syncDirectory(dataDir);
    }
    for (String id : SET_ASIDE_ORDER.marker(disk, dataDir).values()) {
      setAside(id, ephemeral);
    }
    if (disk.exists(RESTORED.in(dataDir))) {
      MemberFiles restored = MemberFiles.of(disk, RESTORED.in(dataDir));
      moveIn(restored.memberDir(), restored.walDir());
      Directories.deleteTree(disk, RESTORED.in(dataDir));
      disk.syncDirectory(dataDir);
    }
    Directories.deleteTree(disk, RESTORING.in(dataDir));
  }

  private boolean hasData() throws IOException {
    return Wal.exists(disk, own.walDir())
        || !own.stores().isEmpty()
        || disk.exists(DirectoryEntry.ETCD_SNAP.in(own.memberDir()));
  }

  /** Orders that the data of a removed member be set aside, and kept. */
  public void orderSetAside(long memberId) throws IOException {
    Directories.createDurably(disk, order(Long.toHexString(memberId)));
  }

  /** Orders that a cluster of one be set aside, to which no client has written. */
  public void orderSetAsideUnused() throws IOException {
    Directories.createDurably(disk, order(UNUSED));
  }

  /** Deletes the previous damaged copy, so that a bad disk does not fill up. */
  public void orderSetAsideDamaged() throws IOException {
    for (Path copy : own.setAside()) {
      if (copy.endsWith(SET_ASIDE.with(DAMAGED))) {
        Directories.deleteTree(disk, copy);
        disk.syncDirectory(copy.getParent());
      }
    }
    Directories.createDurably(disk, order(DAMAGED));
  }

  /** Returns the path for a restore, after deleting what an interrupted one has left. */
  public Path prepareRestore() throws IOException {
    Directories.deleteTree(disk, RESTORING.in(dataDir));
    return RESTORING.in(dataDir);
  }

  /** Orders that the finished restore replace the files of the empty member. */
  public void orderMoveIn() throws IOException {
    Directories.createDurably(disk, order(EMPTY));
    disk.rename(RESTORING.in(dataDir), RESTORED.in(dataDir));
    disk.syncDirectory(dataDir);
  }

  private Path order(String id) {
    return dataDir.resolve(SET_ASIDE_ORDER.with(id));
  }

  private void setAside(String id, boolean ephemeral) throws IOException {
    Path order = order(id);
    List<Path> forMember = List.of(MEMBER.in(order), own.memberDir().resolve(SET_ASIDE.with(id)));
    List<Path> forLog = new ArrayList<>();
    if (!own.hasSeparateLog()) {
      forMember.forEach(each -> forLog.add(each.resolve(own.memberDir().relativize(own.walDir()))));
    }
    forLog.add(own.walDir().resolve(SET_ASIDE.with(id)));
    moveToFirst(own.logFiles(), forLog, order);
    moveToFirst(own.memberFiles(), forMember, order);
    if (id.equals(EMPTY)) {
      for (Path each :
          Stream.of(forLog, forMember, List.of(order)).flatMap(List::stream).toList()) {
        Directories.deleteTree(disk, each);
      }
    } else if (disk.list(order).isEmpty()) {
      disk.delete(order);
    } else {
      disk.rename(order, unused(dataDir.resolve(SET_ASIDE.with(id))));
    }
    disk.syncDirectory(dataDir);
    if (id.equals(UNUSED)) {
      LOG.info("set aside an unused cluster of one", "path", MemberFiles.text(copiesOf(id)));
    } else if (!id.equals(EMPTY)) {
      LOG.warnUnless(
          ephemeral && !id.equals(DAMAGED),
          id.equals(DAMAGED)
              ? "set aside the damaged data; the next rebuild replaces this copy"
              : "set aside the data of a removed member; they may have writes that the cluster lacks",
          "path",
          MemberFiles.text(copiesOf(id)));
    }
  }

  /** The directories with the data that were set aside under a member ID, in hexadecimal. */
  public List<Path> copiesOf(String id) throws IOException {
    return own.setAside().stream()
        .filter(copy -> copy.getFileName().toString().replace("+", "").equals(SET_ASIDE.with(id)))
        .toList();
  }

  /** Moves files into the first target that is on their file system. */
  private void moveToFirst(List<Path> files, List<Path> targets, Path order) throws IOException {
    Path target = targets.get(0);
    if (files.isEmpty()) {
      return;
    }
    Directories.createDurably(disk, target);
    try {
      for (Path file : files) {
        disk.rename(file, unused(target.resolve(file.getFileName())));
      }
    } catch (AtomicMoveNotSupportedException otherFileSystem) {
      for (Path at = target; !at.equals(order) && disk.list(at).isEmpty(); at = at.getParent()) {
        disk.delete(at);
        disk.syncDirectory(at.getParent());
      }
      if (targets.size() == 1) {
        throw otherFileSystem;
      }
      moveToFirst(files, targets.subList(1, targets.size()), order);
      return;
    }
    disk.syncDirectory(target);
    disk.syncDirectory(files.get(0).getParent());
  }

  /** Nothing is overwritten, even if a copy of the same member has been set aside before. */
  private Path unused(Path path) throws IOException {
    return disk.exists(path) ? unused(path.resolveSibling(path.getFileName() + "+")) : path;
  }

  /** Moves the files of a new member into these directories, which have none. May be repeated. */
  public void moveIn(Path memberDir, Path walDir) throws IOException {
    moveFiles(walDir, own.walDir());
    moveFiles(DirectoryEntry.STORE.in(memberDir), DirectoryEntry.STORE.in(own.memberDir()));
    moveFiles(memberDir, own.memberDir());
  }

  /** Moves the files of a directory that has no subdirectory, and deletes it. */
  private void moveFiles(Path from, Path to) throws IOException {
    if (!disk.exists(from)) {
      return;
    }
    Directories.createDurably(disk, to);
    for (String name : disk.list(from)) {
      try {
        if (!DirectoryEntry.isLock(name)) {
          disk.rename(from.resolve(name), to.resolve(name));
        }
      } catch (AtomicMoveNotSupportedException otherFileSystem) {
        copy(from.resolve(name), to.resolve(name));
      }
    }
    disk.syncDirectory(to);
    Directories.deleteTree(disk, from);
  }

  private void copy(Path from, Path to) throws IOException {
    Directories.deleteTree(disk, to);
    try (DiskFile source = disk.open(from, Disk.Access.READ);
        DiskFile target = disk.open(to, Disk.Access.CREATE)) {
      ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
      for (long at = 0; source.read(buffer.clear(), at) > 0; at += buffer.limit()) {
        target.write(buffer.flip(), at);
      }
      target.sync();
    }
  }
}

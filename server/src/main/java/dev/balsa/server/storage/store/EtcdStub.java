package dev.balsa.server.storage.store;

import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * The text file that takes the place of etcd's store when Balsa takes over a data directory of
 * etcd. It shows to which of the two the directory belongs, and makes etcd refuse to start:
 *
 * <pre>
 *   member/snap/db is a bbolt file   etcd's; a Balsa store beside it is unfinished or old
 *   member/snap/db is the text       Balsa's, while the directory changes hands
 *   member/snap.balsa is the text    Balsa's, between the previous state and the next
 *   member/snap is the text          Balsa's
 *   none of these                    Balsa's from the beginning
 * </pre>
 *
 * <p>The text and the bbolt file replace each other by a single rename, so exactly one store is
 * valid at any moment. The text does not stay at {@code snap/db}, because a job that backs up etcd
 * by copying that file must fail instead of saving the text.
 */
public final class EtcdStub {

  private static final Log LOG = Log.of(EtcdStub.class);

  private static final byte[] BEGINNING =
      "This data directory belongs to Balsa.".getBytes(StandardCharsets.UTF_8);

  private static final byte[] REST =
      """
       An etcd cannot read it. To back it up, run: etcdctl snapshot save FILE
      To go back to etcd, stop Balsa and run:

        balsautl convert-to-etcd --data-dir DIR
      """
          .getBytes(StandardCharsets.UTF_8);

  /** Snapshots, and the copies of the store that an interrupted defrag or transfer leaves. */
  private static final Pattern ETCD_FILES =
      Pattern.compile(
          "[0-9a-f]{16}(-[0-9a-f]{16}\\.snap(\\.broken)?|\\.snap\\.db)"
              + "|db\\.tmp(\\.[0-9]+)?|tmp([0-9]+|-db|-balsa)");

  private EtcdStub() {}

  /** The directory of etcd's snapshots and store. */
  public static Path directoryIn(Path memberDir) {
    return DirectoryEntry.ETCD_SNAP.in(memberDir);
  }

  /** The path of etcd's store. */
  public static Path storePath(Path memberDir) {
    return directoryIn(memberDir).resolve("db");
  }

  /** Where files are kept that the operator had put beside etcd's store. */
  public static Path keptFilesIn(Path memberDir) {
    return DirectoryEntry.ETCD_KEPT.in(memberDir);
  }

  private static Path inTransit(Path memberDir) {
    return DirectoryEntry.ETCD_SNAP_IN_TRANSIT.in(memberDir);
  }

  /** Whether an etcd has ever been started on a member directory. */
  public static boolean wasUsedByEtcd(Disk disk, Path memberDir) throws IOException {
    return disk.exists(directoryIn(memberDir)) || disk.exists(inTransit(memberDir));
  }

  /** Whether a member directory belongs to etcd. */
  public static boolean isEtcds(Disk disk, Path memberDir) throws IOException {
    return disk.exists(storePath(memberDir)) && !isInstalled(disk, memberDir);
  }

  /** Whether a member directory was taken over from etcd. */
  public static boolean isInstalled(Disk disk, Path memberDir) throws IOException {
    Path place = storePath(memberDir);
    if (!disk.exists(place)) {
      return isSealed(memberDir) || disk.exists(inTransit(memberDir));
    }
    try (DiskFile file = disk.open(place, Disk.Access.READ)) {
      ByteBuffer head = ByteBuffer.allocate(BEGINNING.length);
      int count = file.read(head, 0);
      return count == BEGINNING.length && Arrays.equals(head.array(), BEGINNING);
    }
  }

  private static boolean isSealed(Path memberDir) {
    return Files.isRegularFile(directoryIn(memberDir));
  }

  /** Replaces etcd's store durably by this file: from then on the directory belongs to Balsa. */
  public static void put(Disk disk, Path memberDir) throws IOException {
    write(disk, directoryIn(memberDir).resolve("tmp-balsa"), storePath(memberDir));
  }

  private static void write(Disk disk, Path temporary, Path target) throws IOException {
    byte[] text =
        ByteBuffer.allocate(BEGINNING.length + REST.length).put(BEGINNING).put(REST).array();
    Directories.replaceFile(disk, target, temporary, text);
  }

  /**
   * Replaces the directory {@code snap} by this file after a takeover, and deletes etcd's remaining
   * files. May be called again after a crash.
   */
  public static void seal(Disk disk, Path memberDir) throws IOException {
    if (isSealed(memberDir)) {
      return;
    }
    Path snap = directoryIn(memberDir);
    if (disk.exists(snap)) {
      for (String name : disk.list(snap)) {
        if (ETCD_FILES.matcher(name).matches()) {
          disk.delete(snap.resolve(name));
        }
      }
      write(disk, memberDir.resolve("snap.tmp"), inTransit(memberDir));
      try {
        removeDirectory(disk, memberDir);
      } catch (FileSystemException e) { // a mount point, for example
        unseal(disk, memberDir);
        LOG.warn(
            "failed to remove etcd's directory; do not use its db file as a backup",
            "directory",
            snap,
            "error",
            e.getMessage());
        return;
      }
    }
    disk.rename(inTransit(memberDir), snap);
    disk.syncDirectory(memberDir);
  }

  private static void removeDirectory(Disk disk, Path memberDir) throws IOException {
    Path snap = directoryIn(memberDir);
    for (String name : disk.list(snap)) {
      Path file = snap.resolve(name);
      if (file.equals(storePath(memberDir))) {
        disk.delete(file);
      } else {
        Path kept = keptFilesIn(memberDir).resolve(name);
        while (disk.exists(kept)) {
          kept = kept.resolveSibling(kept.getFileName() + ".new");
        }
        Directories.createDurably(disk, keptFilesIn(memberDir));
        disk.rename(file, kept);
        disk.syncDirectory(keptFilesIn(memberDir));
        LOG.warn("moved a file that does not belong to etcd", "from", file, "to", kept);
      }
    }
    disk.delete(snap);
  }

  /** Creates the directory {@code snap}, if necessary; the member directory remains Balsa's. */
  public static void unseal(Disk disk, Path memberDir) throws IOException {
    if (isSealed(memberDir)) {
      disk.rename(directoryIn(memberDir), inTransit(memberDir));
    }
    Directories.createDurably(disk, directoryIn(memberDir));
    if (disk.exists(inTransit(memberDir))) {
      put(disk, memberDir);
      disk.delete(inTransit(memberDir));
      disk.syncDirectory(memberDir);
    }
  }
}

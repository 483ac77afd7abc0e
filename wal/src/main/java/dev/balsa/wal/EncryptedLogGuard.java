package dev.balsa.wal;

import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A segment beside an encrypted log that makes releases without encryption refuse the directory.
 * Its number is the highest, and a log begins after the last gap, so they read nothing else; then
 * they open the store, whose format they do not know, and say so. This release ignores the segment.
 */
public final class EncryptedLogGuard {

  static final SegmentName SEGMENT = new SegmentName(Long.MAX_VALUE, 1);

  private static final String BUILDING = "guard.tmp";
  private static final SnapshotMetadata MAX_SNAPSHOT =
      new SnapshotMetadata(1L << 62, 1, Members.NONE);

  private EncryptedLogGuard() {}

  /** Whether a file, or the directory it is in, belongs to the guard. */
  public static boolean isPartOf(Path file) {
    Path parent = file.getParent();
    return file.endsWith(SEGMENT.fileName()) || (parent != null && parent.endsWith(BUILDING));
  }

  /** Whether a directory has the segment, and a log beside it. */
  public static boolean guardsLog(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(SEGMENT.fileName()))
        && LogDirectory.exists(disk, directory);
  }

  /** Puts the segment into the directory of a log, unless it is there. */
  public static void put(Disk disk, Path directory) throws IOException {
    Path segment = directory.resolve(SEGMENT.fileName());
    if (disk.exists(segment)) {
      return;
    }
    Path building = directory.resolve(BUILDING);
    Directories.deleteTree(disk, building);
    WalConfig small = WalConfig.DEFAULT.withSegmentBytes(1 << 10).withAllocateAheadBytes(0);
    try (Wal wal = Wal.create(disk, building, small, new WalMetadata(0, 0).encode())) {
      wal.saveSnapshot(MAX_SNAPSHOT);
    }
    disk.rename(building.resolve(new SegmentName(0, 0).fileName()), segment);
    disk.syncDirectory(directory);
    Directories.deleteTree(disk, building);
  }

  /** Removes the segment when the log is not encrypted any more. */
  public static void remove(Disk disk, Path directory) throws IOException {
    Path segment = directory.resolve(SEGMENT.fileName());
    if (disk.exists(segment)) {
      disk.delete(segment);
      disk.syncDirectory(directory);
    }
  }
}

package dev.balsa.server.etcdcompat.takeover;

import dev.balsa.raft.Entry;
import dev.balsa.raft.HardState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A new log that is built in a subdirectory of the old one, and then replaces it. It has a single
 * segment, so that one rename is enough.
 */
record LogReplacement(Disk disk, Path walDir) {

  private static final String SEGMENT = ".wal";

  /** The most bytes that a record needs besides its data. */
  private static final long FRAME_BYTES = 128;

  private Path building() {
    return DirectoryEntry.LOG_FROM_ETCD.in(walDir);
  }

  /** Removes the remains of an earlier attempt. */
  void discard() throws IOException {
    Directories.deleteTree(disk, building());
  }

  /**
   * Writes the new log, durably.
   *
   * @param mark the position at which it begins; empty for the start of the log
   * @param entries the entries after the mark
   */
  void write(WalMetadata metadata, SnapshotMetadata mark, HardState state, List<Entry> entries)
      throws IOException {
    discard();
    long bytes = WalConfig.DEFAULT.segmentBytes();
    for (Entry entry : entries) {
      bytes += entry.sizeBytes() + FRAME_BYTES;
    }
    WalConfig oneSegment = WalConfig.DEFAULT.withSegmentBytes(bytes);
    try (Wal wal = Wal.create(disk, building(), oneSegment, metadata.encode())) {
      if (!mark.isEmpty()) {
        wal.saveSnapshot(mark);
      }
      wal.append(state, entries, true);
    }
    disk.syncDirectory(building());
    disk.syncDirectory(walDir);
  }

  /**
   * Replaces the old log by the new one, if there is a new one. May be called again after a crash.
   */
  void install() throws IOException {
    if (!disk.exists(building())) {
      return;
    }
    List<String> fresh = segments(building());
    if (!fresh.isEmpty()) {
      for (String old : segments(walDir)) {
        if (!fresh.contains(old)) {
          disk.delete(walDir.resolve(old));
        }
      }
      disk.syncDirectory(
          walDir); // otherwise an old segment could reappear after the new one following a crash
      String name = fresh.get(0);
      disk.rename(building().resolve(name), walDir.resolve(name));
      disk.syncDirectory(walDir);
    }
    discard();
  }

  private List<String> segments(Path directory) throws IOException {
    return disk.list(directory).stream().filter(name -> name.endsWith(SEGMENT)).toList();
  }
}

package dev.balsa.wal;

import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.disk.DamagedBlockException;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** The directory of a log: finds its segments and prepares new ones. */
final class LogDirectory {

  private static final String TEMPORARY = ".tmp";

  private LogDirectory() {}

  static boolean exists(Disk disk, Path directory) throws IOException {
    return !SegmentName.among(Directories.names(disk, directory)).isEmpty();
  }

  /**
   * The contiguous segments of a log.
   *
   * <p>Old segments are deleted in order, but a crash may undo one deletion and not the next. A
   * segment before a gap is therefore not part of the log. If a segment is really missing, the log
   * starts without a snapshot record, which is detected when the log is read.
   */
  static List<SegmentName> segments(Disk disk, Path directory) throws IOException {
    List<SegmentName> all = SegmentName.among(disk.list(directory));
    if (all.isEmpty()) {
      long recorded = NewestSegment.read(disk, directory);
      if (recorded != NewestSegment.UNKNOWN) {
        throw new WalDamagedException(directory, 0, NewestSegment.missing(recorded));
      }
      throw new NoSuchFileException(directory.toString(), null, "no WAL segments found");
    }
    int first = all.size() - 1;
    while (first > 0 && all.get(first - 1).sequence() == all.get(first).sequence() - 1) {
      first--;
    }
    return all.subList(first, all.size());
  }

  /**
   * Opens a segment.
   *
   * @throws WalDamagedException if it is unreadable, or encrypted and its header was changed
   */
  static DiskFile open(Disk disk, Path segment, Disk.Access access) throws IOException {
    try {
      return disk.open(segment, access);
    } catch (DamagedBlockException e) {
      throw new WalDamagedException(segment, e.position(), e.reason());
    }
  }

  /** The temporary file of the segment after number {@code sequence}. */
  static Path preparedFile(Path directory, long sequence) {
    return directory.resolve(sequence % 2 + TEMPORARY);
  }

  static void deletePrepared(Disk disk, Path directory) throws IOException {
    for (long i = 0; i < 2; i++) {
      deleteIfExists(disk, preparedFile(directory, i));
    }
  }

  static void deleteIfExists(Disk disk, Path file) throws IOException {
    if (disk.exists(file)) {
      disk.delete(file);
    }
  }

  /** Writes the first segment, which appears atomically under its final name. */
  static void createFirst(Disk disk, Path directory, byte[] metadata, RestoredState first)
      throws IOException {
    Directories.createDurably(disk, directory);
    deletePrepared(disk, directory);
    Path prepared = preparedFile(directory, 0);
    // The file is only as long as its content, because opening it reads to the end and then extends
    // it.
    try (DiskFile file = disk.open(prepared, Disk.Access.CREATE)) {
      RecordWriter writer = new RecordWriter(new RollingCrc());
      writer.startAt(file, 0);
      writer.crcMark();
      writer.metadata(metadata);
      writer.snapshot(SnapshotMetadata.EMPTY);
      if (!first.snapshot().isEmpty()) {
        writer.snapshot(first.snapshot());
      }
      if (!first.hardState().isEmpty()) {
        writer.state(first.hardState());
      }
      writer.crcMark(); // true as soon as the segment is renamed
      writer.flush();
      file.sync();
    }
    disk.rename(prepared, directory.resolve(new SegmentName(0, 0).fileName()));
  }

  /** Closes all files, then throws the first exception, if any. */
  static void closeAll(List<? extends Closeable> files) throws IOException {
    Throwable failure = null;
    for (int i = 0; i < files.size(); i++) { // an iterator needs memory
      try {
        files.get(i).close();
      } catch (IOException | RuntimeException | Error e) {
        if (failure == null) {
          failure = e;
        } else if (!failure.equals(e)) { // the JVM throws the same OutOfMemoryError repeatedly
          failure.addSuppressed(e);
        }
      }
    }
    if (failure instanceof IOException io) {
      throw io;
    } else if (failure instanceof RuntimeException exception) {
      throw exception;
    } else if (failure instanceof Error error) {
      throw error;
    }
  }
}

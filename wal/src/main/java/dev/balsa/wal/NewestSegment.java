package dev.balsa.wal;

import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Records the number of a log's newest segment, in the name of an empty file beside it. Without
 * this record, a log that has lost that segment looks like one that was about to begin it.
 *
 * <p>The record is made durable after the segment's name, and before a write in that segment is
 * acknowledged. So a crash can only leave it too low, as do etcd and older releases, which ignore
 * it. A record that is too low or missing is harmless, and the next {@link Wal#open} corrects it.
 */
final class NewestSegment {

  /** Below all numbers of segments. */
  static final long UNKNOWN = -1;

  private NewestSegment() {}

  /** The recorded number, or {@link #UNKNOWN}. Read it before the segments of a log in use. */
  static long read(Disk disk, Path directory) throws IOException {
    return marker(disk, directory).values().stream()
        .mapToLong(value -> Long.parseLong(value, 16))
        .max()
        .orElse(UNKNOWN);
  }

  /** Replaces the record durably. The segment's name must be durable. */
  static void write(Disk disk, Path directory, SegmentName segment) throws IOException {
    marker(disk, directory).set(List.of("%016x".formatted(segment.sequence())));
  }

  /** Says that the recorded segment does not exist. */
  static String missing(long sequence) {
    return "its newest segment, %016x-*.wal, is missing, so acknowledged writes may be lost"
        .formatted(sequence);
  }

  private static MarkerFile marker(Disk disk, Path directory) {
    return new MarkerFile(disk, directory, "newest-segment-", "[0-7][0-9a-f]{15}");
  }
}

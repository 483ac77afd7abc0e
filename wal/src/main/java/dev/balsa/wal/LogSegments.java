package dev.balsa.wal;

import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The segments of an open log at one moment, for other threads than its writer. Immutable; the
 * segments themselves may be deleted at any time.
 */
public final class LogSegments {

  private final Disk disk;
  private final Path directory;
  private final List<SegmentName> names;

  LogSegments(Disk disk, Path directory, List<Segment> segments) {
    this.disk = disk;
    this.directory = directory;
    this.names = segments.stream().map(Segment::name).toList();
  }

  /** The number of segments; at least one. */
  public int count() {
    return names.size();
  }

  /** An index from which the newest segments, at most that many, have all entries. */
  public long firstIndexOfNewest(long segments) {
    return segments < 1
        ? Long.MAX_VALUE
        : names.get((int) Math.max(0, names.size() - segments)).firstIndex();
  }

  /** The free space on the log's disk. Blocks. */
  public long usableBytes() throws IOException {
    return disk.usableBytes(directory);
  }

  /** Returns a reader that begins in the segment with this entry. It opens no file yet. */
  public EntryReader readFrom(long index) {
    int first = names.size() - 1;
    while (first > 0 && names.get(first).firstIndex() > index) {
      first--;
    }
    return new EntryReader(disk, directory, names.subList(first, names.size()));
  }
}

package dev.balsa.wal;

import dev.balsa.raft.Entry;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the entries of a log that is in use, in the order in which they were written. So it also
 * returns entries that were overwritten later.
 *
 * <p>It holds no file between calls and needs no closing. One thread at a time.
 */
public final class EntryReader {

  private final Disk disk;
  private final Path directory;
  private final List<SegmentName> segments;
  private final RollingCrc crc = new RollingCrc();
  private int current;
  private long offset;

  EntryReader(Disk disk, Path directory, List<SegmentName> segments) {
    this.disk = disk;
    this.directory = directory;
    this.segments = segments;
  }

  /**
   * Reads on until it has about that many bytes of entries.
   *
   * @param minIndex earlier entries are skipped
   * @return none at the end of the segments that the log had when this reader was created
   * @throws WalDamagedException if a record is damaged
   * @throws IOException also if a segment has been deleted
   */
  public List<Entry> read(long minIndex, int bytes) throws IOException {
    List<Entry> entries = new ArrayList<>();
    while (entries.isEmpty() && current < segments.size()) {
      Path segment = directory.resolve(segments.get(current).fileName());
      try (DiskFile file = LogDirectory.open(disk, segment, Disk.Access.READ)) {
        readSegment(file, minIndex, bytes, entries);
      }
    }
    return entries;
  }

  private void readSegment(DiskFile file, long minIndex, int bytes, List<Entry> entries)
      throws IOException {
    RecordReader records = new RecordReader(file, offset);
    for (long start = -1; start < 0 || offset - start < bytes; offset = records.end()) {
      RecordReader.Outcome outcome = records.next(crc);
      if (outcome != RecordReader.Outcome.RECORD) {
        // The last segment may end in a write that is in progress.
        if (outcome == RecordReader.Outcome.BROKEN && current < segments.size() - 1) {
          throw new WalDamagedException(file.path(), offset, records.problem());
        }
        current++;
        offset = 0;
        return;
      } else if (offset == 0) {
        crc.seed(records.crc());
      } else if (records.type() == RecordType.ENTRY) {
        Entry entry = decode(file, records);
        if (entry.index() >= minIndex) {
          start = start < 0 ? offset : start;
          entries.add(entry);
        }
      }
    }
  }

  private Entry decode(DiskFile file, RecordReader record) throws WalDamagedException {
    try {
      return Payloads.entry(record.array(), record.dataOffset(), record.dataLength());
    } catch (IllegalArgumentException e) {
      throw new WalDamagedException(file.path(), offset, e.getMessage());
    }
  }
}

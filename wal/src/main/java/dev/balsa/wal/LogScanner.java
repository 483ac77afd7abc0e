package dev.balsa.wal;

import dev.balsa.wal.disk.DamagedBlockException;
import dev.balsa.wal.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * Iterates over the records of all segments in order and checks the rules of every log: each
 * segment begins with a crc record that continues the checksum of the previous one, followed by the
 * metadata, which is the same in all segments; only the last segment may end in an unfinished
 * write.
 */
final class LogScanner {

  /** An empty length field after the last record shows that no record was cut off. */
  static final int ZERO_END_BYTES = FrameHeader.LENGTH_FIELD_BYTES;

  private final List<DiskFile> segments;
  private final long lastSequence;
  private final long recordedSequence;
  private final boolean live;
  private final RollingCrc crc = new RollingCrc();
  private int current = -1;
  private RecordReader reader;
  private int recordsInSegment;
  private int lastRecordCrc;
  private byte[] metadata;
  private TornTail torn;

  /**
   * Scans open, locked segments; at least one is required.
   *
   * @param recordedSequence the number of the {@link NewestSegment}
   */
  LogScanner(List<Segment> segments, long recordedSequence) {
    this(segments, recordedSequence, false);
  }

  private LogScanner(List<Segment> segments, long recordedSequence, boolean live) {
    this.live = live;
    this.segments = segments.stream().map(Segment::file).toList();
    this.lastSequence = segments.get(segments.size() - 1).name().sequence();
    this.recordedSequence = recordedSequence;
  }

  /** Scans segments that are not locked, so that a running member may append to the last one. */
  static LogScanner ofLiveLog(List<Segment> segments, long recordedSequence) {
    return new LogScanner(segments, recordedSequence, true);
  }

  /**
   * Moves to the next record.
   *
   * @return false at the end of the log, whether clean or torn
   * @throws WalDamagedException if the log is damaged here
   */
  boolean next() throws IOException {
    try {
      return read();
    } catch (DamagedBlockException e) {
      throw new WalDamagedException(file().path(), e.position(), e.reason());
    }
  }

  private boolean read() throws IOException {
    while (reader != null || openNext()) {
      RecordReader.Outcome outcome = readRecord();
      if (outcome == RecordReader.Outcome.RECORD) {
        check();
        lastRecordCrc = reader.crc();
        recordsInSegment++;
        return true;
      }
      String problem =
          outcome == RecordReader.Outcome.END ? "no record begins here" : reader.problem();
      if (isLast()) {
        endLast(problem);
        return false;
      }
      endOther(outcome, problem);
      reader = null;
    }
    return false;
  }

  private RecordReader.Outcome readRecord() throws IOException {
    try {
      return reader.next(crc);
    } catch (EOFException e) {
      if (!live) {
        throw e;
      }
      // The member cuts the unused space off a segment when it begins the next one.
      reader = new RecordReader(file(), reader.end());
      return reader.next(crc);
    }
  }

  private boolean openNext() throws IOException {
    current++;
    recordsInSegment = 0;
    reader = new RecordReader(segments.get(current));
    return true;
  }

  private void check() throws WalDamagedException {
    RecordType type = reader.type();
    if (recordsInSegment == 0 && type != RecordType.CRC) {
      throw damage("segment does not begin with a checksum record");
    }
    if (recordsInSegment == 1 && type != RecordType.METADATA) {
      throw damage("segment header has no metadata");
    }
    if (type == RecordType.CRC) {
      checkHandover();
    } else if (type == RecordType.METADATA) {
      checkMetadata();
    }
  }

  private void checkHandover() throws WalDamagedException {
    boolean first = current == 0 && recordsInSegment == 0;
    if (!first && crc.value() != reader.crc()) {
      throw damage(
          recordsInSegment > 0
              ? "sync mark does not match the checksum of the preceding records"
              : "checksum does not continue from the previous segment");
    }
    crc.seed(reader.crc());
  }

  private void checkMetadata() throws WalDamagedException {
    byte[] found = data();
    if (metadata != null && !Arrays.equals(metadata, found)) {
      throw damage("metadata differs from that of the first segment");
    }
    metadata = found;
  }

  private void endLast(String problem) throws IOException {
    torn =
        live
            ? LiveTailDetector.examine(file(), reader.end(), lastRecordCrc, problem)
            : TornTailDetector.examine(file(), reader.end(), problem);
    if (recordsInSegment < 2) {
      throw new WalDamagedException(file().path(), reader.end(), "incomplete segment header");
    }
    // An unfinished segment has never had a successor: the record is that of an earlier log.
    if (recordedSequence > lastSequence && isFinished()) {
      throw new WalDamagedException(
          file().path(), end(), "the log goes on, but " + NewestSegment.missing(recordedSequence));
    }
  }

  /** Whether the last segment ends with its records, as each does before the next one begins. */
  boolean isFinished() throws IOException {
    return file().sizeBytes() - end() < ZERO_END_BYTES;
  }

  private void endOther(RecordReader.Outcome outcome, String problem) throws IOException {
    boolean clean =
        outcome == RecordReader.Outcome.END
            && TornTailDetector.contentEnd(file(), reader.end()) == reader.end();
    if (!clean) {
      throw new WalDamagedException(file().path(), reader.end(), problem);
    }
  }

  /**
   * A segment has its full length before a record is written to it, so no crash leaves records that
   * reach the end of a shorter file. Call this after the scan.
   *
   * @param isNew whether this is a new log without entries, which is the exception
   */
  void requirePreallocated(long segmentBytes, boolean isNew) throws IOException {
    long size = file().sizeBytes();
    if (size < segmentBytes && !isNew && (torn != null || isFinished())) {
      throw new WalDamagedException(
          file().path(),
          size,
          "the file was cut below its preallocated %d bytes, so acknowledged writes may be missing"
              .formatted(segmentBytes));
    }
  }

  WalDamagedException damage(String reason) {
    return new WalDamagedException(file().path(), reader.offset(), reason);
  }

  RecordType type() {
    return reader.type();
  }

  /** The current record, with its data in the reader's buffer. */
  RecordReader record() {
    return reader;
  }

  /** A copy of the current record's data. */
  byte[] data() {
    int from = reader.dataOffset();
    return Arrays.copyOfRange(reader.array(), from, from + reader.dataLength());
  }

  /** The segment of the current record. */
  DiskFile file() {
    return segments.get(current);
  }

  boolean isLast() {
    return current == segments.size() - 1;
  }

  /** The metadata, identical in all segments. */
  byte[] metadata() {
    return metadata;
  }

  /** Offset of the end of the log in the last segment; valid after the scan. */
  long end() {
    return reader.end();
  }

  /** The unfinished write at the end, or null; valid after the scan. */
  TornTail torn() {
    return torn;
  }
}

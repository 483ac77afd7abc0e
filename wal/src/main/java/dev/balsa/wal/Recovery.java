package dev.balsa.wal;

import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a whole log and prepares its last segment for appending.
 *
 * <p>If the log is damaged, the exception is thrown before anything on disk is changed. An
 * unfinished write at the end is cut off after the segment was copied to {@code <name>.broken}.
 */
final class Recovery {

  private static final int COPY_BYTES = 1 << 18;

  private final Disk disk;
  private final WalConfig config;
  private final List<Segment> segments;
  private final List<String> repairs = new ArrayList<>();
  private final LogReplay replay;
  private final LogScanner scanner;

  /** Position of the end of the log in the last segment. */
  private long end;

  /** The previous process had synced everything before this position of the last segment. */
  private long syncedEnd;

  private int crcAtEnd;
  private boolean endsInSyncMark;
  private DiskFile replaced;

  Recovery(Disk disk, WalConfig config, List<Segment> segments, long recordedSequence) {
    this.disk = disk;
    this.config = config;
    this.segments = segments;
    this.replay = new LogReplay(segments.get(0).name().firstIndex());
    this.scanner = new LogScanner(segments, recordedSequence);
  }

  /**
   * @param sameLength whether the log has always had the configured length of segments
   */
  void run(boolean sameLength) throws IOException {
    RecordType lastType = null;
    long lastOffset = 0;
    int crcBeforeLast = 0;
    while (scanner.next()) {
      RecordReader record = scanner.record();
      lastType = record.type();
      lastOffset = record.offset();
      syncedEnd = lastType == RecordType.CRC ? lastOffset : syncedEnd;
      crcBeforeLast = crcAtEnd;
      crcAtEnd = record.crc();
      replay.take(scanner);
    }
    end = scanner.end();
    TornTail torn = scanner.torn();
    if (lastType == RecordType.SNAPSHOT && replay.endsInPendingMark()) {
      end = lastOffset;
      crcAtEnd = crcBeforeLast;
      torn = new TornTail(scanner.file().path(), end, "snapshot record without its hard state");
    }
    endsInSyncMark = torn == null && lastType == RecordType.CRC;
    replay.end(scanner);
    if (sameLength && disk.replacesOpenFiles()) {
      boolean isNew = endsInSyncMark && last().name().sequence() == 0 && replay.entries().isEmpty();
      scanner.requirePreallocated(config.segmentBytes(), isNew);
    }
    noteUnexplainedEnd();
    prepareLast(torn);
  }

  /**
   * A crash at the end of a segment usually leaves the prepared next one. Without that, a release
   * that keeps no {@link NewestSegment} may as well have written a next one that is lost. A segment
   * with a sync mark at its end was the last one: on a slow disk, a log may be closed in a full
   * one.
   */
  private void noteUnexplainedEnd() throws IOException {
    Path file = last().file().path();
    if (scanner.end() >= config.segmentBytes()
        && !endsInSyncMark
        && scanner.isFinished()
        && !disk.exists(
            LogDirectory.preparedFile(file.getParent(), last().name().sequence() + 1))) {
      repairs.add(
          "the log ends with the full segment %s, as it may after a crash; but if a newer segment was deleted, acknowledged writes may be lost: then rebuild this member"
              .formatted(file));
    }
  }

  /**
   * Cuts off an unfinished write and makes everything that was read durable.
   *
   * <p>The previous process may have ended because a sync had failed. The kernel then marks the
   * lost pages as clean: every process can read them, but no sync writes them. Writing them again
   * does not always help: if they were to fill new blocks, ext4 still records these blocks as
   * empty. So nothing after the last proven sync is trusted, and no block there is reused. Where an
   * open file cannot be replaced, writing the pages again is the best available option.
   */
  private void prepareLast(TornTail torn) throws IOException {
    if (torn != null) {
      setAside(torn);
    }
    if (endsInSyncMark || !disk.replacesOpenFiles()) {
      rewriteUnsyncedEnd();
    } else {
      replaceLast();
    }
  }

  private void setAside(TornTail torn) throws IOException {
    DiskFile file = last().file();
    Path copy = file.path().resolveSibling(last().name().fileName() + ".broken");
    copyTo(file, copy);
    repairs.add(
        "truncated "
            + (TornTailDetector.contentEnd(file, end) - end)
            + " bytes from "
            + file.path()
            + " at byte "
            + end
            + ": "
            + torn.reason()
            + "; the original file was saved as "
            + copy);
  }

  /** Only the sync mark at the end, and zeros after it, may not have been synced. */
  private void rewriteUnsyncedEnd() throws IOException {
    DiskFile file = last().file();
    file.resize(endsInSyncMark ? end + LogScanner.ZERO_END_BYTES : end);
    file.resize(Math.max(end, config.segmentBytes()));
    copy(file, file, syncedEnd, end);
    file.sync();
  }

  /** Replaces the segment with a copy, which is completely on disk before it is renamed. */
  private void replaceLast() throws IOException {
    Segment old = last();
    Path target = old.file().path();
    Path prepared = LogDirectory.preparedFile(target.getParent(), old.name().sequence());
    if (disk.exists(prepared)) {
      disk.delete(prepared);
    }
    DiskFile file = disk.open(prepared, Disk.Access.CREATE);
    segments.set(segments.size() - 1, new Segment(old.name(), file));
    replaced = old.file();
    if (!file.tryLock()) {
      throw new WalLockedException(prepared);
    }
    file.resize(Math.max(end, config.segmentBytes()));
    copy(replaced, file, 0, end);
    file.sync();
    disk.rename(prepared, target);
    disk.syncDirectory(target.getParent());
    replaced.resize(0); // it has no name any more; free its space
  }

  /**
   * The last segment's former file, or null. Its lock must be held as long as the log is open:
   * another process may have opened the file under its old name and must not use it as a log.
   */
  DiskFile replaced() {
    return replaced;
  }

  private Segment last() {
    return segments.get(segments.size() - 1);
  }

  private void copyTo(DiskFile from, Path copy) throws IOException {
    if (disk.exists(copy)) {
      disk.delete(copy);
    }
    try (DiskFile to = disk.open(copy, Disk.Access.CREATE)) {
      copy(from, to, 0, TornTailDetector.contentEnd(from, end));
      to.sync();
    }
  }

  private static void copy(DiskFile from, DiskFile to, long start, long limit) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(COPY_BYTES, limit - start));
    for (long at = start; at < limit; at += chunk.capacity()) {
      chunk.clear().limit((int) Math.min(chunk.capacity(), limit - at));
      from.read(chunk, at);
      to.write(chunk.flip(), at);
    }
  }

  LogReplay replay() {
    return replay;
  }

  byte[] metadata() {
    return scanner.metadata();
  }

  long end() {
    return end;
  }

  /** The running checksum at the end of the log. */
  int crcAtEnd() {
    return crcAtEnd;
  }

  /** Whether the log ends with a sync mark, so that all of it is already durable. */
  boolean endsInSyncMark() {
    return endsInSyncMark;
  }

  List<String> repairs() {
    return repairs;
  }
}

package dev.balsa.wal;

import dev.balsa.wal.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the records of a log one by one without changing it: it takes no lock and does not cut off
 * a torn tail. Reads any log in etcd's format. Not thread-safe.
 *
 * <p>It can read the log of a running server. It then returns at least the records that the log had
 * when it was opened, also from segments that the server deletes meanwhile. The log may end in a
 * torn record that the server is still writing.
 */
public final class WalReader implements Closeable {

  private final List<Segment> files;
  private final LogScanner scanner;

  /** Checks the rules that a start checks, and keeps no data; null if they are not checked. */
  private final LogReplay replay;

  /** The length below which the last segment counts as cut; 0 if any length is accepted. */
  private final long preallocatedBytes;

  private RecordType lastType;
  private boolean hasEntries;

  private WalReader(
      List<Segment> files, long recordedSequence, boolean strict, long preallocatedBytes) {
    this.files = files;
    this.preallocatedBytes = preallocatedBytes;
    this.scanner = LogScanner.ofLiveLog(files, recordedSequence);
    this.replay = strict ? new LogReplay(files.get(0).name().firstIndex(), entry -> false) : null;
  }

  /**
   * Opens all segments of a log for reading.
   *
   * @param directory the directory that holds the segments
   * @throws IOException if there is no log, or the disk fails
   * @throws WalDamagedException if a segment is missing in the middle
   */
  public static WalReader open(Disk disk, Path directory) throws IOException {
    return open(disk, directory, false, 0);
  }

  /**
   * As {@link #open}, but everything is damage that {@link Wal#openPreallocated} refuses, such as a
   * last segment that was cut short, or missing entries.
   */
  public static WalReader openPreallocated(Disk disk, Path directory, WalConfig config)
      throws IOException {
    return open(disk, directory, true, disk.replacesOpenFiles() ? config.segmentBytes() : 0);
  }

  private static WalReader open(Disk disk, Path directory, boolean strict, long preallocatedBytes)
      throws IOException {
    long recorded = NewestSegment.read(disk, directory);
    while (true) {
      List<SegmentName> names = LogDirectory.segments(disk, directory);
      try {
        return new WalReader(openAll(disk, directory, names), recorded, strict, preallocatedBytes);
      } catch (NoSuchFileException e) {
        if (LogDirectory.segments(disk, directory).contains(names.get(0))) {
          throw e; // a running server deletes the oldest segment first
        }
      }
    }
  }

  private static List<Segment> openAll(Disk disk, Path directory, List<SegmentName> names)
      throws IOException {
    List<Segment> files = new ArrayList<>();
    try {
      for (SegmentName name : names) {
        Path path = directory.resolve(name.fileName());
        files.add(new Segment(name, LogDirectory.open(disk, path, Disk.Access.READ)));
      }
    } catch (IOException | RuntimeException | Error e) {
      LogDirectory.closeAll(files);
      throw e;
    }
    return files;
  }

  /** The segments, in order. */
  public List<Path> segments() {
    return files.stream().map(each -> each.file().path()).toList();
  }

  /**
   * The next record.
   *
   * @return null at the end of the log; {@link #torn} then says whether it is torn
   * @throws WalDamagedException if the log is damaged here
   */
  public WalRecord next() throws IOException {
    if (!scanner.next()) {
      boolean endsInSyncMark = scanner.torn() == null && lastType == RecordType.CRC;
      scanner.requirePreallocated(
          preallocatedBytes, endsInSyncMark && files.size() == 1 && !hasEntries);
      if (replay != null) {
        replay.end(scanner);
      }
      return null;
    }
    if (replay != null) {
      replay.take(scanner);
    }
    lastType = scanner.type();
    hasEntries |= lastType == RecordType.ENTRY;
    return new WalRecord(
        scanner.type(),
        scanner.file().path(),
        scanner.record().offset(),
        scanner.record().crc(),
        scanner.data());
  }

  /**
   * The unfinished write at the end of the log, or null; valid after {@link #next} has returned
   * null.
   */
  public TornTail torn() {
    return scanner.torn();
  }

  @Override
  public void close() throws IOException {
    LogDirectory.closeAll(files);
  }
}

package dev.balsa.wal;

import dev.balsa.raft.Entry;
import dev.balsa.raft.HardState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/**
 * The contents of a stopped member's log, read without changing it. Holds the log's locks until it
 * is closed, so that neither Balsa nor etcd can start on the log meanwhile.
 *
 * <p>An unfinished write at the end is left out: nothing in it was ever acknowledged. etcd writes
 * the entries of a batch before the hard state, so entries of a later term than the last hard state
 * also belong to an unfinished write.
 */
public final class LogContents implements Closeable {

  private final List<Segment> segments;
  private final WalMetadata metadata;
  private final LogReplay replay;

  private LogContents(List<Segment> segments, WalMetadata metadata, LogReplay replay) {
    this.segments = segments;
    this.metadata = metadata;
    this.replay = replay;
  }

  /**
   * Reads a log.
   *
   * @param wanted selects the entries whose data is loaded, because all data of a log may not fit
   *     into memory
   * @throws WalDamagedException if durable data has changed or is missing
   * @throws WalLockedException if a server is using the log
   */
  public static LogContents read(Disk disk, Path directory, Predicate<Entry> wanted)
      throws IOException {
    long recorded = NewestSegment.read(disk, directory);
    List<Segment> segments = Segment.openAll(disk, directory);
    try {
      LogScanner scanner = new LogScanner(segments, recorded);
      LogReplay replay = new LogReplay(segments.get(0).name().firstIndex(), wanted);
      while (scanner.next()) {
        replay.take(scanner);
      }
      replay.dropUnfinished();
      replay.end(scanner);
      return new LogContents(segments, WalMetadata.decode(scanner.metadata()), replay);
    } catch (IOException | RuntimeException | Error e) {
      LogDirectory.closeAll(segments);
      throw e;
    }
  }

  /** The member and the cluster that the log belongs to. */
  public WalMetadata metadata() {
    return metadata;
  }

  /** The last hard state. */
  public HardState hardState() {
    return replay.hardState();
  }

  /** The newest snapshot record that the commit index has reached; empty if there is none. */
  public SnapshotMetadata snapshot() {
    return replay.snapshot();
  }

  /** All entries after that snapshot; entries that were not selected have no data. */
  public List<Entry> entries() {
    return List.copyOf(replay.entries());
  }

  @Override
  public void close() throws IOException {
    LogDirectory.closeAll(segments);
  }
}

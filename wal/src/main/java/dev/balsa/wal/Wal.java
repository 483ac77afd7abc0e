package dev.balsa.wal;

import dev.balsa.raft.Entry;
import dev.balsa.raft.HardState;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The write-ahead log of one member: after {@link #append} has synced a batch, it survives any
 * crash.
 *
 * <p>After a failed write or sync the content of the disk is unknown, so every later call throws
 * and nothing is retried. The process must end and read the log again.
 *
 * <p>Not thread-safe: only one thread at a time may call it, and that thread must not be
 * interrupted. See the package documentation for the format.
 */
public final class Wal implements Closeable {

  private final Disk disk;
  private final Path directory;
  private final WalConfig config;
  private final byte[] metadata;

  /** All segments on disk, oldest first, all locked; the last one is written to. */
  private final List<Segment> segments;

  /** The same for other threads. */
  private volatile LogSegments published;

  /** Kept open only for its lock; may be null. */
  private final DiskFile replaced;

  /** Older releases lock only the guard before they replace the key and rewrite the log. */
  private final LogLock guard;

  private final RecordWriter writer;
  private final SegmentAllocator allocator;

  /** The last hard state written; a new segment repeats it. */
  private HardState state;

  /** The newest snapshot record; its index never exceeds the commit index of {@link #state}. */
  private SnapshotMetadata newestMark;

  private long lastIndex;

  /** The name of the last segment, which may have been opened under another one. */
  private Path lastPath;

  /** False where a rename changes a file's inode number, so that only its name can be checked. */
  private boolean lastIsIdentified;

  /** Everything before this position of the current segment is durable. */
  private long syncedPosition;

  /**
   * The position after the last sync mark or segment header; anything written after it makes a new
   * sync mark due.
   */
  private long markedPosition;

  private Throwable failure;
  private boolean closed;

  private Wal(
      Disk disk,
      Path directory,
      WalConfig config,
      List<Segment> segments,
      LogLock guard,
      Recovery past)
      throws IOException {
    this.guard = guard;
    this.disk = disk;
    this.directory = directory;
    this.config = config;
    this.segments = segments;
    this.published = new LogSegments(disk, directory, segments);
    this.replaced = past.replaced();
    this.metadata = past.metadata();
    this.state = past.replay().hardState();
    this.newestMark = past.replay().snapshot();
    this.lastIndex = past.replay().lastIndex();
    RollingCrc crc = new RollingCrc();
    crc.seed(past.crcAtEnd());
    this.writer = new RecordWriter(crc);
    this.allocator = new SegmentAllocator(disk, directory, config);
    Segment last = last();
    lastPath = directory.resolve(last.name().fileName());
    lastIsIdentified = last.file().isNamed(lastPath);
    writer.startAt(last.file(), past.end());
    allocator.startIn(last.file(), last.name().sequence(), past.end());
    syncedPosition = past.end();
    markedPosition = past.endsInSyncMark() ? past.end() : 0;
  }

  /** Whether a directory contains a log, even one that has lost all its segments. */
  public static boolean exists(Disk disk, Path directory) throws IOException {
    return LogDirectory.exists(disk, directory)
        || NewestSegment.read(disk, directory) != NewestSegment.UNKNOWN;
  }

  /**
   * Creates an empty log. Its first segment appears atomically under its final name.
   *
   * @param directory is created if it does not exist; other files in it are not touched
   * @param metadata the member and cluster of the log, usually {@link WalMetadata#encode}
   * @throws FileAlreadyExistsException if there is a log
   */
  public static Wal create(Disk disk, Path directory, WalConfig config, byte[] metadata)
      throws IOException {
    return begin(disk, directory, config, metadata).wal();
  }

  /**
   * Creates a log that already contains a state, such as {@link RestoredState#firstStart}. A {@code
   * RaftCore} that starts from the same state continues this log, and {@link #open} returns the
   * state again. Atomic; otherwise as {@link #create(Disk, Path, WalConfig, byte[])}.
   *
   * @throws IllegalArgumentException if the state has entries; {@link #append} them afterwards
   */
  public static Wal create(
      Disk disk, Path directory, WalConfig config, byte[] metadata, RestoredState first)
      throws IOException {
    if (!first.entries().isEmpty()) {
      throw new IllegalArgumentException("a new log cannot have entries; append them afterwards");
    }
    return begin(disk, directory, config, metadata, first).wal();
  }

  /**
   * {@link #create Creates} a log and returns what {@link #open} would read from it.
   *
   * @throws FileAlreadyExistsException if there is a log
   */
  public static Recovered begin(Disk disk, Path directory, WalConfig config, byte[] metadata)
      throws IOException {
    return begin(disk, directory, config, metadata, RestoredState.NOTHING);
  }

  private static Recovered begin(
      Disk disk, Path directory, WalConfig config, byte[] metadata, RestoredState first)
      throws IOException {
    if (exists(disk, directory)) {
      throw new FileAlreadyExistsException(
          directory.toString(), null, "directory already contains a log");
    }
    LogDirectory.createFirst(disk, directory, metadata, first);
    return open(disk, directory, config);
  }

  /**
   * Opens a log, reads all of it, and cuts off an unfinished write at its end.
   *
   * @throws WalDamagedException if durable data has changed or is missing; nothing on disk has been
   *     changed then
   * @throws WalLockedException if the log is in use
   */
  public static Recovered open(Disk disk, Path directory, WalConfig config) throws IOException {
    return open(disk, directory, config, false, NewestSegment.read(disk, directory));
  }

  /**
   * As {@link #open}, for a log whose segments have never been shorter than now. A last segment
   * that was cut below that length is damage then, and does not pass as an unfinished write.
   */
  public static Recovered openPreallocated(Disk disk, Path directory, WalConfig config)
      throws IOException {
    return open(disk, directory, config, true, NewestSegment.read(disk, directory));
  }

  /** As {@link #open}, but goes on with what is left if the newest segments are lost. */
  public static Recovered openAcceptingLoss(Disk disk, Path directory, WalConfig config)
      throws IOException {
    return open(disk, directory, config, false, NewestSegment.UNKNOWN);
  }

  private static Recovered open(
      Disk disk, Path directory, WalConfig config, boolean sameLength, long recordedSequence)
      throws IOException {
    List<Segment> segments = Segment.openAll(disk, directory);
    Recovery past = new Recovery(disk, config, segments, recordedSequence);
    LogLock guard = null;
    try {
      guard = LogLock.ofGuard(disk, directory);
      past.run(sameLength);
      LogDirectory.deletePrepared(disk, directory);
      disk.syncDirectory(directory);
      NewestSegment.write(disk, directory, segments.get(segments.size() - 1).name());
      Wal wal = new Wal(disk, directory, config, segments, guard, past);
      return new Recovered(
          wal,
          wal.metadata,
          wal.state,
          wal.newestMark,
          List.copyOf(past.replay().entries()),
          List.copyOf(past.repairs()));
    } catch (IOException | RuntimeException | Error e) {
      closeAll(segments, null, past.replaced(), guard);
      throw e;
    }
  }

  /** Allocates nothing, so that a full heap leaves no lock behind. The files may be null. */
  private static void closeAll(
      List<Segment> segments, Closeable prepared, Closeable replaced, Closeable guard)
      throws IOException {
    try (guard;
        replaced;
        prepared) {
      LogDirectory.closeAll(segments);
    }
  }

  /**
   * Writes one batch: entries, then the hard state.
   *
   * <p>Entries must continue the log or replace its end, without a gap, and none may have a later
   * term than the hard state. With {@code sync}, everything written so far is durable on return,
   * with exactly one sync (a few more when a segment is full); without it, only the order is
   * guaranteed.
   *
   * @param next the new hard state, or null if it is unchanged
   * @param sync whether to wait for the disk; required for entries, and for a new term or vote
   * @throws IllegalArgumentException if the batch does not continue the log; nothing was written
   * @throws WalDamagedException if the segment in use was deleted or replaced
   * @throws IOException if the disk fails, now or in an earlier call
   */
  public void append(HardState next, List<Entry> entries, boolean sync) throws IOException {
    checkUsable();
    HardState after = next == null ? state : next;
    checkFit(after, entries);
    try {
      markIfDue();
      if (!entries.isEmpty() && after.mustSyncAfter(state)) {
        // So that no prefix of a batch has an entry with a later term than the hard state.
        writer.state(new HardState(after.term(), after.vote(), state.commit()));
      }
      for (int i = 0; i < entries.size(); i++) {
        writer.entry(entries.get(i));
      }
      if (next != null && !next.isEmpty()) {
        writer.state(next);
      }
      state = after;
      lastIndex = entries.isEmpty() ? lastIndex : entries.get(entries.size() - 1).index();
      endBatch(sync);
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }

  /** Bytes written since this log was opened: records and padding, without preallocated zeros. */
  public long writtenBytes() {
    return writer.writtenBytes();
  }

  /** The current segments, for reading old entries. Any thread. */
  public LogSegments segments() {
    return published;
  }

  /** The length at which a new segment starts. */
  public long segmentBytes() {
    return config.segmentBytes();
  }

  /**
   * Records that the state machine's storage durably contains everything up to an entry. If the log
   * ends before that entry or has a different entry there, it is replaced, as on a follower that
   * received a snapshot from its leader. A snapshot contains only committed entries, so the commit
   * index advances to it.
   *
   * @param mark newer than the last one
   */
  public void saveSnapshot(SnapshotMetadata mark) throws IOException {
    checkUsable();
    if (mark.index() <= newestMark.index() || mark.term() < newestMark.term()) {
      throw new IllegalArgumentException(mark + " is not newer than " + newestMark);
    }
    try {
      markIfDue();
      writer.snapshot(mark);
      if (mark.index() > state.commit()) {
        boolean newTerm = mark.term() > state.term();
        state =
            new HardState(
                Math.max(mark.term(), state.term()), newTerm ? 0 : state.vote(), mark.index());
        writer.state(state);
      }
      newestMark = mark;
      lastIndex = Math.max(lastIndex, mark.index());
      endBatch(true);
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Deletes the oldest segment if it contains only entries up to an index and there are more than
   * {@link WalConfig#maxSegments}. Never deletes entries after the newest snapshot record.
   *
   * @return the deleted file, to be closed by the caller; null if there is none. Only that frees
   *     its space, which may take milliseconds.
   */
  public Closeable release(long index) throws IOException {
    checkUsable();
    if (segments.size() == 1
        || config.maxSegments() == 0
        || segments.size() <= config.maxSegments()
        || segments.get(1).name().firstIndex() > Math.min(index, newestMark.index())) {
      return null;
    }
    try {
      published = new LogSegments(disk, directory, segments.subList(1, segments.size()));
      LogDirectory.deleteIfExists(disk, directory.resolve(segments.get(0).name().fileName()));
      return segments.remove(0); // last, so that after a failure it is closed with the log
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Preallocates disk space ahead of the writes in one bounded step. Call it between batches and
   * when idle.
   *
   * @return the work done; 0 if there is nothing to prepare
   */
  public int doWork() throws IOException {
    checkUsable();
    try {
      return allocator.doWork(writer.position());
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }

  /** While this holds, nothing is preallocated, and a segment may grow to twice its length. */
  public void saveSyncsWhile(BooleanSupplier diskIsSlow) {
    allocator.pauseWhile(diskIsSlow);
  }

  /** Makes everything durable and closes all files. The second call does nothing. */
  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      if (failure == null) {
        sync();
        endWithMark();
        allocator.close();
      }
    } finally {
      closeAll(segments, allocator.prepared(), replaced, guard);
    }
  }

  /**
   * A sync mark at the end says that the log was closed cleanly; if it cannot be made durable, it
   * must be removed.
   */
  private void endWithMark() throws IOException {
    long end = writer.position();
    markIfDue();
    writer.flush();
    try {
      sync();
    } catch (IOException e) {
      // Not by truncating: a full disk may refuse to restore the length, which looks like damage.
      last().file().write(ByteBuffer.allocate(Math.toIntExact(writer.position() - end)), end);
      throw e;
    }
  }

  private void checkUsable() throws IOException {
    if (failure != null) {
      throw new IOException("the log is unusable after an earlier failure: " + failure, failure);
    }
    if (closed) {
      throw new IOException("the log is closed: " + directory);
    }
  }

  private void checkFit(HardState after, List<Entry> entries) {
    if (after.term() < state.term() || after.commit() < state.commit()) {
      throw new IllegalArgumentException("hard state regressed: " + after + " after " + state);
    }
    if (entries.isEmpty()) {
      return;
    }
    long expected = entries.get(0).index();
    if (expected > lastIndex + 1 || expected <= newestMark.index()) {
      String hint = lastIndex == 0 ? "; pass the core's RestoredState to Wal.create" : "";
      throw new IllegalArgumentException(
          "entry " + expected + " does not fit a log that ends at " + lastIndex + hint);
    }
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.index() != expected++ || entry.term() < 1 || entry.term() > after.term()) {
        throw new IllegalArgumentException("entry " + entry + " does not fit; " + after);
      }
    }
  }

  /**
   * Writes a sync mark if one is due: at the start of a batch, when all earlier batches are
   * durable.
   */
  private void markIfDue() throws IOException {
    long position = writer.position();
    if (position == syncedPosition && position > markedPosition && !config.unsafeNoSync()) {
      writer.crcMark();
      markedPosition = writer.position();
    }
  }

  private void endBatch(boolean sync) throws IOException {
    writer.flush();
    if (allocator.isNextDue(writer.position())) {
      requireInPlace();
      cut();
    } else if (sync) {
      sync();
      requireInPlace();
    }
  }

  /** A sync of a deleted file succeeds, but no start would find what it has made durable. */
  private void requireInPlace() throws IOException {
    if (!last().file().isNamed(lastPath) && (lastIsIdentified || !disk.exists(lastPath))) {
      throw new WalDamagedException(
          lastPath, writer.position(), "the file was deleted or replaced while in use");
    }
  }

  private void sync() throws IOException {
    if (!config.unsafeNoSync() && syncedPosition < writer.position()) {
      last().file().sync();
      syncedPosition = writer.position();
    }
  }

  /** Ends the current segment and starts the next one, which is renamed last. */
  private void cut() throws IOException {
    last().file().resize(writer.position());
    sync(last().file());
    if (!allocator.isNextDue(writer.position())) { // that sync was the first slow one
      syncedPosition = writer.position();
      requireInPlace();
      return;
    }
    DiskFile file = allocator.next();
    writer.startAt(file, 0);
    writer.crcMark();
    writer.metadata(metadata);
    if (!state.isEmpty()) {
      writer.state(state);
    }
    writer.flush();
    sync(file);
    SegmentName name = last().name().next(lastIndex + 1);
    lastPath = directory.resolve(name.fileName());
    disk.rename(allocator.nextPath(), lastPath);
    disk.syncDirectory(directory);
    segments.add(new Segment(name, file));
    allocator.advance();
    lastIsIdentified = file.isNamed(lastPath);
    published = new LogSegments(disk, directory, segments);
    syncedPosition = writer.position();
    markedPosition = writer.position();
    NewestSegment.write(disk, directory, name);
  }

  private void sync(DiskFile file) throws IOException {
    if (!config.unsafeNoSync()) {
      file.sync();
    }
  }

  private Segment last() {
    return segments.get(segments.size() - 1);
  }
}

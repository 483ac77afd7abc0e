package dev.balsa.server.storage.archive;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.WalTail;
import dev.balsa.wal.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Reads the member's own log for the archive. It reads from the log files, so that a lagging
 * archive does not affect the member or its memory. Used by one thread only.
 */
final class MemberLogReader implements Closeable {

  /**
   * Maximum size of entries read ahead; may be exceeded by one entry. Making a chunk of them takes
   * about five times as much heap.
   */
  private final long maxBytes;

  private final Disk disk;
  private final Path directory;

  /** Null before the first read and after an error. */
  private WalTail tail;

  /** Entries that were read but not taken yet, without a gap. */
  private final ArrayDeque<Entry> ahead = new ArrayDeque<>();

  private long aheadBytes;

  /** The index of the last entry that was taken. */
  private long taken;

  /** The index up to which entries in {@link #ahead} are final. */
  private long decided;

  /**
   * The index of the last entry that is known to be missing. The files may still have entries from
   * before the snapshot that replaced it.
   */
  private long gapEnd;

  /** The index of the last snapshot that was found to agree with the entries before it. */
  private long checkedSnapshot;

  MemberLogReader(Disk disk, Path directory, long maxBytes) {
    this.maxBytes = maxBytes;
    this.disk = disk;
    this.directory = directory;
  }

  /**
   * Continues after an index.
   *
   * @return false if the log starts later, or is known to have a gap later
   */
  boolean startAfter(long index) throws IOException {
    if (hasGapAfter(index)) {
      return false;
    }
    while (!ahead.isEmpty() && ahead.peek().index() <= index) {
      aheadBytes -= ahead.poll().sizeBytes();
    }
    if (tail == null || index < taken) {
      close();
      tail = WalTail.after(disk, directory, index);
    }
    taken = index;
    return tail != null;
  }

  /**
   * As {@link #startAfter}, but looks for a gap first. The log of a member that has joined with a
   * snapshot, as all do after a restore, begins with one.
   */
  boolean continuesAfter(long index, long applied) throws IOException {
    if (!startAfter(index)) {
      return false;
    }
    try {
      readAhead(applied);
      return true;
    } catch (NoSuchFileException | GapException e) {
      close();
      return false;
    }
  }

  /** Whether an earlier read has found that entries after this index are missing. */
  boolean hasGapAfter(long index) {
    return index < gapEnd;
  }

  /**
   * Takes the next entries, as many as fit into a chunk.
   *
   * @param applied the applied index of the member; entries up to it are committed and in the files
   * @return empty if there are none up to that index
   * @throws GapException if the log no longer contains them
   */
  List<Entry> take(long applied) throws IOException {
    try {
      readAhead(applied);
    } catch (NoSuchFileException e) {
      close();
      throw new GapException(taken);
    }
    List<Entry> entries = new ArrayList<>();
    while (!ahead.isEmpty() && ahead.peek().index() <= Math.min(applied, decided)) {
      Entry next = ahead.poll();
      aheadBytes -= next.sizeBytes();
      entries.add(next);
      taken = next.index();
    }
    return entries;
  }

  /** Whether all entries up to the applied index fit into a chunk and pass a test. Takes none. */
  boolean allMatch(long applied, Predicate<Entry> test) throws IOException {
    try {
      readAhead(applied);
    } catch (NoSuchFileException | GapException e) {
      close();
      return false; // the attempt to take them reports the gap
    }
    return decided >= applied
        && ahead.stream().takeWhile(each -> each.index() <= applied && test.test(each)).count()
            == applied - taken;
  }

  private void readAhead(long applied) throws IOException {
    while (aheadBytes < maxBytes || decided <= taken) {
      Entry next = tail.next();
      checkSnapshot();
      if (next == null) {
        decided = applied;
        return;
      }
      add(next);
      decided = Math.max(decided, tail.committedIndex());
    }
  }

  /**
   * A leader's snapshot replaces uncommitted entries, which stay in the files. If they reach its
   * index, only their term shows that they are not the entries that were applied.
   */
  private void checkSnapshot() throws IOException {
    SnapshotMetadata snapshot = tail.snapshot();
    long index = snapshot.index();
    if (index <= Math.max(taken, checkedSnapshot) || index > tail.committedIndex()) {
      return;
    }
    if (ahead.stream().noneMatch(each -> each.index() == index && each.term() == snapshot.term())) {
      gapEnd = index;
      close();
      throw new GapException(taken);
    }
    checkedSnapshot = index;
  }

  private void add(Entry next) throws IOException {
    if (next.index() <= taken) {
      return; // already read, or rewritten after a leader change
    }
    while (!ahead.isEmpty() && ahead.peekLast().index() >= next.index()) {
      aheadBytes -= ahead.pollLast().sizeBytes();
    }
    long last = ahead.isEmpty() ? taken : ahead.peekLast().index();
    if (next.index() != last + 1) {
      gapEnd = next.index() - 1;
      close();
      throw new GapException(last);
    }
    ahead.add(next);
    aheadBytes += next.sizeBytes();
  }

  /** The metadata of the log; known after the first {@link #take}. */
  WalMetadata metadata() {
    return tail.metadata();
  }

  /** Whether the files no longer have the entry with this index, or never had it. */
  boolean beginsAfter(long index) throws IOException {
    try (WalTail search = WalTail.after(disk, directory, index - 1)) {
      Entry first = search == null ? null : search.next();
      return first == null || first.index() > index;
    } catch (NoSuchFileException _) {
      return true; // the log was truncated in the meantime
    }
  }

  /** Whether an entry is in this log, or was before another leader's entry replaced it. */
  boolean has(ChunkHeader.Link link) throws IOException {
    try (WalTail search = WalTail.after(disk, directory, link.index() - 1)) {
      if (search == null) {
        return false;
      }
      for (Entry next = search.next(); next != null; next = search.next()) {
        if (link.equals(linkOf(next))) {
          return true;
        } else if (next.index() > link.index() && search.committedIndex() >= link.index()) {
          return false;
        }
      }
    } catch (NoSuchFileException e) {
      return false; // the log was truncated in the meantime
    }
    return false;
  }

  /** A link that identifies an entry among all logs; null if the entry is not unique. */
  static ChunkHeader.Link linkOf(Entry entry) {
    if (entry.type() != EntryType.NORMAL || entry.sizeBytes() == 0) {
      return null;
    }
    CRC32C crc = new CRC32C();
    crc.update(entry.data());
    return new ChunkHeader.Link(entry.index(), entry.term(), (int) crc.getValue());
  }

  @Override
  public void close() throws IOException {
    ahead.clear();
    aheadBytes = 0;
    decided = 0;
    checkedSnapshot = 0;
    if (tail != null) {
      tail.close();
      tail = null;
    }
  }

  /**
   * Thrown if the log does not contain the next entries, because a snapshot from another member has
   * replaced them.
   */
  static final class GapException extends IOException {
    private static final long serialVersionUID = 1L;

    GapException(long index) {
      super("the member's log no longer contains the entry after " + index);
    }
  }
}

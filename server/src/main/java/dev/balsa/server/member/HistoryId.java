package dev.balsa.server.member;

import dev.balsa.raft.Entry;
import dev.balsa.raft.RestoredState;
import dev.balsa.server.state.apply.FirstEntries;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.LongPredicate;

/**
 * Identifies one founding of a cluster. The cluster ID cannot: members that start again with the
 * same flags and empty directories get the same IDs, and often the same terms and indexes.
 *
 * <p>The history ID is a hash of the first committed command, whose request ID is random in every
 * release and in etcd. So it needs no entry of its own and is no part of the replicated state. A
 * member whose log no longer begins at the founding learns it from the others ({@link
 * HistoryGuard}). It is kept as the name of an empty file beside the log, which is created
 * atomically and which older releases ignore. A second file has a copy, because a member without
 * its ID could win an election in another founding and overwrite that one's data.
 *
 * <p>Changed by the node agent only; {@link #value} may be read from any thread.
 */
public final class HistoryId {

  /** The value of a member that has not committed a command yet, of older releases and of etcd. */
  public static final long UNKNOWN = 0;

  /** The value of a member that has no ID and whose log no longer has the first command. */
  static final long MISSING = 1;

  /** IDs have 56 bits, the highest of them set: 8 bytes as a varint, 14 hexadecimal digits. */
  private static final long TOP_BIT = 1L << 55;

  private final Disk disk;
  private final Path directory;
  private volatile long value;

  private HistoryId(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** Reads or derives the ID of the log in a directory. */
  static HistoryId open(Disk disk, Path directory, RestoredState log) throws IOException {
    HistoryId id = new HistoryId(disk, directory);
    boolean fromFounding = log.snapshot().term() <= FirstEntries.TERM;
    Entry first = fromFounding ? firstCommand(log.entries()) : null;

    long stored = id.read(DirectoryEntry.HISTORY, each -> !fromFounding || derives(first, each));
    // An older release may have replaced the log and its ID, but not the copy.
    long copy =
        id.read(
            DirectoryEntry.HISTORY_COPY,
            each -> stored == UNKNOWN ? !fromFounding || derives(first, each) : each == stored);
    id.value = stored != UNKNOWN ? stored : fromFounding ? UNKNOWN : MISSING;
    if (stored != copy) {
      id.save(stored != UNKNOWN ? stored : copy);
    }
    if (id.value == UNKNOWN && first != null && first.index() <= log.hardState().commit()) {
      id.save(of(first));
    }
    return id;
  }

  private static boolean derives(Entry firstCommand, long id) {
    return firstCommand != null && of(firstCommand) == id;
  }

  /** The ID in a marker, or {@link #UNKNOWN}. Deletes those of an earlier log. */
  private long read(DirectoryEntry entry, LongPredicate isCurrent) throws IOException {
    MarkerFile marker = entry.marker(disk, directory);
    List<String> current =
        marker.values().stream().filter(each -> isCurrent.test(Long.parseLong(each, 16))).toList();
    marker.set(current);
    return current.isEmpty() ? UNKNOWN : Long.parseLong(current.get(current.size() - 1), 16);
  }

  /** The first entry with data after those that all foundings have in common; null if none. */
  static Entry firstCommand(List<Entry> entries) {
    for (Entry entry : entries) {
      if (entry.term() > FirstEntries.TERM && entry.sizeBytes() > 0) {
        return entry;
      }
    }
    return null;
  }

  /** The ID of the history with this first command. */
  static long of(Entry firstCommand) {
    byte[] bytes =
        ByteBuffer.allocate(Long.BYTES + firstCommand.data().length)
            .putLong(firstCommand.index())
            .put(firstCommand.data())
            .array();
    return ofBits(MemberIds.firstEight(bytes));
  }

  /** Makes an ID of random bits. */
  static long ofBits(long bits) {
    return TOP_BIT | (bits & (TOP_BIT - 1));
  }

  /** Whether a value is an ID. */
  static boolean isKnown(long value) {
    return value >= TOP_BIT && value < 2 * TOP_BIT;
  }

  /** Whether both values are IDs, and different ones. */
  public static boolean differ(long one, long other) {
    return one != other && isKnown(one) && isKnown(other);
  }

  /** A value as operators see it. */
  public static String format(long value) {
    return isKnown(value) ? String.format(Locale.ROOT, "%x", value) : "unknown";
  }

  /** The ID, {@link #UNKNOWN} or {@link #MISSING}. */
  long value() {
    return value;
  }

  /** Notes that the first command will never be seen here, because a snapshot replaces it. */
  void markMissing() {
    value = MISSING;
  }

  /** Sets the ID durably. It blocks for a sync, once in the life of a member. */
  void set(long id) {
    try {
      save(id);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot save the history ID: " + e.getMessage(), e);
    }
  }

  private void save(long id) throws IOException {
    DirectoryEntry.HISTORY.marker(disk, directory).set(List.of(format(id)));
    DirectoryEntry.HISTORY_COPY.marker(disk, directory).set(List.of(format(id)));
    value = id;
  }
}

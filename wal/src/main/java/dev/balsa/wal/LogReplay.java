package dev.balsa.wal;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Rebuilds the state of a log record by record: the last hard state, the newest valid snapshot
 * record and the entries after it.
 *
 * <p>Rules:
 *
 * <ul>
 *   <li>An entry replaces the one at its index and all after it (Raft paper, section 5.3: a leader
 *       overwrites uncommitted entries). Committed entries are never replaced.
 *   <li>Terms never decrease along the log, indexes have no gaps, and no entry has a later term
 *       than the hard state.
 *   <li>A snapshot record is valid once the hard state's commit index reaches it. If the log has
 *       the snapshot's last entry, the entries after it stay; otherwise the snapshot was installed
 *       from a leader and replaces the log (Raft paper, figure 13, steps 6 and 7).
 * </ul>
 *
 * <p>A violation throws IllegalArgumentException.
 */
final class LogReplay {

  private static final byte[] NOTHING = {};

  /** First index according to the oldest segment's name; 0 if no segment preceded it. */
  private final long oldestIndex;

  private final List<Entry> entries = new ArrayList<>();

  /** Entries after a snapshot record whose hard state has not been read yet. */
  private final List<Entry> held = new ArrayList<>();

  private HardState state = HardState.EMPTY;
  private SnapshotMetadata snapshot = SnapshotMetadata.EMPTY;
  private SnapshotMetadata pending;

  /** Selects the entries whose data is kept; the others are kept without data. */
  private final Predicate<Entry> wanted;

  LogReplay(long firstIndexOfOldestSegment) {
    this(firstIndexOfOldestSegment, entry -> true);
  }

  LogReplay(long firstIndexOfOldestSegment, Predicate<Entry> wanted) {
    this.oldestIndex = firstIndexOfOldestSegment;
    this.wanted = wanted;
  }

  /**
   * Applies the scanner's current record.
   *
   * @throws WalDamagedException if it breaks a rule
   */
  void take(LogScanner scanner) throws WalDamagedException {
    RecordReader record = scanner.record();
    byte[] bytes = record.array();
    int offset = record.dataOffset();
    int length = record.dataLength();
    try {
      switch (record.type()) {
        case ENTRY -> entry(asWanted(Payloads.entry(bytes, offset, length)));
        case STATE -> state(Payloads.state(bytes, offset, length));
        case SNAPSHOT -> snapshot(Payloads.snapshot(bytes, offset, length));
        case METADATA, CRC -> {} // The scanner has checked them.
      }
    } catch (IllegalArgumentException e) {
      throw scanner.damage(e.getMessage());
    }
  }

  /**
   * Checks the rules for the end of a log after a complete scan.
   *
   * @throws WalDamagedException if one is broken
   */
  void end(LogScanner scanner) throws WalDamagedException {
    try {
      finish();
    } catch (IllegalArgumentException e) {
      throw new WalDamagedException(scanner.file().path(), scanner.end(), e.getMessage());
    }
  }

  private Entry asWanted(Entry entry) {
    return wanted.test(entry)
        ? entry
        : new Entry(entry.term(), entry.index(), entry.type(), NOTHING);
  }

  void entry(Entry entry) {
    if (pending != null) {
      held.add(entry);
    } else {
      add(entry);
    }
  }

  void state(HardState next) {
    if (next.term() < state.term() || next.commit() < state.commit()) {
      throw new IllegalArgumentException("hard state regressed: " + next + " after " + state);
    }
    if (next.term() == state.term() && state.vote() != 0 && next.vote() != state.vote()) {
      throw new IllegalArgumentException("a second vote in one term: " + next + " after " + state);
    }
    state = next;
    if (pending != null) {
      if (pending.index() <= state.commit()) {
        install(pending);
        pending = null;
      }
      held.forEach(this::add);
      held.clear();
    }
  }

  void snapshot(SnapshotMetadata mark) {
    if (mark.isEmpty()) {
      return; // Every log starts with one.
    }
    dropPending();
    if (mark.index() <= state.commit()) {
      install(mark);
    } else {
      pending = mark;
    }
  }

  /** Drops a snapshot record that the commit index never reached; the entries after it stay. */
  void dropPending() {
    pending = null;
    held.forEach(this::add);
    held.clear();
  }

  /** Whether the last record was a snapshot record that the commit index has not reached yet. */
  boolean endsInPendingMark() {
    return pending != null && held.isEmpty();
  }

  /**
   * Drops entries at the end with a later term than the hard state: the beginning of a batch whose
   * hard state is missing.
   */
  void dropUnfinished() {
    dropPending();
    while (!entries.isEmpty() && entries.get(entries.size() - 1).term() > state.term()) {
      entries.remove(entries.size() - 1);
    }
  }

  /** Checks the rules for the end of a log. */
  void finish() {
    dropPending();
    long start = entries.isEmpty() ? oldestIndex : entries.get(0).index();
    if (start > snapshot.index() + 1) {
      throw new IllegalArgumentException(
          "the log starts at entry "
              + start
              + ", but no snapshot record covers the earlier entries");
    }
    if (state.commit() > lastIndex()) {
      throw new IllegalArgumentException(
          "entry " + state.commit() + " was committed, but the log ends at " + lastIndex());
    }
    if (!entries.isEmpty() && entries.get(entries.size() - 1).term() > state.term()) {
      throw new IllegalArgumentException(
          "the last entry "
              + entries.get(entries.size() - 1)
              + " has a higher term than the hard state "
              + state);
    }
  }

  private void install(SnapshotMetadata mark) {
    if (mark.index() == snapshot.index() && mark.term() != snapshot.term()) {
      throw new IllegalArgumentException("conflicting snapshot records at index " + mark.index());
    }
    long base = entries.isEmpty() ? oldestIndex : entries.get(0).index();
    if (mark.index() <= snapshot.index() || mark.index() < base - 1) {
      return; // Older than the retained log: a newer snapshot record must follow.
    }
    if (!entries.isEmpty()) {
      if (mark.index() > lastIndex()) {
        entries.clear();
      } else if (mark.index() >= base) {
        boolean ours = entries.get((int) (mark.index() - base)).term() == mark.term();
        entries.subList(0, ours ? (int) (mark.index() - base + 1) : entries.size()).clear();
      }
    }
    snapshot = mark;
  }

  private void add(Entry entry) {
    if (entry.index() <= snapshot.index()) {
      return;
    }
    if (entries.isEmpty()) {
      addFirst(entry);
      return;
    }
    long base = entries.get(0).index();
    if (entry.index() > lastIndex() + 1) {
      throw new IllegalArgumentException(
          "gap in the log: entry " + entry.index() + " follows entry " + lastIndex());
    }
    if (entry.index() <= lastIndex()) {
      replaceFrom(entry, base);
    }
    long termBefore = entries.isEmpty() ? snapshot.term() : entries.get(entries.size() - 1).term();
    if (entry.term() < termBefore) {
      throw new IllegalArgumentException(
          "term regressed: " + entry + " follows an entry of term " + termBefore);
    }
    entries.add(entry);
  }

  private void addFirst(Entry entry) {
    boolean anchored = oldestIndex == 0 || !snapshot.isEmpty();
    if ((anchored && entry.index() != snapshot.index() + 1) || entry.term() < snapshot.term()) {
      throw new IllegalArgumentException("gap in the log: entry " + entry + " follows " + snapshot);
    }
    entries.add(entry);
  }

  /**
   * Another leader may replace uncommitted entries, even with an entry of an older term: an entry
   * keeps the term of the leader that created it, and a newer leader may replicate older entries
   * (Raft paper, figure 8).
   */
  private void replaceFrom(Entry entry, long base) {
    if (entry.index() >= base) {
      Entry old = entries.get((int) (entry.index() - base));
      boolean sameTerm = entry.term() == old.term();
      boolean committed = entry.index() <= state.commit();
      // etcd's --force-new-cluster replaces the uncommitted end without starting a new term.
      boolean forced = !committed && entry.type() == EntryType.CONF_CHANGE;
      if (sameTerm ? !entry.equals(old) && !forced : committed) {
        throw new IllegalArgumentException("entry " + entry + " must not replace " + old);
      }
    }
    int keep = (int) Math.max(0, entry.index() - base);
    entries.subList(keep, entries.size()).clear();
  }

  HardState hardState() {
    return state;
  }

  SnapshotMetadata snapshot() {
    return snapshot;
  }

  List<Entry> entries() {
    return entries;
  }

  /** Index of the last entry, or of the snapshot if there are no entries after it. */
  long lastIndex() {
    return entries.isEmpty() ? snapshot.index() : entries.get(entries.size() - 1).index();
  }
}

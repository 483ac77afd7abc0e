package dev.balsa.raft;

import java.util.Arrays;
import java.util.List;

/**
 * The entries of the log that are in memory, and the indexes up to which they are applied,
 * committed and durable.
 *
 * <pre>
 *   floor          applied      committed       persisted      handed to disk      last
 *     |---------------|-------------|---------------|----------------|---------------|
 *      in memory from here on                        being written     to be written
 * </pre>
 *
 * <p>commit and persisted move on their own: a leader's commit may pass its own disk. What is
 * handed to the state machine stays below both.
 */
final class RaftLog {

  private static final int SMALLEST_ARRAY = 64;

  /** The entries after the floor, up to one that is applied. */
  private PackedEntries packed;

  /**
   * The entries after those, from slot {@code head}; slot {@code tail} is the next to be written.
   */
  private Entry[] array = new Entry[SMALLEST_ARRAY];

  private int head;
  private int tail;

  /** The data of all entries in memory. */
  private long memoryBytes;

  /** The entry before the first in memory, and its term. Invariant: {@code floor <= applied}. */
  private long floor;

  private long floorTerm;

  /** The terms up to the floor. */
  private TermHistory history;

  /** Known to be committed; only grows. Invariant: {@code commit <= lastIndex()}. */
  private long commit;

  final StableCommit stable = new StableCommit(this);

  /** Applied by the state machine; only grows. Invariant: {@code applied <= handedToApply}. */
  private long applied;

  /** Handed out to be applied. Invariant: {@code handedToApply <= min(commit, persisted)}. */
  private long handedToApply;

  /** On this member's disk. Invariant: {@code persisted <= handedToDisk <= lastIndex()}. */
  private long persisted;

  private long handedToDisk;

  /** What is durable once the batch in flight is; a truncation lowers it. */
  private long inFlightTo;

  /** The snapshot to install before anything else is written; null for none. */
  private SnapshotMetadata pendingSnapshot;

  /** A snapshot is being installed: nothing may be applied until it is. */
  private SnapshotMetadata installing;

  RaftLog(SnapshotMetadata start, List<Entry> entries, long committed, long appliedIndex) {
    floor = start.index();
    floorTerm = start.term();
    history = new TermHistory(start);
    packed = new PackedEntries(floor);
    commit = floor;
    for (Entry entry : entries) {
      requireFollows(entry);
      push(entry);
    }
    persisted = lastIndex();
    handedToDisk = persisted;
    if (committed > lastIndex() || appliedIndex > lastIndex()) {
      throw new IllegalArgumentException(
          "the log ends at index "
              + lastIndex()
              + ", but "
              + committed
              + " is committed and "
              + appliedIndex
              + " applied: entries have been lost");
    }
    if (appliedIndex < floor) {
      throw new IllegalArgumentException(
          "the log starts after index " + floor + ", but only " + appliedIndex + " is applied");
    }
    commit =
        Math.max(
            Math.max(floor, appliedIndex), Math.max(committed, StableCommit.provedBy(entries)));
    applied = appliedIndex;
    handedToApply = appliedIndex;
  }

  private void requireFollows(Entry entry) {
    if (entry.index() != lastIndex() + 1 || entry.term() < lastTerm()) {
      throw new IllegalArgumentException(
          "entry " + entry + " does not follow " + lastTerm() + "/" + lastIndex());
    }
  }

  long floor() {
    return floor;
  }

  TermHistory history() {
    return history;
  }

  long firstIndex() {
    return floor + 1;
  }

  long lastIndex() {
    return packed.lastIndex() + (tail - head);
  }

  long lastTerm() {
    return termAt(lastIndex());
  }

  long commit() {
    return commit;
  }

  long memoryBytes() {
    return memoryBytes;
  }

  long applied() {
    return applied;
  }

  long persisted() {
    return persisted;
  }

  /** The term of the entry at this index; -1 if it is not in memory. */
  long termAt(long index) {
    if (index == floor) {
      return floorTerm;
    }
    if (index < floor || index > lastIndex()) {
      return -1;
    }
    return isPacked(index) ? packed.termAt(index) : array[slot(index)].term();
  }

  Entry at(long index) {
    return isPacked(index) ? packed.at(index) : array[slot(index)];
  }

  private int sizeAt(long index) {
    return isPacked(index) ? packed.sizeAt(index) : array[slot(index)].sizeBytes();
  }

  private boolean isPacked(long index) {
    return index <= packed.lastIndex();
  }

  private int slot(long index) {
    return head + (int) (index - packed.lastIndex() - 1);
  }

  boolean matches(long index, long term) {
    return termAt(index) == term;
  }

  /** Raft paper, section 5.4.1: the later last term wins, then the longer log. */
  boolean isUpToDate(long candidateLastIndex, long candidateLastTerm) {
    return candidateLastTerm > lastTerm()
        || (candidateLastTerm == lastTerm() && candidateLastIndex >= lastIndex());
  }

  /** The largest index up to {@code index} whose term is at most {@code term}, or the floor. */
  long lastIndexWithTermAtMost(long index, long term) {
    long candidate = Math.min(index, lastIndex());
    while (candidate > floor && termAt(candidate) > term) {
      candidate--;
    }
    return candidate;
  }

  /** Adds a leader's own entry. */
  void append(Entry entry) {
    requireFollows(entry);
    push(entry);
  }

  /**
   * Appends the entries of a leader after a matching entry: skips entries that exist, truncates the
   * log at the first conflict, adds the rest (Raft paper, figure 2, AppendEntries 3 and 4).
   */
  void merge(List<Entry> entries) {
    int skipped = 0;
    while (skipped < entries.size()
        && matches(entries.get(skipped).index(), entries.get(skipped).term())) {
      skipped++;
    }
    if (skipped == entries.size()) {
      return;
    }
    long from = entries.get(skipped).index();
    if (from <= lastIndex()) {
      truncateFrom(from);
    }
    for (int i = skipped; i < entries.size(); i++) {
      append(entries.get(i));
    }
  }

  private void truncateFrom(long from) {
    if (from <= commit) {
      throw new IllegalStateException(
          "the leader tried to overwrite index " + from + ", but " + commit + " is committed");
    }
    memoryBytes -= bytesBetween(from - 1, lastIndex());
    int end = slot(from);
    Arrays.fill(array, end, tail, null);
    tail = end;
    persisted = Math.min(persisted, from - 1);
    handedToDisk = Math.min(handedToDisk, from - 1);
    inFlightTo = Math.min(inFlightTo, from - 1);
  }

  private void push(Entry entry) {
    if (tail == array.length) {
      int live = tail - head;
      array = copyOfLive(live, capacityFor(live));
      head = 0;
      tail = live;
    }
    array[tail++] = entry;
    memoryBytes += entry.sizeBytes();
  }

  private Entry[] copyOfLive(int count, int capacity) {
    Entry[] copy = new Entry[capacity];
    System.arraycopy(array, head, copy, 0, count);
    return copy;
  }

  private static int capacityFor(int live) {
    return Math.max(SMALLEST_ARRAY, live * 2);
  }

  /** Advances the commit index. Returns whether it has changed. */
  boolean commitTo(long index) {
    if (index <= commit) {
      return false;
    }
    if (index > lastIndex()) {
      throw new IllegalStateException(
          "commit index " + index + " is beyond the last log index " + lastIndex());
    }
    stable.committed(commit, index);
    commit = index;
    return true;
  }

  /** The entries in (from, to], up to so many bytes and entries; at least one if there is one. */
  List<Entry> slice(long from, long to, long maxBytes, int maxEntries) {
    if (from < floor || to > lastIndex()) {
      throw new IllegalStateException(
          "entries ("
              + from
              + ", "
              + to
              + "] asked, in memory ("
              + floor
              + ", "
              + lastIndex()
              + "]");
    }
    if (from >= to) {
      return List.of();
    }
    long end = Math.min(to, from + maxEntries);
    long last = from + 1;
    long bytes = sizeAt(last);
    while (last < end && bytes + sizeAt(last + 1) <= maxBytes) {
      bytes += sizeAt(++last);
    }
    if (last == from + 1) {
      return List.of(at(last)); // the usual case; saves an array
    }
    Entry[] entries = new Entry[(int) (last - from)];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = at(from + 1 + i);
    }
    return List.of(entries);
  }

  /** The bytes of the entries in (from, to]. */
  long bytesBetween(long from, long to) {
    long bytes = 0;
    for (long index = Math.max(from, floor) + 1; index <= to; index++) {
      bytes += sizeAt(index);
    }
    return bytes;
  }

  boolean hasUnwritten() {
    return handedToDisk < lastIndex() || pendingSnapshot != null;
  }

  SnapshotMetadata takeSnapshotToInstall() {
    SnapshotMetadata mark = pendingSnapshot;
    installing = mark;
    pendingSnapshot = null;
    return mark;
  }

  /** Hands out what has to be written; {@link #batchPersisted} must follow before the next. */
  List<Entry> takeUnwritten() {
    List<Entry> entries = slice(handedToDisk, lastIndex(), Long.MAX_VALUE, Integer.MAX_VALUE);
    handedToDisk = lastIndex();
    inFlightTo = handedToDisk;
    return entries;
  }

  long handedToDisk() {
    return handedToDisk;
  }

  /**
   * The batch of the last {@link #takeUnwritten} is durable, as far as it still counts. Gives the
   * snapshot that is installed with it; null if there was none.
   */
  SnapshotMetadata batchPersisted() {
    SnapshotMetadata installed = installing;
    if (installed != null) {
      applied = installed.index();
      handedToApply = applied;
      persisted = applied;
      installing = null;
    }
    persisted = Math.max(persisted, inFlightTo);
    inFlightTo = 0;
    return installed;
  }

  /** Waits for a snapshot: the state machine will jump, and may not move until it has. */
  boolean isWaitingForSnapshot() {
    return pendingSnapshot != null || installing != null;
  }

  boolean hasCommittedToHandOut() {
    return handedToApply < Math.min(stable.index(), persisted) && !isWaitingForSnapshot();
  }

  List<Entry> takeCommitted(long maxBytes) {
    if (!hasCommittedToHandOut()) {
      return List.of();
    }
    List<Entry> entries =
        slice(handedToApply, Math.min(stable.index(), persisted), maxBytes, Integer.MAX_VALUE);
    handedToApply += entries.size();
    return entries;
  }

  /** Records what the state machine has applied. Returns whether this is progress. */
  boolean appliedTo(long index) {
    if (index <= applied || isWaitingForSnapshot()) {
      return false;
    }
    if (index > handedToApply) {
      throw new IllegalStateException(
          "applied index "
              + index
              + " is beyond the last index returned for applying, "
              + handedToApply);
    }
    packTo(applied); // not the new ones: a member without peers is about to discard them
    applied = index;
    return true;
  }

  private void packTo(long index) {
    while (packed.lastIndex() < index) {
      packed.add(array[head]);
      array[head++] = null;
    }
  }

  /**
   * Discards the entries up to this index from memory. An index that is already compacted has no
   * effect.
   */
  void compactTo(long index) {
    if (index <= floor) {
      return;
    }
    if (index > applied) {
      throw new IllegalStateException(
          "cannot compact the log up to index " + index + ": the applied index is " + applied);
    }
    memoryBytes -= bytesBetween(floor, index);
    for (long each = termAt(index) == floorTerm ? index : floor; each < index; each++) {
      history.add(each + 1, termAt(each + 1));
    }
    floorTerm = termAt(index);
    if (!isPacked(index)) {
      int next = slot(index + 1);
      Arrays.fill(array, head, next, null);
      head = next;
    }
    packed.dropTo(index);
    floor = index;
  }

  /** Forgets the oldest entries up to an index, one by one, until the rest is small enough. */
  void compactWhileAbove(long maxBytes, long limit) {
    long index = floor;
    long bytes = memoryBytes;
    while (index < limit && bytes > maxBytes) {
      bytes -= sizeAt(++index);
    }
    compactTo(index);
  }

  /** Replaces the whole log by a snapshot (Raft paper, figure 13, InstallSnapshot 7). */
  void replaceWith(SnapshotMetadata mark) {
    if (mark.index() <= commit) {
      throw new IllegalStateException(
          "a snapshot at index " + mark.index() + " would undo the commit at " + commit);
    }
    array = new Entry[SMALLEST_ARRAY];
    head = 0;
    tail = 0;
    memoryBytes = 0;
    floor = mark.index();
    packed = new PackedEntries(floor);
    floorTerm = mark.term();
    history = new TermHistory(mark);
    commit = mark.index();
    stable.replaced();
    handedToDisk = mark.index();
    persisted = handedToApply;
    inFlightTo = 0;
    pendingSnapshot = mark;
  }

  /** The first entry in (from, to] that changes the configuration; 0 if there is none. */
  long firstConfChangeBetween(long from, long to) {
    for (long index = Math.max(from, floor) + 1; index <= to; index++) {
      if ((isPacked(index) ? packed.typeAt(index) : at(index).type()) != EntryType.NORMAL) {
        return index;
      }
    }
    return 0;
  }

  /** The entries in memory, for tests and error messages. */
  @Override
  public String toString() {
    return "("
        + floorTerm
        + "/"
        + floor
        + ") "
        + slice(floor, lastIndex(), Long.MAX_VALUE, Integer.MAX_VALUE);
  }
}

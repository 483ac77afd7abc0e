package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Space;

/** Tells how much a compaction at the current revision would free. */
public final class HistorySize {

  /** With this many times as much history as current values, the exact figure hardly matters. */
  private static final int MOSTLY_HISTORY = 16;

  private final View view;
  private long records;
  private long allBytes;
  private long currentBytes;

  private HistorySize(View view) {
    this.view = view;
  }

  /** An estimate of the heap that deleted keys and old versions take. Apply thread. */
  public static long heapBytes(Store store) {
    return store.leases().index().historyBytes();
  }

  /**
   * The part of the stored bytes that are no current values, from 0 to 1. Reads the whole store,
   * unless nearly all of it is history. Any thread.
   *
   * @throws MvccException if the backend fails or is closed
   */
  public static double storedPart(View view) {
    if (view.versionCount() == view.keyCount()) {
      return 0;
    }
    HistorySize size = new HistorySize(view);
    byte[] end = RevisionKey.of(view.revision() + 1, 0, false);
    if (view.versionCount() > MOSTLY_HISTORY * view.keyCount()) {
      view.index().ascend(KeyRange.from(new byte[0]), view.revision(), size::addCurrent);
      view.backend().scan(Space.KEY, null, end, size::addUntilMostlyHistory);
    } else {
      view.backend().scan(Space.KEY, null, end, size::add);
    }
    return (double) Math.max(0, size.allBytes - size.currentBytes) / Math.max(1, size.allBytes);
  }

  private boolean addCurrent(IndexEntry entry) {
    KeyHistory history = entry.history();
    int position = history.visible(view.revision());
    if (position >= 0) {
      byte[] revisionKey = RevisionKey.of(history.main(position), history.sub(position), false);
      byte[] value = view.backend().get(Space.KEY, revisionKey);
      currentBytes +=
          value == null ? 0 : revisionKey.length + value.length; // null: compacted since
    }
    return true;
  }

  /** The records that it leaves unread count as much as the average of the others. */
  private boolean addUntilMostlyHistory(byte[] revisionKey, byte[] value) {
    allBytes += (long) revisionKey.length + value.length;
    records++;
    if (allBytes <= MOSTLY_HISTORY * currentBytes) {
      return true;
    }
    allBytes = Math.max(allBytes, allBytes / records * view.versionCount());
    return false;
  }

  private boolean add(byte[] revisionKey, byte[] value) {
    long bytes = (long) revisionKey.length + value.length;
    allBytes += bytes;
    if (value.length > 0 && !RevisionKey.isTombstone(revisionKey)) {
      KeyHistory history = view.index().get(KeyValue.parse(value).key());
      int position = history == null ? -1 : history.visible(view.revision());
      if (position >= 0 && history.main(position) == RevisionKey.main(revisionKey)) {
        currentBytes += bytes;
      }
    }
    return true;
  }
}

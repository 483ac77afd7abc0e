package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Space;

/** Tells how much a compaction at the current revision would free. */
public final class HistorySize {

  private final View view;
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
   * The part of the stored bytes that are no current values, from 0 to 1. Reads the whole store.
   * Any thread.
   *
   * @throws MvccException if the backend fails or is closed
   */
  public static double storedPart(View view) {
    if (view.versionCount() == view.keyCount()) {
      return 0;
    }
    HistorySize size = new HistorySize(view);
    view.backend().scan(Space.KEY, null, RevisionKey.of(view.revision() + 1, 0, false), size::add);
    return (double) (size.allBytes - size.currentBytes) / Math.max(1, size.allBytes);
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

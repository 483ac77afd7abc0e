package dev.balsa.mvcc;

import dev.balsa.mvcc.MvccException.Kind;
import java.lang.invoke.VarHandle;
import java.util.List;

/** Reads keys in one state: an index, its revision, the compaction revision and the values. */
record RangeReader(IndexSnapshot index, long revision, long compactRevision, ValueSource values) {

  private static final byte[] NOTHING = {};

  /** A sort of fewer keys is cheap enough to try it. */
  private static final int FEW_KEYS = 1_000;

  private static final int SAMPLED_KEYS = 8;

  /** Checks a request and settles which revision it reads. */
  RangeRead plan(Op.Range op) {
    long at = op.revision() <= 0 ? revision : op.revision();
    checkReadable(at);
    return new RangeRead(op, at, RangeRead.ALL);
  }

  /** The whole result of a request. */
  OpResult.RangeResult range(Op.Range op) {
    RangeRead read = plan(op);
    if (op.range().isSingle() && !op.countOnly()) {
      return single(read);
    }
    return range(read, revision, Long.MAX_VALUE);
  }

  /**
   * The whole result of a read; null if that needs more than one page of this size, or if a long
   * sorted list probably does.
   *
   * @param headerRevision the revision in the result
   */
  OpResult.RangeResult range(RangeRead read, long headerRevision, long maxBytes) {
    if (!read.isInKeyOrder() && isLikelyLarger(read, maxBytes)) {
      return null; // spares a sort whose result would be dropped
    }
    RangeCursor cursor = new RangeCursor(read, maxBytes);
    List<KeyValue> kvs = cursor.versions(this, Long.MAX_VALUE, maxBytes);
    return cursor.isDone()
        ? new OpResult.RangeResult(kvs, cursor.more(), cursor.count(this), headerRevision)
        : null;
  }

  /** Takes the smallest of the first versions as the size of all. */
  private boolean isLikelyLarger(RangeRead read, long maxBytes) {
    if (hasMoreKeys(read, 1 + maxBytes / RangeCursor.VERSION_BYTES)) {
      return true;
    } else if (!hasMoreKeys(read, FEW_KEYS)) {
      return false;
    }
    RangeCursor first =
        new RangeCursor(new RangeRead(read.op().inKeyOrder(), read.at(), read.changes()), 0);
    long smallest =
        first.versions(this, SAMPLED_KEYS, maxBytes).stream()
            .mapToLong(kv -> kv.wire().length)
            .min()
            .orElse(0);
    return hasMoreKeys(read, 1 + maxBytes / (RangeCursor.VERSION_BYTES + smallest));
  }

  private boolean hasMoreKeys(RangeRead read, long keys) {
    return !read.op().countOnly()
        && !read.op().hasRevisionFilters()
        && read.limit() > keys
        && read.count(index) > keys;
  }

  void checkReadable(long at) {
    if (at > revision) {
      throw new MvccException(
          Kind.FUTURE_REVISION,
          "revision " + at + " is a future revision; the current revision is " + revision);
    }
    if (at < compactRevision) {
      throw new MvccException(
          Kind.COMPACTED,
          "revision "
              + at
              + " has been compacted; the oldest readable revision is "
              + compactRevision);
    }
  }

  private OpResult.RangeResult single(RangeRead read) {
    IndexEntry entry = index.find(read.op().range().key());
    int position = entry == null ? -1 : read.selected(entry.history());
    if (position < 0) {
      long count = entry != null && read.visible(entry.history()) >= 0 ? 1 : 0;
      return new OpResult.RangeResult(List.of(), false, count, revision);
    }
    KeyValue kv = version(entry, position, read.op().keysOnly());
    return new OpResult.RangeResult(List.of(kv), false, 1, revision);
  }

  KeyValue version(IndexEntry entry, int position, boolean keyOnly) {
    if (!keyOnly) {
      return values.value(entry, position);
    }
    KeyHistory history = entry.history();
    long lease = attachedLease(entry, position);
    boolean isKnown = lease != 0 || wasReplacedUnleased(entry, position) || isLast(entry, position);
    return KeyValue.of(
        entry.key(),
        history.createRevision(position),
        history.main(position),
        history.version(position),
        NOTHING,
        isKnown ? lease : values.value(entry, position).lease());
  }

  /** Whether the index can tell that an old version had no lease. */
  private static boolean wasReplacedUnleased(IndexEntry entry, int position) {
    KeyHistory history = entry.history();
    return position < history.last() && history.main(position + 1) > entry.leaf().leasedUntil();
  }

  /**
   * The lease of a version. Unlike the index, a version names even a lease that does not exist,
   * which data from etcd may do.
   */
  long lease(IndexEntry entry, int position) {
    long lease = attachedLease(entry, position);
    return lease != 0 ? lease : values.value(entry, position).lease();
  }

  /** The lease of a version according to the index; 0 if it has none, or the index cannot tell. */
  private long attachedLease(IndexEntry entry, int position) {
    LeaseKeys lease = entry.lease();
    return lease != null && isLast(entry, position) ? lease.leaseId : 0;
  }

  /**
   * Whether a version is still its key's last one. If so, a lease that was read from the index
   * before belongs to it, because the apply thread adds a version before it changes the lease.
   */
  private boolean isLast(IndexEntry entry, int position) {
    VarHandle.acquireFence();
    KeyHistory history =
        entry.leaf().newest <= revision
            ? entry.history()
            : entry.leaf().find(entry.key()).history();
    return position == history.last();
  }

  /** The current version of a key; null if it does not exist. */
  KeyValue current(byte[] key) {
    IndexEntry entry = index.find(key);
    int position = entry == null ? -1 : entry.history().visible(revision);
    return position < 0 ? null : values.value(entry, position);
  }
}

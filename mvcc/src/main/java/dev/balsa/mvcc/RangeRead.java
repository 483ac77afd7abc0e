package dev.balsa.mvcc;

/**
 * A range request with the state that it reads. The history keeps that state, so the request can be
 * answered later, even if it came between two writes of one transaction.
 *
 * @param at the revision to read
 * @param changes how many changes of that revision it sees; {@link #ALL} for all
 */
record RangeRead(Op.Range op, long at, int changes) {

  static final int ALL = Integer.MAX_VALUE;

  /** The oldest revision that must not be removed before the read is done. */
  long oldestRevision() {
    return changes == ALL ? at : at - 1;
  }

  /** The position of the version that the read sees; -1 if the key does not exist for it. */
  int visible(KeyHistory history) {
    int position = history.find(at);
    while (changes != ALL
        && position >= 0
        && history.main(position) == at
        && history.sub(position) >= changes) {
      position--;
    }
    return position < 0 || history.isTombstone(position) ? -1 : position;
  }

  /** The same, and -1 also for a version that a filter leaves out. */
  int selected(KeyHistory history) {
    int position = visible(history);
    return position >= 0 && op.passes(history.createRevision(position), history.main(position))
        ? position
        : -1;
  }

  /** Visits at least the keys of a part of the range that exist for the read. */
  void visit(
      IndexSnapshot index, KeyRange part, boolean descending, IndexSnapshot.Visitor visitor) {
    index.visit(
        part,
        descending,
        node -> node.liveAt(oldestRevision()) != 0 || (changes != ALL && node.newest >= at),
        visitor);
  }

  /** The number of keys in the range, before filters and limit. */
  long count(IndexSnapshot index) {
    long[] count = {index.count(op.range(), oldestRevision())};
    if (changes != ALL) {
      index.ascendChanged(
          op.range(),
          at,
          entry -> {
            count[0] += visible(entry.history()) >= 0 ? 1 : 0;
            count[0] -= entry.history().visible(at - 1) >= 0 ? 1 : 0;
            return true;
          });
    }
    return count[0];
  }

  /** Whether the result is in ascending or descending order of keys. */
  boolean isInKeyOrder() {
    return op.target() == SortTarget.KEY || op.range().isSingle();
  }

  /** The maximum number of keys in the result. */
  long limit() {
    return op.limit() > 0 ? op.limit() : Long.MAX_VALUE;
  }
}

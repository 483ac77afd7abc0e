package dev.balsa.mvcc;

import dev.balsa.mvcc.KeyIndex.Cut;
import dev.balsa.mvcc.MvccException.Kind;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.Space;
import java.util.ArrayList;
import java.util.List;

/**
 * Removes compacted versions step by step: first from the backend, with one atomic write per step,
 * then from the index. The oldest entries of a key go first, so the history is valid after a crash
 * at any point, and removal starts over.
 */
final class Compactor {

  private static final byte[] FIRST_KEY = {};

  /** The minimum work for progress: examining a key and removing one of its versions. */
  private static final int WORK_PER_CUT = 2;

  private final KeyIndex index;
  private final Backend backend;
  private final Batch batch = new Batch();

  private long scheduled;
  private volatile long finished;

  /** The compaction revision of the last removal, as stored in the backend. */
  private long removing;

  /** The compaction revision when the current pass began, which its end completes. */
  private long passRevision;

  private byte[] cursor = FIRST_KEY;
  private long removed;

  Compactor(KeyIndex index, Backend backend, long scheduled, long finished, long removing) {
    this.index = index;
    this.backend = backend;
    this.scheduled = scheduled;
    this.finished = finished;
    this.removing = removing;
  }

  long finished() {
    return finished;
  }

  /** The number of versions removed so far. */
  long removed() {
    return removed;
  }

  /**
   * Rejects a compaction revision that is not above the previous one, or is above the current
   * revision.
   */
  static void check(long revision, Writer state) {
    if (revision <= state.compactRevision()) {
      throw new MvccException(
          Kind.COMPACTED,
          "revision "
              + revision
              + " has been compacted; the compact revision is "
              + state.compactRevision());
    }
    if (revision > state.revision()) {
      throw new MvccException(
          Kind.FUTURE_REVISION,
          "revision "
              + revision
              + " is a future revision; the current revision is "
              + state.revision());
    }
  }

  /**
   * Sets the compaction revision. A new one needs another pass over all keys; keys without
   * removable entries are skipped at no cost. A pass under way continues first: if it started over,
   * frequent compactions of a busy store would never reach the last keys.
   */
  void schedule(long revision) {
    scheduled = Math.max(scheduled, revision);
  }

  boolean isDone() {
    return finished >= scheduled;
  }

  /**
   * Examines keys and removes entries, in total at most {@code maxWork}, but at least two; returns
   * how many. Changes the index without publishing it.
   */
  int step(int maxWork) {
    if (isDone()) {
      return 0;
    }
    if (cursor.length == 0) {
      passRevision = scheduled;
    }
    Selection selection = new Selection(Math.max(WORK_PER_CUT, maxWork));
    index.snapshot().ascendUnsettled(cursor, selection::offer);
    write(selection);
    index.remove(selection.cuts);
    for (Cut cut : selection.cuts) {
      removed += cut.count();
    }
    if (selection.next == null) {
      finished = passRevision;
      cursor = FIRST_KEY;
    } else {
      cursor = selection.next;
    }
    return Math.max(1, selection.work);
  }

  private void write(Selection selection) {
    batch.clear();
    for (Cut cut : selection.cuts) {
      KeyHistory history = cut.entry().history();
      for (int i = 0; i < cut.count(); i++) {
        batch.delete(
            Space.KEY, RevisionKey.of(history.main(i), history.sub(i), history.isTombstone(i)));
      }
    }
    if (!batch.isEmpty() && removing < scheduled) {
      Meta.putRemoving(batch, scheduled);
      removing = scheduled;
    }
    if (selection.next == null) {
      Meta.putFinished(batch, passRevision);
    }
    if (!batch.isEmpty()) {
      backend.write(batch);
    }
  }

  /** Selects the entries that one step removes. */
  private final class Selection {

    private final int maxWork;
    private final List<Cut> cuts = new ArrayList<>();
    private int work;

    /** The key at which the next step continues; null at the end of the pass. */
    private byte[] next;

    Selection(int maxWork) {
      this.maxWork = maxWork;
    }

    boolean offer(IndexEntry entry) {
      if (work > maxWork - WORK_PER_CUT) {
        next = entry.key();
        return false;
      }
      work++;
      int removable = entry.history().removableAt(scheduled);
      int count = Math.min(removable, maxWork - work);
      if (count > 0) {
        cuts.add(new Cut(entry, count));
        work += count;
      }
      if (count < removable) {
        next = entry.key();
        return false;
      }
      return true;
    }
  }
}

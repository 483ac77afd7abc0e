package dev.balsa.mvcc;

import static dev.balsa.mvcc.DeadRanges.VERSIONS_PER_WORK;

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
 *
 * <p>The backend stores versions by revision, where dead ones often lie in long runs. Deleting such
 * a run as a range costs a fraction of deleting its versions one by one.
 */
final class Compactor {

  /** The phases of a pass. It skips to the last one as soon as ranges turn out not to pay. */
  private enum Phase {
    /** Walks the changed keys, for the versions that survive. */
    SURVEY,
    /** Counts the dead versions between them, and removes those that are older than all ranges. */
    COUNT,
    /** Deletes the ranges from the backend. */
    DELETE,
    /** Deletes the other dead versions one by one, and removes all from the index. */
    CUT
  }

  private static final byte[] FIRST_KEY = {};

  /** The minimum work for progress: examining a key and removing one of its versions. */
  private static final int WORK_PER_CUT = 2;

  private final KeyIndex index;
  private final Backend backend;
  private final Batch batch = new Batch();

  /** The value of {@link #removing} when the store was opened. */
  private final long removingAtStart;

  private long scheduled;
  private volatile long finished;

  /** The compaction revision of the last removal, as stored in the backend. */
  private long removing;

  /** The compaction revision when the current pass began, which its end completes. */
  private long passRevision;

  /**
   * Ranges begin above this revision. Up to it, there may be any number of survivors, entries of a
   * saved index whose records are gone, and records of a {@link RevisionBump}, which must stay.
   */
  private long rangesAfter;

  private DeadRanges.Limits limits = DeadRanges.Limits.DEFAULT;

  /** Null between passes. */
  private Phase phase;

  /** Null if the pass has none. */
  private DeadRanges ranges;

  private byte[] cursor = FIRST_KEY;

  /** How many versions of the key at the cursor have been counted. */
  private int counted;

  private long removed;

  Compactor(KeyIndex index, Backend backend, long scheduled, long finished, long removing) {
    this.index = index;
    this.backend = backend;
    this.scheduled = scheduled;
    this.finished = finished;
    this.removing = removing;
    this.removingAtStart = removing;
    this.rangesAfter = Math.max(0, scheduled);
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

  /** Keeps all ranges above a revision whose record the index does not know. */
  void keepRecordAt(long revision) {
    rangesAfter = revision;
  }

  /** For tests, whose histories are short. */
  void limitRanges(DeadRanges.Limits other) {
    limits = other;
  }

  /**
   * Examines keys and removes entries, in total at most {@code maxWork}, but at least two; returns
   * how many. Entries in ranges count for less. Changes the index without publishing it.
   */
  int step(int maxWork) {
    if (isDone()) {
      return 0;
    }
    if (phase == null) {
      beginPass();
    }
    batch.clear();
    Step step = new Step(Math.max(WORK_PER_CUT, maxWork));
    boolean phaseEnds = step.run();
    boolean passEnds = phaseEnds && phase == Phase.CUT;
    write(passEnds);
    index.remove(step.cuts);
    for (Cut cut : step.cuts) {
      removed += cut.count();
    }
    cursor = step.next == null ? FIRST_KEY : step.next;
    if (phaseEnds) {
      endPhase();
    }
    return Math.max(1, step.work);
  }

  private void beginPass() {
    passRevision = scheduled;
    long oldVersions = index.entries() - index.snapshot().liveKeys();
    if (passRevision > rangesAfter && oldVersions >= limits.minRun()) {
      ranges = new DeadRanges(rangesAfter, passRevision, oldVersions, limits);
      phase = Phase.SURVEY;
    } else {
      phase = Phase.CUT;
    }
  }

  private void endPhase() {
    phase =
        switch (phase) {
          case SURVEY -> ranges.endSurvey() ? Phase.COUNT : cutWithoutRanges();
          case COUNT -> ranges.choose() ? Phase.DELETE : cutWithoutRanges();
          case DELETE -> Phase.CUT;
          case CUT -> {
            finished = passRevision;
            rangesAfter = Math.max(rangesAfter, passRevision);
            ranges = null;
            yield null;
          }
        };
  }

  private Phase cutWithoutRanges() {
    ranges = null;
    return Phase.CUT;
  }

  private void write(boolean passEnds) {
    if (!batch.isEmpty() && removing < scheduled) {
      Meta.putRemoving(batch, scheduled);
      removing = scheduled;
    }
    if (passEnds) {
      Meta.putFinished(batch, passRevision);
    }
    if (!batch.isEmpty()) {
      backend.write(batch);
    }
  }

  /** Fills the batch of one step, and selects the entries that the index loses after it. */
  private final class Step {

    private final int maxWork;
    private final List<Cut> cuts = new ArrayList<>();
    private int work;

    /** The key at which the next step continues; null at the end of a walk. */
    private byte[] next;

    Step(int maxWork) {
      this.maxWork = maxWork;
    }

    /** Returns whether the phase is complete. */
    boolean run() {
      IndexSnapshot keys = index.snapshot();
      switch (phase) {
        case SURVEY ->
            keys.ascendChanged(
                KeyRange.from(cursor),
                ranges.after + 1,
                entry -> examine(entry) && ranges.survey(entry.history()));
        case COUNT -> keys.ascendUnsettled(cursor, entry -> examine(entry) && count(entry));
        case DELETE -> work = ranges.delete(batch, maxWork);
        case CUT -> keys.ascendUnsettled(cursor, entry -> examine(entry) && cutAll(entry));
      }
      return phase == Phase.DELETE ? ranges.isDeleted() : next == null;
    }

    private boolean examine(IndexEntry entry) {
      if (work > maxWork - WORK_PER_CUT) {
        return stopAt(entry);
      }
      work++;
      return true;
    }

    private boolean stopAt(IndexEntry entry) {
      next = entry.key();
      return false;
    }

    private boolean count(IndexEntry entry) {
      KeyHistory history = entry.history();
      int dead = history.removableAt(passRevision);
      int first = Math.min(dead, ranges.firstEntry(history));
      if (!cut(entry, 0, first)) {
        return false;
      }
      int from = first + counted;
      int count = (int) Math.min(dead - from, (long) (maxWork - work) * VERSIONS_PER_WORK);
      ranges.count(history, from, from + count);
      work += count / VERSIONS_PER_WORK;
      boolean complete = from + count == dead;
      counted = complete ? 0 : counted + count;
      return complete || stopAt(entry);
    }

    private boolean cutAll(IndexEntry entry) {
      KeyHistory history = entry.history();
      if (ranges == null) {
        return cut(entry, 0, history.removableAt(scheduled));
      }
      // Not what a later compaction removes: that includes survivors between the ranges.
      int dead = history.removableAt(passRevision);
      return cut(entry, Math.min(dead, ranges.entriesBeforeEnd(history)), dead);
    }

    /**
     * Removes the oldest entries of a key; returns false if some are left for the next step.
     *
     * @param gone how many of them the backend has lost already
     */
    private boolean cut(IndexEntry entry, int gone, int dead) {
      KeyHistory history = entry.history();
      int count = gone;
      // After an interrupted removal, a saved index may list oldest entries whose records are gone.
      // An encrypted store counts deletions, and would overlook that many lost records.
      boolean mayBeGone = finished < removingAtStart;
      for (; count < dead && work < maxWork; count++, work++) {
        byte[] key =
            RevisionKey.of(history.main(count), history.sub(count), history.isTombstone(count));
        mayBeGone = mayBeGone && backend.get(Space.KEY, key) == null;
        if (!mayBeGone) {
          batch.delete(Space.KEY, key);
        }
      }
      if (count > 0) {
        cuts.add(new Cut(entry, count));
      }
      return count == dead || stopAt(entry);
    }
  }
}

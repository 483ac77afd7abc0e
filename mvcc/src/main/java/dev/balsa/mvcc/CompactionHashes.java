package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.BackendSnapshot;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The hashes of the last compactions since startup, which HashKV returns for compacted revisions.
 * As in etcd, there is none for a compaction that started before the previous one had removed all
 * its versions. Changed by the apply thread, read by any thread.
 */
final class CompactionHashes {

  private static final int KEPT = 10;

  /** A longer history is not hashed, because that would take seconds of CPU time. */
  static final long MAX_VERSIONS = 1_000_000;

  /** Nor is a larger store, which would be read completely at every compaction. */
  static final long MAX_STORE_BYTES = 32L << 20;

  /** The newest is last. */
  private final ConcurrentLinkedDeque<CompactionHash> hashes = new ConcurrentLinkedDeque<>();

  /** The compaction revision whose history is still complete; 0 if there is none. */
  private long markedRevision;

  private long markBefore;

  /**
   * Called for a new compaction.
   *
   * @param finished the compaction revision up to which all versions have been removed
   */
  void marked(long before, long finished, long revision) {
    if (finished == before) {
      markBefore = before;
      markedRevision = revision;
    }
  }

  /** Takes a snapshot of the history before the next step of the compaction removes versions. */
  void begin(View view, Supplier<BackendSnapshot> history, Predicate<Runnable> background) {
    long revision = markedRevision;
    markedRevision = 0;
    if (revision == 0
        || view.versionCount() > MAX_VERSIONS
        || view.backend().sizeBytes() > MAX_STORE_BYTES) {
      return;
    }
    CompactionHash next = new CompactionHash(markBefore, revision, view.index(), history.get());
    hashes.add(next);
    if (hashes.size() > KEPT) {
      hashes.removeFirst();
    }
    if (!background.test(() -> next.get(next.revision()))) {
      hashes.remove(next);
      next.release();
    }
  }

  /** The hash taken when this revision was compacted; null if there is none. */
  HashKv at(long revision, long currentRevision) {
    for (CompactionHash each : hashes) {
      if (each.revision() == revision) {
        return each.get(currentRevision);
      }
    }
    return null;
  }
}

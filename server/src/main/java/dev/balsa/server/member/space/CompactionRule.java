package dev.balsa.server.member.space;

import dev.balsa.server.config.AutoCompaction;
import java.util.ArrayDeque;
import java.util.function.LongUnaryOperator;

/** Says up to which revision one retention releases the history. Node agent only. */
interface CompactionRule {

  /**
   * Creates the configured rule, starting now.
   *
   * @param setting any but {@link AutoCompaction.Off}
   * @param revisionAgo returns the revision that was current the given number of nanoseconds ago,
   *     possibly before this start; 0 if unknown
   */
  static CompactionRule of(AutoCompaction setting, long nowNanos, LongUnaryOperator revisionAgo) {
    return switch (setting) {
      case AutoCompaction.Periodic(var age) -> new ByAge(age.toNanos(), nowNanos, revisionAgo);
      case AutoCompaction.Revisions(long count) -> new ByCount(count, nowNanos);
      case AutoCompaction.Off _ -> throw new IllegalArgumentException("compaction is off");
    };
  }

  /**
   * Called frequently with the time and the current revision.
   *
   * @return the revision before which the history may go from now on; 0 if that has not changed
   */
  long sample(long nowNanos, long currentRevision);

  /**
   * Keeps revisions younger than the retention period. The current revision is recorded ten times
   * in each interval, which is the retention period or at most an hour. A compaction uses the
   * revision recorded one retention period ago.
   *
   * <pre>
   *   retention 1 h:  recorded every 6 minutes; first compaction after 1 h, then every hour
   *   retention 24 h: recorded every 6 minutes; first compaction after 24 h, then every hour
   *   retention 5 m:  recorded every 30 seconds; first compaction after 5 minutes, then every 5 minutes
   * </pre>
   *
   * <p>The rule is that of etcd's {@code --auto-compaction-mode=periodic}, but etcd's starts from
   * the beginning after each restart. This one does not: until a recorded revision is old enough,
   * it uses the times that the store keeps for revisions, so that members that restart every day
   * also compact.
   */
  static final class ByAge implements CompactionRule {

    private static final long LONGEST_INTERVAL_NANOS = 3_600_000_000_000L;
    private static final int NOTES_PER_INTERVAL = 10;

    private final long retentionNanos;
    private final long intervalNanos;
    private final long noteEveryNanos;

    /** [INVARIANT] Oldest first; at most the revisions of one retention period, plus one. */
    private final ArrayDeque<Long> notes = new ArrayDeque<>();

    private final int maxNotes;
    private long nextNoteNanos;
    private final LongUnaryOperator revisionAgo;

    /** The time from which on the first recorded revision is one retention period old. */
    private final long notedNanos;

    private long dueNanos;

    /** 0 before the first compaction. */
    private long lastRevision;

    /**
     * @param revisionAgo returns the revision that was current the given number of nanoseconds ago;
     *     0 if unknown
     */
    ByAge(long retentionNanos, long nowNanos, LongUnaryOperator revisionAgo) {
      this.revisionAgo = revisionAgo;
      this.retentionNanos = retentionNanos;
      this.intervalNanos = Math.min(retentionNanos, LONGEST_INTERVAL_NANOS);
      this.noteEveryNanos = Math.max(1, intervalNanos / NOTES_PER_INTERVAL);
      this.maxNotes = Math.toIntExact(retentionNanos / noteEveryNanos + 1);
      this.nextNoteNanos = nowNanos;
      this.notedNanos = nowNanos + retentionNanos;
      this.dueNanos = nowNanos + noteEveryNanos;
    }

    @Override
    public long sample(long nowNanos, long currentRevision) {
      if (nowNanos - nextNoteNanos < 0) {
        return 0;
      }
      // After a long pause of the process, missed records are skipped.
      nextNoteNanos =
          nowNanos - nextNoteNanos > noteEveryNanos
              ? nowNanos + noteEveryNanos
              : nextNoteNanos + noteEveryNanos;
      notes.add(currentRevision);
      if (notes.size() > maxNotes) {
        notes.poll();
      }
      long old = nowNanos - notedNanos < 0 ? revisionAgo.applyAsLong(retentionNanos) : notes.peek();
      if (old <= 0 || nowNanos - dueNanos < 0 || old == lastRevision) {
        return 0;
      }
      dueNanos = nowNanos + intervalNanos;
      lastRevision = old;
      return old;
    }
  }

  /**
   * Keeps a fixed number of the newest revisions; checks every five minutes. The rule is that of
   * etcd's {@code --auto-compaction-mode=revision}.
   */
  static final class ByCount implements CompactionRule {

    private static final long INTERVAL_NANOS = 300_000_000_000L;

    private final long retention;
    private long nextLookNanos;

    /**
     * @param retention the number of revisions to keep
     */
    ByCount(long retention, long nowNanos) {
      this.retention = retention;
      this.nextLookNanos = nowNanos + INTERVAL_NANOS;
    }

    @Override
    public long sample(long nowNanos, long currentRevision) {
      if (nowNanos - nextLookNanos < 0) {
        return 0;
      }
      nextLookNanos = nowNanos + INTERVAL_NANOS;
      return Math.max(0, currentRevision - retention);
    }
  }
}

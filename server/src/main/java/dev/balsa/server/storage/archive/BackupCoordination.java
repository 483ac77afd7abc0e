package dev.balsa.server.storage.archive;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Coordinates the agents that take backups and archive the log, because an archived log is only
 * useful after a backup. Thread-safe.
 */
public final class BackupCoordination {

  private final List<ChunkHeader.Backup> fresh = new ArrayList<>();
  private long id;
  private boolean expected;
  private boolean backupWanted;
  private List<LogSegmentName> unneeded = List.of();
  private Instant lastWrite = Instant.EPOCH;
  private boolean delivers;
  private List<LogSegmentName> delivered = List.of();
  private Runnable whenWanted = () -> {};
  private final LongSupplier founding;

  /**
   * @param founding gives {@link #founding}, which a member may learn after its start
   */
  public BackupCoordination(LongSupplier founding) {
    this.founding = founding;
  }

  /** The ID of the founding that this member belongs to, or {@link BackupClaim#UNKNOWN}. */
  public long founding() {
    return founding.getAsLong();
  }

  /**
   * Sets the action that wakes the backup agent when a backup is wanted. It is also called at once.
   */
  public synchronized void onBackupWanted(Runnable action) {
    whenWanted = action;
    whenWanted.run();
  }

  /** Announces that the log will be archived. */
  synchronized void expect() {
    expected = true;
  }

  /** Whether a lineage will exist soon, so that backups should wait for it. */
  public synchronized boolean isExpected() {
    return expected && id == 0;
  }

  /** The lineage that is currently archived; 0 for none. */
  public synchronized long id() {
    return id;
  }

  /**
   * Switches to a new lineage, or to an existing one that is continued.
   *
   * @param needsBackup whether the lineage has no backup yet
   */
  synchronized void follows(long line, boolean needsBackup) {
    id = line;
    backupWanted = needsBackup;
    fresh.clear();
    whenWanted.run();
  }

  /** Requests the first backup of the lineage, because no other member has taken it. */
  synchronized void wantBackup() {
    backupWanted = id != 0; // without a lineage, no backup would ever satisfy the request
    whenWanted.run();
  }

  /** Whether a backup is wanted now, regardless of the schedule. */
  public synchronized boolean wantsBackup() {
    return backupWanted;
  }

  /**
   * Reports a finished backup.
   *
   * @param line the lineage that was archived when the state of the backup was pinned
   */
  public synchronized void taken(long line, ChunkHeader.Backup backup) {
    if (line != 0 && line == id) {
      fresh.add(backup);
      backupWanted = false;
    }
  }

  /** The backups that are not mentioned in the archive yet. */
  synchronized List<ChunkHeader.Backup> fresh() {
    return List.copyOf(fresh);
  }

  synchronized void known(List<ChunkHeader.Backup> backups) {
    fresh.removeAll(backups);
  }

  /**
   * Announces that segments are uploaded, and must not be merged before that.
   *
   * @param last the last uploaded segment of each lineage
   */
  synchronized void requireUpload(Collection<LogSegmentName> last) {
    delivers = true;
    delivered = List.copyOf(last);
  }

  /** Whether a segment may be merged: it has been uploaded, or uploads are off. */
  synchronized boolean mayMerge(LogSegmentName segment) {
    return !delivers || delivered.stream().anyMatch(last -> !segment.isBehind(last));
  }

  /** Sets the segments that can be removed, because they precede all backups. */
  public synchronized void unneeded(List<LogSegmentName> segments) {
    unneeded = List.copyOf(segments);
  }

  synchronized List<LogSegmentName> takeUnneeded() {
    List<LogSegmentName> taken = unneeded;
    unneeded = List.of();
    return taken;
  }

  /** Reports that this member has archived the log up to a wall-clock time. */
  synchronized void wrote(Instant at) {
    lastWrite = at;
  }

  synchronized Instant lastWrite() {
    return lastWrite;
  }
}

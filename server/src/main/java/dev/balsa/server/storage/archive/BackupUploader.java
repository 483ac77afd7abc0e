package dev.balsa.server.storage.archive;

import dev.balsa.server.platform.env.Agent;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.ArchiveMetrics;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Runs the operator's upload command for each finished file of this member, one after another,
 * backups first. There is no queue in memory: the next file is one that is in the directory but not
 * in the {@link UploadRecord}, so that a restart neither skips nor repeats any.
 */
public final class BackupUploader implements Agent {

  private static final Log LOG = Log.of(BackupUploader.class);
  private static final long LOOK_NANOS = 1_000_000_000L;
  private static final long RETRY_NANOS_MAX = 60_000_000_000L;

  /** Maximum number of files to upload during shutdown. */
  private static final int LAST_FILES = 4;

  private final Environment environment;
  private final ArchiveMetrics metrics;
  private final long memberId;
  private final FileUploader carrier;
  private final BackupCoordination line;
  private final ArchiveDirectory directory;
  private final UploadRecord note;

  private boolean known;
  private long nextNanos;
  private long retryNanos = LOOK_NANOS;

  /** Uploads a file. */
  @FunctionalInterface
  public interface FileUploader {
    /**
     * Uploads a file and returns when that is done.
     *
     * @throws IOException if the upload failed; the message contains the reason
     */
    void upload(Path file) throws IOException;
  }

  /**
   * @param target the directory of the files
   * @param record the file in which this member records what it has uploaded
   * @param line shared with the agent that archives the log
   */
  public BackupUploader(
      Environment environment,
      ArchiveMetrics metrics,
      long memberId,
      Path target,
      Path record,
      FileUploader carrier,
      BackupCoordination line) {
    this.environment = environment;
    this.metrics = metrics;
    this.memberId = memberId;
    this.carrier = carrier;
    this.line = line;
    Disk disk = ArchiveDirectory.disk(environment);
    this.directory = new ArchiveDirectory(disk, target);
    this.note =
        new UploadRecord(
            disk, record, target.resolve("balsa-" + Long.toHexString(memberId) + ".delivered"));
    this.nextNanos = environment.clock().nanoTime();
    line.requireUpload(List.of());
  }

  @Override
  public String name() {
    return "balsa-courier";
  }

  @Override
  public int doWork(long nowNanos) {
    if (nowNanos - nextNanos < 0) {
      return 0;
    }
    try {
      if (!known) {
        note.load(directory, Instant.ofEpochMilli(environment.clock().wallMillis()));
        line.requireUpload(note.ends());
        known = true;
      }
      boolean more = deliverNext();
      retryNanos = LOOK_NANOS;
      metrics.deliveryFailing.set(0);
      nextNanos = environment.clock().nanoTime() + (more ? 0 : LOOK_NANOS);
      return more ? 1 : 0;
    } catch (IOException | RuntimeException e) {
      metrics.undeliverable.inc();
      metrics.deliveryFailing.set(1);
      nextNanos = environment.clock().nanoTime() + retryNanos;
      LOG.error(
          "failed to upload backup file; will retry",
          "error",
          e.getMessage(),
          "next-attempt-in",
          retryNanos / LOOK_NANOS + "s");
      retryNanos = Math.min(2 * retryNanos, RETRY_NANOS_MAX);
      return 0;
    }
  }

  /** Uploads the next file; false if there is none. */
  private boolean deliverNext() throws IOException {
    List<BackupName> backups = new ArrayList<>(directory.backups());
    backups.sort(Comparator.comparingLong(BackupName::revision).thenComparing(BackupName::at));
    List<LogSegmentName> pieces = directory.segments();
    for (BackupName each : backups) {
      if (each.memberId() == memberId && !note.has(each)) {
        carrier.upload(directory.file(each));
        metrics.delivered.inc();
        note.add(each);
        note.save(backups, pieces);
        return true;
      }
    }
    LogSegmentName next = nextOf(pieces);
    if (next == null) {
      return false;
    }
    if (isOwn(next)) {
      carrier.upload(directory.file(next));
      metrics.delivered.inc();
    }
    note.add(next);
    note.save(backups, pieces);
    line.requireUpload(note.ends());
    return true;
  }

  /**
   * Whether this member wrote a segment. A damaged segment is skipped, so that it does not block
   * the following ones.
   */
  private boolean isOwn(LogSegmentName piece) throws IOException {
    try {
      return directory.headers(piece).get(0).origin().memberId() == memberId;
    } catch (Chunk.DamagedException e) {
      metrics.undeliverable.inc();
      LOG.error("skipping upload of damaged log segment", "reason", e.getMessage());
      return false;
    }
  }

  /** The next segment to upload; those of a lineage are uploaded in log order. */
  private LogSegmentName nextOf(List<LogSegmentName> pieces) {
    return pieces.stream()
        .filter(piece -> !note.has(piece))
        .findFirst()
        .flatMap(
            first ->
                pieces.stream()
                    .filter(piece -> piece.line() == first.line() && !note.has(piece))
                    .min(
                        Comparator.comparingLong(LogSegmentName::lastIndex)
                            .thenComparing(LogSegmentName::firstIndex)
                            .thenComparing(LogSegmentName::at)))
        .orElse(null);
  }

  @Override
  public long deadlineNanos() {
    return nextNanos;
  }

  @Override
  public void onFailure(Throwable cause) {
    LOG.error(
        "backup uploads stopped after an unexpected error; the member keeps running,"
            + " restart it to resume",
        cause);
  }

  @Override
  public void onClose() {
    try {
      for (int i = 0; i < LAST_FILES && deliverNext(); i++) {
        // also uploads the end of the log, which has just been written
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "failed to upload the last backup files at shutdown; will retry at next start",
          "error",
          e.getMessage());
    }
  }
}

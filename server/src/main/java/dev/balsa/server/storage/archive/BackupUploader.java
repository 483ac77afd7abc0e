package dev.balsa.server.storage.archive;

import dev.balsa.raft.node.Agent;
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
import java.util.Map;

/**
 * Runs the operator's upload command for each finished file of this member, one after another,
 * backups first. There is no queue in memory: the next file is one that is in the directory but not
 * in the {@link UploadRecord}, so that a restart neither skips nor repeats any.
 */
public final class BackupUploader implements Agent {

  private static final Log LOG = Log.of(BackupUploader.class);
  private static final long POLL_NANOS = 1_000_000_000L;
  private static final long MAX_RETRY_NANOS = 60_000_000_000L;

  /** Maximum number of files to upload during shutdown. */
  private static final int LAST_FILES = 4;

  private final Environment environment;
  private final ArchiveMetrics metrics;
  private final long memberId;
  private final FileUploader uploader;
  private final BackupCoordination coordination;
  private final ArchiveDirectory directory;
  private final UploadRecord uploads;

  private boolean known;
  private long nextNanos;
  private long retryNanos = POLL_NANOS;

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
   * @param coordination shared with the agent that archives the log
   */
  public BackupUploader(
      Environment environment,
      ArchiveMetrics metrics,
      long memberId,
      Path target,
      Path record,
      FileUploader uploader,
      BackupCoordination coordination) {
    this.environment = environment;
    this.metrics = metrics;
    this.memberId = memberId;
    this.uploader = uploader;
    this.coordination = coordination;
    Disk disk = ArchiveDirectory.disk(environment);
    this.directory = new ArchiveDirectory(disk, target);
    this.uploads =
        new UploadRecord(
            disk, record, target.resolve("balsa-" + Long.toHexString(memberId) + ".delivered"));
    this.nextNanos = environment.clock().nanoTime();
    coordination.requireUpload(List.of());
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
        uploads.load(directory, Instant.ofEpochMilli(environment.clock().wallMillis()));
        coordination.requireUpload(uploads.ends());
        known = true;
      }
      boolean more = deliverNext();
      retryNanos = POLL_NANOS;
      metrics.deliveryFailing.set(0);
      nextNanos = environment.clock().nanoTime() + (more ? 0 : POLL_NANOS);
      return more ? 1 : 0;
    } catch (IOException | RuntimeException e) {
      metrics.deliveryFailed.inc();
      metrics.deliveryFailing.set(1);
      nextNanos = environment.clock().nanoTime() + retryNanos;
      LOG.error(
          "failed to upload backup file; will retry",
          "error",
          e.getMessage(),
          "next-attempt-in",
          retryNanos / POLL_NANOS + "s");
      retryNanos = Math.min(2 * retryNanos, MAX_RETRY_NANOS);
      return 0;
    }
  }

  /** Uploads the next file; false if there is none. */
  private boolean deliverNext() throws IOException {
    List<String> files = directory.store().list();
    Map<BackupName, Long> foundings = BackupClaim.foundings(files);
    List<BackupName> backups = new ArrayList<>(ArchiveDirectory.backupsIn(files));
    backups.sort(Comparator.comparingLong(BackupName::revision).thenComparing(BackupName::at));
    List<LogSegmentName> segments = directory.segments();
    for (BackupName each : backups) {
      if (mayBeOwn(each.memberId(), foundings.getOrDefault(each, BackupClaim.UNKNOWN))
          && !uploads.has(each)) {
        uploader.upload(directory.file(each));
        metrics.delivered.inc();
        String claim = new BackupClaim(each, coordination.founding()).text();
        if (files.contains(claim)) {
          uploader.upload(directory.store().path(claim));
          metrics.delivered.inc();
        }
        uploads.add(each);
        uploads.save(backups, segments);
        return true;
      }
    }
    LogSegmentName next = nextOf(segments);
    if (next == null) {
      return false;
    }
    if (isOwn(next)) {
      uploader.upload(directory.file(next));
      metrics.delivered.inc();
    }
    uploads.add(next);
    uploads.save(backups, segments);
    coordination.requireUpload(uploads.ends());
    return true;
  }

  /**
   * Whether this member wrote a segment. A damaged segment is skipped, so that it does not block
   * the following ones.
   */
  private boolean isOwn(LogSegmentName segment) throws IOException {
    try {
      ChunkHeader.Origin origin = directory.headers(segment).get(0).origin();
      return mayBeOwn(origin.memberId(), origin.founding());
    } catch (Chunk.DamagedException e) {
      metrics.deliveryFailed.inc();
      LOG.error("skipping upload of damaged log segment", "reason", e.getMessage());
      return false;
    }
  }

  /** In doubt a file is uploaded, because a missing one costs more than one too many. */
  private boolean mayBeOwn(long writer, long founding) {
    long own = coordination.founding();
    return writer == memberId
        && (founding == own || founding == BackupClaim.UNKNOWN || own == BackupClaim.UNKNOWN);
  }

  /** The next segment to upload; those of a lineage are uploaded in log order. */
  private LogSegmentName nextOf(List<LogSegmentName> segments) {
    return segments.stream()
        .filter(segment -> !uploads.has(segment))
        .findFirst()
        .flatMap(
            first ->
                segments.stream()
                    .filter(segment -> segment.line() == first.line() && !uploads.has(segment))
                    .min(
                        Comparator.comparingLong(LogSegmentName::lastIndex)
                            .thenComparingLong(LogSegmentName::firstIndex)
                            .thenComparing(LogSegmentName::at)))
        .orElse(null);
  }

  @Override
  public long deadlineNanos() {
    return nextNanos;
  }

  @Override
  public void onFailure(Throwable cause) {
    metrics.deliveryFailing.set(1);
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

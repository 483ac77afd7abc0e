package dev.balsa.server.storage.backup;

import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.raft.node.Agent;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.BackupMetrics;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.BackupCoordination;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.ChunkHeader;
import dev.balsa.server.storage.archive.DirectoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Takes periodic backups of this member's own state, without delaying clients. Each has all writes
 * that were acknowledged before it began, so a member without a quorum takes none. A failed backup
 * is logged, counted, and retried.
 *
 * <p>After a start, the next backup is scheduled by the age of the newest one. Otherwise repeated
 * restarts would create many backups and displace the older ones.
 */
public final class BackupAgent implements Agent {

  private static final Log LOG = Log.of(BackupAgent.class);
  private static final long RETRY_NANOS = 60_000_000_000L;
  private static final long NANOS_PER_MILLI = 1_000_000L;

  /** How long the first backup waits for the log archive, which requests it. */
  private static final long ARCHIVE_NANOS = 10_000_000_000L;

  /** A scan takes many requests, but its retry has to come before the alert about failures. */
  private static final long RETENTION_RETRY_NANOS = 10 * RETRY_NANOS;

  private static final long CATCH_UP_POLL_NANOS = 10 * NANOS_PER_MILLI;

  private static final double MILLIS_PER_SECOND = 1_000;

  private final BackupConfig config;
  private final Environment environment;
  private final BackupMetrics metrics;

  private final Supplier<CompletableFuture<?>> catchUp;
  private final Supplier<BackendSnapshot> pin;
  private final LongSupplier revision;
  private final BackupCoordination coordination;
  private final BackupDirectory directory;

  private long dueNanos;
  private boolean scheduled;

  /** Null unless a backup has begun and waits for the writes before it. */
  private CompletableFuture<?> catchingUp;

  /** The backups that the log has named as unattributed. */
  private final Set<String> reported = new TreeSet<>();

  /** Null between two backups. */
  private BackupWriter writer;

  private BackupName name;
  private long founding;

  /**
   * The lineage that was archived when {@link #writer} started; below, index and term of the
   * backup.
   */
  private long backupLineage;

  private long backupIndex;

  private long backupTerm;

  /** The members that had been removed from the cluster when {@link #writer} started. */
  private Set<Long> removedMembers = Set.of();

  /** The earliest time of the next attempt after a failure. */
  private long notBeforeNanos;

  /** Whether the removal of old files after the last backup is repeated; below, when. */
  private boolean retriesRetention;

  private long retentionRetryNanos;

  /** Backups are never urgent, so they are always throttled. */
  private final BackgroundThrottle throttle = new BackgroundThrottle();

  /** When the running backup continues after a rest. */
  private long resumeNanos;

  /** Writes into the configured directory on the environment's disk. */
  public BackupAgent(
      BackupConfig config,
      Environment environment,
      BackupMetrics metrics,
      long memberId,
      Supplier<CompletableFuture<?>> catchUp,
      Supplier<BackendSnapshot> pin,
      LongSupplier revision,
      BackupCoordination coordination) {
    this(
        config,
        new BackupDirectory(
            new DirectoryStore(ArchiveDirectory.disk(environment), config.directory()),
            memberId,
            ""),
        environment,
        metrics,
        catchUp,
        pin,
        revision,
        coordination);
  }

  /**
   * @param catchUp completes when this member has applied all acknowledged writes, or fails
   * @param pin pins the current state; the caller closes it
   * @param revision the current revision of the key space
   * @param coordination shared with the agent that archives the log
   */
  public BackupAgent(
      BackupConfig config,
      BackupDirectory directory,
      Environment environment,
      BackupMetrics metrics,
      Supplier<CompletableFuture<?>> catchUp,
      Supplier<BackendSnapshot> pin,
      LongSupplier revision,
      BackupCoordination coordination) {
    this.coordination = coordination;
    this.config = config;
    this.environment = environment;
    this.metrics = metrics;

    this.catchUp = catchUp;
    this.pin = pin;
    this.revision = revision;
    this.directory = directory;
    overdueFrom(environment.clock().nanoTime());
  }

  @Override
  public String name() {
    return "balsa-backup";
  }

  @Override
  public int doWork(long nowNanos) {
    try {
      if (!scheduled) {
        notBeforeNanos = nowNanos;
        dueNanos = nowNanos + Math.max(untilFirst(), coordination.isExpected() ? ARCHIVE_NANOS : 0);
        scheduled = true;
        directory.label(config.mount(), coordination.founding());
      }
      if (nowNanos - deadlineNanos() < 0) {
        return 0;
      }
      work(nowNanos);
      long endNanos = environment.clock().nanoTime();
      resumeNanos =
          endNanos
              + (catchingUp != null ? CATCH_UP_POLL_NANOS : throttle.worked(endNanos - nowNanos));
    } catch (IOException | RuntimeException e) {
      failed(nowNanos, e);
    }
    return 1;
  }

  /**
   * The time until the first backup, from the age of the newest one by the wall clock. At most one
   * interval, in case the clock has jumped.
   */
  private long untilFirst() throws IOException {
    long now = environment.clock().wallMillis();
    Optional<Instant> newest = directory.newest(Instant.ofEpochMilli(now), coordination.founding());
    newest.ifPresent(
        at -> metrics.newestTimestampSeconds.set(at.toEpochMilli() / MILLIS_PER_SECOND));
    long left =
        newest
            .map(at -> at.toEpochMilli() + config.intervalNanos() / NANOS_PER_MILLI - now)
            .orElse(0L);
    overdueFrom(environment.clock().nanoTime() + left * NANOS_PER_MILLI);
    return Math.min(config.intervalNanos(), Math.max(0, left) * NANOS_PER_MILLI);
  }

  /** The gauge is computed at each scrape, so that it also grows while this thread is blocked. */
  private void overdueFrom(long nanos) {
    metrics.overdueSeconds.from(
        () ->
            Math.max(0, environment.clock().nanoTime() - nanos)
                / (NANOS_PER_MILLI * MILLIS_PER_SECOND));
  }

  private void work(long nowNanos) throws IOException {
    if (writer != null) {
      if (!writer.step()) {
        finished();
      }
    } else if (retriesRetention && nowNanos - nextBackupNanos() < 0) {
      LOG.info("retried the deletion of old backups", "removed", String.join(" ", removeOld()));
    } else {
      if (catchingUp == null) {
        retriesRetention = false;
        dueNanos = nowNanos + config.intervalNanos();
        catchingUp = catchUp.get();
      }
      if (catchingUp.isDone()) {
        requireCurrent();
        begin();
      }
    }
  }

  private void requireCurrent() throws IOException {
    try {
      catchingUp.join();
    } catch (CompletionException e) {
      throw new IOException(
          "no quorum confirms that this member's data are current: " + e.getCause().getMessage(),
          e);
    } finally {
      catchingUp = null;
    }
  }

  private void begin() throws IOException {
    config.mount().check();
    founding = coordination.founding();
    directory.label(config.mount(), founding);
    // The pinned state may be newer than the revision in the name, but never older.
    Instant at = Instant.ofEpochMilli(environment.clock().wallMillis());
    BackupName wanted =
        new BackupName(
            directory.memberId(),
            at.truncatedTo(ChronoUnit.SECONDS),
            revision.getAsLong(),
            !config.recipients().isEmpty());
    name = directory.claim(wanted, founding);
    backupLineage = coordination.id();
    BackendSnapshot snapshot = pin.get();
    backupIndex = number(snapshot, "consistent_index");
    backupTerm = number(snapshot, "term");
    removedMembers = removedMembers(snapshot);
    StateFile state = new StateFile(snapshot, config.version());
    try {
      writer = new BackupWriter(directory.store(), name.text(), state, config.recipients());
    } finally {
      if (writer == null) {
        state.close();
      }
    }
  }

  private static Set<Long> removedMembers(BackendSnapshot snapshot) {
    Set<Long> ids = new TreeSet<>();
    try (BackendSnapshot.Cursor cursor = snapshot.cursor(Space.MEMBERS_REMOVED)) {
      while (cursor.next()) {
        ids.add(Long.parseUnsignedLong(new String(cursor.key(), StandardCharsets.US_ASCII), 16));
      }
    }
    return ids;
  }

  private static long number(BackendSnapshot snapshot, String record) {
    byte[] value = snapshot.get(Space.META, record.getBytes(StandardCharsets.US_ASCII));
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  private void finished() throws IOException {
    long size = writer.sizeBytes();
    coordination.taken(
        backupLineage,
        new ChunkHeader.Backup(name.text(), backupIndex, backupTerm, writer.sealedSha256()));
    writer.close();
    writer = null;
    overdueFrom(dueNanos);
    metrics.taken.inc();
    metrics.failing(BackupMetrics.Activity.BACKUP, false);
    metrics.newestSizeBytes.set((double) size);
    metrics.newestTimestampSeconds.set(name.at().toEpochMilli() / MILLIS_PER_SECOND);
    List<String> removed = removeOld();
    LOG.info(
        "backup completed",
        "file",
        directory.locate(name),
        "size-bytes",
        size,
        "removed",
        String.join(" ", removed));
  }

  /** Removes old backups. A failure does not affect the new backup or the schedule. */
  private List<String> removeOld() {
    retriesRetention = true;
    try {
      BackupRetention.Result result =
          new BackupRetention(
                  directory.store(), directory.memberId(), config.retention(), removedMembers)
              .run(
                  new BackupRetention.Taken(name, founding, backupLineage, backupIndex),
                  Duration.ofNanos(config.intervalNanos()));
      coordination.unneeded(result.unneeded());
      reportOnce(result.unattributed());
      retriesRetention = result.failed();
      return result.removed();
    } catch (IOException e) {
      LOG.warn(
          "failed to scan for old backups to delete", e, "directory", directory.store().toString());
      return List.of();
    } finally {
      metrics.failing(BackupMetrics.Activity.RETENTION, retriesRetention);
      retentionRetryNanos = environment.clock().nanoTime() + RETENTION_RETRY_NANOS;
    }
  }

  private void reportOnce(List<BackupName> unattributed) {
    List<String> names = new ArrayList<>(unattributed.stream().map(BackupName::text).toList());
    names.removeAll(reported);
    if (reported.addAll(names)) {
      LOG.warn(
          "keeping old backups that are not known to be this cluster's, although their names have"
              + " the ID of one of its members; move them away when you no longer need them",
          "directory",
          directory.store().toString(),
          "files",
          String.join(" ", names));
    }
  }

  private void failed(long nowNanos, Exception cause) {
    long retry = Math.min(RETRY_NANOS, config.intervalNanos());
    dueNanos = nowNanos + retry;
    notBeforeNanos = dueNanos;
    scheduled = true;
    metrics.failed.inc();
    metrics.failing(BackupMetrics.Activity.BACKUP, true);
    LOG.error(
        "backup failed; will retry",
        cause,
        "directory",
        directory.store().toString(),
        "next-attempt-in",
        retry / NANOS_PER_MILLI + "ms");
    abandon();
  }

  private void abandon() {
    if (writer == null) {
      return;
    }
    try {
      writer.abandon();
    } catch (IOException e) {
      LOG.warn(
          "failed to delete incomplete backup; will retry at next backup",
          e,
          "directory",
          directory.store().toString());
    } finally {
      writer.close();
      writer = null;
    }
  }

  @Override
  public long deadlineNanos() {
    if (writer != null || catchingUp != null) {
      return resumeNanos;
    }
    return retriesRetention ? Math.min(retentionRetryNanos, nextBackupNanos()) : nextBackupNanos();
  }

  private long nextBackupNanos() {
    return scheduled && coordination.wantsBackup() ? Math.min(notBeforeNanos, dueNanos) : dueNanos;
  }

  @Override
  public void onFailure(Throwable cause) {
    metrics.failing(BackupMetrics.Activity.BACKUP, true);
    LOG.error(
        "backups stopped after an unexpected error; the member keeps running, restart it"
            + " to resume",
        cause);
  }

  @Override
  public void onClose() {
    abandon();
  }
}

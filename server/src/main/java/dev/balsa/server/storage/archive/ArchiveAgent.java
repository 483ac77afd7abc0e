package dev.balsa.server.storage.archive;

import dev.balsa.raft.Entry;
import dev.balsa.raft.node.Agent;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.ArchiveMetrics;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.WalMetadata;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Archives the log next to the backups, so that every point in time after a backup can be restored.
 *
 * <p>It reads applied entries from the member's own log files. So a slow archive disk neither
 * delays the member nor fills its memory. After an outage the archive catches up from the files; if
 * they are gone, it starts a new lineage with a new backup.
 *
 * <p>Members that share a directory write to the same lineage. Each checks periodically whether the
 * entries that it has applied are archived, and writes them if not: the last writer checks first,
 * then other followers, and the leader last. So a follower does the work as long as there is one,
 * and another member takes over without any notification when it stops.
 */
public final class ArchiveAgent implements Agent {

  private static final Log LOG = Log.of(ArchiveAgent.class);
  private static final long NANOS_PER_MILLI = 1_000_000L;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long MAX_POLL_NANOS = 250 * NANOS_PER_MILLI;

  /** How much longer each member waits than the one before it, before it starts a lineage. */
  private static final long STAGGER_NANOS = 2_000 * NANOS_PER_MILLI;

  /** How long to wait for another member to take the first backup of a lineage. */
  private static final long BASE_BACKUP_TIMEOUT_NANOS = 300_000 * NANOS_PER_MILLI;

  /** Interval of log messages about a failing archive. */
  private static final long WARN_INTERVAL_NANOS = 60_000 * NANOS_PER_MILLI;

  /**
   * When the last writer archives waiting entries, in eighths of the maximum lag; below, other
   * followers and the leader.
   */
  private static final int LAST_WRITER = 4;

  private static final int OTHER_FOLLOWER = 5;
  private static final int LEADER = 6;

  /**
   * Number of earlier entries to include in a new lineage, so that other members recognize it as
   * their own log.
   */
  private static final int OVERLAP_ENTRIES = 64;

  /** How much longer entries may wait if they only advance the clock of leases. */
  private static final long IDLE_NANOS = 600_000 * NANOS_PER_MILLI;

  /** The segments of a member whose clock is further behind are overlooked, and written twice. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

  private final ArchiveConfig config;
  private final Environment environment;
  private final ArchiveMetrics metrics;
  private final ArchiveSource member;
  private final BackupCoordination coordination;
  private final ArchiveDirectory directory;
  private final MemberLogReader log;
  private final Predecessors predecessors;
  private final RandomGenerator random;
  private final AppliedTimes marks = new AppliedTimes();
  private final ChunkPacker packer = new ChunkPacker();

  /** The index up to which the log is archived. */
  private long archived;

  /** Entries after {@link #archived} and up to this index would change nothing in a restore. */
  private long idleUntil;

  /** The time in the name of the newest known segment. */
  private Instant archivedAt = Instant.EPOCH;

  /** The link of the newest chunk in the lineage. */
  private ChunkHeader.Link link;

  /** See {@link ChunkHeader.Origin#continues}. */
  private Map<Long, Long> continues = Map.of();

  private boolean hasBaseBackup;
  private long noBaseBackupSinceNanos;
  private boolean wroteLast;

  private long nextPollNanos;
  private long nextAttemptNanos;

  /** Since when no lineage has been found; see {@link #STAGGER_NANOS}. */
  private long noLineageSinceNanos;

  private boolean noLineage;
  private boolean failing;
  private long nextWarningNanos;

  /** Archives into the configured directory on the environment's disk. */
  public ArchiveAgent(
      ArchiveConfig config,
      Environment environment,
      ArchiveMetrics metrics,
      ArchiveSource member,
      BackupCoordination coordination) {
    this(
        config,
        new DirectoryStore(ArchiveDirectory.disk(environment), config.directory()),
        environment,
        metrics,
        member,
        coordination);
  }

  /**
   * @param coordination shared with the agent that takes backups
   */
  public ArchiveAgent(
      ArchiveConfig config,
      BackupStore store,
      Environment environment,
      ArchiveMetrics metrics,
      ArchiveSource member,
      BackupCoordination coordination) {
    this.config = config;
    this.environment = environment;
    this.metrics = metrics;
    this.member = member;
    this.coordination = coordination;
    coordination.expect();
    this.directory = new ArchiveDirectory(store, Identities.NONE);
    this.log = new MemberLogReader(environment.disk(), config.log(), config.chunkBytes());
    this.predecessors =
        new Predecessors(
            directory,
            log,
            member,
            DirectoryEntry.ARCHIVED.marker(environment.disk(), config.log()));
    this.random = environment.random("archive");
    this.nextPollNanos = environment.clock().nanoTime();
    this.nextAttemptNanos = nextPollNanos;
  }

  @Override
  public String name() {
    return "balsa-archive";
  }

  @Override
  public int doWork(long nowNanos) {
    if (nowNanos - nextPollNanos < 0) {
      return 0;
    }
    nextPollNanos = nowNanos + Math.min(MAX_POLL_NANOS, config.lagNanos() / 20);
    long applied = member.index();
    marks.note(applied, nowNanos, environment.clock().wallMillis());
    publishProgress(nowNanos, applied);
    if (nowNanos - nextAttemptNanos < 0) {
      return 0;
    }
    try {
      if (coordination.id() == 0) {
        find(nowNanos, applied);
      } else if (isDue(nowNanos)) {
        archive(nowNanos, applied);
        if (!hasBaseBackup && nowNanos - noBaseBackupSinceNanos >= BASE_BACKUP_TIMEOUT_NANOS) {
          coordination.wantBackup();
        }
      }
      recovered();
    } catch (IOException | RuntimeException e) {
      failed(nowNanos, e);
    }
    publishProgress(nowNanos, applied);
    return 0;
  }

  private boolean isDue(long nowNanos) {
    int eighths = member.leadsOthers() ? LEADER : wroteLast ? LAST_WRITER : OTHER_FOLLOWER;
    long limitNanos = config.lagNanos() / 8 * eighths;
    return !coordination.fresh().isEmpty()
        || marks.waitedNanos(Math.max(archived, idleUntil), nowNanos) >= limitNanos
        || marks.waitedNanos(archived, nowNanos) >= limitNanos + IDLE_NANOS;
  }

  /** An idle member does not ask the store, and a busy one reads its log only to write it. */
  private void archive(long nowNanos, long applied) throws IOException {
    if (idleUntil > archived && canWait(nowNanos, applied)) {
      return;
    }
    if (readArchivedIndex() && isDue(nowNanos) && !canWait(nowNanos, applied)) {
      write(applied);
    }
  }

  private boolean canWait(long nowNanos, long applied) throws IOException {
    if (log.startAfter(archived) && log.allMatch(applied, ArchiveReplay::ignores)) {
      idleUntil = applied;
    }
    return !isDue(nowNanos);
  }

  /**
   * Looks for a lineage that continues with this member's log; starts a new one if there is none.
   */
  private void find(long nowNanos, long applied) throws IOException {
    config.mount().check();
    LineageSearch search = new LineageSearch(directory, log);
    LineageSearch.Found found = search.find(applied);
    if (found != null) {
      findPredecessors(found.line());
      archived = found.lastIndex();
      remember(found.line(), archived);
      archivedAt = found.at();
      link = found.link();
      hasBaseBackup = found.based();
      wroteLast = false;
      // The member that started a lineage takes its first backup, unless it has stopped since.
      coordination.follows(found.line(), !hasBaseBackup && found.writer() == member.memberId());
      noBaseBackupSinceNanos = nowNanos;
      LOG.info(
          "resuming log archive", "directory", directory.store().toString(), "index", archived);
    } else if (isTurn(nowNanos, search.isAhead())) {
      begin(applied);
    }
  }

  private void findPredecessors(long line) throws IOException {
    continues = predecessors.find(coordination.founding(), continues);
    continues.remove(line);
  }

  /** The archive goes on when the member's own disk fails, because then it is needed most. */
  private void remember(long line, long index) {
    try {
      predecessors.remember(line, index);
    } catch (IOException e) {
      LOG.warn("failed to note the position of the log archive in the data directory", e);
    }
  }

  private boolean isTurn(long nowNanos, boolean othersAreAhead) {
    if (!noLineage) {
      noLineage = true;
      noLineageSinceNanos = nowNanos;
    }
    long delayNanos = member.place() * STAGGER_NANOS + (othersAreAhead ? config.lagNanos() / 2 : 0);
    return nowNanos - noLineageSinceNanos >= delayNanos;
  }

  /** Starts a new lineage. It needs a backup, because the log before it may not be archived. */
  private void begin(long applied) throws IOException {
    findPredecessors(0);
    archived = Math.max(0, applied - OVERLAP_ENTRIES);
    while (archived < applied && !log.continuesAfter(archived, applied)) {
      archived++;
    }
    long id = random.nextLong();
    link = null;
    hasBaseBackup = false;
    noBaseBackupSinceNanos = environment.clock().nanoTime();
    coordination.follows(id == 0 ? 1 : id, true);
    metrics.started.inc();
    LOG.info(
        "starting new log archive", "directory", directory.store().toString(), "index", archived);
    write(applied);
  }

  /** Archives all missing entries. */
  private void write(long applied) throws IOException {
    config.mount().check();
    if (predecessors.isOutdated()) {
      findPredecessors(coordination.id());
    }
    while (applied > archived || !coordination.fresh().isEmpty()) {
      List<Entry> entries;
      try {
        if (!log.startAfter(archived)) {
          throw new MemberLogReader.GapException(archived);
        }
        entries = log.take(applied);
      } catch (MemberLogReader.GapException e) {
        startOver(e.getMessage());
        return;
      }
      if (entries.isEmpty() && coordination.fresh().isEmpty()) {
        return;
      }
      write(entries);
    }
    coordination.wrote(Instant.ofEpochMilli(environment.clock().wallMillis()));
  }

  private List<LogSegmentName> recentSegments() throws IOException {
    long sinceMillis = Math.min(archivedAt.toEpochMilli(), environment.clock().wallMillis());
    return directory.segments(
        coordination.id(), Instant.ofEpochMilli(sinceMillis).minus(MAX_CLOCK_SKEW));
  }

  /**
   * Updates the archived index with what other members have written.
   *
   * @return false if this member has left the lineage, because it has become another log
   */
  private boolean readArchivedIndex() throws IOException {
    LogSegmentName newest = null;
    for (LogSegmentName each : recentSegments()) {
      hasBaseBackup |= !each.hasEntries();
      if (each.lastIndex() > (newest == null ? archived : newest.lastIndex())) {
        newest = each;
      }
    }
    if (newest != null) {
      ChunkHeader end = directory.headers(newest).getLast();
      if (isOfCopy(end)) {
        startOver("another server with this member's ID has continued it");
        return false;
      }
      archived = newest.lastIndex();
      archivedAt = newest.at();
      link = end.link();
      hasBaseBackup |= end.based();
      wroteLast = false;
      marks.forget(archived);
      remember(coordination.id(), archived);
    }
    return true;
  }

  /** Whether a chunk has this member's ID, but entries that this member has not applied. */
  private boolean isOfCopy(ChunkHeader end) throws IOException {
    ChunkHeader.Link last = end.link();
    return end.origin().memberId() == member.memberId()
        && (end.lastIndex() > member.index()
            || (last != null && last.index() > archived && !log.has(last)));
  }

  /**
   * Writes a segment with these entries, or without any, one that mentions the new backups. Never
   * both: another member may replace a segment with its own copy of the same entries, and a backup
   * that no segment mentions is restored without the log.
   */
  private void write(List<Entry> entries) throws IOException {
    List<ChunkHeader.Backup> backups = entries.isEmpty() ? coordination.fresh() : List.of();
    long last = archived + entries.size();
    for (Entry entry : entries) {
      ChunkHeader.Link next = MemberLogReader.linkOf(entry);
      link = next == null ? link : next;
    }
    WalMetadata owner = log.metadata();
    long nowMillis = environment.clock().wallMillis();
    List<ChunkHeader.Mark> times = marks.until(archived, last, nowMillis);
    ChunkHeader header =
        new ChunkHeader(
            new ChunkHeader.Origin(
                owner.clusterId(),
                coordination.founding(),
                member.memberId(),
                owner.etcdRelease(),
                member.minLeaseSeconds(),
                continues),
            archived + 1,
            last,
            times,
            link,
            hasBaseBackup || !backups.isEmpty(),
            backups,
            !config.recipients().isEmpty());
    Instant newest = Instant.ofEpochMilli(times.get(times.size() - 1).wallMillis());
    // A segment that mentions a backup is dated by the present time, because it is kept as long as
    // the backup.
    LogSegmentName name =
        backups.isEmpty()
            ? new LogSegmentName(coordination.id(), newest, archived + 1, last)
            : unusedName(Instant.ofEpochMilli(nowMillis), recentSegments());
    byte[] body = packer.pack(entries);
    if (header.sealed()) {
      body = config.recipients().seal(body);
    }
    if (hasBaseBackup) { // before the segment, so that a crash leaves none that is not noted
      remember(coordination.id(), last);
    }
    long size = directory.write(name, member.memberId(), List.of(new Chunk(header, body)));
    remember(coordination.id(), last); // only now does a new lineage name the one before it
    archived = last;
    archivedAt = name.at();
    hasBaseBackup = header.based();
    wroteLast = true;
    marks.forget(last);
    coordination.known(backups);
    metrics.segments.inc();
    metrics.bytes.inc((double) size);
    metrics.newestTimestampSeconds.set((double) newest.getEpochSecond());
  }

  /** The members of an idle cluster may mention their backups in the same second. */
  private LogSegmentName unusedName(Instant at, List<LogSegmentName> used) {
    LogSegmentName name = new LogSegmentName(coordination.id(), at, archived + 1, archived);
    return used.contains(name) ? unusedName(at.plusSeconds(1), used) : name;
  }

  private void startOver(String reason) throws IOException {
    LOG.warn(
        "log archive has a gap; starting a new archive with a fresh backup",
        "reason",
        reason,
        "directory",
        directory.store().toString());
    log.close();
    coordination.follows(0, false);
    noLineage = false;
    idleUntil = 0;
  }

  /** The lag is computed at each scrape, so that it also grows while this thread is blocked. */
  private void publishProgress(long nowNanos, long applied) {
    long complete = Math.min(Math.max(archived, idleUntil), applied);
    long sinceNanos = nowNanos - marks.waitedNanos(complete, nowNanos);
    metrics.lagFrom(
        () ->
            member.index() > complete
                ? (environment.clock().nanoTime() - sinceNanos) / NANOS_PER_SECOND
                : 0);
  }

  private void recovered() {
    if (failing) {
      failing = false;
      metrics.failing.set(0);
      LOG.info("log archiving recovered", "directory", directory.store().toString());
    }
  }

  private void failed(long nowNanos, Exception cause) {
    metrics.failed.inc();
    metrics.failing.set(1);
    nextAttemptNanos = nowNanos + config.lagNanos() / 2;
    if (!failing || nowNanos - nextWarningNanos >= 0) {
      failing = true;
      nextWarningNanos = nowNanos + WARN_INTERVAL_NANOS;
      LOG.error(
          "failed to archive the log; will retry",
          cause,
          "directory",
          directory.store().toString());
      DataDamagedException.in(cause).ifPresent(damage -> member.verifyFiles());
    }
  }

  @Override
  public long deadlineNanos() {
    return nextPollNanos;
  }

  @Override
  public void onFailure(Throwable cause) {
    metrics.failing.set(1);
    LOG.error(
        "log archiving stopped after an unexpected error; the member keeps running,"
            + " restart it to resume",
        cause);
  }

  /** Archives the remaining entries when the member shuts down. */
  @Override
  public void onClose() {
    try (log) {
      long applied = member.index();
      if (coordination.id() != 0
          && !failing
          && (applied > archived || !coordination.fresh().isEmpty())) {
        marks.note(applied, environment.clock().nanoTime(), environment.clock().wallMillis());
        if (readArchivedIndex()) {
          write(applied);
        }
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("failed to archive the last entries at shutdown; will retry at next start", e);
    }
  }
}

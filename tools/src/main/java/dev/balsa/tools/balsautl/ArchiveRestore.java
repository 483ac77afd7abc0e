package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.Store;
import dev.balsa.server.state.apply.AppliedEntry;
import dev.balsa.server.state.history.Moment;
import dev.balsa.server.storage.archive.Archive;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.ArchiveReplay;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.TimestampSearch;
import dev.balsa.server.storage.archive.UnreadableFileException;
import dev.balsa.server.storage.restore.BackupFile;
import dev.balsa.server.storage.restore.BackupReader;
import dev.balsa.server.storage.restore.RestoreConfig;
import dev.balsa.server.storage.restore.RestoredMemberWriter;
import dev.balsa.server.storage.restore.RevisionPolicy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;

/** Restores a data directory to a point in time, from a backup and the archived log after it. */
final class ArchiveRestore {

  /**
   * The target of a restore: entries beyond either limit are not applied.
   *
   * @param restorePath which backup and which log to use
   * @param byTime whether the index was found by the times of entries
   */
  private record Goal(
      Archive.RestorePath restorePath, long lastIndex, long lastRevision, boolean byTime) {
    Goal(Archive.RestorePath restorePath, long lastIndex, long lastRevision) {
      this(restorePath, lastIndex, lastRevision, false);
    }
  }

  private static final int MAX_ATTEMPTS = 3;

  private final BackupStore backups;
  private final BackupReader reader;
  private final ArchiveDirectory directory;
  private final String cluster;
  private final PrintWriter err;

  /** Starting with the newest backup's. */
  private List<Archive.RestorePath> restorePaths = List.of();

  /**
   * @param cluster whose backups; null if there is only one cluster
   * @param err receives warnings
   */
  ArchiveRestore(BackupReader reader, String cluster, PrintWriter err) {
    this.reader = reader;
    this.backups = reader.store();
    this.directory = reader.directory();
    this.err = err;
    this.cluster = cluster;
  }

  /**
   * Creates a member's data directory with the state at a point in time.
   *
   * @param before restores the state before the last such change up to the point in time; null for
   *     the point in time itself
   * @throws UtlException if the directory has no backup, or those of several clusters
   */
  RestoredMemberWriter.Result run(
      Moment moment, LastChange before, RestoreConfig config, RevisionPolicy revisions)
      throws IOException {
    Archive archive =
        Archive.outline(
            directory, moment instanceof Moment.Time time ? time.instant() : Instant.MAX);
    for (int attempt = 1; ; attempt++) {
      try {
        return restore(archive, moment, before, config, revisions);
      } catch (IOException e) {
        // A running member may have merged the file, or another one may have the same entries.
        boolean unreadable =
            e instanceof UnreadableFileException || e.getCause() instanceof UnreadableFileException;
        if (!(unreadable && attempt == 1)
            && !(e instanceof NoSuchFileException && attempt < MAX_ATTEMPTS)) {
          throw e;
        }
        archive = Archive.of(directory);
      }
    }
  }

  private RestoredMemberWriter.Result restore(
      Archive archive,
      Moment moment,
      LastChange before,
      RestoreConfig config,
      RevisionPolicy revisions)
      throws IOException {
    restorePaths =
        new ArrayList<>(ClusterChoice.in(archive, backups).choose(cluster).restorePaths());
    Collections.reverse(restorePaths);
    List<Archive.RestorePath> left = new ArrayList<>(candidates(moment));
    while (!left.isEmpty()) {
      Archive.RestorePath restorePath = left.remove(0);
      if (isOvertaken(restorePath, left, moment)) {
        err.println(restorePath.backup().text() + " is behind the archived log; skipping it");
        continue;
      }
      Goal goal = goal(moment, restorePath);
      try {
        return found(before == null ? goal : before(before, goal, config), config, revisions);
      } catch (TooNewException e) {
        // A backup may contain slightly more than its name says; then the previous one is used.
        err.println(restorePath.backup().text() + " is newer than the restore point; skipping it");
      }
    }
    Archive.RestorePath oldest = restorePaths.get(restorePaths.size() - 1);
    throw new UtlException(
        "%s reaches back to revision %d, written at %s"
            .formatted(backups, oldest.backup().revision(), oldest.backup().at()));
  }

  /**
   * The backups that are not newer than the point in time, nearest first, then the shortest log.
   */
  private List<Archive.RestorePath> candidates(Moment moment) {
    long end = endMillis(moment);
    return restorePaths.stream()
        .filter(restorePath -> restorePath.backup().at().toEpochMilli() <= end)
        .filter(
            restorePath ->
                !(moment instanceof Moment.Revision revision)
                    || restorePath.backup().revision() <= revision.number())
        .sorted(
            Comparator.comparingLong(
                    (Archive.RestorePath restorePath) -> Math.min(end, restorePath.lastMillis()))
                .reversed())
        .toList();
  }

  private static long endMillis(Moment moment) {
    return moment instanceof Moment.Time time ? time.instant().toEpochMilli() : Long.MAX_VALUE;
  }

  /** Log indexes decide, because a member that was cut off takes new backups of an old state. */
  private boolean isOvertaken(
      Archive.RestorePath path, List<Archive.RestorePath> others, Moment end) throws IOException {
    long reached = others.stream().mapToLong(each -> each.indexAt(endMillis(end))).max().orElse(0);
    return reader.endsBefore(path, reached);
  }

  private Goal goal(Moment moment, Archive.RestorePath restorePath) throws IOException {
    return switch (moment) {
      case Moment.Revision(long number) -> new Goal(restorePath, restorePath.lastIndex(), number);
      case Moment.Time(Instant instant) -> {
        if (instant.toEpochMilli() > restorePath.lastMillis()) {
          reportEnd(restorePath);
        }
        yield new Goal(
            restorePath,
            new TimestampSearch(directory, restorePath).lastBefore(instant),
            Long.MAX_VALUE,
            true);
      }
      case Moment.Now _ -> {
        reportEnd(restorePath);
        yield new Goal(restorePath, restorePath.lastIndex(), Long.MAX_VALUE);
      }
    };
  }

  /**
   * Prints the time of the newest change. Fails if there is more log than can be reached, because
   * the result would not be the newest state.
   */
  private void reportEnd(Archive.RestorePath restorePath) throws UtlException {
    if (!restorePath.obstacle().isEmpty()) {
      throw new UtlException(
          restorePath.obstacle()
              + "; a restore is possible until --at "
              + time(restorePath.lastMillis()));
    }
    err.println(
        "the latest change in " + backups + " was made at " + time(restorePath.lastMillis()));
    err.flush();
  }

  private static Instant time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * Only applying an entry shows whether it deleted a key. So the log is applied twice: once to
   * find the change, once to stop before it.
   */
  private Goal before(LastChange change, Goal goal, RestoreConfig config) throws IOException {
    change.reset();
    Goal from = goal;
    for (int i = restorePaths.indexOf(goal.restorePath()); ; i++) {
      Goal searched = from;
      try (BackupFile backup = reader.open(searched.restorePath())) {
        new RestoredMemberWriter(config, ProgressReporter.on(err), true)
            .dryRun(backup, store -> replay(searched, store, change::onApplied));
      }
      if (change.index() > 0) {
        err.println("the last '" + change + "' was at revision " + change.revision());
        err.flush();
        return new Goal(searched.restorePath(), change.index() - 1, Long.MAX_VALUE);
      }
      if (i + 1 == restorePaths.size()) {
        throw new UtlException(
            "found no '" + change + "' since " + restorePaths.get(i).backup().at());
      }
      Archive.RestorePath older = restorePaths.get(i + 1);
      if (!older.obstacle().isEmpty() && older.lastIndex() < from.restorePath().firstIndex()) {
        err.println("the search skips a part of the log: " + older.obstacle());
      }
      boolean continues = older.line() != 0 && older.line() == from.restorePath().line();
      long end = continues ? from.restorePath().firstIndex() : older.lastIndex();
      from = new Goal(older, Math.min(older.lastIndex(), end), Long.MAX_VALUE);
    }
  }

  private RestoredMemberWriter.Result found(
      Goal goal, RestoreConfig config, RevisionPolicy revisions) throws IOException {
    try (BackupFile backup = reader.open(goal.restorePath())) {
      return new RestoredMemberWriter(config, ProgressReporter.on(err), true)
          .run(backup, revisions, store -> replay(goal, store, (index, applied) -> {}));
    }
  }

  private void replay(Goal goal, Store store, BiConsumer<Long, AppliedEntry> listener)
      throws IOException {
    Archive.RestorePath restorePath = goal.restorePath();
    if (store.revision() > goal.lastRevision()) {
      throw new TooNewException();
    }
    if (!restorePath.segments().isEmpty()) {
      ArchiveReplay replay =
          new ArchiveReplay(
              store,
              restorePath.origin(directory),
              restorePath.firstIndex(),
              goal.lastRevision(),
              listener);
      try (ProgressReporter progress =
          new ProgressReporter(
              err, "applying", "entries", goal.lastIndex() - restorePath.firstIndex())) {
        reader.replay(restorePath, replay, goal.lastIndex(), progress);
      }
      if (goal.byTime() && replay.isMoveUnfinished()) {
        throw new UtlException(
            "--at: the log has no times there, because the move from etcd was unfinished: use"
                + " --revision or --before; times are recorded after balsactl finish-move");
      }
    }
    if (goal.lastRevision() != Long.MAX_VALUE && store.revision() < goal.lastRevision()) {
      throw new UtlException(
          "%s the newest revision in %s is %d, written at %s"
              .formatted(
                  restorePath.obstacle().isEmpty() ? "" : restorePath.obstacle() + ";",
                  backups,
                  store.revision(),
                  time(restorePath.lastMillis()))
              .strip());
    }
  }

  /** The backup contains more than the requested point in time. */
  private static final class TooNewException extends IOException {
    private static final long serialVersionUID = 1L;
  }
}

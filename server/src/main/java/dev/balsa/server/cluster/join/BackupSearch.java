package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Report.BackupState;
import dev.balsa.server.cluster.join.JoinProto.Restore;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.directory.MemberFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs the blocking calls of {@link Backups} in the background, and keeps their result. */
final class BackupSearch {

  private static final Log LOG = Log.of(BackupSearch.class);
  private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final JoinContext context;
  private final Backups backups;

  /** Null until the first search has ended. */
  private Backups.Finding finding;

  private long foundNanos;
  private boolean busy;
  private boolean restoring;

  BackupSearch(JoinContext context, Backups backups) {
    this.context = context;
    this.backups = backups;
    this.finding = backups.equals(Backups.NONE) ? Backups.Finding.NONE : null;
  }

  /** Starts a search, unless the last one is recent. */
  void refresh() {
    boolean due = finding == null || context.now() - foundNanos > REPEAT_NANOS;
    if (due && !busy && !backups.equals(Backups.NONE)) {
      inBackground(backups::check);
    }
  }

  /** Drops the result, because a running cluster may write backups from now on. */
  void invalidate() {
    if (!backups.equals(Backups.NONE)) {
      finding = null;
    }
  }

  /** Starts the restore, unless a search is under way. Its success ends this start. */
  void restore(MemberInfo self) {
    if (!busy) {
      restoring = inBackground(() -> restoreNow(self));
    }
  }

  /** Returns null after a success. */
  private Backups.Finding restoreNow(MemberInfo self) {
    LOG.info("founding the cluster from a backup: all members are empty");
    try {
      Path directory = context.moves().prepareRestore();
      Backups.Origin origin = backups.restore(self, directory);
      Restore.Builder restore =
          Restore.newBuilder()
              .setFromCluster(origin.cluster())
              .setFromRevision(origin.revision())
              .setFirstRevision(origin.firstRevision());
      Path log = MemberFiles.of(context.environment().disk(), directory).walDir();
      JoinFile.open(context.environment().disk(), log, true)
          .write(Stored.newBuilder().setRestore(restore));
      return null;
    } catch (IOException e) {
      return Backups.Finding.waitFor("the backup cannot be restored: " + e.getMessage());
    }
  }

  private boolean inBackground(Supplier<Backups.Finding> work) {
    busy =
        context
            .environment()
            .execute(
                () -> {
                  Backups.Finding result = guarded(work);
                  context.driver().post(() -> finished(result));
                });
    return busy;
  }

  private static Backups.Finding guarded(Supplier<Backups.Finding> work) {
    try {
      return work.get();
    } catch (RuntimeException e) {
      return Backups.Finding.waitFor("the backups cannot be read: " + e);
    }
  }

  private void finished(Backups.Finding result) throws IOException {
    if (result == null) {
      context.moves().orderMoveIn();
      context.driver().fail(new RestartRequiredException("a backup was restored"));
      return;
    }
    busy = false;
    restoring = false;
    finding = result;
    foundNanos = context.now();
    context.driver().surveySoon();
  }

  boolean isRestoring() {
    return restoring;
  }

  void describe(Report.Builder report) {
    if (finding == null) {
      report.setBackups(BackupState.UNCHECKED);
    } else if (finding.restorable()) {
      report
          .setBackups(BackupState.RESTORABLE)
          .setBackupFreshness(finding.freshness())
          .addAllBackupFoundings(finding.foundings());
    } else {
      report
          .setBackups(finding.reason().isEmpty() ? BackupState.ABSENT : BackupState.BLOCKING)
          .setBackupReason(finding.reason())
          .setBackupsDisputed(finding.disputed());
    }
  }
}

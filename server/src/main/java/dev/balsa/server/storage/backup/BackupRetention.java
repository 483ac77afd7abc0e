package dev.balsa.server.storage.backup;

import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.archive.Archive;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.ArchivedCluster;
import dev.balsa.server.storage.archive.BackupClaim;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.archive.LogSegmentName;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Removes a member's old backups. Their age is determined by revision, so that a wrong clock does
 * no harm. Only files that are known to be this cluster's go: its log mentions them, or its
 * founding has claimed them. Backups of other members are kept; those of a member that was removed
 * from the cluster go once there is a full set of newer ones.
 *
 * @param count the number of backups to keep; 0 for all
 * @param removedMembers the IDs of the members that were removed from the cluster
 */
record BackupRetention(BackupStore store, long memberId, long count, Set<Long> removedMembers) {

  private static final Log LOG = Log.of(BackupRetention.class);

  /**
   * A backup that was just taken.
   *
   * @param founding that has claimed it
   * @param line the lineage that it belongs to; 0 for none
   * @param index of the last entry that is in it
   */
  record Taken(BackupName name, long founding, long line, long index) {}

  /**
   * The result of a run.
   *
   * @param removed the names of removed backups
   * @param unneeded log segments that precede all backups
   * @param unattributed backups with the ID of this or a removed member, which may be another
   *     cluster's
   * @param failed whether an old backup could not be removed
   */
  record Result(
      List<String> removed,
      List<LogSegmentName> unneeded,
      List<BackupName> unattributed,
      boolean failed) {}

  /**
   * Removes all but the newest backups, and never the one just taken. If a backup cannot be
   * removed, this is logged and the run counts as failed.
   *
   * @param interval the time between backups; members without one for twice as long count as gone:
   *     unless they were removed, their backups are kept, but not the log for them
   */
  Result run(Taken taken, Duration interval) throws IOException {
    Archive archive = Archive.of(new ArchiveDirectory(store, Identities.NONE));
    List<String> unreadable = archive.unreadable();
    if (!unreadable.isEmpty()) {
      LOG.warn(
          "some archived log segments cannot be read",
          "count",
          unreadable.size(),
          "first",
          unreadable.get(0));
    }
    Instant now = taken.name().at();
    Instant alive = now.minus(interval.multipliedBy(2));
    List<ArchivedCluster> clusters = archive.clusters(now);
    ArchivedCluster cluster =
        clusters.stream()
            .filter(each -> each.lines().contains(taken.line()))
            .findFirst()
            .or(
                () ->
                    clusters.stream().filter(each -> each.isNamed(taken.name().text())).findFirst())
            .orElseThrow(() -> new IOException(taken.name().text() + " has disappeared"));
    List<BackupName> backups = new ArrayList<>();
    cluster.restorePaths().forEach(way -> backups.add(way.backup()));
    backups.remove(taken.name());
    List<BackupName> old = count == 0 ? List.of() : old(backups, now);
    backups.removeAll(old);
    List<BackupName> kept = new ArrayList<>(List.of(taken.name()));
    backups.stream().filter(backup -> backup.memberId() == memberId).forEach(kept::add);
    List<BackupName> orphans = orphans(backups, kept, interval);
    backups.removeAll(orphans);
    List<String> removed = remove(old);
    removed.addAll(remove(orphans));
    ClusterLabel.deleteUnused(store, removedMembers);
    updateClaims(archive, backups, taken.founding());
    Set<String> needed = new TreeSet<>(Set.of(taken.name().text()));
    for (BackupName backup : backups) {
      boolean expires = removedMembers.contains(backup.memberId()) && isOlder(backup, taken.name());
      if (backup.memberId() == memberId || expires || isAlive(backup.memberId(), backups, alive)) {
        needed.add(backup.text());
      }
    }
    return new Result(
        removed,
        archive.unneeded(cluster, needed, taken.line(), taken.index()),
        unattributed(clusters, cluster, taken.name()),
        removed.size() < old.size() + orphans.size());
  }

  /**
   * Claims the backups that earlier releases have taken for this cluster, while the log that proves
   * it is still there, and deletes the claims of deleted backups.
   */
  private void updateClaims(Archive archive, List<BackupName> kept, long founding)
      throws IOException {
    if (founding == BackupClaim.UNKNOWN) {
      return;
    }
    for (BackupName backup : kept) {
      if (!archive.isClaimed(backup)) {
        new BackupClaim(backup, founding).write(store, memberId);
      }
    }
    BackupDirectory.deleteUnusedClaims(store, store.list(), founding, ownAndRemoved());
  }

  private Set<Long> ownAndRemoved() {
    Set<Long> members = new TreeSet<>(removedMembers);
    members.add(memberId);
    return members;
  }

  private List<BackupName> unattributed(
      List<ArchivedCluster> clusters, ArchivedCluster own, BackupName taken) {
    Set<Long> members = ownAndRemoved();
    return clusters.stream()
        .filter(each -> count > 0 && !each.equals(own))
        .filter(each -> each.founding() == BackupClaim.UNKNOWN || each.founding() == own.founding())
        .flatMap(each -> each.restorePaths().stream())
        .map(Archive.RestorePath::backup)
        .filter(backup -> members.contains(backup.memberId()) && !backup.equals(taken))
        .toList();
  }

  /**
   * The backups of removed members that a full set of newer ones has replaced. Short-lived members
   * never have a full set of their own, so theirs count together; but only against backups that are
   * as old as such a set, or a few deployments would displace the whole history.
   *
   * @param backups those of the cluster
   * @param kept this member's backups, the one just taken first
   */
  private List<BackupName> orphans(
      List<BackupName> backups, List<BackupName> kept, Duration interval) {
    if (count == 0) {
      return List.of();
    }
    BackupName taken = kept.get(0);
    List<BackupName> older =
        backups.stream()
            .filter(
                backup ->
                    backup.memberId() != memberId && removedMembers.contains(backup.memberId()))
            .filter(backup -> isOlder(backup, taken))
            .toList();
    List<BackupName> all = new ArrayList<>(kept);
    all.addAll(older);
    return older.stream()
        .filter(
            backup -> {
              boolean expired =
                  Duration.between(backup.at(), taken.at()).dividedBy(interval) > count;
              return (expired ? all : kept).stream().filter(each -> isOlder(backup, each)).count()
                  >= count;
            })
        .toList();
  }

  private static boolean isOlder(BackupName backup, BackupName other) {
    return backup.revision() <= other.revision() && backup.at().isBefore(other.at());
  }

  private static boolean isAlive(long member, List<BackupName> backups, Instant alive) {
    return backups.stream()
        .anyMatch(backup -> backup.memberId() == member && !backup.at().isBefore(alive));
  }

  private List<BackupName> old(List<BackupName> backups, Instant now) {
    List<BackupName> own =
        backups.stream()
            .filter(backup -> backup.memberId() == memberId)
            .sorted(
                Comparator.comparingLong(BackupName::revision)
                    .thenComparing(each -> each.at().isAfter(now) ? Instant.MIN : each.at()))
            .toList();
    return own.subList(0, (int) Math.max(0, own.size() - (count - 1)));
  }

  private List<String> remove(List<BackupName> old) {
    List<String> removed = new ArrayList<>();
    for (BackupName each : old) {

      try {
        store.delete(each.text());
        removed.add(each.text());
      } catch (IOException e) {
        LOG.warn("failed to delete old backup", e, "file", store.path(each.text()));
      }
    }
    return removed;
  }
}

package dev.balsa.server.storage.backup;

import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.BackupClaim;
import dev.balsa.server.storage.archive.BackupMount;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The backups of one member in a directory that may contain other files. Only files with names of
 * this member's backups are modified, and none that another founding has claimed.
 *
 * @param clusterName recorded as the {@link ClusterLabel} of the backups; empty for none
 */
public record BackupDirectory(BackupStore store, long memberId, String clusterName) {

  /**
   * When the newest backup was started; empty if there is none.
   *
   * @param now the wall-clock time; backups with a later time are ignored
   */
  Optional<Instant> newest(Instant now, long founding) throws IOException {
    List<String> files = store.list();
    Map<BackupName, Long> foundings = BackupClaim.foundings(files);
    return ArchiveDirectory.backupsIn(files).stream()
        .filter(backup -> backup.memberId() == memberId)
        .filter(backup -> foundings.getOrDefault(backup, BackupClaim.UNKNOWN) == founding)
        .map(BackupName::at)
        .filter(at -> !at.isAfter(now))
        .max(Comparator.naturalOrder());
  }

  /**
   * Claims an unused name for a new backup, and removes what an earlier attempt has left. A member
   * of another cluster may have the same ID, and want the same name at the same time.
   */
  BackupName claim(BackupName wanted, long founding) throws IOException {
    List<String> files = store.list();
    Map<BackupName, Long> foundings = BackupClaim.foundings(files);
    store.deleteUnfinished(
        found ->
            BackupName.parse(found)
                .filter(each -> each.memberId() == memberId)
                .filter(each -> foundings.getOrDefault(each, founding) == founding)
                .isPresent());
    deleteUnusedClaims(store, files, founding, Set.of(memberId));
    for (Instant at = wanted.at(); ; at = at.plusSeconds(1)) {
      BackupName name = new BackupName(memberId, at, wanted.revision(), wanted.sealed());
      boolean free =
          !files.contains(name.text()) && foundings.getOrDefault(name, founding) == founding;
      if (free && (founding == BackupClaim.UNKNOWN || wins(new BackupClaim(name, founding)))) {
        return name;
      }
    }
  }

  /** Each writes before it looks, so of two rivals at least one sees the other. */
  private boolean wins(BackupClaim claim) throws IOException {
    claim.write(store, memberId);
    String prefix = claim.backup().text();
    if (BackupClaim.in(store.list(prefix, prefix)).stream().allMatch(claim::equals)) {
      return true;
    }
    store.delete(claim.text());
    return false;
  }

  /** Deletes the claims without a backup, of members that are not taking one. */
  static void deleteUnusedClaims(
      BackupStore store, List<String> files, long founding, Set<Long> members) throws IOException {
    Set<String> present = Set.copyOf(files);
    for (BackupClaim claim : BackupClaim.in(files)) {
      if (claim.founding() == founding
          && members.contains(claim.backup().memberId())
          && !present.contains(claim.backup().text())) {
        store.delete(claim.text());
      }
    }
  }

  /** Records the cluster's name, if there is one. It applies to earlier backups, too. */
  void label(BackupMount mount, long founding) throws IOException {
    if (!clusterName.isEmpty()) {
      mount.check();
      ClusterLabel.write(store, memberId, founding, clusterName);
    }
  }

  /** The place of a backup, for the operator. */
  String locate(BackupName name) {
    return store.isLocal() ? store.path(name.text()).toString() : store + "/" + name.text();
  }
}

package dev.balsa.server.storage.restore;

import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.BackupClaim;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.LogSegmentName;
import dev.balsa.server.storage.backup.ClusterLabel;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The files of a backup directory, and whose backups they are by their {@link ClusterLabel}.
 *
 * @param own the members whose backups have this cluster's name
 * @param foreign the members whose backups have another name
 */
public record BackupListing(List<String> files, Set<Long> own, Set<Long> foreign) {

  private static final int NAMES_SHOWN = 3;

  /** Reads the names of the files, and the labels. */
  public static BackupListing of(BackupStore store, String clusterName) throws IOException {
    List<String> files = store.list();
    Set<Long> own = new TreeSet<>();
    Set<Long> foreign = new TreeSet<>();
    for (long member : writers(files)) {
      ClusterLabel.read(store, member)
          .ifPresent(name -> (name.equals(clusterName) ? own : foreign).add(member));
    }
    return new BackupListing(files, own, foreign);
  }

  /** Counts all backups as this cluster's, whatever their labels say. */
  public static BackupListing ofAll(List<String> files) {
    return new BackupListing(files, writers(files), Set.of());
  }

  private static Set<Long> writers(List<String> files) {
    return ArchiveDirectory.backupsIn(files).stream()
        .map(BackupName::memberId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Whether there is no backup that may be this cluster's. */
  public boolean isEmpty() {
    return backups().isEmpty();
  }

  /** The backups that may be this cluster's. */
  public List<BackupName> backups() {
    return ArchiveDirectory.backupsIn(files).stream()
        .filter(backup -> !foreign.contains(backup.memberId()))
        .toList();
  }

  /** The highest revision of the backups that may be this cluster's; 0 if there is none. */
  public long highestRevision() {
    return backups().stream().mapToLong(BackupName::revision).max().orElse(0);
  }

  /**
   * Names some entries that may hold data, and belong to no scheduled backup: saved snapshots,
   * compressed files, folders, or a log without any backup. Empty if there are none.
   */
  public String unknownEntries() {
    boolean hasBackups = !writers(files).isEmpty();
    return files.stream()
        .filter(name -> !holdsNoData(name) && BackupName.parse(name).isEmpty())
        .filter(name -> !hasBackups || LogSegmentName.parse(name).isEmpty())
        .sorted()
        .limit(NAMES_SHOWN)
        .collect(Collectors.joining(", "));
  }

  /**
   * File systems and volumes bring hidden entries, and a bucket an object for the folder itself.
   */
  private static boolean holdsNoData(String name) {
    return name.isEmpty()
        || name.matches("\\..*|lost\\+found|balsa-.*\\.(cluster|restored|tmp)")
        || BackupClaim.parse(name).isPresent();
  }
}

package dev.balsa.server.storage.archive;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The backups and logs of one cluster in a backup directory, which several clusters may share.
 *
 * @param id the cluster's ID; 0 if it has no archived log
 * @param founding see {@link BackupClaim}; unknown if only earlier releases wrote the files
 * @param memberIds its members, as far as they are named in the files
 * @param lines the IDs of its archived logs
 * @param restorePaths its backups, each with the log that follows it, oldest first; may be empty if
 *     there is a log
 */
public record ArchivedCluster(
    long id,
    long founding,
    Set<Long> memberIds,
    Set<Long> lines,
    List<Archive.RestorePath> restorePaths) {

  public ArchivedCluster {
    memberIds = Collections.unmodifiableSet(new TreeSet<>(memberIds));
    lines = Collections.unmodifiableSet(new TreeSet<>(lines));
    restorePaths = List.copyOf(restorePaths);
  }

  /**
   * Whether a text identifies this cluster: by its ID, that of its founding or of a member, or the
   * name of one of its backups.
   */
  public boolean isNamed(String text) {
    return (id != 0 && Long.toHexString(id).equalsIgnoreCase(text))
        || (founding != BackupClaim.UNKNOWN && Long.toHexString(founding).equalsIgnoreCase(text))
        || memberIds.stream().anyMatch(member -> Long.toHexString(member).equalsIgnoreCase(text))
        || restorePaths.stream().anyMatch(way -> way.backup().text().equalsIgnoreCase(text));
  }
}

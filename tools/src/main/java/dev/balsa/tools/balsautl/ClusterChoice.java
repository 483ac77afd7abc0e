package dev.balsa.tools.balsautl;

import dev.balsa.server.storage.archive.Archive;
import dev.balsa.server.storage.archive.ArchivedCluster;
import dev.balsa.server.storage.archive.BackupClaim;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The clusters with backups in one directory, and the selection of one of them. */
final class ClusterChoice {

  private final BackupStore store;
  private final List<ArchivedCluster> clusters;

  private ClusterChoice(BackupStore store, List<ArchivedCluster> clusters) {
    this.store = store;
    this.clusters = clusters;
  }

  static ClusterChoice in(Archive archive, BackupStore store) throws IOException {

    return new ClusterChoice(
        store,
        archive.clusters(Instant.now()).stream()
            .filter(cluster -> !cluster.restorePaths().isEmpty())
            .toList());
  }

  /**
   * The cluster with this name, or the only one.
   *
   * @param name as typed; null if not given
   * @throws UtlException if the choice is ambiguous; the message lists the clusters
   */
  ArchivedCluster choose(String name) throws UtlException {
    if (clusters.isEmpty()) {
      throw new UtlException(store + " contains no backups (balsa-….db)");
    }
    String wanted = name == null ? null : name.strip();
    List<ArchivedCluster> matching =
        clusters.stream().filter(each -> wanted == null || each.isNamed(wanted)).toList();
    if (matching.size() == 1) {
      return matching.get(0);
    }
    throw new UtlException(
        (matching.isEmpty()
                ? store + " has no backups of " + name.strip() + "; "
                : store + " has backups of " + matching.size() + " clusters; ")
            + "choose one of these:"
            + (matching.isEmpty() ? clusters : matching)
                .stream().map(this::option).collect(Collectors.joining()));
  }

  private String option(ArchivedCluster cluster) {
    Archive.RestorePath last = last(cluster);
    return "%n  --cluster %s   revision %d and later, until %s; members %s%s"
        .formatted(
            nameOf(cluster),
            cluster.restorePaths().get(0).backup().revision(),
            Instant.ofEpochMilli(last.lastMillis()).truncatedTo(ChronoUnit.SECONDS),
            cluster.memberIds().stream().map(Long::toHexString).collect(Collectors.joining(", ")),
            cluster.founding() == BackupClaim.UNKNOWN
                ? "; these files do not name their founding"
                : "");
  }

  private static Archive.RestorePath last(ArchivedCluster cluster) {
    return cluster.restorePaths().get(cluster.restorePaths().size() - 1);
  }

  /**
   * The shortest name that is unique here: the ID of a cluster, founding or member, or a backup's
   * name.
   */
  String nameOf(ArchivedCluster cluster) {
    Set<String> names = new LinkedHashSet<>();
    if (cluster.id() != 0) {
      names.add(Long.toHexString(cluster.id()));
    }
    if (cluster.founding() != BackupClaim.UNKNOWN) {
      names.add(Long.toHexString(cluster.founding()));
    }
    cluster.memberIds().forEach(member -> names.add(Long.toHexString(member)));
    return names.stream()
        .filter(name -> clusters.stream().filter(each -> each.isNamed(name)).count() == 1)
        .findFirst()
        .orElse(last(cluster).backup().text());
  }

  /** The name of the cluster that a backup belongs to. */
  String clusterOf(BackupName backup) {
    return clusters.stream()
        .filter(each -> each.isNamed(backup.text()))
        .findFirst()
        .map(this::nameOf)
        .orElse("");
  }
}

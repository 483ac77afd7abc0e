package dev.balsa.server.storage.backup;

import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The file {@code balsa-8e9e05c52164694d.cluster}, which holds the name of the cluster that a
 * member's backups belong to. IDs change with every founding, so only the name tells a cluster
 * without disks which backups are its own.
 */
public final class ClusterLabel {

  private ClusterLabel() {}

  /** The name of a member's cluster; empty if the member has left none. */
  public static Optional<String> read(BackupStore store, long memberId) throws IOException {
    try (InputStream in = store.open(fileName(memberId))) {
      return Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  static void write(BackupStore store, long memberId, long founding, String clusterName)
      throws IOException {
    String name = fileName(memberId);
    String temporary = name + "-" + Long.toHexString(founding) + BackupName.UNFINISHED;
    try (BackupStore.Upload upload = store.create(name, temporary)) {
      upload.out().write(clusterName.getBytes(StandardCharsets.UTF_8));
      upload.commit();
    }
  }

  /** Deletes the labels of those of these members that have no backups left. */
  static void deleteUnused(BackupStore store, Set<Long> removedMembers) throws IOException {
    List<String> files = removedMembers.isEmpty() ? List.of() : store.list();
    for (long member : removedMembers) {
      if (files.contains(fileName(member))
          && files.stream()
              .flatMap(file -> BackupName.parse(file).stream())
              .noneMatch(backup -> backup.memberId() == member)) {
        store.delete(fileName(member));
      }
    }
  }

  private static String fileName(long memberId) {
    return "balsa-" + Long.toHexString(memberId) + ".cluster";
  }
}

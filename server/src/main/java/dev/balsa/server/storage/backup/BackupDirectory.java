package dev.balsa.server.storage.backup;

import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.BackupMount;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.archive.Recipients;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The backups of one member in a directory that may contain other files. Only files with names of
 * this member's backups are modified.
 *
 * @param clusterName recorded as the {@link ClusterLabel} of the backups; empty for none
 */
public record BackupDirectory(BackupStore store, long memberId, String clusterName) {

  /**
   * When the newest backup was started; empty if there is none.
   *
   * @param now the wall-clock time; backups with a later time are ignored
   */
  Optional<Instant> newest(Instant now) throws IOException {
    return new ArchiveDirectory(store, Identities.NONE)
        .backups().stream()
            .filter(backup -> backup.memberId() == memberId)
            .map(BackupName::at)
            .filter(at -> !at.isAfter(now))
            .max(Comparator.naturalOrder());
  }

  /**
   * Returns an unused name for a new backup. A member of another cluster may have the same ID and
   * thus use the same names.
   */
  BackupName unusedName(Instant at, long revision, boolean sealed) throws IOException {
    BackupName name = new BackupName(memberId, at, revision, sealed);
    List<String> used = store.list();
    while (used.contains(name.text())) {
      name = new BackupName(memberId, name.at().plusSeconds(1), revision, sealed);
    }
    return name;
  }

  /** Records the cluster's name, if there is one. It applies to earlier backups, too. */
  void label(BackupMount mount) throws IOException {
    if (!clusterName.isEmpty()) {
      mount.check();
      ClusterLabel.write(store, memberId, clusterName);
    }
  }

  /** The place of a backup, for the operator. */
  String locate(BackupName name) {
    return store.isLocal() ? store.path(name.text()).toString() : store + "/" + name.text();
  }

  /** Starts a backup file, and removes what an earlier attempt has left. */
  BackupWriter begin(BackupName name, StateFile state, Recipients recipients) throws IOException {
    store.deleteUnfinished(
        found -> BackupName.parse(found).filter(each -> each.memberId() == memberId).isPresent());

    return new BackupWriter(store, name.text(), state, recipients);
  }
}

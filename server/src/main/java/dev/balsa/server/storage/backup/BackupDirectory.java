package dev.balsa.server.storage.backup;

import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.Recipients;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * The backups of one member in a directory that may contain other files. Only files with names of
 * this member's backups are modified.
 */
record BackupDirectory(Disk disk, Path directory, long memberId) {

  /**
   * When the newest backup was started; empty if there is none.
   *
   * @param now the wall-clock time; backups with a later time are ignored
   */
  Optional<Instant> newest(Instant now) throws IOException {
    return new ArchiveDirectory(disk, directory)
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
    while (disk.exists(directory.resolve(name.text()))) {
      name = new BackupName(memberId, name.at().plusSeconds(1), revision, sealed);
    }
    return name;
  }

  /** Starts a backup file, and removes what an earlier attempt has left. */
  BackupWriter begin(BackupName name, StateFile state, Recipients recipients) throws IOException {
    disk.createDirectories(directory);
    for (String found : disk.list(directory)) {
      if (found.endsWith(BackupName.UNFINISHED)) {
        String whole = found.substring(0, found.length() - BackupName.UNFINISHED.length());
        boolean own = BackupName.parse(whole).filter(n -> n.memberId() == memberId).isPresent();
        if (own) {
          disk.delete(directory.resolve(found));
        }
      }
    }
    return new BackupWriter(disk, directory.resolve(name.text()), state, recipients);
  }
}

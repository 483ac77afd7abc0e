package dev.balsa.tools.balsautl;

import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.backup.BackupLocation;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;

/** Opens the value of {@code --backup-dir}. */
final class BackupStores {

  private BackupStores() {}

  /** Opens a bucket, or a directory that must exist. */
  static BackupStore open(String location) throws IOException {
    BackupStore store = BackupLocation.open(location, new FileDisk());
    if (store.isLocal() && !Files.isDirectory(store.path("").toAbsolutePath())) {
      throw new UtlException(location + " is not a directory");
    }
    return store;
  }
}

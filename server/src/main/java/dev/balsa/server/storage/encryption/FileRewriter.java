package dev.balsa.server.storage.encryption;

import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.DamagedBlockException;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.EncryptedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Rewrites the files of a stopped member that are not stored as new ones would be: those of the
 * log, and saved key indexes. Each file is replaced by one rename, so a later start continues after
 * a crash.
 */
record FileRewriter(Disk plainDisk, EncryptedDisk disk, Path memberDir, Path walDir) {

  private static final Log LOG = Log.of(FileRewriter.class);
  private static final String TEMPORARY = "rewriting.tmp";
  private static final String KEY_INDEX = DirectoryEntry.KEY_INDEX.label();

  /** Rewrites what is due. */
  void run() throws IOException {
    List<Path> due = new ArrayList<>();
    for (String name : Directories.names(plainDisk, walDir)) {
      Path file = walDir.resolve(name);
      if (name.equals(TEMPORARY)) {
        plainDisk.delete(file);
      } else if (name.contains(".wal") && !disk.isCurrent(file)) {
        due.add(file);
      }
    }
    for (String name : Directories.names(plainDisk, memberDir)) {
      Path file = memberDir.resolve(name).resolve(KEY_INDEX);
      if (DirectoryEntry.isStore(name) && plainDisk.exists(file) && !disk.isCurrent(file)) {
        due.add(file);
      }
    }
    if (!due.isEmpty()) {
      LOG.info(
          "rewriting WAL and index files with the current encryption settings",
          "files",
          due.size());
    }
    for (Path file : due) {
      rewrite(file);
    }
  }

  private void rewrite(Path file) throws IOException {
    Path temporary = file.resolveSibling(TEMPORARY);
    try {
      disk.rewrite(file, temporary);
    } catch (DamagedBlockException e) {
      if (!file.endsWith(KEY_INDEX)) {
        throw e;
      }
      LOG.warn(
          "deleting damaged key index; it will be rebuilt from the history",
          "reason",
          e.getMessage());
      plainDisk.delete(file);
      Directories.deleteTree(plainDisk, temporary);
    }
  }
}

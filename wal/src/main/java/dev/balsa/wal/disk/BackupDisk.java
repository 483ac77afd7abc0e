package dev.balsa.wal.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/**
 * A disk for backups, which may be a shared folder or a network drive without the guarantees that a
 * member's own disk needs. It works without them and reports that once.
 *
 * <ul>
 *   <li>Where directories cannot be synced, a new name may be missing after a power failure.
 *   <li>Where a rename cannot replace a file, the old file is removed first.
 * </ul>
 *
 * <p>A directory that could be synced before and now cannot has failed, and that is an error.
 */
public final class BackupDisk extends ForwardingDisk {

  private final BiConsumer<Path, IOException> unsynced;
  private volatile boolean syncs;
  private volatile boolean reported;

  /**
   * Wraps a disk.
   *
   * @param unsynced called with the first directory that cannot be synced, and the reason
   */
  public BackupDisk(Disk disk, BiConsumer<Path, IOException> unsynced) {
    super(disk);
    this.unsynced = unsynced;
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    try {
      super.syncDirectory(directory);
      syncs = true;
    } catch (IOException e) {
      if (syncs) {
        throw e;
      } else if (!reported) {
        reported = true;
        unsynced.accept(directory, e);
      }
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    try {
      super.rename(from, to);
    } catch (IOException e) {
      if (!exists(from) || !exists(to)) {
        throw e;
      }
      delete(to);
      super.rename(from, to);
    }
  }
}

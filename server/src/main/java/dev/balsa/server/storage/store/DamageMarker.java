package dev.balsa.server.storage.store;

import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.DamagedBlockException;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.DiskInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file in a member's directory that tells the next start about damage, with its summary as text.
 * The caller has locked the directory.
 */
public record DamageMarker(Disk disk, Path memberDir) {

  private static final int MAX_BYTES = 200;

  /** The file that keeps every start from using the data, until an operator deletes it. */
  public Path file() {
    return DirectoryEntry.DAMAGED.in(memberDir);
  }

  /** Records damage that a running member has found, and that a start might miss. */
  public void put(DataDamagedException damage) throws IOException {
    write(file(), damage);
  }

  /**
   * Records damage that a start has found, for the next start only. The one after it looks again,
   * so an operator who corrects a flag or puts a file back has nothing else to do.
   */
  public void putOnce(DataDamagedException damage) throws IOException {
    write(DirectoryEntry.DAMAGED_AT_START.in(memberDir), damage);
  }

  private void write(Path path, DataDamagedException damage) throws IOException {
    if (disk.exists(path)) {
      return;
    }
    Directories.createDurably(disk, memberDir);
    try (DiskFile file = disk.open(path, Disk.Access.CREATE)) {
      file.write(ByteBuffer.wrap((damage.getMessage() + "\n").getBytes(StandardCharsets.UTF_8)), 0);
      file.sync();
    }
    disk.syncDirectory(memberDir);
  }

  /** Returns the recorded damage, and deletes a record that is for one start only. */
  public Optional<DataDamagedException> take() throws IOException {
    Path once = DirectoryEntry.DAMAGED_AT_START.in(memberDir);
    Optional<DataDamagedException> atStart = read(once);
    if (atStart.isPresent()) {
      disk.delete(once);
      disk.syncDirectory(memberDir);
    }
    return read(file()).or(() -> atStart);
  }

  private Optional<DataDamagedException> read(Path path) throws IOException {
    if (!disk.exists(path)) {
      return Optional.empty();
    }
    try (InputStream in = new DiskInputStream(disk.open(path, Disk.Access.READ))) {
      String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8).strip();
      boolean readable = text.matches("[ -~]+"); // this file is on the same disk
      return Optional.of(new DataDamagedException(readable ? text : "its data are damaged"));
    } catch (DamagedBlockException unreadable) {
      return Optional.of(new DataDamagedException("its data are damaged", unreadable));
    }
  }
}

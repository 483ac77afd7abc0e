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

/**
 * A file in a member's directory that tells the next start about damage, with its summary as text.
 * The caller has locked the directory.
 */
public record DamageMarker(Disk disk, Path memberDir) {

  private static final int MAX_BYTES = 200;

  /**
   * Records damage that a running member has found, and that a start might miss. It lasts until an
   * operator deletes the file.
   */
  public void put(DataDamagedException damage) throws IOException {
    write(DirectoryEntry.DAMAGED.in(memberDir), damage);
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

  /** Deletes a record that is for one start only. */
  public void forgetOnce() throws IOException {
    if (disk.exists(DirectoryEntry.DAMAGED_AT_START.in(memberDir))) {
      disk.delete(DirectoryEntry.DAMAGED_AT_START.in(memberDir));
      disk.syncDirectory(memberDir);
    }
  }

  /** The summary of the recorded damage; empty if there is none. */
  String read() throws IOException {
    String lasting = read(DirectoryEntry.DAMAGED.in(memberDir));
    return lasting.isEmpty() ? read(DirectoryEntry.DAMAGED_AT_START.in(memberDir)) : lasting;
  }

  private String read(Path path) throws IOException {
    if (!disk.exists(path)) {
      return "";
    }
    try (InputStream in = new DiskInputStream(disk.open(path, Disk.Access.READ))) {
      String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8).strip();
      boolean readable = text.matches("[ -~]+"); // this file is on the same disk
      return readable ? text : "its data are damaged";
    } catch (DamagedBlockException unreadable) {
      return "its data are damaged";
    }
  }
}

package dev.balsa.jepsen.sim;

import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** An operator's copy of a member's log directory and store. */
record DirectoryCopy(Map<String, ByteBuffer> files, SimStoreLocation store) {

  /** Copies the data of a machine that is down. */
  static DirectoryCopy of(Machine machine) {
    Disk disk = machine.simulatedDisk();
    Map<String, ByteBuffer> files = new TreeMap<>();
    try {
      for (String name : disk.list(Machine.WAL)) {
        try (DiskFile file = disk.open(Machine.WAL.resolve(name), Disk.Access.READ)) {
          ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.sizeBytes()));
          file.read(content, 0);
          files.put(name, content.flip());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new DirectoryCopy(files, machine.copyOfStore());
  }

  /** Replaces the data of a machine that is down. */
  void putOn(Machine machine) {
    Disk disk = machine.simulatedDisk();
    try {
      Directories.createDurably(disk, Machine.WAL);
      for (String name : disk.list(Machine.WAL)) {
        disk.delete(Machine.WAL.resolve(name));
      }
      for (Map.Entry<String, ByteBuffer> each : files.entrySet()) {
        try (DiskFile file = disk.open(Machine.WAL.resolve(each.getKey()), Disk.Access.CREATE)) {
          file.write(each.getValue().duplicate(), 0);
          file.sync();
        }
      }
      disk.syncDirectory(Machine.WAL);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    machine.replaceStore(store.duplicateFor(machine));
  }
}

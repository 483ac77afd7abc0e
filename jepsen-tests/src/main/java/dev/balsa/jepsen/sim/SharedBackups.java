package dev.balsa.jepsen.sim;

import dev.balsa.server.storage.archive.Archive;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.ArchivedCluster;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.ForwardingDisk;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A backup directory that several clusters of one member share. None may delete or replace a file
 * of another, and no restore may mix them ({@code shared-backups}).
 */
final class SharedBackups {

  private final Disk disk = new MemoryDisk();

  /** The machine that has written each file. */
  private final Map<Path, String> writers = new TreeMap<>();

  /** Not thrown at once, because the agents of backups survive every exception. */
  private final List<String> violations = new ArrayList<>();

  /** The directory's disk as one machine sees it. */
  Disk mountOn(Machine machine) {
    return new ForwardingDisk(disk) {
      @Override
      public void rename(Path from, Path to) throws IOException {
        requireOwn(machine, to);
        super.rename(from, to);
        writers.put(to, machine.name());
      }

      @Override
      public void delete(Path path) throws IOException {
        requireOwn(machine, path);
        super.delete(path);
        writers.remove(path);
      }
    };
  }

  private void requireOwn(Machine machine, Path file) {
    String writer = writers.getOrDefault(file, machine.name());
    if (!writer.equals(machine.name())) {
      violations.add("%s has destroyed %s of %s".formatted(machine.name(), file, writer));
    }
  }

  void check(Instant now) {
    Set<String> seen = new TreeSet<>();
    try {
      for (ArchivedCluster cluster :
          Archive.of(new ArchiveDirectory(disk, SimBackups.DIRECTORY)).clusters(now)) {
        Set<String> owners = new TreeSet<>();
        for (Archive.RestorePath path : cluster.restorePaths()) {
          owners.add(writers.get(SimBackups.DIRECTORY.resolve(path.backup().text())));
        }
        if (owners.size() > 1) {
          violations.add("a restore takes the backups of " + owners + " for one cluster's");
        } else if (!owners.isEmpty() && !seen.addAll(owners)) {
          violations.add("a restore takes the backups of " + owners + " for several clusters'");
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (!violations.isEmpty()) {
      throw BrokenPromiseException.safety("shared-backups", violations.getFirst());
    }
  }
}

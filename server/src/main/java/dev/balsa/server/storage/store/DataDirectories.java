package dev.balsa.server.storage.store;

import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.LoggingSettings;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks the content of a data directory. All of a member's files are in {@code member}; other
 * files, such as crash files of the JVM, logs, backups and those of the file system, are left
 * alone.
 */
public final class DataDirectories {

  private static final Log LOG = Log.of(DataDirectories.class);

  private DataDirectories() {}

  /** The paths that a member's configuration may place in its data directory. */
  static Set<Path> expected(BalsaConfig config) {
    Set<Path> paths = new HashSet<>();
    paths.add(config.walDir());
    if (!BackupSettings.isUrl(config.get(BackupSettings.DIRECTORY))) {
      paths.add(Path.of(config.get(BackupSettings.DIRECTORY)));
    }
    for (String output : config.get(LoggingSettings.LOG_OUTPUTS).split(",", -1)) {
      paths.add(Path.of(output));
    }
    return paths;
  }

  /**
   * Checks the directory before a start, and logs a warning with the names of unknown files.
   *
   * @throws StartException if the path is not a directory, belongs to etcd or is incomplete
   */
  static void check(Path dataDir, Set<Path> expected) throws IOException {
    if (!Files.exists(dataDir)) {
      return;
    }
    requireComplete(dataDir);
    if (EtcdStub.isEtcds(new FileDisk(), DirectoryEntry.MEMBER.in(dataDir))) {
      throw new StartException(
          "the data directory "
              + dataDir
              + " belongs to etcd, which uses a different storage format: convert it with balsautl"
              + " migrate");
    }
    List<String> others = new ArrayList<>();
    for (String name : new FileDisk().list(dataDir)) {
      Path entry = dataDir.resolve(name);
      if (DirectoryEntry.SET_ASIDE.matches(name)) {
        LOG.info("former data of this member take up space until you delete them", "path", entry);
      } else if (!DirectoryEntry.isKnown(DirectoryEntry.Place.DATA, name)
          && !name.equals("lost+found")
          && !name.startsWith(".")
          && !leadsToOneOf(expected, entry)) {
        others.add(name);
      }
    }
    if (!others.isEmpty()) {
      others.sort(null);
      LOG.warn(
          "ignoring unexpected files in the data directory",
          "data-dir",
          dataDir,
          "names",
          String.join(", ", others));
    }
  }

  /**
   * Checks that a member may be created in the directory, or started there.
   *
   * @throws StartException if the path is not a directory, or is incomplete
   */
  public static void requireComplete(Path dataDir) throws IOException {
    if (Files.isRegularFile(dataDir)) {
      throw new StartException("the data directory " + dataDir + " is a file");
    }
    Disk disk = new FileDisk();
    if (disk.exists(DirectoryEntry.UNFINISHED.in(dataDir))
        || disk.exists(DirectoryEntry.UNFINISHED_OLD.in(dataDir))) {
      throw new StartException(
          "the data directory "
              + dataDir
              + " is unfinished: balsautl is still creating it, or was interrupted; if so, run that"
              + " command again");
    }
  }

  /** Whether a member has a store; one that came as a snapshot has another name until a restart. */
  public static boolean hasStore(Disk disk, Path memberDir) throws IOException {
    return disk.exists(memberDir) && new StoreGenerations(disk, memberDir).hasStore();
  }

  private static boolean leadsToOneOf(Set<Path> expected, Path entry) {
    Path absolute = entry.toAbsolutePath().normalize();
    return expected.stream()
        .anyMatch(path -> path.toAbsolutePath().normalize().startsWith(absolute));
  }
}

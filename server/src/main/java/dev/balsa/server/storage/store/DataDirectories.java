package dev.balsa.server.storage.store;

import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.LoggingSettings;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DataMoves;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartFacts;
import dev.balsa.server.storage.directory.StartFacts.Etcd;
import dev.balsa.server.storage.directory.StartFacts.LogPlace;
import dev.balsa.server.storage.directory.StartFacts.LogState;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.server.storage.directory.StartProblem;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads what {@link StartPolicy} needs to know of a member's directories, and changes nothing. */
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

  /** Logs the names of unknown files, and of former data. */
  static void check(Path dataDir, Set<Path> expected) throws IOException {

    List<String> others = new ArrayList<>();
    for (String name : Directories.names(new FileDisk(), dataDir)) {
      Path entry = dataDir.resolve(name);
      if (DirectoryEntry.SET_ASIDE.matches(name)) {
        LOG.info("former data of this member take up space until you delete them", "path", entry);
      } else if (!DirectoryEntry.isKnown(DirectoryEntry.Place.DATA, name)
          && !name.equals("lost+found")
          && !name.startsWith(".")
          && !name.endsWith(".sock")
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

  /** Refuses directories that must not even be locked. */
  public static void requireUsable(MemberFiles files) throws IOException {
    StartFacts found = read(files, false);
    Optional<StartProblem> problem = StartPolicy.obstacleToAnyUse(found);
    if (problem.isPresent()) {
      throw problem.get().refusal(files, found);
    }
  }

  /**
   * Reads the names of the files. It looks into a store only if there is no log.
   *
   * @param cipher decrypts the store; without it, only the names show whether that has data
   */
  public static StartFacts read(MemberFiles files, Optional<RecordCipher> cipher)
      throws IOException {
    StoreBackends backends = new StoreBackends(() -> cipher, Runnable::run);
    StoreGenerations stores = new StoreGenerations(files.disk(), files.memberDir(), backends);
    return read(files, stores.wereUsed(!Wal.exists(files.disk(), files.walDir())));
  }

  private static StartFacts read(MemberFiles files, boolean storeUsed) throws IOException {
    Disk disk = files.disk();
    Path dataDir = files.dataDir();
    if (disk.exists(dataDir) && Files.isRegularFile(dataDir)) {
      return StartFacts.OF_A_FILE;
    }
    return new StartFacts(
        false,
        disk.exists(DirectoryEntry.UNFINISHED.in(dataDir))
            || disk.exists(DirectoryEntry.UNFINISHED_OLD.in(dataDir)),
        DirectoryEntry.CLUSTER_FORMAT.marker(disk, files.walDir()).number(),
        new DataMoves(files).areOrdered(),
        !files.formerData().isEmpty() || !DirectoryEntry.REBUILT.listIn(disk, dataDir).isEmpty(),
        new DamageMarker(disk, files.memberDir()).read(),
        etcd(files),
        log(files),
        logPlace(files),
        DirectoryEntry.DUPLICATE.marker(disk, files.walDir()).number() != 0,
        storeUsed,
        Optional.empty());
  }

  private static Etcd etcd(MemberFiles files) throws IOException {
    if (EtcdStub.isEtcds(files.disk(), files.memberDir())) {
      return Etcd.OWNS;
    }
    return files.disk().exists(DirectoryEntry.LOG_FROM_ETCD.in(files.walDir()))
            && EtcdStub.isInstalled(files.disk(), files.memberDir())
        ? Etcd.HALF_TAKEN_OVER
        : Etcd.NONE;
  }

  private static LogState log(MemberFiles files) throws IOException {
    if (Wal.exists(files.disk(), files.walDir())) {
      return LogState.PRESENT;
    }
    // A start with a key writes the guard segment wherever --wal-dir leads.
    return Directories.names(files.disk(), files.walDir()).stream()
            .filter(name -> !DirectoryEntry.SEGMENT.matches(name))
            .anyMatch(name -> DirectoryEntry.isKnown(DirectoryEntry.Place.LOG, name))
        ? LogState.OTHER_FILES_OF_A_LOG
        : LogState.NOTHING;
  }

  private static LogPlace logPlace(MemberFiles files) throws IOException {
    if (!files.hasSeparateLog()) {
      return LogPlace.IN_MEMBER;
    }
    Path usual = DirectoryEntry.LOG.in(files.memberDir());
    return Wal.exists(files.disk(), usual) && !Files.isSymbolicLink(usual)
        ? LogPlace.SEPARATE_BESIDE_ANOTHER
        : LogPlace.SEPARATE;
  }

  /** The directory of the store that a start would open; empty if there is none. */
  public static Optional<Path> store(
      MemberFiles files, Optional<RecordCipher> cipher, long logMarkIndex) throws IOException {
    StoreBackends backends = new StoreBackends(() -> cipher, Runnable::run);
    return new StoreGenerations(files.disk(), files.memberDir(), backends)
        .choose(logMarkIndex)
        .map(files.memberDir()::resolve);
  }

  private static boolean leadsToOneOf(Set<Path> expected, Path entry) {
    Path absolute = entry.toAbsolutePath().normalize();
    return expected.stream()
        .anyMatch(path -> path.toAbsolutePath().normalize().startsWith(absolute));
  }
}

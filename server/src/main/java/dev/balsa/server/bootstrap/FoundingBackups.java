package dev.balsa.server.bootstrap;

import dev.balsa.server.cluster.join.Backups;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.backup.ClusterLabel;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.restore.NewestState;
import dev.balsa.server.storage.restore.RestoreConfig;
import dev.balsa.server.storage.restore.RestoredMemberWriter;
import dev.balsa.server.storage.restore.UnrelatedClustersException;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Tells a self-managing member without data whether its cluster has backups, and restores them.
 * Backups without a {@link ClusterLabel} may be this cluster's, so they prevent an empty cluster,
 * too; but only an operator restores them.
 */
final class FoundingBackups implements Backups, AutoCloseable {

  private static final Log LOG = Log.of(FoundingBackups.class);

  /** Enough for any time in milliseconds. */
  private static final int MILLIS_BITS = 44;

  private final BalsaConfig config;
  private final Environment environment;
  private final String clusterName;
  private final Identities identities;
  private final BackupStore store;

  /** The files that {@link #newest} was found in: reading all their headers again is expensive. */
  private List<String> files;

  private NewestState newest;

  FoundingBackups(BalsaConfig config, Environment environment) {
    this.config = config;
    this.environment = environment;
    this.clusterName = config.get(ClusterSettings.INITIAL_CLUSTER_TOKEN);
    this.identities = identities(config.get(BackupSettings.IDENTITY));
    this.store = BackupSetup.store(config, environment);
  }

  private static Identities identities(String file) {
    try {
      return file.isEmpty() ? Identities.NONE : Identities.read(Path.of(file));
    } catch (IOException e) {
      throw new ConfigException(BackupSettings.IDENTITY + ": " + e.getMessage());
    }
  }

  @Override
  public Finding check() {
    try {
      return inspect();
    } catch (IOException e) {
      return Finding.waitFor(
          "cannot tell whether this cluster has backups, so no empty one is founded: "
              + e.getMessage());
    }
  }

  private Finding inspect() throws IOException {
    List<String> present = store.list();
    if (newest != null && present.equals(files)) {
      return restorable();
    }
    newest = null;
    Set<Long> own = new TreeSet<>();
    Set<Long> foreign = new TreeSet<>();
    Set<Long> writers =
        new ArchiveDirectory(store, identities)
            .backups().stream().map(BackupName::memberId).collect(Collectors.toSet());
    for (long member : new TreeSet<>(writers)) {
      Optional<String> label = ClusterLabel.read(store, member);
      label.ifPresent(name -> (name.equals(clusterName) ? own : foreign).add(member));
    }
    if (foreign.equals(writers)) {
      return Finding.NONE;
    } else if (own.isEmpty()) {
      return waitFor(
          "has backups that do not name their cluster",
          "set " + BackupSettings.DIRECTORY + " to another place",
          "");
    }
    String found = "has backups of the cluster \"" + clusterName + "\"";
    String startEmpty = "choose another " + ClusterSettings.INITIAL_CLUSTER_TOKEN;
    if (!config.get(BackupSettings.RESTORE)) {
      return waitFor(found, startEmpty, "start with " + BackupSettings.RESTORE + ", or ");
    }
    try {
      Path scratch = config.dataDir().toAbsolutePath();
      newest = NewestState.find(store, identities, own, foreign, restorer(), scratch, now());
    } catch (IOException e) {
      Finding wait =
          waitFor(found + " that cannot be restored (" + e.getMessage() + ")", startEmpty, "");
      return e instanceof UnrelatedClustersException ? Finding.disputed(wait.reason()) : wait;
    }
    files = present;
    return restorable();
  }

  /** Members with directories of their own compare descent first, and only then their clocks. */
  private Finding restorable() {
    return Finding.restorable(
        ((long) newest.generation() << MILLIS_BITS) + newest.time().toEpochMilli(),
        newest.foundings());
  }

  private NewestState.Restorer restorer() {
    return new NewestState.Restorer(
        config.get(JoinSettings.JOIN).replaceAll("\\s", ""),
        config.initialAdvertisePeerUrls().stream().map(URI::toString).toList());
  }

  private Finding waitFor(String found, String startEmpty, String otherWay) {
    boolean walElsewhere = !config.walDir().startsWith(config.memberDir());
    String key = keyFlag();
    // An encrypted member has already written its keys, and a restore overwrites nothing.
    String own = config.memberDir() + (walElsewhere ? " and " + config.walDir() : "");
    return Finding.waitFor(
        ("%s %s, so no empty cluster is founded. To restore them, %sstop one member, %srun balsautl"
                + " snapshot restore --backup-dir '%s' --data-dir %s%s%s --name %s"
                + " --initial-advertise-peer-urls %s, and"
                + " start it again. To start empty, %s")
            .formatted(
                store,
                found,
                otherWay,
                key.isEmpty() ? "" : "move everything in " + own + " away, ",
                config.get(BackupSettings.DIRECTORY),
                config.dataDir(),
                walElsewhere ? " --wal-dir " + config.walDir() : "",
                key + identityFlag(),
                config.name(),
                config.initialAdvertisePeerUrls().stream()
                    .map(URI::toString)
                    .collect(Collectors.joining(",")),
                startEmpty));
  }

  /**
   * Without it, a restore writes plain text. A key command may hold a secret, so it is not shown.
   */
  private String keyFlag() {
    String file = config.get(EncryptionSettings.KEY_FILE);
    if (!file.isEmpty()) {
      return " " + EncryptionSettings.KEY_FILE + " '" + file + "'";
    }
    return config.get(EncryptionSettings.COMMAND).isEmpty()
        ? ""
        : " " + EncryptionSettings.COMMAND + " YOUR-COMMAND";
  }

  private String identityFlag() {
    String file = config.get(BackupSettings.IDENTITY);
    if (file.isEmpty() && config.get(BackupSettings.RECIPIENT).isEmpty()) {
      return "";
    }
    return " --identity "
        + (file.isEmpty() ? "YOUR-AGE-KEY-FILE" : "'" + file + "'")
        + (keyFlag().isEmpty() ? " --unencrypted" : "");
  }

  @Override
  public Origin restore(MemberInfo self, Path dataDir) throws IOException {
    Finding finding = inspect();
    if (!finding.restorable()) {
      throw new IOException(
          finding.reason().isEmpty() ? "the backups have disappeared" : finding.reason());
    }
    LOG.info("all members are empty; restoring the newest backup", "directory", store.toString());
    Duration age = Duration.between(newest.time(), now()).truncatedTo(ChronoUnit.SECONDS);
    RestoreConfig restore =
        new RestoreConfig(
            self.name(),
            dataDir,
            MemberFiles.of(environment.disk(), dataDir).walDir(),
            revision -> List.of(self),
            this::encryption);
    NewestState.Restored restored =
        newest.restore(store, identities, restore, environment.clock().wallMicros());
    RestoredMemberWriter.Result result = restored.result();
    recordDescent(restored);
    LOG.warn(
        "restored the cluster from its backups; writes after that state are lost",
        "state-of",
        newest.time().truncatedTo(ChronoUnit.SECONDS).toString(),
        "age",
        age.toSeconds() + "s",
        "keys",
        result.keys(),
        "revision",
        result.revision());
    return new Origin(restored.fromCluster(), restored.fromRevision(), result.revision());
  }

  /** A full or read-only bucket must not keep a lost cluster down. */
  private void recordDescent(NewestState.Restored restored) {
    if (config.get(BackupSettings.READ_ONLY)) {
      return;
    }
    try {
      newest.recordDescent(store, restored);
    } catch (IOException e) {
      LOG.warn(
          "cannot record the restore beside the backups; the next one may need an operator", e);
    }
  }

  private DataEncryption encryption(Disk disk, Path memberDir, Path walDir) throws IOException {
    DataEncryption encryption = new DataEncryption(config, memberDir, walDir, disk);
    encryption.unlock(environment.secrets("encryption"));
    encryption.begin();
    return encryption;
  }

  private Instant now() {
    return Instant.ofEpochMilli(environment.clock().wallMillis());
  }

  /** Also ends a call that waits for a bucket. */
  @Override
  public void close() {
    store.close();
  }
}

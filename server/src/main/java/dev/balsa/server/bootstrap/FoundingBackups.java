package dev.balsa.server.bootstrap;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.server.cluster.join.Backups;
import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.Setting;
import dev.balsa.server.member.HistoryId;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.archive.Archive;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.BackupClaim;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.backup.ClusterLabel;
import dev.balsa.server.storage.directory.DataMoves;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.restore.BackupListing;
import dev.balsa.server.storage.restore.RestorableState;
import dev.balsa.server.storage.restore.RestoreConfig;
import dev.balsa.server.storage.restore.RestoreRecord;
import dev.balsa.server.storage.restore.RestoredMemberWriter;
import dev.balsa.server.storage.restore.UnrelatedClustersException;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells a member without data whether it has a backup to found its cluster from, and restores it:
 * that of {@code --balsa-restore-from}, or else the newest in its own backup directory. Backups
 * there without a {@link ClusterLabel} may be this cluster's, so they prevent an empty cluster,
 * too; but only an operator restores them.
 */
final class FoundingBackups implements Backups, AutoCloseable {

  private static final Log LOG = Log.of(FoundingBackups.class);

  private final BalsaConfig config;
  private final Environment environment;

  /** The place of {@code --balsa-restore-from}. */
  private final Optional<RestoreSource> given;

  /** The member's own backup directory. */
  private final Optional<RestoreSource> own;

  /** Null unless the last search has found something to restore. */
  private Found found;

  /** The versions of the places in that search, which is too expensive to repeat. */
  private List<List<?>> versions;

  private boolean warnedOfEmptyDirectory;

  private record Found(RestorableState state, RestoreSource source, Finding finding) {}

  FoundingBackups(BalsaConfig config, Environment environment) {
    this.config = config;
    this.environment = environment;
    this.given = source(BackupSettings.RESTORE_FROM);
    this.own = source(BackupSettings.DIRECTORY);
  }

  /** Whether the settings name a place that may have backups. */
  static boolean areConfigured(BalsaConfig config) {
    return BackupSettings.restores(config) || !config.get(BackupSettings.DIRECTORY).isEmpty();
  }

  private Optional<RestoreSource> source(Setting<String> place) {
    return config.get(place).isEmpty()
        ? Optional.empty()
        : Optional.of(
            new RestoreSource(config, environment, BackupSetup.store(place, config, environment)));
  }

  @Override
  public Finding check() {
    try {
      return inspect();
    } catch (IOException e) {
      // What this member cannot read may differ from what another one would restore.
      return given.isPresent()
          ? Finding.disputed(cannotRestore(FileErrors.say(e)))
          : Finding.waitFor(cannotTell(e));
    }
  }

  private static String cannotTell(IOException cause) {
    return "cannot tell whether this cluster has backups, so no empty one is founded: "
        + FileErrors.say(cause);
  }

  private String cannotRestore(String reason) {
    return "cannot restore %s, so no cluster is founded: %s"
        .formatted(given.orElseThrow().store(), reason);
  }

  private Finding inspect() throws IOException {
    List<List<?>> present =
        List.of(given.isEmpty() ? List.of() : given.get().version(), listOwn().files());
    if (found != null && present.equals(versions)) {
      return found.finding();
    }
    found = null;
    versions = present;
    return given.isPresent() ? inspectGiven(given.get()) : inspectOwn(own.orElseThrow());
  }

  private BackupListing listOwn() throws IOException {
    return own.isEmpty() ? BackupListing.ofAll(List.of()) : own.get().list();
  }

  private Finding inspectGiven(RestoreSource source) throws IOException {
    Optional<RestorableState> state = source.find();
    if (state.isEmpty()) { // another member may have the backup
      return Finding.waitFor(
          cannotRestore(
              "it does not exist or is empty; to start without a backup, remove "
                  + BackupSettings.RESTORE_FROM));
    }
    Optional<RestoreRecord> earlier = continuedRestore(state.get());
    if (earlier.isPresent()) {
      RestoreSource later = own.orElseThrow();
      if (config.get(BackupSettings.RESTORE)) {
        return restorable(later.newest(later.list()), later, true);
      }
      throw new IOException(
          ("it has been restored before, and %s has later backups. To restore those, set %s to"
                  + " that directory; to go back once more, delete %s there")
              .formatted(later.store(), BackupSettings.RESTORE_FROM, earlier.get().fileName()));
    }
    // No record tells of a restore before the backups began, or of a setting that has never acted.
    if (config.get(BackupSettings.RESTORE)
        && !source.isSamePlace(own.orElseThrow())
        && !listOwn().isEmpty()) {
      throw new IOException(
          "%s asks for the backups in %s, which may be newer. Remove either that or %s"
              .formatted(
                  BackupSettings.RESTORE, own.orElseThrow().store(), BackupSettings.RESTORE_FROM));
    }
    return restorable(state.get(), source, false);
  }

  /**
   * Finds an earlier restore of a state whose cluster has taken backups since. The setting may have
   * stayed for years, and must not undo them when all disks are lost.
   */
  private Optional<RestoreRecord> continuedRestore(RestorableState state) throws IOException {
    if (!BackupSettings.isOn(config)) {
      return Optional.empty();
    }
    long highest = listOwn().highestRevision();
    return RestoreRecord.readAll(own.orElseThrow().store()).stream()
        .filter(record -> record.stateId() == state.id() && record.firstRevision() <= highest)
        .findFirst();
  }

  private Finding inspectOwn(RestoreSource source) throws IOException {
    BackupListing listing = source.list();
    if (listing.isEmpty()) {
      return config.get(BackupSettings.RESTORE) ? nothingToRestore(source, listing) : Finding.NONE;
    } else if (listing.own().isEmpty()) {
      return waitFor(
          "has backups that do not name their cluster",
          "set " + BackupSettings.DIRECTORY + " to another place",
          "set " + BackupSettings.RESTORE_FROM + " to that place, or ");
    }
    String has =
        "has backups of the cluster \"%s\""
            .formatted(config.get(ClusterSettings.INITIAL_CLUSTER_TOKEN));
    String startEmpty = "choose another " + ClusterSettings.INITIAL_CLUSTER_TOKEN;
    if (!config.get(BackupSettings.RESTORE)) {
      return waitFor(has, startEmpty, "start with " + BackupSettings.RESTORE + ", or ");
    }
    try {
      return restorable(source.newest(listing), source, true);
    } catch (IOException e) {
      Finding wait =
          waitFor(has + " that cannot be restored (" + e.getMessage() + ")", startEmpty, "");
      return e instanceof UnrelatedClustersException ? Finding.disputed(wait.reason()) : wait;
    }
  }

  /** The flag may be set from a cluster's first start on, so an empty directory is no error. */
  private Finding nothingToRestore(RestoreSource source, BackupListing listing) {
    if (!listing.unknownEntries().isEmpty()) {
      return Finding.waitFor(
          ("%s has no scheduled backups of this cluster, but %s, so no empty cluster is founded. To"
                  + " restore a snapshot or a folder, name it with %s. To start empty, move them"
                  + " away, or start once without %s")
              .formatted(
                  source.store(),
                  listing.unknownEntries(),
                  BackupSettings.RESTORE_FROM,
                  BackupSettings.RESTORE));
    } else if (!warnedOfEmptyDirectory) {
      warnedOfEmptyDirectory = true;
      LOG.warn(
          "found no backups of this cluster to restore; unless another member has data or backups,"
              + " the cluster starts empty",
          "directory",
          source.store().toString());
    }
    return Finding.NONE;
  }

  /**
   * @param scheduled whether the state is from the member's own backup directory
   */
  private Finding restorable(RestorableState state, RestoreSource source, boolean scheduled)
      throws IOException {
    // A member that encrypts its own backups and not its files has made this choice already.
    boolean mayBePlain =
        config.get(BackupSettings.RESTORE_UNENCRYPTED)
            || (scheduled && !config.get(BackupSettings.RECIPIENT).isEmpty());
    if (state.isEncrypted() && !BackupSettings.hasKey(config) && !mayBePlain) {
      throw new IOException(
          "this would write an encrypted backup to disk in plain text: set %s, or else %s"
              .formatted(EncryptionSettings.KEY_FILE, BackupSettings.RESTORE_UNENCRYPTED));
    }
    List<Long> foundings = new ArrayList<>(state.foundings());
    if (!scheduled) { // also tells apart the backups of releases that recorded no founding
      foundings.set(0, state.id());
    }
    found = new Found(state, source, Finding.restorable(state.freshness(), List.copyOf(foundings)));
    return found.finding();
  }

  private Finding waitFor(String has, String startEmpty, String otherWay) {
    boolean walElsewhere = !config.walDir().startsWith(config.memberDir());
    String key = keyFlag();
    // An encrypted member has already written its keys, and a restore overwrites nothing.
    String files = config.memberDir() + (walElsewhere ? " and " + config.walDir() : "");
    return Finding.waitFor(
        ("%s To restore them, %sstop one member, %srun balsautl"
                + " snapshot restore --backup-dir '%s' --data-dir %s%s%s --name %s"
                + " --initial-advertise-peer-urls %s, and"
                + " start it again. To start empty, %s")
            .formatted(
                refusal(has),
                otherWay,
                key.isEmpty() ? "" : "move everything in " + files + " away, ",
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

  private String refusal(String has) {
    return ("%s %s, so no empty cluster is founded. The likely cause is a missing volume: check"
            + " that %s is mounted.")
        .formatted(own.orElseThrow().store(), has, config.dataDir());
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

  /**
   * Whether the member's directory has backups that its unused store cannot have taken. If that is
   * a copy from before the first write, as below a mount point, the founding is the same, but the
   * archived log is longer.
   */
  boolean areOfOtherData(long logEnd) throws IOException {
    BackupListing listing = requireListing();
    if (listing.isEmpty()) {
      return false;
    }
    List<String> founding =
        DirectoryEntry.HISTORY.marker(environment.disk(), config.walDir()).values();
    Map<BackupName, Long> claims = BackupClaim.foundings(listing.files());
    ArchiveDirectory archive = new ArchiveDirectory(own.orElseThrow().store(), Identities.NONE);
    return listing.highestRevision() > 1
        || listing.backups().stream()
            .map(backup -> HistoryId.format(claims.getOrDefault(backup, BackupClaim.UNKNOWN)))
            .anyMatch(taker -> !founding.contains(taker))
        || Archive.outline(archive, Instant.MAX).restorePaths().stream()
            .anyMatch(
                path -> path.lastIndex() > logEnd && listing.backups().contains(path.backup()));
  }

  private BackupListing requireListing() throws StartException {
    try {
      return listOwn();
    } catch (IOException e) {
      throw new StartException(cannotTell(e), e);
    }
  }

  /**
   * Returns if a member without {@code --balsa-join} may found an empty cluster. Only an operator
   * can help it, so it does not wait.
   *
   * @throws RestartRequiredException if it has restored a backup, which the next start moves in
   */
  void beforeFounding(MemberConfig founder) throws IOException {
    if (founder.firstMembers().size() > 1) {
      // The other founders may have started first, and have taken backups already.
      List<Long> others =
          new ArrayList<>(founder.firstMembers().stream().map(MemberInfo::id).toList());
      others.removeAll(List.of(founder.memberId()));
      if (requireListing().backups().stream().anyMatch(each -> !others.contains(each.memberId()))) {
        throw new StartException(
            refusal("has backups that may be this cluster's")
                + " If the data are lost, rebuild this member (balsactl member rebuild), or restore"
                + " each member with balsautl snapshot restore. To start empty, set "
                + BackupSettings.DIRECTORY
                + " to another place");
      }
      return;
    }
    Finding finding = check();
    if (finding.equals(Finding.NONE)) {
      return;
    } else if (!finding.restorable()) {
      throw new StartException(finding.reason());
    }
    long id = MemberIds.ofOther(environment.secrets("restored-id").nextLong() | 1);
    List<String> urls = found.source().restorer().peerUrls();
    DataMoves moves = new DataMoves(MemberFiles.of(environment.disk(), config));
    restore(new MemberInfo(id, config.name(), urls, List.of(), false), moves.prepareRestore());
    moves.orderMoveIn();
    throw new RestartRequiredException("a backup was restored");
  }

  @Override
  public Origin restore(MemberInfo self, Path dataDir) throws IOException {
    Finding finding = inspect();
    if (!finding.restorable()) {
      throw new IOException(
          finding.reason().isEmpty() ? "the backups have disappeared" : finding.reason());
    }
    RestorableState state = found.state();
    LOG.info("no member has data; restoring a backup", "from", found.source().store().toString());
    if (state.isEncrypted() && !BackupSettings.hasKey(config)) {
      LOG.warn("the backup is encrypted, but this member's files are not");
    }
    Duration age = Duration.between(state.time(), now()).truncatedTo(ChronoUnit.SECONDS);
    RestoreConfig restore =
        new RestoreConfig(
            self.name(),
            dataDir,
            MemberFiles.of(environment.disk(), dataDir).walDir(),
            revision -> List.of(self),
            this::encryption);
    long issued = listOwn().highestRevision();
    RestorableState.Restored restored =
        state.restore(restore, environment.clock().wallMicros(), issued);
    RestoredMemberWriter.Result result = restored.result();
    recordDescent(restored);
    LOG.warn(
        "restored the cluster from its backups; writes after that state are lost",
        "state-of",
        state.time().truncatedTo(ChronoUnit.SECONDS).toString(),
        "age",
        age.toSeconds() + "s",
        "keys",
        result.keys(),
        "revision",
        result.revision());
    return new Origin(restored.fromCluster(), restored.fromRevision(), result.revision());
  }

  /** A full or read-only bucket must not keep a lost cluster down. */
  private void recordDescent(RestorableState.Restored restored) {
    if (!BackupSettings.isOn(config)) {
      return;
    }
    RestoreSource backups = own.orElseThrow();
    try {
      RestoreRecord.of(found.state(), restored, backups.restorer().joinList())
          .write(backups.store());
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
    Stream.of(given, own).flatMap(Optional::stream).forEach(source -> source.store().close());
  }
}

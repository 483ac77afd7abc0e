package dev.balsa.server.bootstrap;

import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.GuardSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.member.DamageMonitor;
import dev.balsa.server.member.Member;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.store.DamageMarker;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.DirectoryIdentity;
import dev.balsa.server.storage.store.EtcdStub;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalDamagedException;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.util.Optional;

/**
 * Carries damage from the run or the start that finds it to the next start. With {@code
 * --balsa-join} that one rebuilds the member; without, it tells the operator how.
 */
final class DamageHandler {
  private static final Log LOG = Log.of(DamageHandler.class);
  private static final String REMEDY =
      "rebuild this member from the others (balsactl member rebuild), or restore a backup";

  private final BalsaConfig config;
  private final MemberPlatform platform;

  /** Null unless the member had files of its own at this start, and has locked them. */
  private DamageMarker marker;

  private Optional<DataDamagedException> recorded = Optional.empty();

  DamageHandler(BalsaConfig config, MemberPlatform platform) {
    this.config = config;
    this.platform = platform;
  }

  /**
   * Returns the damage that an earlier run has recorded. The directories are locked.
   *
   * @throws StartException if there is some, and the member cannot rebuild itself
   */
  Optional<DataDamagedException> recorded() throws IOException {
    if (!(platform.store() instanceof StoreDirectory directory)) {
      return Optional.empty();
    }
    Disk disk = directory.encryption().plainDisk();
    DamageMarker file = new DamageMarker(disk, config.memberDir());
    recorded = file.take();
    if (recorded.isPresent() && !JoinSettings.isOn(config)) {
      throw new StartException(
          "this member has stopped because %s: %s; to start on these data anyway, delete %s"
              .formatted(recorded.get().getMessage(), REMEDY, file.file()),
          recorded.get());
    }
    boolean hasFiles =
        Wal.exists(disk, config.walDir()) || DataDirectories.hasStore(disk, config.memberDir());
    marker = hasFiles && !EtcdStub.isEtcds(disk, config.memberDir()) ? file : null;
    return recorded;
  }

  /** If damage has made a start fail, throws the exception with which it ends instead. */
  void checkFailedStart(Exception failure) throws IOException {
    Optional<DataDamagedException> damage = DataDamagedException.in(failure);
    if (damage.isEmpty() || marker == null || recorded.isPresent()) {
      return;
    } else if (JoinSettings.isOn(config)) {
      LOG.error("this member has found damage in its data", "error", failure.getMessage());
      marker.putOnce(damage.get());
      throw new RestartRequiredException(damage.get().getMessage());
    } else if (failure instanceof WalDamagedException log) { // callers may catch this type
      throw new WalDamagedException(log.file(), log.offset(), log.reason() + "; " + REMEDY);
    } else if (!String.valueOf(failure.getMessage()).contains("member rebuild")) {
      throw new StartException(failure.getMessage() + "; " + REMEDY, failure);
    }
  }

  /** Begins the background verification of a member that serves, and records a failed write. */
  void watch(Member member) {
    DamageMonitor monitor = member.api().maintenance().damage();
    monitor.verifyEvery(config.get(GuardSettings.VERIFY_INTERVAL));
    var unused = monitor.unwritable().thenAccept(found -> record(lossOfDirectory().orElse(found)));
  }

  /** Any use of a deleted directory may be the first to fail. The next start must not be empty. */
  private Optional<DataDamagedException> lossOfDirectory() {
    try {
      platform.store().requirePresent();
      return platform.environment().disk().exists(config.walDir())
          ? Optional.empty()
          : Optional.of(DirectoryIdentity.lossOf("the directory of its log", config.walDir()));
    } catch (IOException e) {
      return DataDamagedException.in(e);
    }
  }

  /** Records the damage with which a member has failed, before its directories are unlocked. */
  void recordFailureOf(Member member) {
    Optional<DataDamagedException> damage =
        Optional.ofNullable(member.failure().getNow(null))
            .flatMap(failure -> lossOfDirectory().or(() -> DataDamagedException.in(failure)));
    damage.ifPresent(this::record);
    if (damage.isPresent()
        && platform.store() instanceof StoreDirectory
        && !JoinSettings.isOn(config)) {
      LOG.error("this member has stopped because " + damage.get().getMessage() + ": " + REMEDY);
    }
  }

  private void record(DataDamagedException damage) {
    if (platform.store() instanceof StoreDirectory directory) {
      try {
        new DamageMarker(directory.encryption().plainDisk(), config.memberDir()).put(damage);
      } catch (IOException e) {
        LOG.error("cannot record the damage; the next start has to find it again", e);
      }
    }
  }
}

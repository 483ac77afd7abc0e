package dev.balsa.server.member.maintenance;

import dev.balsa.server.member.DamageMonitor;
import dev.balsa.server.member.FoundingFormat;
import dev.balsa.server.member.MaintenanceConfig;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MemberAttributesPublisher;
import dev.balsa.server.member.MemberParts;
import dev.balsa.server.member.NodeConfig;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.QuotaGuard;
import dev.balsa.server.member.RestoredRevision;
import dev.balsa.server.member.damage.DamagePolicy.Effect;
import dev.balsa.server.member.hashes.CompactHashCheck;
import dev.balsa.server.member.hashes.CorruptionGuard;
import dev.balsa.server.member.hashes.SelfHashCheck;
import dev.balsa.server.member.space.CompactionTask;
import dev.balsa.server.member.space.FullStoreAlarm;
import dev.balsa.server.member.space.HeapAlarm;
import dev.balsa.server.member.space.NoSpaceAlarmReset;
import dev.balsa.server.member.space.QuotaMonitor;
import dev.balsa.server.member.space.QuotaNotice;
import dev.balsa.server.member.space.Retentions;
import dev.balsa.server.member.space.ShareMarker;
import dev.balsa.server.member.space.SpaceMonitor;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRunner;
import dev.balsa.server.member.upgrade.FormatMonitor;
import dev.balsa.server.member.upgrade.UpgradeFinisher;
import dev.balsa.server.member.upgrade.VersionMonitor;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.store.DirectoryIdentity;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * The list of a member's periodic tasks, with their intervals and conditions. A new task needs a
 * line here, and neither a timer nor a flag of its own.
 */
public final class MemberTasks {
  private static final long SECOND = 1_000_000_000L;

  private final MemberParts member;
  private final MemberApi api;
  private final PeerLink peers;
  private final NodeConfig node;
  private final MaintenanceConfig settings;
  private final Clock clock;
  private final TaskRunner tasks;

  private MemberTasks(MemberParts member) {
    this.member = member;
    api = member.api();
    peers = member.peers();
    node = member.config().node();
    settings = node.maintenance();
    clock = member.environment().clock();
    tasks = new TaskRunner(clock.nanoTime(), this::fileError);
  }

  /** The tasks of a member without TLS that leaves the end of an upgrade to the operator. */
  public static TaskRunner of(MemberParts member) {
    return of(member, false, MonitoredTls.NONE);
  }

  /**
   * The tasks of a member.
   *
   * @param finishesUpgrade {@code --balsa-finish-upgrade}
   */
  public static TaskRunner of(MemberParts member, boolean finishesUpgrade, MonitoredTls tls) {
    MemberTasks list = new MemberTasks(member);
    list.start();
    list.leases();
    list.upgrade(finishesUpgrade);
    list.space();
    list.membership();
    list.damage();
    list.hashes();
    list.certificates(tls);
    return list.tasks;
  }

  /** What makes a member ready. */
  private void start() {
    FoundingFormat founding = member.founding();
    MemberAttributesPublisher attributes = member.attributes();
    tasks.eachTick(founding).when(founding::isPending).alsoBetweenTicks();
    tasks.eachTick(attributes::publishVersion).onLeader().alsoBetweenTicks();
    RestoredRevision restored = member.restoredRevision();
    tasks.eachTick(restored).onLeader().when(restored::isPending);
    tasks
        .every(SECOND, attributes::publish)
        .when(() -> attributes.isDue() && !restored.isPending())
        .alsoBetweenTicks();
  }

  private void leases() {
    tasks.eachTick(run -> api.leases().observeLeader(run.nowNanos())).alsoBetweenTicks();
  }

  private void upgrade(boolean finishes) {
    MarkerFile mark = besideLog(DirectoryEntry.CLUSTER_FORMAT);
    BooleanSupplier isDecided =
        () -> member.isReady().getAsBoolean() && !member.founding().isPending();
    tasks.eachTick(new FormatMonitor(api.cluster(), mark, isDecided));
    if (finishes) {
      var finisher = new UpgradeFinisher(api);
      tasks.every(node.electionNanos(), finisher).when(finisher::isNeeded);
    }
    var versions = new VersionMonitor(api, peers, member.config().clusterVersion());
    leaderCheck(settings.downgradeCheckNanos(), versions, versions::isNeeded);
  }

  private MarkerFile besideLog(DirectoryEntry entry) {
    return entry.marker(member.environment().disk(), member.config().walDirectory());
  }

  /** Stops the member, unless its log is gone: then this process may have the last copy. */
  private void fileError(UncheckedIOException failure) {
    Path log = member.config().walDirectory();
    try {
      if (!member.environment().disk().exists(log)) {
        var loss = DirectoryIdentity.lossOf("the directory of its log", log);
        api.maintenance().damage().report(loss, Effect.LOST_FILES);
        return;
      }
    } catch (IOException unknown) {
      failure.addSuppressed(unknown);
    }
    throw failure;
  }

  private void space() {
    var retentions = new Retentions(api, node, clock, besideLog(DirectoryEntry.RETENTION));
    if (retentions.keepsHistoryHere()) {
      member.heap().keepsHistory();
    }
    QuotaGuard quota = member.quota();
    var disk = new QuotaMonitor(api, member.environment(), quota::quotaBytes, quota::neededBytes);
    boolean early = settings.spaceCompaction() == SpaceCompaction.EARLY;
    if (early) {
      api.writes()
          .beforeAlarm(quota.keepsReserve() ? disk::makesRoomBesideReserve : disk::makesRoomFor);
      tasks.every(SECOND / 10, disk);
    }
    tasks.every(SECOND / 5, new SpaceMonitor(member, retentions, disk)).alsoOnDemand();
    tasks
        .every(SECOND / 5, new ShareMarker(besideLog(DirectoryEntry.HEAP_SHARE), member.heap()))
        .when(member.isReady());
    tasks.eachTick(retentions).alsoOnDemand();
    tasks
        .every(
            SECOND / 5,
            new CompactionTask(api, retentions, () -> member.health().reports(Map.of())))
        .alsoOnDemand();
    tasks.every(
        SECOND / 5, new HeapAlarm(api.cluster().health(), member.config().name(), member.heap()));
    if (node.quotaBytes() > 0) {
      LongUnaryOperator lasting = early ? disk::lastingBytes : LongUnaryOperator.identity();
      tasks.every(
          SECOND,
          new QuotaNotice(
              api, member.config().name(), node.quotaBytes(), lasting, this::largestQuota));
    }
    if (quota.keepsReserve()) {
      tasks.every(SECOND / 5, new FullStoreAlarm(api, member.config().name(), quota));
    }
    if (node.quotaBytes() > 0 && settings.autoDisarm()) {
      // The reserve replaces the alarm; one that an earlier release has raised would stop jobs.
      LongSupplier limit = quota.keepsReserve() ? () -> Long.MAX_VALUE : quota::quotaBytes;
      tasks.every(SECOND, new NoSpaceAlarmReset(api, peers::isConnected, limit));
    }
  }

  /** A member without a quota reports 0. */
  private long largestQuota() {
    return member.health().reports(Map.of()).values().stream()
        .filter(report -> report.hasSpace())
        .mapToLong(report -> report.getSpace().getQuotaBytes())
        .map(bytes -> bytes > 0 ? bytes : Long.MAX_VALUE)
        .max()
        .orElse(0);
  }

  private void membership() {
    long heartbeat = node.heartbeatTicks() * node.tickNanos();
    tasks.eachTick(member.profile());
    tasks.every(heartbeat, member.health());
    tasks.every(heartbeat, member.autopilot()).onLeader().when(member.autopilot()::isOn);
    tasks.eachTick(member.promotions());
    tasks.eachTick(member.claims());
    tasks.every(SECOND, member.duplicates());
    tasks.eachTick(new StaleAlarmReset(member.cluster(), api.writes())).onLeader();
    if (settings.observerTimeoutNanos() > 0) {
      tasks.every(SECOND, new ObserverRemoval(api, peers, settings.observerTimeoutNanos()));
    }
  }

  /** The member's own files. */
  private void damage() {
    DamageMonitor damage = api.maintenance().damage();
    tasks.eachTick(run -> member.snapshotCleanup().run());
    tasks.eachTick(damage.verifier());
    tasks.eachTick(damage.snapshots());
    tasks.eachTick(damage::checkStore).when(() -> damage.found().isEmpty());
    tasks.every(SECOND / 2, damage::survey).when(damage::waitsToStop);
    if (member.location() instanceof StoreDirectory store) {
      tasks.every(SECOND, new DirectoryMonitor(member.config(), store, api));
    }
  }

  private void certificates(MonitoredTls tls) {
    tls.certificates()
        .forEach((port, files) -> tasks.every(SECOND, new CertificateMonitor(member, port, files)));
    boolean bySecret = tls.securesPeersBySecret();
    tls.secret()
        .ifPresent(secret -> tasks.every(SECOND, new SecretMonitor(member, secret, bySecret)));
    tls.peers()
        .ifPresent(probe -> tasks.every(SECOND, new HandshakeMonitor(member, probe, bySecret)));
  }

  private void hashes() {
    tasks.eachTick(new SelfHashCheck(api, peers, clock.nanoTime()));
    var newest = new CorruptionGuard(api, peers);
    leaderCheck(node.corruptCheckNanos(), newest, newest::isNeeded);
    var compacted = new CompactHashCheck(api, peers);
    leaderCheck(settings.compactHashCheckNanos(), compacted, compacted::isNeeded);
  }

  /** A check in which the leader queries all members; none if the interval is 0. */
  private void leaderCheck(long intervalNanos, PeriodicTask check, BooleanSupplier isNeeded) {
    if (intervalNanos > 0) {
      tasks.every(intervalNanos, check).onLeader().when(isNeeded).skippingMissedRuns();
    }
  }
}

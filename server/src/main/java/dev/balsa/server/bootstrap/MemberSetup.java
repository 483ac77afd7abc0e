package dev.balsa.server.bootstrap;

import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.DiscoverySettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.etcdcompat.peer.EtcdCluster;
import dev.balsa.server.etcdcompat.takeover.EtcdTakeover;
import dev.balsa.server.member.JoinedCluster;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.member.OriginCheck;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.maintenance.MemberTasks;
import dev.balsa.server.platform.env.SupervisedEnvironment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.platform.tls.SecretTls;
import dev.balsa.server.platform.tls.TlsServer;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.backup.RecoveryBackup;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.server.storage.directory.StartPolicy.Action;
import dev.balsa.server.storage.store.EtcdStub;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Starts the member of a server: it prepares the files, finds the member's identity, and connects
 * it to its peers. {@link ServerComponents} decides when these parts close.
 */
final class MemberSetup {

  private static final Log LOG = Log.of(MemberSetup.class);

  private final MemberPlatform platform;
  private final SupervisedEnvironment environment;
  private final CompletableFuture<Void> cancelled;
  private final BalsaConfig config;
  private final Lifecycle lifecycle;
  private final Optional<SecretTls> secret;

  /** Null without {@code --balsa-join}. */
  private final JoinSetup join;

  /** Null before the start, and if the members do not communicate through a port. */
  private PeerPortOpener peerPort;

  /** Null until it has started. */
  private Member member;

  MemberSetup(
      BalsaConfig given,
      MemberPlatform platform,
      SupervisedEnvironment environment,
      CompletableFuture<Void> cancelled)
      throws IOException {
    this.platform = platform;
    this.environment = environment;
    this.cancelled = cancelled;
    join =
        JoinSettings.isOn(given)
            ? new JoinSetup(given, platform, environment.failure().toCompletableFuture())
            : null;
    config = joins() ? join.config() : given;
    secret = joins() ? join.secret() : SecretSetup.open(config);
    Disk plain =
        platform.store() instanceof StoreDirectory directory
            ? directory.encryption().plainDisk()
            : environment.disk();
    lifecycle = new Lifecycle(MemberFiles.of(plain, config), StartPolicy.Flags.of(config));
  }

  /** Returns the settings, with those that {@code --balsa-join} derives. */
  BalsaConfig config() {
    return config;
  }

  Optional<SecretTls> secret() {
    return secret;
  }

  Lifecycle lifecycle() {
    return lifecycle;
  }

  Member member() {
    return member;
  }

  boolean joins() {
    return join != null;
  }

  boolean hasPeerPort() {
    return peerPort != null;
  }

  boolean hasDeadThread() {
    return hasPeerPort() && peerPort.transport().hasDeadThread();
  }

  /** Decides what the start does with the directories, which have to be locked. */
  Action prepare() throws IOException {
    if (platform.store() instanceof StoreDirectory directory) {
      return lifecycle.prepare(directory.encryption().records());
    }
    return Wal.exists(environment.disk(), config.walDir()) ? Action.RESUME : Action.FOUND;
  }

  /**
   * Starts the member, which does not have a leader yet.
   *
   * @param first the result of {@link #prepare}
   * @param tls of the client ports; null for none
   * @param audit null if auditing is off
   */
  Member start(Action first, WaitingProbes probes, TlsServer tls, Metrics metrics, AuditLog audit)
      throws IOException {
    if (!config.get(BackupSettings.RESTORE_FROM).isEmpty() && first != Action.FOUND) {
      LOG.info("found a store; --balsa-restore-from acts only if no client has written to it");
    }
    boolean founds = first == Action.FOUND && !joins() && !IdentityResolver.joins(config);
    if (joins()) {
      probes.answer(join::waitingFor);
    } else if (founds && BackupSettings.restores(config) && IdentityResolver.expectsPeers(config)) {
      // A member that has lost its disk could not tell whether the others still have their data.
      throw new ConfigException(
          "a restore at the start needs --balsa-join or a single member; restore each member of a"
              + " fixed list with balsautl snapshot restore");
    }
    MemberConfig memberConfig = MemberConfigFactory.of(config, platform.log());
    PeerLink.Network network;
    if (platform.peers().isPresent()) {
      ClusterDiscovery.refuse(config);
      prepareFiles((others, self) -> "");
      network = platform.peers().get();
    } else {
      peerPort = new PeerPortOpener(config, memberConfig.node(), environment, metrics, secret);
      memberConfig = identify(memberConfig, first, probes);
      network =
          peerPort.network(
              memberConfig.membership().joined().map(JoinedCluster::members).orElse(List.of()));
    }
    // Only its keys show whether an encrypted store without a log is empty.
    if (founds && FoundingBackups.areConfigured(config) && prepare() == Action.FOUND) {
      probes.answer(() -> "looking for backups, or restoring one");
      try (FoundingBackups backups = new FoundingBackups(config, environment)) {
        backups.beforeFounding(memberConfig);
      }
    }
    OriginCheck origin =
        lifecycle.checkOrigin(memberConfig.membership().originCheck(), this::replacesUnusedStore);

    var certificates = TlsConfigFactory.monitored(config, tls, peerPort, secret);
    member =
        Member.start(
            memberConfig.withOriginCheck(origin),
            environment,
            platform.store(),
            metrics,
            network,
            parts ->
                MemberTasks.of(parts, config.get(ClusterSettings.FINISH_UPGRADE), certificates),
            audit == null ? (kind, body, outcome) -> {} : audit::logServerCommand,
            platform.store() instanceof StoreDirectory
                ? BackupSetup.beforeRecovery(config, environment)
                : RecoveryBackup.NONE);
    if (hasPeerPort() && IdentityResolver.expectsPeers(config)) {
      peerPort.open();
    }
    lifecycle.run(member, platform.store());
    var unused = environment.failure().thenAccept(member.failure()::complete);
    return member;
  }

  /** Whether an empty member would restore, wait for others or refuse, and not serve alone. */
  private boolean replacesUnusedStore(OriginCheck.Origin unused) throws IOException {
    if (BackupSettings.restores(config) || config.initialCluster().peerUrls().size() > 1) {
      return true;
    } else if (DiscoverySettings.isAskedFor(config)
        && unused.clusterId() != discoveredClusterId()) {
      return true;
    }
    try (FoundingBackups backups = new FoundingBackups(config, environment)) {
      return backups.areOfOtherData(unused.logEnd());
    }
  }

  /** Discovery can found a cluster of one, too, whose member must not register a second time. */
  private long discoveredClusterId() throws IOException {
    MemberConfig founder = MemberConfigFactory.of(ClusterDiscovery.begin(config), platform.log());
    return MemberIds.clusterId(founder.firstMembers().stream().map(MemberInfo::id).toList());
  }

  /** Finds out who a member with a peer port is: from its files, the flags or the other members. */
  private MemberConfig identify(MemberConfig unknown, Action first, WaitingProbes probes)
      throws IOException {
    if (first != Action.AWAIT_REBUILD) {
      prepareFiles(
          (others, self) -> {
            ExposureCheck.requireProtectionWithEtcd(config); // while the directory is still etcd's
            return EtcdCluster.oldestRelease(peerPort.etcd(), others, self);
          });
    }
    // Only its keys show whether an encrypted store without a log is empty.
    Action action = first == Action.FOUND ? prepare() : first;
    if (joins()) {
      return join.awaitIdentity(lifecycle, action, peerPort, cancelled).applyTo(unknown);
    }
    boolean hasLog = action != Action.FOUND;
    if (!hasLog && IdentityResolver.expectsPeers(config) && !IdentityResolver.joins(config)) {
      // Founders ask each other whether the cluster exists; behind a proxy, a closed port is
      // silent.
      peerPort.open();
    }
    if (!hasLog && ClusterDiscovery.registers(config)) {
      probes.answer(() -> "waiting for peers from discovery service");
    }
    return new IdentityResolver(config, peerPort.transport(), peerPort.etcd())
        .resolve(platform.log(), hasLog);
  }

  /**
   * Prepares the files on disk: if the data directory belongs to a stopped etcd, this member takes
   * its place; and files are encrypted or decrypted if the settings ask for that.
   */
  private void prepareFiles(EtcdTakeover.Releases releases) throws IOException {
    if (platform.store() instanceof StoreDirectory directory) {
      directory.encryption().unlock(environment.secrets("encryption"));
      if (EtcdStub.wasUsedByEtcd(environment.disk(), config.memberDir())) {
        new EtcdTakeover(
                environment.disk(),
                environment.clock(),
                config.dataDir(),
                config.memberDir(),
                config.walDir(),
                Math.toIntExact(config.get(ClusterSettings.MAX_LEARNERS)),
                releases)
            .run(directory.encryption());
      }
      directory.encryption().begin();
    }
  }

  /**
   * Returns when the member can serve clients.
   *
   * @param standalone whether it opens its peer port even if it has no peers
   */
  void awaitReady(WaitingProbes probes, boolean standalone) throws IOException {
    if (standalone && hasPeerPort()) {
      openOptionalPeerPort();
    }
    StartupMonitor startup =
        new StartupMonitor(
            member,
            lifecycle.mayServe(),
            new AddressCheck(config, member.api().cluster()),
            cancelled);
    if (joins()) {
      join.started(startup::reason);
    }
    startup.untilReady(probes);
    if (config.initialCorruptCheck()) {
      startup.untilCompared();
    }
  }

  /** Several single members on one machine often share the default address. */
  private void openOptionalPeerPort() {
    try {
      peerPort.open();
    } catch (IOException e) {
      LOG.warn("cannot open the peer port, so no other member can join:  " + e.getMessage());
    }
  }

  /** Adds the first steps of a shutdown, after which no peer can open a connection. */
  void addStepsToLeavePeers(List<Runnable> steps) {
    if (joins()) {
      steps.add(lifecycle::close);
      steps.add(join::close);
    }
    if (hasPeerPort()) {
      steps.add(peerPort::close);
    }
  }

  void addStepsToCloseMember(List<Runnable> steps) {
    if (member != null) {
      steps.add(member::close); // answers pending requests in etcd's words
      steps.add(lifecycle::recordFailure);
    } else if (hasPeerPort()) {
      steps.add(peerPort::closeConnections);
    }
  }
}

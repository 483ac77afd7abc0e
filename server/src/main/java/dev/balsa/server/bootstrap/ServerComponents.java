package dev.balsa.server.bootstrap;

import dev.balsa.mvcc.backend.Reencryption;
import dev.balsa.mvcc.backend.Reencryption.Progress;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.calls.CallObservers;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.api.console.Console;
import dev.balsa.server.api.console.ConsoleSettings;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.transport.HttpPort;
import dev.balsa.server.api.transport.ListenSettings;
import dev.balsa.server.api.transport.Listener;
import dev.balsa.server.config.AuditSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.GuardSettings;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.MonitoringSettings;
import dev.balsa.server.config.TracingSettings;
import dev.balsa.server.etcdcompat.peer.EtcdCluster;
import dev.balsa.server.etcdcompat.takeover.EtcdTakeover;
import dev.balsa.server.member.JoinedCluster;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.maintenance.MemberTasks;
import dev.balsa.server.platform.env.Build;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.env.NetworkLibraries;
import dev.balsa.server.platform.env.SupervisedEnvironment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.platform.tls.TlsServer;
import dev.balsa.server.platform.tracing.Tracing;
import dev.balsa.server.platform.tracing.TracingConfig;
import dev.balsa.server.platform.tracing.TracingSdk;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.server.storage.directory.StartPolicy.Action;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.server.storage.store.EtcdStub;
import dev.balsa.server.storage.store.ReencryptionAgent;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The components of a server. Whether the start succeeded or not, they are closed in the same way:
 * each one, even if closing another one fails.
 */
public final class ServerComponents implements AutoCloseable {

  private static final Log LOG = Log.of(ServerComponents.class);

  private final MemberPlatform platform;
  private final CompletableFuture<Void> cancelled;
  private final SupervisedEnvironment environment;
  private final RetryingSteps shutdown = new RetryingSteps(this::closeSteps, HeapProbe::awaitRoom);

  /** Whether the start is complete and the stop has not begun. */
  private volatile boolean serving;

  // Null if the start has not reached the component yet, or if it is not configured.

  private DirectoryLock lock;
  private Member member;
  private MemoryAccount memory;
  private Metrics metrics;

  /** Null if the members do not communicate through a port. */
  private PeerPortOpener peerPort;

  /** Null without {@code --balsa-join}. */
  private JoinSetup join;

  private WaitingProbes probes;
  private Lifecycle lifecycle;
  private ClientEndpoints clientEndpoints;

  /** Null if metrics and health checks have no port of their own. */
  private HttpPort monitoring;

  private HttpPages pages;
  private BackupSetup backups;

  /** Does nothing if the store is not being rewritten. */
  private Runnable stopReencryption = () -> {};

  /** Null if tracing is off. */
  private Tracing tracing;

  /** Null if auditing is off. */
  private AuditLog audit;

  public ServerComponents(
      MemberPlatform platform,
      SupervisedEnvironment environment,
      CompletableFuture<Void> cancelled) {
    this.platform = platform;
    this.cancelled = cancelled;
    this.environment = environment;
  }

  /**
   * Starts the components and returns when clients are served. If it throws, the caller closes what
   * has been started.
   *
   * @param standalone whether the member has a process of its own, and so opens its peer port even
   *     if it has no peers
   */
  public void start(BalsaConfig given, boolean standalone) throws IOException {
    if (!standalone) { // a process has logged this already
      LOG.info("starting a member", "release", Build.CURRENT.label());
    }
    join =
        JoinSettings.isOn(given)
            ? new JoinSetup(given, platform, environment.failure().toCompletableFuture())
            : null;
    BalsaConfig config = join == null ? given : join.config();
    Disk plain =
        platform.store() instanceof StoreDirectory directory
            ? directory.encryption().plainDisk()
            : environment.disk();
    lifecycle = new Lifecycle(MemberFiles.of(plain, config), StartPolicy.Flags.of(config));
    try {
      startAll(config, standalone);

    } catch (IOException | RuntimeException e) {
      lifecycle.startFailed(e);
      throw e;
    }
  }

  private void startAll(BalsaConfig config, boolean standalone) throws IOException {
    if (environment.disk().exists(config.memberDir())) {
      lockDirectories(config);
    }
    // Invalid settings, unreadable files and ports in use are reported before anything is written.
    BackupSetup.check(config, environment);
    RootUserSetup rootUser = RootUserSetup.of(config);
    metrics = new Metrics(config.get(MonitoringSettings.METRICS).equals("extensive"));
    if (platform.listens()) {
      NetworkLibraries.load(config.dataDir());
    }
    TlsServer tls =
        platform.listens() ? TlsConfigFactory.forClients(config, environment.clock()) : null;
    ListenSettings listen =
        platform.listens()
            ? new ListenSettings(ListenAddresses.forClients(config), tls, config)
            : null;
    tracing = startTracing(config);
    if (!config.get(AuditSettings.AUDIT_LOG).isEmpty()) {
      audit = AuditLogFactory.open(config, environment);
    }
    requireFreePorts(config);

    lockDirectories(config);
    Action action = prepare(config);
    probes = new WaitingProbes(config, platform, tls, metrics);
    if (join != null) {
      probes.answer(join::waitingFor);
    }
    startMember(config, action, tls);
    lifecycle.run(member, platform.store());
    var unused = environment.failure().thenAccept(member.failure()::complete);
    MemberApi memberApi = member.api();
    GaugeBindings.connect(metrics, member, config);
    memory = MemorySetup.open(config, member, metrics);
    BootstrapDefrag.run(config, memberApi.maintenance());

    // Health checks and metrics are served while the member waits for a majority.
    ApiSettings settings = ClientEndpoints.apiSettings(config);
    pages =
        new HttpPages(memberApi, settings, metrics, platform.logLevel(), config.showsProfiles());
    if (join == null) {
      openMonitoring(config, tls);
    }
    member.repairs().forEach(repair -> LOG.warn(repair));
    if (standalone && peerPort != null) {
      openOptionalPeerPort();
    }
    StartupMonitor startup =
        new StartupMonitor(member, new AddressCheck(config, memberApi.cluster()), cancelled);
    if (join != null) {
      join.started(startup::reason);
    }
    startup.untilReady(probes);
    if (config.initialCorruptCheck()) {
      startup.untilCompared();
    }
    rootUser.run(member, cancelled);
    ExposureCheck.run(config, memberApi.authority().isEnabled(), peerPort != null);

    CallObservers observers = new CallObservers(tracing, audit);
    ApiServices api =
        new ApiServices(memberApi, settings, metrics, environment.clock(), observers, memory);
    if (platform.listens() && hasConsole(config)) {
      pages.show(
          Console.open(
              ConsoleSettings.of(config, Versions.balsa()),
              memberApi,
              metrics,
              api.usage(),
              audit,
              environment.forOptionalAgents()));
    }
    probes.close();
    if (join != null) {
      openMonitoring(config, tls);
    }
    clientEndpoints =
        ClientEndpoints.open(platform, listen, ListenAddresses.forHttp(config), api, pages);
    startReencryption(metrics);
    if (BackupSetup.isOn(config)) {
      backups = BackupSetup.start(config, environment.forOptionalAgents(), metrics, memberApi);
    }
    memberApi.maintenance().damage().verifyEvery(config.get(GuardSettings.VERIFY_INTERVAL));
    serving = true;
    ReadyMessages.log(
        memberApi, clientEndpoints.endpoints(), platform.inProcessAddress().isPresent());
  }

  private void openMonitoring(BalsaConfig config, TlsServer tls) throws IOException {
    List<Listener> monitored = ListenAddresses.forMonitoring(config);
    if (platform.listens() && !monitored.isEmpty()) {
      monitoring =
          HttpPort.forMonitoring(
              monitored, tls, pages.forMonitoring(() -> serving, probes::reason));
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

  /** Locks the member's directories, unless it has none or has locked them already. */
  private void lockDirectories(BalsaConfig config) throws IOException {
    if (lock == null && platform.store() instanceof StoreDirectory directory) {
      Disk plain = directory.encryption().plainDisk();
      DataDirectories.requireUsable(MemberFiles.of(plain, config));
      lock = DirectoryLock.acquire(plain, config.memberDir(), config.walDir());
    }
  }

  private void unlockDirectories() {
    try {
      lock.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns null if tracing is off; then no class of OpenTelemetry is loaded. */
  private Tracing startTracing(BalsaConfig config) throws IOException {
    if (!config.get(TracingSettings.ENABLE_DISTRIBUTED_TRACING)) {
      return null;
    }
    TracingConfig tracingConfig =
        new TracingConfig(
            config.get(TracingSettings.DISTRIBUTED_TRACING_ADDRESS),
            config.get(TracingSettings.DISTRIBUTED_TRACING_SERVICE_NAME),
            config.get(TracingSettings.DISTRIBUTED_TRACING_INSTANCE_ID),
            config.get(TracingSettings.DISTRIBUTED_TRACING_SAMPLING_RATE));
    return TracingSdk.start(tracingConfig, environment.clock()::wallMicros);
  }

  /** Whether the console is enabled, and the gateway that it needs. */
  private static boolean hasConsole(BalsaConfig config) {
    return !config.get(HttpSettings.CONSOLE).equals("off")
        && config.get(HttpSettings.ENABLE_GRPC_GATEWAY);
  }

  /** Checks the ports before anything is written to disk. */
  private void requireFreePorts(BalsaConfig config) throws IOException {
    if (platform.listens()) {
      ListenAddresses.requireFree(ListenAddresses.allExceptPeers(config));
    }
    if (platform.peers().isEmpty() && IdentityResolver.expectsPeers(config)) {
      ListenAddresses.requireFree(ListenAddresses.forPeers(config));
    }
  }

  private Action prepare(BalsaConfig config) throws IOException {
    if (platform.store() instanceof StoreDirectory directory) {
      return lifecycle.prepare(directory.encryption().records());
    }
    return Wal.exists(environment.disk(), config.walDir()) ? Action.RESUME : Action.FOUND;
  }

  private void startMember(BalsaConfig config, Action first, TlsServer tls) throws IOException {
    MemberConfig memberConfig = MemberConfigFactory.of(config, platform.log());
    PeerLink.Network network;
    if (platform.peers().isPresent()) {
      ClusterDiscovery.refuse(config);
      prepareFiles(config, (others, self) -> "");
      network = platform.peers().get();
    } else {
      peerPort = new PeerPortOpener(config, memberConfig.node(), environment, metrics);
      if (first != Action.AWAIT_REBUILD) {
        prepareFiles(
            config, (others, self) -> EtcdCluster.oldestRelease(peerPort.etcd(), others, self));
      }
      // Only its keys show whether an encrypted store without a log is empty.
      Action action = first == Action.FOUND ? prepare(config) : first;
      boolean hasLog = action != Action.FOUND;
      if (join == null
          && !hasLog
          && IdentityResolver.expectsPeers(config)
          && !IdentityResolver.joins(config)) {
        // Founders ask each other whether the cluster exists; behind a proxy, a closed port is
        // silent.
        peerPort.open();
      }
      if (join == null && !hasLog && ClusterDiscovery.registers(config)) {
        probes.answer(() -> "waiting for peers from discovery service");
      }
      memberConfig =
          join != null
              ? join.awaitIdentity(lifecycle, action, peerPort, cancelled).applyTo(memberConfig)
              : new IdentityResolver(config, peerPort.transport(), peerPort.etcd())
                  .resolve(platform.log(), hasLog);
      network =
          peerPort.network(
              memberConfig.membership().joined().map(JoinedCluster::members).orElse(List.of()));
    }

    var certificates = TlsConfigFactory.monitored(config, tls, peerPort);
    member =
        Member.start(
            memberConfig,
            environment,
            platform.store(),
            metrics,
            network,
            parts ->
                MemberTasks.of(parts, config.get(ClusterSettings.FINISH_UPGRADE), certificates),
            audit == null ? (kind, body, outcome) -> {} : audit::logServerCommand);
    if (peerPort != null && IdentityResolver.expectsPeers(config)) {
      peerPort.open();
    }
  }

  /**
   * Prepares the files on disk: if the data directory belongs to a stopped etcd, this member takes
   * its place; and files are encrypted or decrypted if the settings ask for that.
   */
  private void prepareFiles(BalsaConfig config, EtcdTakeover.Releases releases) throws IOException {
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

  /** Rewrites the store in the background if encryption was enabled, re-keyed or disabled. */
  private void startReencryption(Metrics metrics) {
    if (platform.store() instanceof StoreDirectory directory
        && directory.reencryption().map(Reencryption::progress).orElse(Progress.DONE)
            != Progress.DONE) {
      metrics.mvcc.revisionsToRewrite.set((double) directory.revision());
      AgentHandle agent =
          environment
              .forOptionalAgents()
              .start(
                  new ReencryptionAgent(
                      directory,
                      directory::hasRoomToRewrite,
                      metrics.mvcc.revisionsToRewrite::set,
                      environment.clock()));
      stopReencryption =
          () -> {
            directory.stopReencryption();
            agent.close();
          };
    }
  }

  public Lifecycle lifecycle() {
    return lifecycle;
  }

  /** Returns why a thread of the started server has died; null if none has. */
  public Throwable deadThread() {
    boolean loop =
        clientEndpoints.hasDeadThread()
            || (peerPort != null && peerPort.transport().hasDeadThread());
    if (!loop || environment.failureNow() != null) {
      return environment.failureNow();
    }
    Throwable known = clientEndpoints.timerError();
    return known != null
        ? known
        : new IllegalStateException("a network thread has died, usually for lack of memory");
  }

  public Member member() {
    return member;
  }

  public MemoryAccount memory() {
    return memory;
  }

  public Metrics metrics() {
    return metrics;
  }

  public ClientEndpoints clientEndpoints() {
    return clientEndpoints;
  }

  /** Returns the addresses that serve only metrics and health checks; empty if there are none. */
  public List<InetSocketAddress> monitoringAddresses() {
    return monitoring == null ? List.of() : monitoring.addresses();
  }

  /** Makes readiness checks fail, because the server begins to stop. */
  public void stopping() {
    serving = false;
  }

  @Override
  public void close() {
    shutdown.runAll();
  }

  private List<Runnable> closeSteps() {
    List<Runnable> steps = new ArrayList<>();
    if (probes != null) {
      steps.add(probes::close);
    }
    if (join != null && lifecycle != null) {
      steps.add(lifecycle::close);
      steps.add(join::close);
    }
    if (peerPort != null) {
      steps.add(peerPort::close);
    }
    steps.add(stopReencryption);
    if (backups != null) {
      steps.add(backups::close);
    }
    if (member != null) {
      steps.add(member::close); // answers pending requests in etcd's words
      steps.add(lifecycle::recordFailure);
    } else if (peerPort != null) {
      steps.add(peerPort::closeConnections);
    }
    if (clientEndpoints != null) {
      steps.add(clientEndpoints::close);
    } else if (pages != null) {
      steps.add(pages::stop);
    }
    if (monitoring != null) {
      steps.add(monitoring::close);
    }
    if (tracing != null) {
      steps.add(tracing::close);
    }
    if (audit != null) {
      steps.add(audit::close);
    }
    steps.add(environment::close);
    steps.add(platform.store()::close);
    if (lock != null) {
      steps.add(this::unlockDirectories);
    }
    return steps;
  }
}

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
import dev.balsa.server.api.console.LazyConsole;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.transport.HttpPort;
import dev.balsa.server.api.transport.ListenSettings;
import dev.balsa.server.api.transport.Listener;
import dev.balsa.server.config.AuditSettings;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.GuardSettings;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.config.MonitoringSettings;
import dev.balsa.server.config.TracingSettings;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberApi;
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
import dev.balsa.server.storage.directory.StartPolicy.Action;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.server.storage.store.ReencryptionAgent;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The components of a server. They start in three steps: check the settings, start the member, open
 * the ports. Whether that succeeded or not, they are closed in the same way: each one, even if
 * closing another one fails.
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
  private MemberSetup setup;
  private MemoryAccount memory;
  private Metrics metrics;

  private WaitingProbes probes;
  private ClientEndpoints clientEndpoints;

  /** Null if metrics and health checks have no port of their own. */
  private HttpPort monitoring;

  private HttpPages pages;
  private LazyConsole console;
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
    setup = new MemberSetup(given, platform, environment, cancelled);
    BalsaConfig config = setup.config();
    try {
      Checked checked = check(config);
      startMember(config, checked, standalone);
      openPorts(config, checked);
    } catch (IOException | RuntimeException e) {
      setup.lifecycle().startFailed(e);
      throw e;
    }
  }

  /**
   * What the check has read for the later steps.
   *
   * @param tls null without TLS on the client ports
   * @param listen null without client ports
   */
  private record Checked(
      RootUserSetup rootUser, TlsServer tls, ListenSettings listen, ApiSettings api) {}

  /** Reports invalid settings, unreadable files and ports in use before anything is written. */
  private Checked check(BalsaConfig config) throws IOException {
    if (environment.disk().exists(config.memberDir())) {
      lockDirectories(config);
    }
    BackupSetup.check(config, environment);
    RootUserSetup rootUser = RootUserSetup.of(config);
    metrics = new Metrics(config.get(MonitoringSettings.METRICS).equals("extensive"));
    TlsServer tls = null;
    ListenSettings listen = null;
    if (platform.listens()) {
      NetworkLibraries.load(config.dataDir());
      tls = TlsConfigFactory.forClients(config, environment.clock(), setup.secret());
      listen = new ListenSettings(ListenAddresses.forClients(config), tls, config);
    }
    tracing = startTracing(config);
    if (!config.get(AuditSettings.AUDIT_LOG).isEmpty()) {
      audit = AuditLogFactory.open(config, environment);
    }
    requireFreePorts(config);
    return new Checked(rootUser, tls, listen, ClientEndpoints.apiSettings(config));
  }

  /** Returns when the member can serve clients, for which it may have to wait for a majority. */
  private void startMember(BalsaConfig config, Checked checked, boolean standalone)
      throws IOException {
    lockDirectories(config);
    Action action = setup.prepare();
    probes = new WaitingProbes(config, platform, checked.tls(), metrics);
    Member member = setup.start(action, probes, checked.tls(), metrics, audit);
    MemberApi memberApi = member.api();
    GaugeBindings.connect(metrics, member, config);
    memory = MemorySetup.open(config, member, metrics);
    BootstrapDefrag.run(config, memberApi.maintenance());

    // Health checks and metrics are served while the member waits for a majority.
    pages =
        new HttpPages(
            memberApi, checked.api(), metrics, platform.logLevel(), config.showsProfiles());
    if (!setup.joins()) {
      openMonitoring(config, checked.tls());
    }
    member.repairs().forEach(repair -> LOG.warn(repair));
    setup.awaitReady(probes, standalone);
    checked.rootUser().run(member, cancelled);
    ExposureCheck.run(
        config,
        memberApi.cluster().health(),
        memberApi.authority()::isEnabled,
        platform.listens(),
        setup.hasPeerPort());
  }

  /** Opens the ports for clients, and starts the background work that can wait until then. */
  private void openPorts(BalsaConfig config, Checked checked) throws IOException {
    MemberApi memberApi = member().api();
    CallObservers observers = new CallObservers(tracing, audit);
    ApiServices api =
        new ApiServices(memberApi, checked.api(), metrics, environment.clock(), observers, memory);
    console =
        new LazyConsole(
            () ->
                Console.open(
                    ConsoleSettings.of(config, Versions.balsa()),
                    memberApi,
                    metrics,
                    api.usage(),
                    audit,
                    environment.forOptionalAgents()));
    api.show(console);
    if (platform.listens() && hasConsole(config)) {
      pages.show(console.open());
    }
    probes.close();
    if (setup.joins()) {
      openMonitoring(config, checked.tls());
    }
    clientEndpoints =
        ClientEndpoints.open(
            platform, checked.listen(), ListenAddresses.forHttp(config), api, pages);
    startReencryption(metrics);
    if (BackupSettings.isOn(config)) {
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
              monitored, tls, config, pages.forMonitoring(() -> serving, probes::reason));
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
    return setup.lifecycle();
  }

  /** Returns why a thread of the started server has died; null if none has. */
  public Throwable deadThread() {
    boolean loop = clientEndpoints.hasDeadThread() || setup.hasDeadThread();
    if (!loop || environment.failureNow() != null) {
      return environment.failureNow();
    }
    Throwable known = clientEndpoints.timerError();
    return known != null
        ? known
        : new IllegalStateException("a network thread has died, usually for lack of memory");
  }

  public Member member() {
    return setup.member();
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
    if (setup != null) {
      setup.addStepsToLeavePeers(steps);
    }
    steps.add(stopReencryption);
    if (console != null) {
      steps.add(console::close);
    }
    if (backups != null) {
      steps.add(backups::close);
    }
    if (setup != null) {
      setup.addStepsToCloseMember(steps);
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

package dev.balsa.embedded;

import dev.balsa.server.BalsaServer;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.UnsafeSettings;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.wal.Wal;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One member of an {@link EmbeddedBalsa}. Thread-safe.
 *
 * <p>A member's data survive a stop, on the heap as well as on disk, until the {@link
 * EmbeddedBalsa} is closed. A member that fails after a successful start is started again, with a
 * delay that grows from a second to a minute, until the application stops it. Members with {@link
 * Faults} are not.
 */
public final class EmbeddedMember {

  private final EmbeddedSettings settings;
  private final EmbeddedThreads threads;
  private final Addresses addresses;
  private final BalsaConfig config;
  private final MemberStorage storage;
  private final MemberStates states;
  private final DeferredStarts starts;
  private final QuorumMonitor quorum;

  /** The in-process address; null where clients in this JVM have to use the port. */
  private final SocketAddress inProcessAddress = InProcessTransport.newAddress();

  private final StartStopLock lifecycleLock = new StartStopLock();

  /** Null while the member is stopped. */
  private volatile BalsaServer server;

  /** Whether the application has begun to stop {@link #server}. */
  private volatile boolean ending;

  /** Whether the member was removed or is damaged, and is finding out if it may join again. */
  private volatile boolean rejoining;

  /** Null unless the application wants the member to run, and it has run before. */
  private volatile MemberSupervisor supervisor;

  /** {@link #server} once its failure has been recorded. Ends with it, because it holds a store. */
  private volatile BalsaServer recorded;

  /** Whether the supervisor has started {@link #server}. Guarded by this. */
  private boolean restarted;

  private volatile long id;
  private volatile List<String> fallback = List.of();

  EmbeddedMember(
      EmbeddedSettings settings,
      EmbeddedThreads threads,
      Addresses addresses,
      BalsaConfig config,
      MemberStorage storage,
      MemberStates states,
      DeferredStarts starts) {
    this.settings = settings;
    this.threads = threads;
    this.addresses = addresses;
    this.config = config;
    this.storage = storage;
    this.states = states;
    this.starts = starts;
    quorum = new QuorumMonitor(settings, monitor());
  }

  /** Returns the member's name. */
  public String name() {
    return addresses.name();
  }

  /** Whether the member was started and has not stopped since, neither on request nor by itself. */
  public boolean isRunning() {
    BalsaServer running = server;
    return running != null && !running.hasEnded();
  }

  /**
   * Whether the member considers itself leader; a member cut off from the others may be wrong for a
   * while.
   */
  public boolean isLeader() {
    return status().filter(ConsensusStatus::leader).isPresent();
  }

  /** Whether the member is running and has a vote, unlike an observer. */
  public boolean isVoter() {
    return status().filter(now -> !now.learner()).isPresent();
  }

  private Optional<ConsensusStatus> status() {
    return Optional.ofNullable(server)
        .filter(running -> !running.hasEnded())
        .map(running -> running.memberApi().cluster().status());
  }

  /** Returns the member's state. */
  public EmbeddedState state() {
    return states.of(this).state();
  }

  /** Returns the cause if the state is {@code FAILED} or {@code REMOVED}. */
  public Optional<Throwable> failure() {
    return states.of(this).cause();
  }

  /**
   * Returns the current values of the member's metrics that have no labels, by their names in
   * {@code /metrics}, such as {@code etcd_server_has_leader}; empty unless the member is running.
   * Takes milliseconds.
   */
  public Map<String, Double> metrics() {
    return monitor().valuesWithoutLabels();
  }

  /** Returns the cluster's status and all metrics, for the application's own monitoring. */
  public MemberMonitor monitor() {
    return new MemberMonitor(this::serving);
  }

  Optional<BalsaServer> serving() {
    return Optional.ofNullable(server).filter(any -> !ending && state() == EmbeddedState.RUNNING);
  }

  /** Returns the member's id in the cluster; 0 if it has never run. */
  public long id() {
    return id;
  }

  /**
   * Returns the client URL for clients in other processes, such as {@code http://127.0.0.1:32769}.
   *
   * @throws IllegalStateException if no port was requested
   */
  public String endpoint() {
    if (!settings.listens()) {
      throw new IllegalStateException("no port is open: call EmbeddedBalsa.builder().listen()");
    }
    BalsaServer running = server;
    boolean varies = addresses.clientUrl().endsWith(":0") || settings.derivesAddress();
    return varies && running != null ? running.endpoint() : addresses.clientUrl();
  }

  /**
   * Returns a channel builder for gRPC stubs that need no port. The caller closes the channels it
   * builds.
   */
  public ManagedChannelBuilder<?> channelBuilder() {
    return inProcessAddress != null
        ? InProcessTransport.channelTo(inProcessAddress)
        : NettyChannelBuilder.forTarget(URI.create(addresses.clientUrl()).getAuthority())
            .usePlaintext();
  }

  /**
   * Starts the member again and returns when it serves clients. Without a majority of running
   * members it waits, until it is stopped or the start timeout has passed.
   *
   * <p>You can start the stopped members of one {@link EmbeddedBalsa} in turn, unless you have set
   * a start timeout: while too many others are stopped, this returns soon in the state {@code
   * STARTING}, and the call that completes the majority returns when all of them serve clients.
   *
   * @throws IllegalStateException if it is running, unless it has just restarted by itself
   * @throws java.io.UncheckedIOException if it cannot start, or is stopped before it serves
   *     clients; the message is one readable line
   */
  public void start() {
    starts.start(this);
  }

  /**
   * Stops the member gracefully: it hands over leadership and answers pending calls. Idempotent.
   */
  public void stop() {
    BackgroundStep.despiteEarlierInterrupt(
        () -> threads.run("stop " + name(), () -> stopHere(BalsaServer::close)));
  }

  /**
   * @param cancelled completes when this start is cancelled
   * @param expired completes when the start timeout has passed
   */
  void startHere(CompletableFuture<Void> cancelled, CompletableFuture<Void> expired)
      throws IOException {
    cancelSupervisor(); // its restart may wait for a majority for ever
    synchronized (this) {
      try {
        startNow(cancelled, expired);
      } finally {
        if (supervisor != null && supervisor.isCancelled()) {
          supervise();
        }
      }
    }
  }

  private void startNow(CompletableFuture<Void> cancelled, CompletableFuture<Void> expired)
      throws IOException {
    boolean overtaken = restarted;
    restarted = false;
    if (isRunning() && state() == EmbeddedState.RUNNING) {
      if (overtaken) {
        return;
      }
      throw new IllegalStateException(name() + " is already running");
    }
    rejoining = false;
    if (states.isClosed()) {
      throw new StartException(MemberLauncher.CANCELLED);
    }
    end(BalsaServer::close); // a server that ended by itself
    states.set(this, EmbeddedState.STARTING, Optional.empty());
    CompletableFuture<Void> stopped = lifecycleLock.startBegins();
    try {
      run(currentConfig(), CompletableFuture.anyOf(cancelled, stopped, expired));
    } catch (IOException | RuntimeException | Error e) {
      if (stopped.isDone()) {
        states.set(this, EmbeddedState.STOPPED, Optional.empty());
      } else if (expired.isDone() && e instanceof StartException waiting) {
        StartException late = timedOut(waiting);
        failed(late);
        throw late;
      } else {
        failed(e);
      }
      throw e;
    }
  }

  private StartException timedOut(StartException waiting) {
    Throwable reason = waiting.getCause() instanceof StartException cause ? cause : waiting;
    return new StartException(
        "%s was not ready within the start timeout of %d ms: %s"
            .formatted(
                name(),
                settings.startTimeout().orElseThrow().toMillis(),
                reason.getMessage().replace(MemberLauncher.CANCELLED + ": ", "")),
        StartException.Kind.TIMED_OUT,
        waiting);
  }

  private BalsaConfig currentConfig() throws IOException {
    return settings.observed().isEmpty()
        ? config
        : settings.config(
            addresses, List.of(addresses), settings.observed().get().join(config, storage));
  }

  private void run(BalsaConfig current, CompletableFuture<?> cancelled) throws IOException {
    BalsaServer started =
        new MemberLauncher(storage, inProcessAddress, settings.listens())
            .launch(current, cancelled);
    server = started;
    ending = false;
    rejoining = false;
    id = started.memberApi().cluster().memberId();
    if (supervisor == null && !settings.breakable()) { // a test repairs what it has broken
      supervise();
    }
    states.set(this, EmbeddedState.RUNNING, Optional.empty());
    var unused = started.failure().thenAccept(cause -> endedByItself(started, cause));
  }

  private void supervise() {
    supervisor = new MemberSupervisor(this, settings.log());
    threads.spawn("supervisor-" + name(), supervisor);
  }

  private void cancelSupervisor() {
    MemberSupervisor current = supervisor;
    if (current != null) {
      current.cancel();
    }
  }

  /** Records a failure that the server could not report, for lack of a thread or of memory. */
  synchronized void checkServer() {
    Throwable cause = server == null || server == recorded ? null : server.checkThreads();
    if (cause != null) {
      endedByItself(server, cause);
    }
  }

  /** May run on a thread of the server, which the server waits for when it closes. */
  private void endedByItself(BalsaServer ended, Throwable cause) {
    if (ending || ended != server || ended == recorded) {
      return; // a member without a directory leaves its cluster when it stops
    }
    rememberOthers(ended);
    rejoining = ended.startsOver();
    failed(cause);
    recorded = ended;
    MemberSupervisor current = supervisor;
    if (current != null) {
      current.wake();
    }
  }

  /**
   * Starts a member that has ended by itself. A removed member stays {@code REMOVED} while it finds
   * out whether it may join again: only an operator's removal is final.
   *
   * @param cancelled completes when the application starts or stops the member
   */
  synchronized void restart(CompletableFuture<Void> cancelled) {
    if (cancelled.isDone() || states.isClosed()) {
      return;
    }
    try {
      if (!rejoining || state() != EmbeddedState.REMOVED) {
        states.set(this, EmbeddedState.STARTING, Optional.empty());
      }
      end(BalsaServer::close);
      // The application asked for a new cluster once, not for one after each failure.
      run(
          currentConfig().toBuilder().set(UnsafeSettings.FORCE_NEW_CLUSTER, false).build(),
          CompletableFuture.anyOf(cancelled, lifecycleLock.startBegins()));
      restarted = true;
    } catch (IOException | RuntimeException | Error e) {
      boolean staysOut = rejoining && e instanceof MemberRemovedException;
      rejoining = false;
      if (cancelled.isDone() || staysOut) {
        states.updateClients();
      } else {
        failed(e);
        Log.writeError(settings.log(), name() + " cannot start again", e);
      }
    }
  }

  boolean isRejoining() {
    return rejoining && failure().isPresent();
  }

  /** Whether the member is started again without the application's help, if it is in this state. */
  boolean recoversFrom(EmbeddedState state) {
    return state == EmbeddedState.REMOVED ? rejoining : supervisor != null;
  }

  /** Records why the member is not running. */
  void failed(Throwable cause) {
    boolean removed = cause instanceof MemberRemovedException;
    states.set(this, removed ? EmbeddedState.REMOVED : EmbeddedState.FAILED, Optional.of(cause));
  }

  private void rememberOthers(BalsaServer running) {
    starts.stopping(this, running.memberApi().cluster());
    if (settings.hasRemoteMembers()) {
      fallback = FallbackUrls.of(running.memberApi().cluster());
    }
  }

  /** Returns the client URLs that the other members had when this one last stopped. */
  List<String> fallback() {
    return fallback;
  }

  /** Returns the client URLs that the other members have now. */
  List<String> otherMembers() {
    BalsaServer running = server;
    return running == null ? fallback : FallbackUrls.of(running.memberApi().cluster());
  }

  void stopHere(Ending how) {
    cancelSupervisor();
    lifecycleLock.stopBegins();
    try {
      stopWith(() -> end(how));
    } finally {
      lifecycleLock.stopEnds();
    }
  }

  /** A member that has ended by itself keeps its state, and so the cause. */
  private synchronized void stopWith(Runnable stop) {
    cancelSupervisor();
    supervisor = null;
    rejoining = false;
    try {
      if (server != null) {
        ending = true;
        rememberOthers(server);
      }
      stop.run();
    } finally {
      if (failure().isEmpty()) {
        states.set(this, EmbeddedState.STOPPED, Optional.empty());
      } else {
        states.updateClients();
      }
    }
  }

  private synchronized void end(Ending how) {
    if (server != null) {
      try {
        how.end(server);
      } finally {
        if (server.hasEnded()) { // otherwise the next stop or start closes it
          server = null;
          recorded = null;
          if (!states.isClosed()) { // for a next start, a store on the heap is copied
            storage.release();
          }
        }
      }
    }
  }

  /** Stops the member with all others of this JVM; it hands over only to members elsewhere. */
  void stopWithCluster() {
    stopHere(settings.usesPeerPorts() ? BalsaServer::close : BalsaServer::closeWithCluster);
  }

  /** Stops the member as a power failure would: data that were not synced are lost. */
  void kill() {
    lifecycleLock.stopBegins();
    try {
      stopWith(this::abort);
    } finally {
      lifecycleLock.stopEnds();
    }
  }

  private synchronized void abort() {
    if (server != null) {
      BalsaServer gone = server;
      server = null;
      recorded = null;
      gone.abort(storage::crash);
    }
  }

  /** A way to stop a server. */
  @FunctionalInterface
  interface Ending {
    void end(BalsaServer server);
  }

  /** Removes the member from a cluster unless it has data that a later start finds again. */
  void leave(ObservedCluster cluster) throws IOException {
    if (settings.directory().isEmpty() || !Wal.exists(storage.disk(), config.walDir())) {
      cluster.leave();
    }
  }

  QuorumMonitor quorum() {
    return quorum;
  }

  MemberStorage storage() {
    return storage;
  }

  BalsaConfig config() {
    return config;
  }

  Addresses addresses() {
    return addresses;
  }

  /**
   * Returns the running replica.
   *
   * @throws IllegalStateException if the member is stopped
   */
  MemberApi memberApi() {
    BalsaServer running = server;
    if (running == null) {
      throw new IllegalStateException(name() + " is stopped");
    }
    return running.memberApi();
  }

  @Override
  public String toString() {
    return name() + (!isRunning() ? " (stopped)" : isLeader() ? " (leader)" : "");
  }
}

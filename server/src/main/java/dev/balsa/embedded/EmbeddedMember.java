package dev.balsa.embedded;

import dev.balsa.server.BalsaServer;
import dev.balsa.server.ServerPlatform;
import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.wal.Wal;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * One member of an {@link EmbeddedBalsa}. Thread-safe.
 *
 * <p>A member's data survive a stop, on the heap as well as on disk, until the {@link
 * EmbeddedBalsa} is closed.
 */
public final class EmbeddedMember {

  private static final String CANCELLED = "the start was cancelled";

  private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[0-9.]+|\\[::1]");

  private final EmbeddedSettings settings;
  private final Addresses addresses;
  private final BalsaConfig config;
  private final MemberStorage storage;
  private final MemberStates states;

  /** The in-process address; null where clients in this JVM have to use the port. */
  private final SocketAddress inProcessAddress = InProcessTransport.newAddress();

  private final StartStopLock lifecycleLock = new StartStopLock();

  /** Null while the member is stopped. */
  private volatile BalsaServer server;

  /** Whether the application has begun to stop {@link #server}. */
  private volatile boolean ending;

  /** Whether the member was removed, and is finding out if it may join again. */
  private volatile boolean rejoining;

  private volatile long id;
  private volatile List<String> fallback = List.of();

  EmbeddedMember(
      EmbeddedSettings settings,
      Addresses addresses,
      BalsaConfig config,
      MemberStorage storage,
      MemberStates states) {
    this.settings = settings;
    this.addresses = addresses;
    this.config = config;
    this.storage = storage;
    this.states = states;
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
    BalsaServer running = server;
    Map<String, Double> values = new TreeMap<>();
    if (running != null && !ending && state() == EmbeddedState.RUNNING) {
      Collections.list(running.metrics().registry().metricFamilySamples()).stream()
          .flatMap(family -> family.samples.stream())
          .filter(sample -> sample.labelNames.isEmpty())
          .forEach(sample -> values.put(sample.name, sample.value));
    }
    return Collections.unmodifiableMap(values);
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
    boolean anyPort = addresses.clientUrl().endsWith(":0");
    return anyPort && running != null ? running.endpoint() : addresses.clientUrl();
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
   * @throws IllegalStateException if it is running
   * @throws java.io.UncheckedIOException if it cannot start, or is stopped before it serves
   *     clients; the message is one readable line
   */
  public void start() {
    settings.startAll(List.of(this));
  }

  /**
   * Stops the member gracefully: it hands over leadership and answers pending calls. Idempotent.
   */
  public void stop() {
    BackgroundStep.despiteEarlierInterrupt(
        () -> settings.run("stop " + name(), () -> stopHere(BalsaServer::close)));
  }

  /**
   * @param cancelled completes when this start is cancelled
   * @param expired completes when the start timeout has passed
   */
  synchronized void startHere(CompletableFuture<Void> cancelled, CompletableFuture<Void> expired)
      throws IOException {
    if (isRunning() && state() == EmbeddedState.RUNNING) {
      throw new IllegalStateException(name() + " is already running");
    }
    if (states.isClosed()) {
      throw new StartException(CANCELLED);
    }
    end(BalsaServer::close); // a server that ended by itself
    states.set(this, EmbeddedState.STARTING, Optional.empty());
    CompletableFuture<Void> stopped = lifecycleLock.startBegins();
    try {
      run(CompletableFuture.anyOf(cancelled, stopped, expired));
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
                reason.getMessage().replace(CANCELLED + ": ", "")),
        waiting);
  }

  private void run(CompletableFuture<?> cancelled) throws IOException {
    BalsaConfig current =
        settings.observed().isEmpty()
            ? config
            : settings.config(
                addresses, List.of(addresses), settings.observed().get().join(config, storage));
    BalsaServer started = launchUntilSettled(current, cancelled);
    server = started;
    ending = false;
    id = started.memberApi().cluster().memberId();
    states.set(this, EmbeddedState.RUNNING, Optional.empty());
    var unused = started.failure().thenAccept(cause -> endedByItself(started, cause));
  }

  /** A member that joins starts over after it has set outdated data aside. */
  private BalsaServer launchUntilSettled(BalsaConfig current, CompletableFuture<?> cancelled)
      throws IOException {
    while (true) {
      try {
        return launch(current, cancelled);
      } catch (IOException | RuntimeException | Error e) {
        storage.release();
        if (!(e instanceof RestartRequiredException)) {
          throw e;
        } else if (cancelled.isDone()) {
          throw new StartException(CANCELLED + ": " + e.getMessage(), e);
        }
      }
    }
  }

  /** Runs on a thread of the server, which the server waits for when it closes. */
  private void endedByItself(BalsaServer ended, Throwable cause) {
    if (ending || ended != server) {
      return; // a member without a directory leaves its cluster when it stops
    }
    rememberOthers(ended);
    rejoining = settings.joins() && cause instanceof MemberRemovedException;
    failed(cause);
    if (rejoining) {
      settings.spawn("rejoin", this::rejoin);
    }
  }

  /** Does what a service manager does for a process: only an operator's removal is final. */
  private synchronized void rejoin() {
    CompletableFuture<Void> stopped = lifecycleLock.startBegins();
    try {
      if (server != null && state() == EmbeddedState.REMOVED && !states.isClosed()) {
        end(BalsaServer::close);
        run(stopped);
      }
    } catch (IOException | RuntimeException | Error e) {
      if (!stopped.isDone() && !(e instanceof MemberRemovedException)) {
        settings.log().log(System.Logger.Level.ERROR, name() + " cannot join its cluster again", e);
        failed(e);
      }
    } finally {
      rejoining = false;
      states.updateClients();
    }
  }

  boolean isRejoining() {
    return rejoining;
  }

  /** Records why the member is not running. */
  void failed(Throwable cause) {
    boolean removed = cause instanceof MemberRemovedException;
    states.set(this, removed ? EmbeddedState.REMOVED : EmbeddedState.FAILED, Optional.of(cause));
  }

  private void rememberOthers(BalsaServer running) {
    if (settings.hasRemoteMembers()) {
      fallback =
          running.memberApi().cluster().members().stream()
              .filter(each -> each.id() != id)
              .flatMap(each -> each.clientUrls().stream().filter(url -> leadsTo(each, url)))
              .toList();
    }
  }

  /** Members without a port have a placeholder, and etcd advertises localhost by default. */
  private static boolean leadsTo(MemberInfo member, String clientUrl) {
    return !clientUrl.contains(".balsa:")
        && clientUrl.startsWith("http")
        && (!isLoopback(clientUrl)
            || member.peerUrls().stream().allMatch(EmbeddedMember::isLoopback));
  }

  private static boolean isLoopback(String url) {
    return LOOPBACK.matcher(String.valueOf(URI.create(url).getHost())).matches();
  }

  /** Returns the client URLs that the other members had when this one last stopped. */
  List<String> fallback() {
    return fallback;
  }

  private BalsaServer launch(BalsaConfig current, CompletableFuture<?> cancelled)
      throws IOException {
    ServerPlatform platform = storage.acquire(inProcessAddress, settings.listens());
    CompletableFuture<String> startFailure = storage.startFailure();
    BalsaServer started;
    try {
      started =
          BalsaServer.start(
              current,
              platform,
              CompletableFuture.anyOf(cancelled, startFailure).thenAccept(any -> {}));
    } catch (IOException e) {
      throw startFailure.isDone()
          ? new StartException(current.dataDir() + " " + startFailure.join(), e)
          : e;
    }
    try {
      DirectoryCheck.afterStart(current, started.memberApi().cluster());
    } catch (StartException e) {
      started.close();
      throw e;
    }
    return started;
  }

  void stopHere(Ending how) {
    lifecycleLock.stopBegins();
    try {
      stopWith(() -> end(how));
    } finally {
      lifecycleLock.stopEnds();
    }
  }

  /** A member that has ended by itself keeps its state, and so the cause. */
  private synchronized void stopWith(Runnable stop) {
    try {
      if (server != null) {
        ending = true;
        rememberOthers(server);
      }
      stop.run();
    } finally {
      if (failure().isEmpty()) {
        states.set(this, EmbeddedState.STOPPED, Optional.empty());
      }
    }
  }

  private synchronized void end(Ending how) {
    if (server != null) {
      how.end(server);
      server = null;
      if (!states.isClosed()) { // for a next start, a store on the heap is copied
        storage.release();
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

package dev.balsa.embedded;

import dev.balsa.server.BalsaServer;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.member.MemberApi;
import dev.balsa.wal.Wal;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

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
  private final DeferredStarts starts;
  private final EmbeddedLifecycle lifecycle;

  /** The in-process address; null where clients in this JVM have to use the port. */
  private final SocketAddress inProcessAddress = InProcessTransport.newAddress();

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
    this.starts = starts;
    MemberLauncher launcher =
        new MemberLauncher(storage, inProcessAddress, settings.listens(), settings.names());
    lifecycle = new EmbeddedLifecycle(this, settings, threads, launcher, states);
  }

  /** Returns the member's name. */
  public String name() {
    return addresses.name();
  }

  /** Whether the member was started and has not stopped since, neither on request nor by itself. */
  public boolean isRunning() {
    return lifecycle.isRunning();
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
    return Optional.ofNullable(lifecycle.server())
        .filter(running -> !running.hasEnded())
        .map(running -> running.memberApi().cluster().status());
  }

  /** Returns the member's state. */
  public EmbeddedState state() {
    return lifecycle.state();
  }

  /** Returns the cause if the state is {@code FAILED} or {@code REMOVED}. */
  public Optional<Throwable> failure() {
    return lifecycle.failure();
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
    return new MemberMonitor(lifecycle::serving, settings.names());
  }

  Optional<BalsaServer> serving() {
    return lifecycle.serving();
  }

  /** Returns the member's id in the cluster; 0 if it has never run. */
  public long id() {
    return lifecycle.id();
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
    BalsaServer running = lifecycle.server();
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
    starts.start(lifecycle);
  }

  /**
   * Stops the member gracefully: it hands over leadership and answers pending calls. Idempotent.
   */
  public void stop() {
    BackgroundStep.despiteEarlierInterrupt(
        () -> threads.run("stop " + name(), () -> lifecycle.stop(BalsaServer::close)));
  }

  /** Removes the member from a cluster unless it has data that a later start finds again. */
  void leave(ObservedCluster cluster) throws IOException {
    if (settings.directory().isEmpty() || !Wal.exists(storage.disk(), config.walDir())) {
      cluster.leave();
    }
  }

  EmbeddedLifecycle lifecycle() {
    return lifecycle;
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
    BalsaServer running = lifecycle.server();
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

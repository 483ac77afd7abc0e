package dev.balsa.embedded;

import dev.balsa.server.BalsaServer;
import dev.balsa.server.ServerPlatform;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.wal.Wal;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One member of an {@link EmbeddedBalsa}. Thread-safe.
 *
 * <p>A member's data survive a stop, on the heap as well as on disk, until the {@link
 * EmbeddedBalsa} is closed.
 */
public final class EmbeddedMember {

  private final EmbeddedPlan plan;
  private final Addresses addresses;
  private final BalsaConfig config;
  private final MemberStorage storage;

  /** The in-process address; null where clients in this JVM have to use the port. */
  private final SocketAddress inProcessAddress = InProcessTransport.newAddress();

  private final StartStopLock lifecycleLock = new StartStopLock();

  /** Null while the member is stopped. */
  private volatile BalsaServer server;

  private volatile long id;

  EmbeddedMember(
      EmbeddedPlan plan, Addresses addresses, BalsaConfig config, MemberStorage storage) {
    this.plan = plan;
    this.addresses = addresses;
    this.config = config;
    this.storage = storage;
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
    return isRunning() && server.memberApi().cluster().status().leader();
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
    if (!plan.listens()) {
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
   * members it waits, until it is stopped.
   *
   * @throws IllegalStateException if it is running
   * @throws java.io.UncheckedIOException if it cannot start, or is stopped before it serves
   *     clients; the message is one readable line
   */
  public void start() {
    plan.startAll(List.of(this));
  }

  /**
   * Stops the member gracefully: it hands over leadership and answers pending calls. Idempotent.
   */
  public void stop() {
    plan.run("stop " + name(), () -> stopHere(BalsaServer::close));
  }

  /**
   * @param cancelled completes when this start is cancelled
   */
  synchronized void startHere(CompletableFuture<Void> cancelled) throws IOException {
    if (isRunning()) {
      throw new IllegalStateException(name() + " is already running");
    }
    end(BalsaServer::close); // a server that ended by itself
    CompletableFuture<Void> stopped = lifecycleLock.startBegins();
    BalsaConfig current =
        plan.observed().isEmpty()
            ? config
            : plan.config(
                addresses, List.of(addresses), plan.observed().get().join(config, storage));
    try {
      server = launch(current, CompletableFuture.anyOf(cancelled, stopped));
    } catch (IOException | RuntimeException | Error e) {
      storage.release();
      throw e;
    }
    id = server.memberApi().cluster().memberId();
  }

  private BalsaServer launch(BalsaConfig current, CompletableFuture<?> cancelled)
      throws IOException {
    ServerPlatform platform = storage.acquire(inProcessAddress, plan.listens());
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
      end(how);
    } finally {
      lifecycleLock.stopEnds();
    }
  }

  private synchronized void end(Ending how) {
    if (server != null) {
      how.end(server);
      server = null;
      storage.release();
    }
  }

  /** Stops the member as part of stopping the whole cluster, without handing over leadership. */
  void stopWithCluster() {
    stopHere(BalsaServer::closeWithCluster);
  }

  /** Stops the member as a power failure would: data that were not synced are lost. */
  void kill() {
    lifecycleLock.stopBegins();
    try {
      abort();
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
    if (plan.directory().isEmpty() || !Wal.exists(storage.disk(), config.walDir())) {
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

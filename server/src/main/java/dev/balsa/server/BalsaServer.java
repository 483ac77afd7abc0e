package dev.balsa.server;

import dev.balsa.api.GrpcProviders;
import dev.balsa.mvcc.MvccException;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.bootstrap.ClientEndpoints;
import dev.balsa.server.bootstrap.LibraryCheck;
import dev.balsa.server.bootstrap.Lifecycle;
import dev.balsa.server.bootstrap.ServerComponents;
import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.env.SupervisedEnvironment;
import dev.balsa.server.platform.errors.Causes;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A running server: one member of a cluster, with its ports.
 *
 * <pre>{@code
 * BalsaConfig config =
 *     BalsaConfig.builder().set(MemberSettings.DATA_DIR, "/var/lib/balsa").build();
 * try (BalsaServer server = BalsaServer.start(config)) {
 *   server.awaitTermination();
 * }
 * }</pre>
 *
 * <p>Thread-safe. Any number of servers may run in one JVM, one after the other or side by side;
 * {@link #close()} leaves no thread, file or native memory behind.
 */
public final class BalsaServer implements AutoCloseable {

  private static final Log LOG = Log.of(BalsaServer.class);

  private static final long CHECK_SECONDS = 5;

  private final ServerComponents components;
  private final Lifecycle lifecycle;
  private final Member member;
  private final ClientEndpoints clientEndpoints;

  /** Created in advance, so that {@link #close()} begins without allocating. */
  private final Runnable handOver = this::handOver;

  private final AtomicBoolean closing = new AtomicBoolean();

  /** Whether a thread was started that closes the server after its member has failed. */
  private boolean closerStarted;

  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();

  private BalsaServer(ServerComponents components) {
    this.components = components;
    this.lifecycle = components.lifecycle();
    this.member = components.member();
    this.clientEndpoints = components.clientEndpoints();
    CompletableFuture<Void> unused = member.failure().thenAccept(this::stopBecauseOf);
  }

  /**
   * Starts a member and returns when it serves clients.
   *
   * @throws dev.balsa.server.config.ConfigException if the settings contradict the data on disk or
   *     the cluster
   * @throws IOException if it cannot start because a port or directory is in use, files are damaged
   *     or the disk fails; the message is one line for the operator
   */
  public static BalsaServer start(BalsaConfig config) throws IOException {
    LibraryCheck.require(true, true, config.dataDir());
    return Lifecycle.start(
        () -> start(config, ServerPlatform.ofTheMachine(config)), new CompletableFuture<>());
  }

  /**
   * Starts a member on another platform than the machine itself.
   *
   * @param platform the platform, owned by the server from here on, whether the start succeeds or
   *     not
   * @throws RestartRequiredException with {@code --balsa-join}, if the member has to be started
   *     again, on a new platform
   * @throws IOException as {@link #start(BalsaConfig)} does
   */
  public static BalsaServer start(BalsaConfig config, ServerPlatform platform) throws IOException {
    return start(config, platform, new CompletableFuture<>());
  }

  /**
   * Starts a member, with a way to cancel the start while it waits for a majority.
   *
   * @param cancelled completes when the caller cancels the start
   * @throws StartException if the start was cancelled
   */
  public static BalsaServer start(
      BalsaConfig config, ServerPlatform platform, CompletableFuture<Void> cancelled)
      throws IOException {
    return start(config, platform, cancelled, false);
  }

  /** Starts the member of a process, which answers on its peer port even if it has no peers. */
  static BalsaServer startStandalone(BalsaConfig config, ServerPlatform platform)
      throws IOException {
    return start(config, platform, new CompletableFuture<>(), true);
  }

  private static BalsaServer start(
      BalsaConfig config,
      ServerPlatform platform,
      CompletableFuture<Void> cancelled,
      boolean standalone)
      throws IOException {
    GrpcProviders.registerMissing();
    SupervisedEnvironment supervised = new SupervisedEnvironment(platform.environment());
    ServerComponents components =
        new ServerComponents(platform.withEnvironment(supervised), supervised, cancelled);
    try {
      components.start(config, standalone);
      return new BalsaServer(components);
    } catch (IOException | RuntimeException | Error e) {
      CloseSteps.closeAfter(e, components);
      if (e instanceof MemberRemovedException) {
        logRemoval(e);
      }
      if (e instanceof MvccException damage) {
        throw new StartException(damage.getMessage(), damage);
      }
      throw e;
    }
  }

  /** Returns the addresses on which clients are served, with the actual ports. */
  public List<InetSocketAddress> clientAddresses() {
    return clientEndpoints.addresses();
  }

  /** Returns the addresses that serve only metrics and health checks; empty if there are none. */
  public List<InetSocketAddress> monitoringAddresses() {
    return components.monitoringAddresses();
  }

  /** Returns the addresses that serve only HTTP; empty if HTTP is served on the client port. */
  public List<InetSocketAddress> httpAddresses() {
    return clientEndpoints.httpAddresses();
  }

  /** Returns the first client port, as chosen by the system if the setting is 0. */
  public int clientPort() {
    return clientAddresses().get(0).getPort();
  }

  /** Returns the first URL on which clients are served. */
  public String endpoint() {
    return endpoints().get(0);
  }

  /** Returns the URLs on which clients are served, such as {@code https://127.0.0.1:2379}. */
  public List<String> endpoints() {
    return clientEndpoints.endpoints();
  }

  /**
   * Returns the member's internal interfaces, for Balsa's own packages; they may change in any
   * release.
   */
  public MemberApi memberApi() {
    return member.api();
  }

  /** Returns the account of the member's work, for Balsa's own packages; it may change, too. */
  public MemoryAccount memory() {
    return components.memory();
  }

  /** Returns the member's metrics, for Balsa's own packages; they may change in any release. */
  public Metrics metrics() {
    return components.metrics();
  }

  /**
   * Completes with the cause when the server stops by itself, because its member has failed or was
   * removed from the cluster.
   */
  public CompletionStage<Throwable> failure() {
    return member.failure().minimalCompletionStage();
  }

  /** Blocks until the server has stopped, through {@link #close()} or because it failed. */
  public void awaitTermination() {
    boolean interrupted = false;
    while (!ended.isDone()) {
      try {
        ended.get(CHECK_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        interrupted = true;
      } catch (ExecutionException | TimeoutException running) {
        if (member.failure().isDone()) { // a full heap may have kept the closer from starting
          closeWhenThereIsMemory();
        }
        checkThreadsDespiteFullHeap();
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void checkThreadsDespiteFullHeap() {
    try {
      var unused = checkThreads();
    } catch (OutOfMemoryError full) {
      // The next check finds the same failure, and logs it.
    }
  }

  /**
   * Stops the server if one of its threads has died without a report, as Netty's event loops do, or
   * if there was no memory to act on the report. For Balsa's own packages; it may change in any
   * release.
   *
   * @return why the server has stopped by itself; null if it has not
   */
  public Throwable checkThreads() {
    Throwable death = components.deadThread();
    if (death != null && !closing.get()) {
      member.failure().complete(death);
    }
    Throwable cause = member.failure().getNow(null);
    if (cause != null && !closing.get()) {
      stopBecauseOf(cause);
    }
    return cause;
  }

  /** Logs the removal of this member in etcd's words. */
  private static void logRemoval(Throwable cause) {
    LOG.warn("server error", "error", cause.getMessage());
    LOG.warn("data-dir used by this member must be removed");
  }

  /** Whether the server stopped because its member was removed from the cluster. */
  public boolean wasRemoved() {
    return lifecycle.wasRemoved();
  }

  /**
   * Whether the server has stopped by itself and should be started again at once. For Balsa's own
   * packages; it may change in any release.
   */
  public boolean startsOver() {
    return lifecycle.startsOver();
  }

  private synchronized void stopBecauseOf(Throwable cause) {
    if (closerStarted) {
      return;
    } else if (cause instanceof MemberRemovedException && !lifecycle.wasRemoved()) {
      LOG.info("left the cluster");
    } else if (cause instanceof MemberRemovedException && lifecycle.startsOver()) {
      LOG.warn("stopping this member: it was removed from the cluster");
    } else if (cause instanceof MemberRemovedException) {
      logRemoval(cause);
    } else if (cause instanceof RestartRequiredException) {
      LOG.warn("starting over: " + cause.getMessage());
    } else if (DataDamagedException.in(cause).isPresent()) {
      LOG.error("stopping this member: its data are damaged", cause);
    } else if (Causes.isFullHeap(cause)) {
      LOG.error(
          "stopping this member: the Java heap is too small; raise -Xmx (acknowledged writes are safe)",
          cause);
    } else {
      LOG.error("fatal error; stopping member (acknowledged writes are safe)", cause);
    }
    // The failed agent reports on its own thread, which close() waits for, so another thread has to
    // close.
    Thread closer = new Thread(this::closeWhenThereIsMemory, "balsa-close");
    closer.setDaemon(true);
    closer.start();
    closerStarted = true;
  }

  private void closeWhenThereIsMemory() {
    while (!closing.get() && !HeapProbe.hasRoom()) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    }
    close();
  }

  /**
   * Stops gracefully: transfers leadership, accepts no new requests, answers pending ones, then
   * closes everything. In a cluster that manages its own membership, the member also hands its vote
   * to an observer, and leaves if its data are temporary. Idempotent.
   */
  @Override
  public void close() {
    close(handOver);
  }

  private void handOver() {
    lifecycle.stop(new BlockingDriver(), () -> {});
  }

  private final class BlockingDriver implements Lifecycle.Driver {
    @Override
    public void drain(Consumer<Boolean> then) {
      then.accept(clientEndpoints.drain());
    }

    @Override
    public void await(CompletableFuture<?> step, long millis, Runnable then) {
      try {
        step.get(millis, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException | TimeoutException e) {
        LOG.debug("a step of the stop has not ended", e);
      }
      then.run();
    }
  }

  /** Stops without transferring leadership, for when the whole cluster is stopped. */
  public void closeWithCluster() {
    close(clientEndpoints::drain);
  }

  /**
   * Stops like a killed process: client connections break without a response.
   *
   * @param afterDisconnect called after the client connections are closed and before the member
   *     stops
   */
  public void abort(Runnable afterDisconnect) {
    close(
        () -> {
          clientEndpoints.abort();
          afterDisconnect.run();
        });
  }

  /** Whether the server has stopped, through {@link #close()} or because it failed. */
  public boolean hasEnded() {
    return ended.isDone();
  }

  private void close(Runnable beforeClose) {
    if (!closing.compareAndSet(false, true)) {
      ended.join();
      return;
    }
    try {
      // Allocates nothing, so that a full heap cannot keep the components from closing.
      try {
        components.stopping();
        beforeClose.run();
      } catch (RuntimeException | Error e) {
        CloseSteps.closeAfter(e, components);
        throw e;
      }
      components.close();
    } finally {
      ended.complete(null);
    }
  }
}

package dev.balsa.server.bootstrap;

import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.cluster.join.Backups;
import dev.balsa.server.cluster.join.Identity;
import dev.balsa.server.cluster.join.JoinConfig;
import dev.balsa.server.cluster.join.JoinRules;
import dev.balsa.server.cluster.join.Joiner;
import dev.balsa.server.cluster.peer.JoinCalls;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.tls.SecretTls;
import dev.balsa.server.storage.directory.StartPolicy.Action;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** The parts of a server that exist only with {@code --balsa-join}. */
final class JoinSetup implements AutoCloseable {

  private static final Log LOG = Log.of(JoinSetup.class);

  private final AddressConfirmation address;
  private final BalsaConfig config;
  private final MemberPlatform platform;

  /**
   * Completes if a thread or task of this member dies, for which the joiner would wait for ever.
   */
  private final CompletableFuture<Throwable> failure;

  private final Optional<SecretTls> secret;
  private final JoinConfig joinConfig;

  /** Null until the search has begun. */
  private Joiner joiner;

  private JoinCalls network;

  /** Null until then, and without a place for backups. */
  private FoundingBackups backups;

  private volatile Supplier<String> waitingFor;

  /**
   * @throws ConfigException if the join secret cannot be used, or the platform has no peer port
   */
  JoinSetup(BalsaConfig given, MemberPlatform platform, CompletableFuture<Throwable> failure)
      throws IOException {
    if (platform.peers().isPresent()) {
      throw new ConfigException("--balsa-join needs a peer port, which this member does not have");
    }
    this.address = new AddressConfirmation(given, new SystemNetwork());
    this.waitingFor = address::reason;
    this.config = address.config();
    ExposureCheck.requireProtection(
        config,
        "start each member with --balsa-join %s --balsa-join-secret-file secret. To leave the cluster open, set --balsa-insecure"
            .formatted(given.get(JoinSettings.JOIN)));
    this.platform = platform;
    this.failure = failure;
    this.secret = SecretSetup.open(config);
    this.joinConfig = JoinConfig.of(config, SecretSetup.proofs(secret));
  }

  /** The settings, with the name and the URLs that were not given. */
  BalsaConfig config() {
    return config;
  }

  Optional<SecretTls> secret() {
    return secret;
  }

  /** Returns why the member is not ready. Any thread. */
  String waitingFor() {
    return waitingFor.get();
  }

  /**
   * Blocks until the member knows who it is. One that awaits a rebuild never does.
   *
   * @throws IOException as {@link Joiner#outcome} fails, or with the reason of the wait if the
   *     start is cancelled
   */
  Identity awaitIdentity(
      Lifecycle lifecycle, Action action, PeerPortOpener peerPort, CompletableFuture<?> cancelled)
      throws IOException {
    boolean resumes = action == Action.RESUME || action == Action.TAKE_OVER;
    if (action != Action.AWAIT_REBUILD) {
      address.await(cancelled);
      LOG.info(
          "looking for the members of a self-managing cluster",
          "join",
          config.get(JoinSettings.JOIN),
          "name",
          config.name(),
          "peer-urls",
          String.join(",", joinConfig.peerUrls()),
          "has-data",
          resumes);
    }
    network =
        new JoinCalls(
            peerPort.transport(),
            JoinSettings.addresses(config),
            config.initialAdvertisePeerUrls().get(0));
    CompletableFuture<Void> hasPort = new CompletableFuture<>();
    joiner =
        lifecycle.findIdentity(
            joinConfig,
            platform.environment(),
            new DeferredJoinNetwork(network, hasPort),
            action == Action.FOUND ? backups() : Backups.NONE,
            JoinRules.SAFE);
    waitingFor = () -> joiner.outcome().isDone() ? "the member is starting" : joiner.waitingFor();
    peerPort.transport().serve(joiner, joinConfig.peerUrls());
    // Otherwise the log says which protocol the port has to speak. Two members that both have
    // --force-new-cluster must see each other, though.
    if (!resumes || (joinConfig.forceNewCluster() && !joiner.outcome().isDone())) {
      peerPort.open();
    }
    hasPort.complete(null);
    return await(cancelled);
  }

  private Backups backups() {
    if (!FoundingBackups.areConfigured(config)) {
      return Backups.NONE;
    }
    backups = new FoundingBackups(config, platform.environment());
    return backups;
  }

  private Identity await(CompletableFuture<?> cancelled) throws IOException {
    try {
      CompletableFuture.anyOf(joiner.outcome(), cancelled, failure).get();
      if (failure.isDone() && !joiner.outcome().isDone()) {
        throw new StartException("cannot start: " + failure.join(), failure.join());
      }
      String reason = joiner.waitingFor();
      if (!joiner.outcome().isDone()) {
        throw new StartException("the start was cancelled: " + reason);
      }
      return joiner.outcome().get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("interrupted while starting: " + joiner.waitingFor(), e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw new StartException("cannot start: " + e.getCause(), e.getCause());
    }
  }

  /**
   * Notes that the member has been started.
   *
   * @param reason why it is not ready, for probes
   */
  void started(Supplier<String> reason) {
    address.remember();

    waitingFor = reason;
  }

  @Override
  public void close() {
    CloseSteps.runAll(
        CloseSteps.ifStarted(network, JoinCalls::close),
        CloseSteps.ifStarted(backups, FoundingBackups::close));
  }
}

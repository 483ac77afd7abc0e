package dev.balsa.server.bootstrap;

import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.cluster.join.Backups;
import dev.balsa.server.cluster.join.Identity;
import dev.balsa.server.cluster.join.JoinConfig;
import dev.balsa.server.cluster.join.JoinRules;
import dev.balsa.server.cluster.join.Joiner;
import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.cluster.peer.JoinCalls;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DataMoves;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.Wal;
import java.io.IOException;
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
    this.platform = platform;
    this.failure = failure;
    this.joinConfig = JoinConfig.of(config);
  }

  /** The settings, with the name and the URLs that were not given. */
  BalsaConfig config() {
    return config;
  }

  /** Finishes what the last start has ordered. */
  void begin() throws IOException {
    if (platform.store() instanceof StoreDirectory directory) {
      new DataMoves(MemberFiles.of(directory.encryption().plainDisk(), config)).finish();
    }
  }

  /** Returns why the member is not ready. Any thread. */
  String waitingFor() {
    return waitingFor.get();
  }

  /**
   * Blocks until the member knows who it is.
   *
   * @throws IOException as {@link Joiner#outcome} fails, or with the reason of the wait if the
   *     start is cancelled
   */
  Identity awaitIdentity(PeerPortOpener peerPort, CompletableFuture<?> cancelled)
      throws IOException {
    boolean hasLog = Wal.exists(platform.environment().disk(), config.walDir());
    if (!hasLog) {
      requireEmptyStore();
      // Flags that did no harm while the member had data must not keep it from joining again.
      if (MemberFiles.of(platform.environment().disk(), config).setAside().isEmpty()
          && DirectoryEntry.REBUILT
              .listIn(platform.environment().disk(), config.dataDir())
              .isEmpty()) {
        JoinSettings.checkFirstStart(config);
      }
    }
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
        hasLog);
    connect(peerPort);
    CompletableFuture<Void> hasPort = new CompletableFuture<>();
    joiner =
        Joiner.start(
            joinConfig,
            platform.environment(),
            new DeferredJoinNetwork(network, hasPort),
            backups(),
            JoinRules.SAFE);
    waitingFor = () -> joiner.outcome().isDone() ? "the member is starting" : joiner.waitingFor();
    peerPort.transport().serve(joiner, joinConfig.peerUrls());
    // Otherwise the log says which protocol the port has to speak. Two members that both have
    // --force-new-cluster must see each other, though.
    if (!hasLog || (joinConfig.forceNewCluster() && !joiner.outcome().isDone())) {
      peerPort.open();
    }
    hasPort.complete(null);
    return await(cancelled);
  }

  /**
   * Blocks until a member with damaged data may be rebuilt. Always ends with an exception.
   *
   * @throws RestartRequiredException when the next start will set the data aside
   */
  void awaitRebuild(
      DataDamagedException damage, PeerPortOpener peerPort, CompletableFuture<?> cancelled)
      throws IOException {
    connect(peerPort);
    CompletableFuture<Void> hasPort = new CompletableFuture<>();
    joiner =
        Joiner.startDamaged(
            joinConfig, platform.environment(), new DeferredJoinNetwork(network, hasPort), damage);
    waitingFor = joiner::waitingFor;
    peerPort.transport().serve(joiner, joinConfig.peerUrls());
    peerPort.open();
    hasPort.complete(null);
    throw new IllegalStateException("a damaged member has got the identity " + await(cancelled));
  }

  private void connect(PeerPortOpener peerPort) {
    network =
        new JoinCalls(
            peerPort.transport(),
            JoinSettings.addresses(config),
            config.initialAdvertisePeerUrls().get(0));
  }

  private Backups backups() {
    if (config.get(BackupSettings.DIRECTORY).isEmpty()) {
      return Backups.NONE;
    }
    backups = new FoundingBackups(config, platform.environment());
    return backups;
  }

  /** A member whose log is merely misplaced must not tell the others that it is empty. */
  private void requireEmptyStore() throws IOException {
    if (platform.store() instanceof StoreDirectory directory
        && DataDirectories.hasStore(platform.environment().disk(), config.memberDir())) {
      try (StoreDirectory copy = new StoreDirectory(config, directory.encryption())) {
        if (copy.open(0).appliedIndex() > 0 || copy.hadLog()) {
          throw new StartException(
              "the log in %s is missing, but this member has run with it: set --wal-dir to the directory of the log; if it is lost, move %s away, and this member joins anew"
                  .formatted(config.walDir(), config.dataDir()),
              mayBeMisplaced() ? null : new DataDamagedException("its log is missing"));
        }
      }
    }
  }

  /** Whether {@code --wal-dir} names a directory that has never had this member's log. */
  private boolean mayBeMisplaced() throws IOException {
    return config.isGiven(MemberSettings.WAL_DIR)
        && !platform.environment().disk().exists(config.walDir().resolve("join"));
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
   * Hands the started member to the joiner.
   *
   * @param reason why it is not ready, for probes
   */
  void attach(Member member, Supplier<String> reason) {
    address.remember();
    joiner.attach(member);
    waitingFor = reason;
  }

  /** Returns the exception with which a start ends that has learnt of the member's removal. */
  IOException afterRemoval(MemberRemovedException removal, boolean attached) {
    boolean staysOut = joiner.outcome().isCompletedExceptionally();
    return !staysOut && (attached || joiner.removed())
        ? new RestartRequiredException("this member was removed")
        : removal;
  }

  @Override
  public void close() {
    CloseSteps.runAll(
        CloseSteps.ifStarted(joiner, Joiner::close),
        CloseSteps.ifStarted(network, JoinCalls::close),
        CloseSteps.ifStarted(backups, FoundingBackups::close));
  }
}

package dev.balsa.embedded;

import dev.balsa.server.ServerPlatform;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.directory.DataMoves;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import java.io.Closeable;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Keeps a member's log and store in a directory on disk. */
final class DirectoryStorage implements MemberStorage {

  private final EmbeddedSettings settings;
  private final EmbeddedThreads threads;
  private final BalsaConfig config;

  /** Null for a member that reaches the others through its peer port. */
  private final LocalNetwork network;

  private volatile CompletableFuture<String> startImpossible = new CompletableFuture<>();

  DirectoryStorage(
      EmbeddedSettings settings,
      EmbeddedThreads threads,
      BalsaConfig config,
      LocalNetwork network) {
    this.settings = settings;
    this.threads = threads;
    this.config = config;
    this.network = network;
  }

  private Environment environment(Disk disk) {
    return new SystemEnvironment(
        config.name(), SystemEnvironment.SYSTEM_CLOCK, disk, threads::forServer);
  }

  @Override
  public ServerPlatform acquire(SocketAddress inProcessAddress, boolean listens) {
    DataEncryption encryption = new DataEncryption(config, new FileDisk());
    Environment environment = environment(encryption.disk());
    QuorumCheck quorum = new QuorumCheck(settings.size());
    startImpossible = quorum.failure();
    return new ServerPlatform(
        environment,
        new StoreDirectory(
            config, encryption, task -> environment.maintain(BackgroundTask.SYNCING, task)),
        WalConfig.DEFAULT,
        Optional.ofNullable(network).map(meeting -> meeting.port(environment, quorum::tick)),
        Optional.ofNullable(inProcessAddress),
        listens,
        Optional.empty());
  }

  @Override
  public CompletableFuture<String> startFailure() {
    return startImpossible;
  }

  @Override
  public Disk disk() {
    return new FileDisk();
  }

  @Override
  public Disk decryptedDisk() throws IOException {
    DataEncryption encryption = new DataEncryption(config, disk());
    try (Environment environment = environment(disk())) {
      encryption.unlock(environment.secrets("encryption"));
    }
    return encryption.disk();
  }

  @Override
  public Closeable lock() throws IOException {
    DataDirectories.requireUsable(MemberFiles.of(disk(), config));
    return DirectoryLock.acquireExisting(disk(), config.memberDir(), config.walDir());
  }

  @Override
  public void discard() throws IOException {
    DataMoves moves = new DataMoves(MemberFiles.of(disk(), config));
    moves.orderSetAside(owner(config).nodeId());
    moves.finish();
  }

  @Override
  public void release() {
    // the directory keeps everything
  }

  @Override
  public void crash() {
    throw new IllegalStateException("only in-memory members can be crashed");
  }

  @Override
  public Optional<Breakable> breakable() {
    return Optional.empty();
  }
}

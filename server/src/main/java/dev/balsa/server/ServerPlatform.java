package dev.balsa.server;

import dev.balsa.server.bootstrap.MemberPlatform;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.logging.LogLevel;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.disk.FileDisk;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The platform on which a member runs: the machine's clock, disk and ports, or replacements for
 * them. The server that is started owns {@code environment} and {@code store}, and closes them.
 *
 * @param environment clock, randomness, threads, and the disk of the log
 * @param store where the store is kept
 * @param log parameters of the log, which flags refine
 * @param peers the connection to the other members; empty for the peer port
 * @param inProcessAddress an address of gRPC's in-process transport for clients in this JVM; empty
 *     for none
 * @param listens whether client ports are opened
 * @param calls runs gRPC calls that arrive through a port; empty for the event loop, which is
 *     fastest because no handler ever blocks
 * @param logLevel the log level, if the server owns this process's log; empty otherwise
 */
public record ServerPlatform(
    Environment environment,
    StoreLocation store,
    WalConfig log,
    Optional<PeerLink.Network> peers,
    Optional<SocketAddress> inProcessAddress,
    boolean listens,
    Optional<Executor> calls,
    Optional<LogLevel> logLevel)
    implements MemberPlatform {

  /** Creates a platform whose log belongs to the embedding application. */
  public ServerPlatform(
      Environment environment,
      StoreLocation store,
      WalConfig log,
      Optional<PeerLink.Network> peers,
      Optional<SocketAddress> inProcessAddress,
      boolean listens,
      Optional<Executor> calls) {
    this(environment, store, log, peers, inProcessAddress, listens, calls, Optional.empty());
  }

  /** Returns a copy with a log level that can be changed. */
  public ServerPlatform withLogLevel(LogLevel level) {
    return new ServerPlatform(
        environment, store, log, peers, inProcessAddress, listens, calls, Optional.of(level));
  }

  ServerPlatform withEnvironment(Environment other) {
    return new ServerPlatform(other, store, log, peers, inProcessAddress, listens, calls, logLevel);
  }

  /** Returns the machine itself: its clock, its disk, its ports. */
  public static ServerPlatform ofTheMachine(BalsaConfig config) {
    DataEncryption encryption = new DataEncryption(config, new FileDisk());
    Environment environment =
        new SystemEnvironment(
            config.name(), SystemEnvironment.SYSTEM_CLOCK, encryption.disk(), Thread::new);
    return new ServerPlatform(
        environment,
        new StoreDirectory(
            config, encryption, task -> environment.maintain(BackgroundTask.SYNCING, task)),
        WalConfig.DEFAULT,
        Optional.empty(),
        Optional.empty(),
        true,
        Optional.empty());
  }
}

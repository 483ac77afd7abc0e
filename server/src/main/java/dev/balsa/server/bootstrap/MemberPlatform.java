package dev.balsa.server.bootstrap;

import dev.balsa.server.member.PeerLink;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.LogLevel;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.wal.WalConfig;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The components of {@link dev.balsa.server.ServerPlatform}, which documents them. That record is
 * public API in the package above, on which this one must not depend.
 */
public interface MemberPlatform {

  Environment environment();

  StoreLocation store();

  WalConfig log();

  Optional<PeerLink.Network> peers();

  Optional<SocketAddress> inProcessAddress();

  boolean listens();

  Optional<Executor> calls();

  Optional<LogLevel> logLevel();
}

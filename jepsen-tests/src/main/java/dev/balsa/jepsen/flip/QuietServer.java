package dev.balsa.jepsen.flip;

import dev.balsa.server.BalsaServer;
import dev.balsa.server.ServerPlatform;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.disk.FileDisk;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessSocketAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** A member in this JVM with its own directory: no ports, small files, a small index. */
final class QuietServer implements AutoCloseable {

  private static final String CHANNEL_NAME = "flip";

  /** With this variable, as for a server process, the data is encrypted. */
  private static final String KEY_FILE = "ETCD_BALSA_ENCRYPTION_KEY_FILE";

  private static final long MIN_INDEX_RECORDS = 10;
  private static final WalConfig SMALL_LOG =
      WalConfig.DEFAULT.withSegmentBytes(2048).withAllocateAheadBytes(512);

  private final BalsaServer server;
  final ManagedChannel channel;

  private QuietServer(BalsaServer server) {
    this.server = server;
    this.channel = InProcessChannelBuilder.forName(CHANNEL_NAME).build();
  }

  /**
   * Starts the member and returns when it is ready.
   *
   * @throws IOException if it refuses to start
   */
  static QuietServer start(Path dataDir) throws IOException {
    String key = System.getenv().getOrDefault(KEY_FILE, "");
    BalsaConfig config =
        BalsaConfig.builder()
            .set(MemberSettings.DATA_DIR, dataDir.toString())
            .set(EncryptionSettings.KEY_FILE, key)
            .build();
    DataEncryption encryption = new DataEncryption(config, new FileDisk());
    Environment environment =
        new SystemEnvironment(
            config.name(), SystemEnvironment.SYSTEM_CLOCK, encryption.disk(), Thread::new);
    ServerPlatform platform =
        new ServerPlatform(
            environment,
            StoreDirectory.withSmallIndex(config, encryption, MIN_INDEX_RECORDS),
            SMALL_LOG,
            Optional.empty(),
            Optional.of(new InProcessSocketAddress(CHANNEL_NAME)),
            false,
            Optional.empty());
    return new QuietServer(BalsaServer.start(config, platform));
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.close();
  }
}

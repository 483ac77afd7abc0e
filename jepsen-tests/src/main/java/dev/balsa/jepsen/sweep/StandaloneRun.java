package dev.balsa.jepsen.sweep;

import dev.balsa.server.BalsaServer;
import dev.balsa.server.ServerPlatform;
import dev.balsa.server.bootstrap.Lifecycle;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A {@link BalsaServer} with its ports, and with segments and a key index for few writes. */
final class StandaloneRun implements MemberRun {

  static final int SEGMENT_BYTES = 8192;

  private static final long MIN_INDEX_RECORDS = 10;
  private static final WalConfig SMALL_LOG =
      WalConfig.DEFAULT.withSegmentBytes(SEGMENT_BYTES).withAllocateAheadBytes(4096);

  private final MemberThreads threads;
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  private final CompletableFuture<BalsaServer> server;

  StandaloneRun(Map<String, String> flags, MemberThreads threads) {
    this.threads = threads;
    BalsaConfig config =
        CommandLine.parse(
                flags.entrySet().stream()
                    .map(flag -> "--" + flag.getKey() + "=" + flag.getValue())
                    .toList(),
                Map.of())
            .config();
    server = threads.call(() -> start(config));
    var unused = server.thenCompose(this::supervise);
  }

  /** Does what the main thread of a process does. */
  private CompletableFuture<Void> supervise(BalsaServer started) {
    return threads.call(
        () -> {
          started.awaitTermination();
          return null;
        });
  }

  private BalsaServer start(BalsaConfig config) throws IOException {
    return Lifecycle.start(() -> BalsaServer.start(config, platform(config), cancelled), cancelled);
  }

  private static ServerPlatform platform(BalsaConfig config) {
    DataEncryption encryption = new DataEncryption(config, new FileDisk());
    return new ServerPlatform(
        new SystemEnvironment(
            config.name(), SystemEnvironment.SYSTEM_CLOCK, encryption.disk(), Thread::new),
        StoreDirectory.withSmallIndex(config, encryption, MIN_INDEX_RECORDS),
        SMALL_LOG,
        Optional.empty(),
        Optional.empty(),
        true,
        Optional.empty());
  }

  private Optional<BalsaServer> running() {
    return Optional.ofNullable(server.exceptionally(refused -> null).getNow(null));
  }

  @Override
  public CompletableFuture<?> started() {
    return server;
  }

  @Override
  public Optional<Throwable> failure() {
    return running().map(each -> each.failure().toCompletableFuture().getNow(null));
  }

  @Override
  public boolean isRunning() {
    return running().isPresent() && failure().isEmpty();
  }

  @Override
  public CompletableFuture<?> stop() {
    cancelled.complete(null);
    return threads.call(
        () -> {
          Optional.ofNullable(server.exceptionally(refused -> null).join())
              .ifPresent(BalsaServer::close);
          return null;
        });
  }
}

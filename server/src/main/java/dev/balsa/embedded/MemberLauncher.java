package dev.balsa.embedded;

import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.ServerPlatform;
import dev.balsa.server.bootstrap.Lifecycle;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.errors.StartException;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;

/**
 * Starts the server of an embedded member on the member's storage.
 *
 * @param inProcessAddress null where clients in this JVM have to use the port
 * @param listens whether client ports are opened
 * @param names how failures name settings
 */
record MemberLauncher(
    MemberStorage storage, SocketAddress inProcessAddress, boolean listens, SettingNames names) {

  static final String CANCELLED = "the start was cancelled";

  /**
   * Returns when the server serves clients. A member that joins starts over after it has set
   * outdated data aside.
   */
  BalsaServer launch(BalsaConfig config, CompletableFuture<?> cancelled) throws IOException {
    try {
      return launchUntilStarted(config, cancelled);
    } catch (IOException e) {
      throw (IOException) names.inChain(e);
    } catch (RuntimeException e) {
      throw names.in(e);
    }
  }

  private BalsaServer launchUntilStarted(BalsaConfig config, CompletableFuture<?> cancelled)
      throws IOException {
    return Lifecycle.start(
        () -> {
          try {
            return launchOnce(config, cancelled);
          } catch (IOException | RuntimeException | Error e) {
            storage.release();
            throw e;
          }
        },
        cancelled);
  }

  private BalsaServer launchOnce(BalsaConfig config, CompletableFuture<?> cancelled)
      throws IOException {
    ServerPlatform platform = storage.acquire(inProcessAddress, listens);
    CompletableFuture<String> startFailure = storage.startFailure();
    BalsaServer started;
    try {
      started =
          BalsaServer.start(
              config,
              platform,
              CompletableFuture.anyOf(cancelled, startFailure).thenAccept(any -> {}));
    } catch (IOException e) {
      throw startFailure.isDone()
          ? new StartException(config.dataDir() + " " + startFailure.join(), e)
          : e;
    }
    try {
      DirectoryCheck.afterStart(config, started.memberApi().cluster());
    } catch (StartException | RuntimeException | Error e) {
      CloseSteps.closeAfter(e, started);
      throw e;
    }
    return started;
  }
}

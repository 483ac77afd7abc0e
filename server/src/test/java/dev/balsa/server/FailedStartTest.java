package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.programs.Ports;
import dev.balsa.raft.node.Agent;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.WalConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a failed start, another server can be started in the same JVM. */
class FailedStartTest {

  /** Returns an environment that cannot start threads for backups. */
  private static Environment withoutThreadForBackups(Environment machine) {
    return StandIn.of(
        Environment.class,
        machine,
        (method, arguments) -> {
          if (method.equals("start") && ((Agent) arguments[0]).name().equals("balsa-backup")) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          return null;
        });
  }

  @Test
  void aLateStartupFailureReleasesThePortAndTheDataDirectory(@TempDir Path directory)
      throws IOException {
    BalsaConfig config =
        SingleServer.in(directory.resolve("data"))
            .listen(Ports.url(Ports.free()))
            .set(BackupSettings.DIRECTORY, directory.resolve("backups").toString())
            .build();
    Environment poor = withoutThreadForBackups(new SystemEnvironment("poor"));
    ServerPlatform platform =
        new ServerPlatform(
            poor,
            new StoreDirectory(config, poor.disk()),
            WalConfig.DEFAULT,
            Optional.empty(),
            Optional.empty(),
            true,
            Optional.empty());
    assertThrows(OutOfMemoryError.class, () -> BalsaServer.start(config, platform));
    BalsaServer.start(config).close();
  }
}

package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.bootstrap.BackupSetup;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.MonitoringSettings;
import dev.balsa.server.config.Setting;
import dev.balsa.server.platform.logging.LogTap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Where a member's files may be, and when the first one is written. */
class DataPlacesTest {

  @TempDir private Path root;

  private BalsaConfig.Builder config() {
    return SingleServer.in(root.resolve("data")).settings();
  }

  private static void startAndStop(BalsaConfig config) throws IOException {
    BalsaServer.start(config, ServerPlatform.ofTheMachine(config)).close();
  }

  @Test
  void aPortThatIsTakenIsNoticedBeforeAnythingIsWritten() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<URI> urls = List.of(URI.create("http://127.0.0.1:" + taken.getLocalPort()));
      for (Setting<List<URI>> port :
          List.of(
              MemberSettings.LISTEN_CLIENT_URLS,
              HttpSettings.LISTEN_CLIENT_HTTP_URLS,
              MonitoringSettings.LISTEN_METRICS_URLS)) {
        BalsaConfig config = config().set(port, urls).build();
        IOException refusal = assertThrows(IOException.class, () -> startAndStop(config));
        assertTrue(
            refusal.getMessage().contains(Integer.toString(taken.getLocalPort())),
            refusal.getMessage());
        assertFalse(Files.exists(root.resolve("data")), port.name());
      }
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
  void theLogMayBeASymlinkToAMountPointWithLostAndFound() throws IOException {
    Path other = Files.createDirectories(root.resolve("quick-disk"));
    Files.createDirectory(other.resolve("lost+found"));
    Path link = Files.createDirectories(root.resolve("data")).resolve("wal");
    Files.createSymbolicLink(link, other);
    BalsaConfig config = config().set(MemberSettings.WAL_DIR, link.toString()).build();
    startAndStop(config);
    startAndStop(config);
    assertTrue(Files.isSymbolicLink(link));
    assertTrue(Files.isDirectory(other.resolve("lost+found")));
    try (var files = Files.list(other)) {
      assertEquals(1, files.filter(file -> file.toString().endsWith(".wal")).count());
    }
  }

  @Test
  void anEncryptedMemberWritesPlainBackupsOnlyIfAsked() throws IOException {
    Path key = Files.writeString(root.resolve("key"), "ab".repeat(32));
    Path backups = root.resolve("backups");
    var config = config().set(EncryptionSettings.KEY_FILE, key.toString());
    for (String place :
        List.of("s3://bucket/prefix?endpoint=http://127.0.0.1:1", backups.toString())) {
      for (String recipient : List.of("", " , ")) {
        config.set(BackupSettings.DIRECTORY, place).set(BackupSettings.RECIPIENT, recipient);
        String why =
            assertThrows(ConfigException.class, () -> startAndStop(config.build())).getMessage();
        assertTrue(why.matches(".*--balsa-backup-recipient .*--balsa-backup-unencrypted .*"), why);
      }
    }
    assertArrayEquals(new String[] {"key"}, root.toFile().list());
    startAndStop(config.set(BackupSettings.UNENCRYPTED, true).build());
  }

  @Test
  void backupsInTheDataDirectoryAreWarnedOf() throws IOException {
    Path backups = root.resolve("data").resolve("backups");
    try (LogTap log = new LogTap(BackupSetup.class.getName())) {
      startAndStop(config().set(BackupSettings.DIRECTORY, backups.toString()).build());
      assertEquals(1, log.lines.size(), log.lines.toString());
      assertTrue(log.lines.get(0).contains("would be lost with it"), log.lines.toString());
    }
  }
}

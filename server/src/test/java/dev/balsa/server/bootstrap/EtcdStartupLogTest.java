package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.platform.logging.LogTap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Messages that people and scripts look for in the startup log. */
class EtcdStartupLogTest {

  private static String said(Runnable speaker) {
    try (LogTap tap = new LogTap(EtcdStartupLog.class.getName())) {
      speaker.run();
      return String.join("\n", tap.lines);
    }
  }

  @Test
  void theArgumentsOfCommandsAreNotLogged() {
    BalsaConfig config =
        BalsaConfig.builder()
            .set(EncryptionSettings.COMMAND, "vault.sh token-1")
            .set(EncryptionSettings.PREVIOUS_COMMAND, "vault.sh token-2")
            .set(BackupSettings.DIRECTORY, "backups")
            .set(BackupSettings.COMMAND, "upload.sh token-3")
            .build();
    String said = said(() -> EtcdStartupLog.settings(config));
    assertTrue(said.contains("vault.sh") && !said.matches("(?s).*token-[123].*"), said);
  }

  @Test
  void aJoinSecretIsNotLoggedEvenInPlaceOfItsFile() {
    for (var setting : List.of(JoinSettings.SECRET, JoinSettings.SECRET_FILE)) {
      BalsaConfig config = BalsaConfig.builder().set(setting, "c0ffee42".repeat(8)).build();
      String said = said(() -> EtcdStartupLog.settings(config));
      assertFalse(said.contains("c0ffee42"), said);
    }
  }

  @Test
  void theSettingsInForceStandInOneLineAndNoPassword() {
    CommandLine line =
        CommandLine.parse(
            List.of(
                "--name=m1",
                "--discovery-endpoints=http://127.0.0.1:1",
                "--discovery-token=t",
                "--discovery-user=ann:hidden1",
                "--discovery-password=hidden2"),
            Map.of("ETCD_SNAPSHOT_COUNT", "7"));
    String said = said(() -> EtcdStartupLog.settings(line.config()));
    assertTrue(said.startsWith("starting an etcd server "), said);
    for (String fact :
        List.of("name=m1", "snapshot-count=7", "quota-backend-bytes=2147483648", "=ann ")) {
      assertTrue(said.contains(fact), fact + " in " + said);
    }
    assertFalse(said.contains("hidden"), said);
  }

  @Test
  void flagsWithoutEffectAreAnsweredInEtcdsWords() {
    CommandLine line =
        CommandLine.parse(
            List.of(
                "--max-snapshots=3",
                "--v2-deprecation=gone",
                "--backend-batch-limit=7",
                "--backend-batch-interval=10ms",
                "--socket-reuse-port",
                "--raft-read-timeout=1s",
                "--raft-write-timeout=9s"),
            Map.of());
    assertEquals(
        "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.",
        line.warnings().get(0));
    assertEquals(
        "--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is"
            + " enforced, ignoring user input.",
        line.warnings().get(1));
    assertEquals(
        """
        configuring socket options reuse-address=false reuse-port=true
        setting backend batch limit batch limit=7
        setting backend batch interval batch interval=10ms
        raft-read-timeout increased to minimum value: 5s\
        """,
        said(() -> EtcdStartupLog.withoutEffect(line.config())));
  }

  @Test
  void whetherOthersCanReadAlongIsSaidForEachPlace() {
    String said =
        said(() -> EtcdStartupLog.serving(List.of("http://127.0.0.1:1", "unixs:///run/b.sock")));
    assertTrue(said.contains("serving client traffic insecurely; this is strongly discouraged!"));
    assertTrue(said.contains("serving client traffic securely"), said);
  }
}

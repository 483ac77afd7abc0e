package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SettingsTest {

  /** Defaults that are derived from other values, or that etcd writes differently. */
  private static final Map<String, String> WRITTEN_OTHERWISE =
      Map.of(
          "data-dir",
          "",
          "backend-batch-interval",
          "0s",
          "compaction-sleep-interval",
          "0s",
          "watch-progress-notify-interval",
          "0s");

  /** Flags that etcd does not have, with their defaults; the last one became a gate there. */
  private static final String OWN =
      """
      api-version 3.7.0
      balsa-audit-log ""
      balsa-audit-methods writes
      balsa-audit-prefixes ""
      balsa-audit-strict false
      balsa-audit-users ""
      balsa-auto-disarm false
      balsa-backup-command ""
      balsa-backup-command-timeout 1h
      balsa-backup-dir ""
      balsa-backup-identity ""
      balsa-backup-read-only false
      balsa-backup-restore false
      balsa-backup-interval 24h
      balsa-backup-lag 10s
      balsa-backup-recipient ""
      balsa-backup-retention 7
      balsa-bootstrap true
      balsa-client-cert-allowed-cn ""
      balsa-console on
      balsa-discovery-dns ""
      balsa-early-compaction false
      balsa-encryption-command ""
      balsa-encryption-key-file ""
      balsa-encryption-previous-command ""
      balsa-encryption-previous-key-file ""
      balsa-ephemeral false
      balsa-finish-upgrade false
      balsa-founders 0
      balsa-heap-share-bytes 0
      balsa-memory-budget-bytes 0
      balsa-join ""
      balsa-join-secret-file ""
      balsa-leader-priority 1
      balsa-observer false
      balsa-observer-timeout 72h
      balsa-verify-interval 24h
      balsa-voter-timeout 30s
      balsa-voters 3
      balsa-warm-up true
      balsa-zone ""
      experimental-initial-corrupt-check false
      root-password ""
      root-password-file ""
      """;

  private final Map<String, Setting<?>> byName =
      Settings.all().stream().collect(Collectors.toMap(Setting::name, Function.identity()));

  @Test
  void everyFlagOfEtcdIsKnownWithItsDefault() throws IOException {
    Map<String, String> expected = flagsOfEtcd();
    expected.putAll(WRITTEN_OTHERWISE);
    Map<String, String> actual = new TreeMap<>();
    byName.values().forEach(setting -> actual.put(setting.name(), setting.defaultText()));
    OWN.lines()
        .map(line -> line.split(" ", -1))
        .forEach(row -> assertEquals(row[1].replace("\"\"", ""), actual.remove(row[0]), row[0]));
    assertEquals("false", expected.remove("version"), "an order, not a setting");
    assertEquals(expected, actual);
  }

  @Test
  void everyRowIsInTheTable() throws IllegalAccessException {
    List<Setting<?>> rows = new ArrayList<>();
    for (Class<?> group :
        List.of(
            FileSettings.class,
            MemberSettings.class,
            ClusterSettings.class,
            JoinSettings.class,
            DiscoverySettings.class,
            LimitSettings.class,
            HttpSettings.class,
            AuthSettings.class,
            ClientTlsSettings.class,
            PeerTlsSettings.class,
            TlsSettings.class,
            HistorySettings.class,
            BackupSettings.class,
            EncryptionSettings.class,
            GuardSettings.class,
            LoggingSettings.class,
            AuditSettings.class,
            MonitoringSettings.class,
            TracingSettings.class,
            UnsafeSettings.class)) {
      for (Field field : group.getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers()) && field.getType() == Setting.class) {
          rows.add((Setting<?>) field.get(null));
        }
      }
    }
    List<Setting<?>> listed =
        Settings.groups().stream()
            .flatMap(group -> group.settings().stream())
            .collect(Collectors.toList());
    assertEquals(rows, listed);
  }

  @Test
  void theHelpShowsEverySettingWithASentenceAndFitsATerminal() {
    String help = HelpText.render();
    for (SettingGroup group : Settings.groups()) {
      for (Setting<?> setting : group.settings()) {
        assertTrue(help.contains("--" + setting.name()), setting.name());
        assertTrue(setting.help().endsWith("."), setting.name());
      }
    }
    help.lines().forEach(line -> assertTrue(line.length() <= 110, line));
  }

  @Test
  void aVariableIsTheFlagInCapitals() {
    assertEquals("ETCD_INITIAL_CLUSTER_STATE", ClusterSettings.INITIAL_CLUSTER_STATE.variable());
  }

  private static Map<String, String> flagsOfEtcd() throws IOException {
    try (InputStream in = SettingsTest.class.getResourceAsStream("etcd-flags.tsv")) {
      Map<String, String> flags = new TreeMap<>();
      new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .forEach(
              line ->
                  flags.put(
                      line.substring(0, line.indexOf('\t')),
                      line.substring(line.indexOf('\t') + 1)));
      return flags;
    }
  }
}

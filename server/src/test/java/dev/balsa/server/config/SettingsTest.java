package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.names.PublicNames;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  /** Released flags that etcd does not have, with their defaults. A new flag needs no line. */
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
      balsa-restore-from ""
      balsa-restore-unencrypted false
      balsa-backup-interval 24h
      balsa-backup-lag 10s
      balsa-backup-recipient ""
      balsa-backup-retention 7
      balsa-backup-unencrypted false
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
    assertEquals("*", expected.put("cors", ""), "etcd admits all web pages");
    Map<String, String> actual = new TreeMap<>();
    byName.values().forEach(setting -> actual.put(setting.name(), setting.defaultText()));
    OWN.lines()
        .map(line -> line.split(" ", -1))
        .forEach(row -> assertEquals(row[1].replace("\"\"", ""), actual.remove(row[0]), row[0]));
    assertEquals("false", expected.remove("version"), "an order, not a setting");
    actual.keySet().removeIf(name -> name.startsWith("balsa-"));
    assertEquals(
        List.of(),
        actual.keySet().stream().filter(name -> !expected.containsKey(name)).toList(),
        "Begin the name of a new flag with balsa-, or add it to etcd-flags.tsv if etcd has it");
    assertEquals(expected, actual);
  }

  @Test
  void everyDeclaredSettingIsInTheTable() throws ReflectiveOperationException {
    List<List<String>> groups = new ArrayList<>();
    for (SettingGroup group : Settings.groups()) {
      groups.add(group.settings().stream().map(Setting::name).toList());
    }
    Set<String> owners =
        PublicNames.classNames(List.of(Settings.class.getPackageName()), Settings.class);
    // The help shows neither of these.
    owners.removeAll(List.of(DerivedSettings.class.getName(), IgnoredSettings.class.getName()));
    for (String owner : owners) {
      List<String> declared = settingsDeclaredBy(Class.forName(owner));
      assertTrue(
          declared.isEmpty() || groups.remove(declared),
          "Let %s.group() list %s in this order, and add the group to Settings.groups()"
              .formatted(owner, declared));
    }
    assertEquals(List.of(), groups, "Declare each of these settings as a public constant");
  }

  private static List<String> settingsDeclaredBy(Class<?> owner) throws IllegalAccessException {
    List<String> names = new ArrayList<>();
    for (Field field : owner.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers()) && field.getType() == Setting.class) {
        names.add(((Setting<?>) field.get(null)).name());
      }
    }
    return names;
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

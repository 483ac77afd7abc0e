package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Ports;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The builder honours a setting or refuses it, and a directory keeps its cluster. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BuilderSettingsTest {

  @TempDir private Path directory;

  private EmbeddedBalsa.Builder inDirectory() {
    return EmbeddedBalsa.builder().directory(directory);
  }

  private static void write(EmbeddedBalsa.Builder builder) {
    try (EmbeddedBalsa balsa = builder.start()) {
      balsa.client().kv().put("a", "1").await();
    }
  }

  private static void assertFindsTheData(EmbeddedBalsa.Builder builder) {
    try (EmbeddedBalsa balsa = builder.start()) {
      assertTrue(balsa.client().kv().get("a").await().isPresent());
    }
  }

  private static void assertRefused(
      Class<? extends RuntimeException> type, EmbeddedBalsa.Builder builder, String advice) {
    String message = assertThrows(type, () -> builder.start().close()).getMessage();
    assertTrue(message.contains(advice), message);
  }

  @Test
  void theFlagDataDirKeepsTheDataOnDisk() {
    write(EmbeddedBalsa.builder().flag("data-dir", directory.toString()));
    assertFindsTheData(inDirectory());
    assertRefused(
        IllegalArgumentException.class,
        inDirectory().flag("data-dir", directory.resolve("other").toString()),
        "different directories");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          wal-dir                   | wal                                         | directory(
          balsa-backup-dir          | backups                                     | directory(
          balsa-encryption-key-file | key                                         | directory(
          config-file               | etcd.yaml                                   | flag(
          version                   | true                                        | not a setting
          data-dir=a                | b                                           | not a setting
          listen-metrics-urls       | http://127.0.0.1:0                          | listen()
          initial-cluster-state     | existing                                    | listen-peer-urls
          initial-cluster           | m1=http://127.0.0.1:1,m2=http://127.0.0.1:2 | listen-peer-urls
          """)
  void aFlagThatWouldBeIgnoredIsRefused(String flag, String value, String advice) {
    assertRefused(
        IllegalArgumentException.class, EmbeddedBalsa.builder().flag(flag, value), advice);
  }

  @Test
  void aSettingWithoutEffectInThisModeIsRefused() {
    Class<IllegalArgumentException> refusal = IllegalArgumentException.class;
    assertRefused(refusal, inDirectory().flag("balsa-ephemeral", "true"), "does not join");
    assertRefused(refusal, inDirectory().flag("balsa-console", "on"), "listen()");
    assertRefused(
        refusal,
        EmbeddedBalsa.builder()
            .observerOf("http://127.0.0.1:" + Ports.free())
            .clusterName("a")
            .startTimeout(Duration.ofSeconds(1)),
        "no effect with observerOf()");
    for (String urls : List.of("listen-client-urls", "listen-peer-urls")) {
      assertRefused(
          refusal,
          inDirectory().tls(directory, directory, directory).flag(urls, "http://0.0.0.0:0"),
          "tls() has no effect");
    }
  }

  @Test
  void flagsSetTheMembersNameAndClientUrl() {
    String url = "http://127.0.0.1:" + FreePorts.choose(1).get(0);
    EmbeddedBalsa.Builder builder =
        EmbeddedBalsa.builder().flag("name", "shop").flag("listen-client-urls", url);
    try (EmbeddedBalsa balsa = builder.start()) {
      assertEquals(List.of(url), balsa.endpoints());
      assertEquals("shop", balsa.member(0).name());
      assertEquals("shop", balsa.client().cluster().members().await().get(0).name());
    }
    assertRefused(IllegalArgumentException.class, builder.listen(1), "port 1");
  }

  @Test
  void aSingleMemberDirectoryIsRejectedForSeveralMembers() {
    write(inDirectory());
    assertRefused(UncheckedIOException.class, inDirectory().members(3), "members(1)");
    assertFalse(Files.exists(directory.resolve("m1")));

    List<Integer> ports = FreePorts.choose(2);
    String own = "http://127.0.0.1:" + ports.get(0);
    assertRefused(
        UncheckedIOException.class,
        inDirectory()
            .flag("listen-peer-urls", own)
            .flag("initial-advertise-peer-urls", own)
            .flag("initial-cluster", "m1=" + own + ",m2=http://127.0.0.1:" + ports.get(1)),
        "a separate cluster");
    assertFindsTheData(inDirectory());
  }

  @Test
  void aClusterDirectoryIsRejectedForADifferentMemberCount() {
    write(inDirectory().members(2));
    assertRefused(UncheckedIOException.class, inDirectory(), "members(2)");
    assertRefused(UncheckedIOException.class, inDirectory().members(3), "members(2)");
    assertRefused(
        UncheckedIOException.class,
        EmbeddedBalsa.builder().directory(directory.resolve("m1")).flag("heartbeat-interval", "10"),
        "2 voting members");
    assertFindsTheData(inDirectory().members(2));
  }

  @Test
  void aClientThatWasClosedIsReplaced() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      try (BalsaClient client = balsa.client()) {
        client.kv().put("a", "1").await();
      }
      assertTrue(balsa.client().kv().get("a").await().isPresent());
      assertSame(balsa.client(), balsa.client());
    }
  }
}

package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Tls;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.config.ConfigException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The join secret opens an embedded member's client port, and nothing else does. */
class EmbeddedSecretTest {

  private static final String SECRET = "0123456789abcdef".repeat(4);

  private final int[] ports = Ports.free(2);
  private final Said log = new Said();

  @TempDir private Path directory;

  private EmbeddedBalsa.Builder instance(int index) {
    return EmbeddedBalsa.builder()
        .join("127.0.0.1:" + ports[0])
        .voters(1)
        .port(ports[index])
        .joinSecretValue(SECRET)
        .log(log)
        .directory(directory.resolve("app-" + index));
  }

  @Test
  void anInstanceWhoseMemberIsDownUsesTheOthers() {
    try (EmbeddedBalsa first = instance(0).start();
        EmbeddedBalsa second = instance(1).start()) {
      second.client().kv().put("key", "before").await();
      Eventually.until(
          "the other's client URL", () -> !second.member(0).lifecycle().otherMembers().isEmpty());
      second.member(0).stop();

      second.client().kv().put("key", "after").await();
      assertEquals("after", first.client().kv().get("key").await().orElseThrow().valueText());
      assertFalse(log.lines().toString().contains(SECRET));
    }
  }

  @Test
  void anObserverWithTheSecretGetsTheData() {
    try (EmbeddedBalsa cluster = instance(0).start()) {
      cluster.client().kv().put("key", "value").await();
      try (EmbeddedBalsa replica =
          EmbeddedBalsa.builder()
              .observerOf(cluster.endpoints().get(0))
              .joinSecretValue(SECRET)
              .start()) {
        assertEquals("value", replica.client().kv().get("key").await().orElseThrow().valueText());
      }
    }
  }

  @Test
  void aMemberOnANetworkIsRefusedWithoutASecretBeforeItHasFiles() {
    EmbeddedBalsa.Builder open =
        EmbeddedBalsa.builder()
            .join("127.0.0.1:" + ports[0])
            .directory(directory.resolve("app-0"))
            .flag("initial-advertise-peer-urls", "http://127.0.0.1:" + ports[0])
            .flag("listen-peer-urls", "http://0.0.0.0:" + ports[0]);
    String message = assertThrows(ConfigException.class, open::startAsync).getMessage();
    assertTrue(message.contains("joinSecret(file)") && message.contains("insecure()"), message);
    assertFalse(Files.exists(directory.resolve("app-0")));
  }

  @Test
  void aPlainClientUrlOnANetworkIsRefusedBesideTheSecret() {
    // No machine has this address, so it could not be bound even without the refusal.
    EmbeddedBalsa.Builder open = instance(0).flag("listen-client-urls", "http://192.0.2.1:2379");
    String message = assertThrows(ConfigException.class, () -> open.start().close()).getMessage();
    assertTrue(message.contains("without the join secret"), message);
    assertTrue(message.contains("insecure()"), message);
  }

  @Test
  void theStatusNamesAPlainClientPortBesideTheSecret() {
    String url = "http://127.0.0.1:" + ports[1];
    try (EmbeddedBalsa balsa = instance(0).flag("listen-client-urls", url).start()) {
      Eventually.contains(
          url, () -> balsa.member(0).monitor().status().orElseThrow().notices().toString());
    }
  }

  @Test
  void aClientOfAWaitingMemberIsToldSoWithoutTheWordsOfTls() {
    int port = Ports.free();
    String others = "127.0.0.1:" + ports[0] + ",127.0.0.1:" + ports[1];
    try (var _ = instance(0).join(others).voters(3).clientPort(port).startAsync();
        BalsaClient client =
            BalsaClient.builder()
                .endpoints("127.0.0.1:" + port)
                .tls(Tls.secret(SECRET))
                .requestTimeout(Duration.ofMillis(200))
                .build()) {
      Eventually.until(
          "a failure that names the wait",
          () -> {
            StringWriter trace = new StringWriter();
            assertThrows(BalsaException.class, () -> client.kv().put("key", "value").await())
                .printStackTrace(new PrintWriter(trace));
            assertFalse(trace.toString().matches("(?s).*(ALPN|Pipeline).*"), trace::toString);
            return trace.toString().contains("wait for its cluster");
          });
    }
  }

  @Test
  void aRootPasswordOpensNoPortWithoutTheSecret() {
    try (EmbeddedBalsa balsa =
        instance(0).flag("root-password", "password").flag("bcrypt-cost", "4").start()) {
      assertEquals(
          List.of("https"),
          balsa.endpoints().stream().map(url -> URI.create(url).getScheme()).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "clientPort", "listen", "console"})
  void everyClientPortNeedsTheSecretEvenOnLoopback(String way) {
    EmbeddedBalsa.Builder builder =
        switch (way) {
          case "clientPort" -> instance(0).clientPort(0);
          case "listen" -> instance(0).listen();
          case "console" -> instance(0).flag("balsa-console", "on");
          default -> instance(0);
        };
    try (EmbeddedBalsa balsa = builder.start()) {
      String endpoint = balsa.endpoints().get(0);
      assertTrue(endpoint.startsWith("https://"), endpoint);
      BalsaClient.Builder plain =
          BalsaClient.builder().endpoints(endpoint.replace("https", "http"));

      try (BalsaClient without = plain.copy().requestTimeout(Duration.ofMillis(500)).build();
          BalsaClient with = plain.copy().tls(Tls.secret(SECRET)).build()) {
        assertEquals(2, with.kv().put("key", "value").await().revision());
        Eventually.contains(
            "ETCDCTL_SECRET",
            () -> assertThrows(BalsaException.class, without.kv().get("key")::await).getMessage());
      }
    }
  }
}

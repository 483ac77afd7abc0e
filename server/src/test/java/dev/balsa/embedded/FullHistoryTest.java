package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AlarmRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Put;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Where Balsa has chosen the retention, history never stops the application. */
@Timeout(180)
class FullHistoryTest {

  private static final int VALUE_BYTES = 50_000;
  private static final int VALUES_PER_QUOTA = 40;
  private static final String FULL =
      "etcdserver: mvcc: database space exceeded; this member's quota is 1.9 MiB: delete keys or"
          + " compact the history, or raise the flag quota-backend-bytes on every member";

  private final SplittableRandom random = new SplittableRandom(1);
  private final int[] ports = Ports.free(3);

  @TempDir Path directory;

  private EmbeddedBalsa.Builder instance(int index, int voters) {
    EmbeddedBalsa.Builder builder =
        EmbeddedBalsa.builder()
            .directory(directory.resolve("app-" + index))
            .port(ports[index])
            .voters(voters)
            .flag("quota-backend-bytes", String.valueOf(VALUES_PER_QUOTA * VALUE_BYTES))
            .flag("election-timeout", voters == 1 ? "500" : "3000")
            .log(new Said());
    return builder.join(
        Arrays.stream(ports, 0, voters)
            .mapToObj(port -> "127.0.0.1:" + port)
            .toArray(String[]::new));
  }

  private static BalsaClient patient(EmbeddedBalsa balsa) {
    return balsa.clientBuilder().requestTimeout(Duration.ofMinutes(1)).build();
  }

  private long put(BalsaClient client, String key) {
    byte[] incompressible = new byte[VALUE_BYTES];
    random.nextBytes(incompressible);
    return client.kv().put(Put.of(Bytes.of(key), Bytes.of(incompressible))).await().revision();
  }

  private long rewrite(BalsaClient client, int times) {
    long revision = 0;
    for (int i = 0; i < times; i++) {
      revision = put(client, "one");
    }
    return revision;
  }

  private static void awaitNoAlarm(EmbeddedBalsa balsa) {
    Eventually.until("no alarm", () -> balsa.member(0).memberApi().cluster().alarms().isEmpty());
  }

  @Test
  void rewritingOneKeyNeverFillsTheStore() {
    try (EmbeddedBalsa balsa = instance(0, 1).start();
        BalsaClient client = patient(balsa)) {
      rewrite(client, 3 * VALUES_PER_QUOTA);
      assertEquals(3 * VALUES_PER_QUOTA, client.kv().get("one").await().orElseThrow().version());
    }
  }

  @Test
  @Tag("extended")
  void aSmallQuotaTakesThreeTimesItsSizeInHistory() {
    try (EmbeddedBalsa balsa =
            instance(0, 1).flag("quota-backend-bytes", String.valueOf(64 << 20)).start();
        BalsaClient client = patient(balsa)) {
      long revision = rewrite(client, 4_000);
      assertEquals(4_000, client.kv().get("one").await().orElseThrow().version());
      assertTrue(balsa.member(0).memberApi().reads().view().compactRevision() < revision);
    }
  }

  @Test
  @Tag("extended")
  void threeEncryptedMembersWithUsersKeepTheirCachesUpToDate() throws Exception {
    Path key = Files.write(directory.resolve("key"), Base64.getEncoder().encode(new byte[32]));
    Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    List<EmbeddedBalsa> instances = new ArrayList<>();
    try {
      for (int i = 0; i < 3; i++) {
        instances.add(
            instance(i, 3)
                .clientPort(Ports.free())
                .encryptionKey(key)
                .joinSecret(secret)
                .flag("root-password", "secret")
                .user("root", "secret")
                .startAsync());
      }
      instances.forEach(each -> each.ready().join());
      try (BalsaClient client = patient(instances.get(0));
          KeyRangeCache cache =
              KeyRangeCache.follow(instances.get(1).client(), KeyRange.prefix("o"))) {
        cache.awaitRevision(rewrite(client, 6 * VALUES_PER_QUOTA)).toCompletableFuture().join();
        assertEquals(6 * VALUES_PER_QUOTA, cache.get("one").orElseThrow().version());
      }
    } finally {
      instances.parallelStream().forEach(EmbeddedBalsa::close);
    }
  }

  @Test
  @Tag("extended")
  void aRetentionOfTheApplicationIsKeptAndWritesSucceedWithoutIt() {
    try (EmbeddedBalsa balsa = instance(0, 1).flag("auto-compaction-retention", "1h").start()) {
      assertEquals(
          FULL,
          assertThrows(
                  RetryLaterException.class, () -> rewrite(balsa.client(), 2 * VALUES_PER_QUOTA))
              .getMessage());
    }
    try (EmbeddedBalsa balsa = instance(0, 1).start();
        BalsaClient client = patient(balsa)) {
      assertTrue(put(client, "one") > 1);
    }
  }

  @Test
  @Tag("extended")
  void aCompactionModeAloneKeepsTheHistory() {
    try (EmbeddedBalsa balsa = instance(0, 1).flag("auto-compaction-mode", "revision").start();
        BalsaClient client = patient(balsa)) {
      assertThrows(RetryLaterException.class, () -> rewrite(client, 2 * VALUES_PER_QUOTA));
      assertTrue(balsa.member(0).memberApi().reads().view().compactRevision() <= 0);
    }
  }

  @Test
  @Tag("extended")
  void currentValuesStillFillTheStoreAndDeletingThemIsEnough() {
    try (EmbeddedBalsa balsa = instance(0, 1).start();
        BalsaClient client = patient(balsa)) {
      RetryLaterException refused =
          assertThrows(
              RetryLaterException.class,
              () -> {
                for (int i = 0; i < 2 * VALUES_PER_QUOTA; i++) {
                  put(client, "many/" + i);
                }
              });
      assertEquals(FULL, refused.getMessage());
      assertTrue(client.kv().delete(Delete.prefix("many/")).await().deleted() > 30);
      assertTrue(Eventually.succeeds(RetryLaterException.class, () -> put(client, "one")) > 1);
    }
  }

  @Test
  @Tag("extended")
  void theAlarmOfAMemberThatIsGoneClears() {
    try (EmbeddedBalsa balsa = instance(0, 1).start()) {
      CompletableFuture<Object> raised = new CompletableFuture<>();
      byte[] alarm = new Alarm(7, Alarm.NOSPACE).request(AlarmRequest.AlarmAction.ACTIVATE);
      balsa.member(0).memberApi().writes().propose(CommandKind.ALARM, alarm, raised::complete);
      raised.join();
      awaitNoAlarm(balsa);
      assertTrue(put(balsa.client(), "one") > 1);
    }
  }
}

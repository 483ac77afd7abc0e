package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.Put;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Warnings and alarms about the quota come when they are true, and not otherwise. */
@Timeout(120)
class QuotaWarningsTest {

  private static final int VALUE_BYTES = 50_000;
  private static final int VALUES_PER_QUOTA = 100;

  private final SplittableRandom random = new SplittableRandom(1);
  private final Said log = new Said();

  @TempDir Path directory;

  private EmbeddedBalsa.Builder limited() {
    return EmbeddedBalsa.builder()
        .directory(directory)
        .flag("quota-backend-bytes", String.valueOf(VALUES_PER_QUOTA * VALUE_BYTES))
        .log(log);
  }

  private EmbeddedBalsa.Builder keepingHistory() {
    return limited().flag("auto-compaction-retention", "0");
  }

  private EmbeddedBalsa joined() {
    return limited().join("127.0.0.1:" + Ports.free()).voters(1).clientPort(-1).start();
  }

  private long put(BalsaClient client, String key) {
    byte[] incompressible = new byte[VALUE_BYTES];
    random.nextBytes(incompressible);
    return client.kv().put(Put.of(Bytes.of(key), Bytes.of(incompressible))).await().revision();
  }

  private List<String> warnings() {
    return log.warnings().stream().filter(line -> line.contains("quota")).toList();
  }

  @Test
  @Tag("extended")
  void aWarningComesBeforeCurrentValuesFillTheQuotaAndNotForHistory() {
    try (EmbeddedBalsa balsa = joined()) {
      for (int i = 0; i < 2 * VALUES_PER_QUOTA; i++) {
        put(balsa.client(), "rewritten");
      }
      assertEquals(List.of(), warnings());

      for (int i = 0; i < VALUES_PER_QUOTA * 86 / 100; i++) {
        put(balsa.client(), "current/" + i);
      }
      Eventually.contains("nearly full", () -> warnings().toString());
      assertTrue(notices(balsa).contains("delete keys"), notices(balsa));
      assertEquals(List.of(), balsa.client().maintenance().alarms().await());

      long revision = balsa.client().kv().delete(Delete.prefix("current/")).await().revision();
      balsa.client().kv().compact(revision).await();
      Eventually.until("the notice is withdrawn", () -> !notices(balsa).contains("nearly full"));
      assertEquals(1, warnings().size(), warnings()::toString);
    }
  }

  private static String notices(EmbeddedBalsa balsa) {
    return balsa.member(0).monitor().status().orElseThrow().notices().toString();
  }

  @Test
  void historyAboveTheQuotaThatIsBeingCompactedIsNoReasonForAWarning() {
    try (EmbeddedBalsa balsa = keepingHistory().start()) {
      for (int i = 0; i < VALUES_PER_QUOTA * 6 / 10; i++) {
        put(balsa.client(), "rewritten");
      }
    }
    EmbeddedBalsa.Builder smaller = limited().flag("quota-backend-bytes", "1000000");
    try (EmbeddedBalsa balsa = smaller.start()) {
      put(balsa.client(), "rewritten");
      assertEquals(List.of(), warnings());
    }
  }

  @Test
  void withoutEarlyCompactionHistoryCounts() {
    try (EmbeddedBalsa balsa = keepingHistory().start()) {
      for (int i = 0; i < VALUES_PER_QUOTA * 8 / 10; i++) {
        put(balsa.client(), "rewritten");
      }
      Eventually.contains("nearly full", () -> warnings().toString());
    }
  }

  @Test
  void aWriteRightAfterACompactionSucceedsOnEveryMember() {
    try (EmbeddedBalsa balsa = keepingHistory().members(3).listen().start()) {
      BalsaClient client = balsa.client();
      client.kv().compact(fill(client)).await();
      for (EmbeddedMember member : balsa.members()) {
        try (BalsaClient own = BalsaClient.connect(member.endpoint())) {
          own.kv().get("key").await(); // the member has applied the compaction
          put(own, "key");
        }
      }
      assertEquals(List.of(), client.maintenance().alarms().await());
    }
  }

  /** Returns the revision at which the store is full. */
  private long fill(BalsaClient client) {
    long revision = 0;
    try {
      while (true) {
        revision = put(client, "key");
      }
    } catch (BalsaException full) {
      assertTrue(full.getMessage().contains("database space exceeded"), full::getMessage);
      return revision;
    }
  }
}

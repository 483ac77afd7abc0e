package dev.balsa.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When {@code advanceClock} returns, what has become due has happened, and nothing else. */
@BalsaTest(members = 3)
@Timeout(120)
class ExactTimeTest {
  private static final Duration TTL = Duration.ofMinutes(30);
  private static final Duration HOUR = Duration.ofHours(1);

  /** Reads what any member has, without waiting for the leader. */
  private static List<String> keys(BalsaClient client) {
    return client.kv().get(Get.prefix("").serializable()).await().kvs().stream()
        .map(KeyValue::keyText)
        .toList();
  }

  @Test
  void expiredKeysAreGoneOnEveryMember(BalsaClient client, Faults faults) {
    for (int round = 0; round < 30; round++) {
      client.kv().put(Put.of("a", "").withTtl(TTL)).await();
      client.kv().put(Put.of("b", "").withTtl(TTL)).await();
      faults.advanceClock(HOUR);
      assertEquals(List.of(), keys(client));
    }
  }

  @Test
  void aKeyThatIsPutAfterAnAdvanceGetsItsWholeTime(BalsaClient client, Faults faults) {
    client.kv().put(Put.of("early", "").withTtl(TTL)).await();
    faults.advanceClock(Duration.ofMinutes(20));
    client.kv().put(Put.of("late", "").withTtl(TTL)).await();
    faults.advanceClock(Duration.ofMinutes(20));
    assertEquals(List.of("late"), keys(client));
  }

  @Test
  void moreLeasesExpireThanTheLeaderRevokesAtOnce(BalsaClient client, Faults faults) {
    IntStream.range(0, 600)
        .mapToObj(i -> client.leases().grantUnattended(TTL))
        .toList()
        .forEach(grant -> grant.await());
    faults.advanceClock(HOUR);
    assertEquals(List.of(), client.leases().list().await());
  }

  @Test
  void keysExpireRightAfterTheLeaderWasKilled(EmbeddedBalsa balsa, Faults faults) {
    balsa.client().kv().put(Put.of("a", "").withTtl(TTL)).await();
    balsa.leader().ifPresent(faults::kill);
    faults.advanceClock(HOUR);
    assertEquals(List.of(), keys(balsa.client()));
  }

  @Test
  @Timeout(50) // less than the call would wait for a leader
  void withoutAMajorityNothingExpiresAndNothingIsAwaited(EmbeddedBalsa balsa, Faults faults) {
    balsa.client().kv().put(Put.of("a", "").withTtl(TTL)).await();
    faults.advanceClock(Duration.ZERO);
    faults.isolate(balsa.member(0));
    faults.pause(balsa.member(1));
    faults.advanceClock(HOUR);
    faults.kill(balsa.member(1));
    assertEquals(List.of("a"), keys(balsa.client()));
  }

  @Nested
  @BalsaTest(flags = {"auto-compaction-mode=revision", "auto-compaction-retention=1"})
  class WithAutomaticCompaction {
    @Test
    void aCompactionThatBecameDueIsDone(BalsaClient client, Faults faults) {
      List.of("1", "2", "3").forEach(value -> client.kv().put("a", value).await());
      faults.advanceClock(HOUR);
      assertThrows(CompactedException.class, client.kv().get(Get.prefix("a").atRevision(2))::await);
    }
  }

  /** The leader's tasks run every 200 ms, which these steps are too short to reach. */
  @Nested
  @BalsaTest(flags = "auto-compaction-retention=1ms")
  class WithAShortRetention {
    @Test
    void aStepCompactsWithoutWaitingForATick(BalsaClient client, Faults faults) {
      client.kv().put(Put.of("leased", "").withTtl(Duration.ofSeconds(30))).await();
      for (int round = 0; round < 15; round++) {
        long old = client.kv().put("a", "old").await().revision();
        client.kv().put("a", "new").await();
        for (int step = 0; step < 12; step++) { // a retention has eleven samples
          faults.advanceClock(Duration.ofMillis(1));
        }
        assertThrows(
            CompactedException.class, client.kv().get(Get.prefix("a").atRevision(old))::await);
      }
      assertEquals(List.of("a", "leased"), keys(client), "the steps have taken real time");
    }
  }
}

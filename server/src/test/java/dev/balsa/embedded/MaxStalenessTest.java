package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.Put;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reads that may be stale, but not by more than the client says. */
@Timeout(60)
class MaxStalenessTest {

  private static final Duration BOUND = Duration.ofHours(1);

  private static String get(BalsaClient client, Get key) {
    return client.kv().get(key).await().first().orElseThrow().valueText();
  }

  @Test
  void anIsolatedMemberServesReadsUntilItsDataIsTooStale() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).breakable().start()) {
      EmbeddedMember leading = Eventually.present("a leader", balsa::leader);
      EmbeddedMember follower =
          balsa.members().stream().filter(each -> each != leading).findFirst().orElseThrow();
      try (BalsaClient client = clientOf(follower);
          BalsaClient leader = clientOf(leading)) {
        Get bounded = Get.key("a").maxStaleness(BOUND);
        leader.kv().put("a", "1").await();
        assertEquals("1", get(client, bounded), "the first read asks the leader");
        balsa.faults().isolate(follower);
        leader.kv().put("a", "2").await();
        assertEquals("1", get(client, bounded));
        balsa.faults().advanceClock(BOUND.plusSeconds(1));
        assertThrows(
            BalsaException.class, () -> client.kv().get(bounded).await(Duration.ofSeconds(2)));
        assertEquals("1", get(client, bounded.serializable()), "however old");
      }
    }
  }

  @Test
  void aStaleReadIsNotTakenForARestoredCluster() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).breakable().start()) {
      EmbeddedMember leader = Eventually.present("a leader", balsa::leader);
      EmbeddedMember lagging =
          balsa.members().stream().filter(each -> each != leader).findFirst().orElseThrow();

      try (BalsaClient client =
          BalsaClient.builder()
              .endpoints(lagging.name())
              .channels(name -> (name.equals(lagging.name()) ? lagging : leader).channelBuilder())
              .build()) {
        Get bounded = Get.key("a").maxStaleness(BOUND);
        client.kv().put(Put.of("a", "1").idempotent()).await();
        assertEquals("1", get(client, bounded));
        balsa.faults().isolate(lagging);
        client.setEndpoints(List.of(leader.name()));
        client.kv().put(Put.of("a", "2").idempotent()).await();
        client.setEndpoints(List.of(lagging.name()));
        assertEquals("1", get(client, bounded));
        assertEquals(0, client.restoresDetected());
      }
    }
  }

  private static BalsaClient clientOf(EmbeddedMember member) {
    return BalsaClient.builder()
        .endpoints(member.name())
        .channels(name -> member.channelBuilder())
        .requestTimeout(Duration.ofMinutes(1))
        .build();
  }
}

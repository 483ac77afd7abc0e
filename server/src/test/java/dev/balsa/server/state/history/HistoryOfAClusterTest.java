package dev.balsa.server.state.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Get;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Members that are killed, take turns as leader and lag behind agree on the times of revisions. */
class HistoryOfAClusterTest {

  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void everyMemberKnowsRevisionTimesAfterFailures() {
    long seed = 1;
    Random random = new Random(seed);
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).listen().breakable().start()) {
      BalsaClient client = balsa.client();
      Instant start = Instant.now();
      Map<Integer, Long> revisions = new TreeMap<>(); // at the end of each hour
      for (int hour = 0; hour < 12; hour++) {
        EmbeddedMember victim = balsa.members().get(random.nextInt(3));
        if (hour % 3 == 1) {
          balsa.faults().kill(victim);
        }
        for (int i = random.nextInt(5); i >= 0; i--) {
          client.kv().put("hour", hour + "." + i).await();
        }
        revisions.put(hour, client.kv().put("hour", "" + hour).await().revision());
        balsa.faults().advanceClock(HOUR);
        balsa.faults().repair();
      }
      for (EmbeddedMember member : balsa.members()) {
        try (BalsaClient one = BalsaClient.connect(member.endpoint())) {
          revisions.forEach(
              (hour, revision) -> {
                Instant then = start.plus(HOUR.multipliedBy(hour + 1)).minusSeconds(600);
                String which = member.name() + ", hour " + hour + ", seed " + seed;
                assertEquals(revision, one.history().revisionAt(then).await(), which);
                Instant time = one.history().timeOf(revision).await().orElseThrow();
                Duration off = Duration.between(start.plus(HOUR.multipliedBy(hour)), time).abs();
                assertTrue(off.toSeconds() < 600, which + ": " + off);
              });
        }
      }
    }
  }

  @Test
  void rejectsAnInvalidTimeWithTheCause() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().breakable().start()) {
      BalsaClient client = balsa.client();
      Instant start = Instant.now();
      client.kv().put("a", "1").await();
      balsa.faults().advanceClock(HOUR);
      long second = client.kv().put("a", "2").await().revision();
      assertEquals(1, client.history().revisionAt(start.minusSeconds(9)).await());
      assertEquals(Optional.empty(), client.history().timeOf(second + 1).await());
      long first = client.history().revisionAt(start.plusSeconds(600)).await();
      assertEquals(
          "1",
          client
              .kv()
              .get(Get.key("a").atRevision(first))
              .await()
              .first()
              .orElseThrow()
              .valueText());
      client.kv().compact(second).await();
      CompactedException compacted =
          assertThrows(
              CompactedException.class,
              () -> client.history().revisionAt(start.plusSeconds(600)).await());
      assertTrue(
          compacted.getMessage().contains("reaches back to " + second + ", of "),
          compacted.getMessage());
      InvalidRequestException future =
          assertThrows(
              InvalidRequestException.class,
              () -> client.history().revisionAt(start.plusSeconds(7_200)).await());
      assertTrue(future.getMessage().contains("is in the future"), future.getMessage());
    }
  }
}

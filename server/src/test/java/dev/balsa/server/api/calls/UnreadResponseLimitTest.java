package dev.balsa.server.api.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnreadResponseLimitTest {
  private static final long MIB = 1 << 20;

  private final UnreadResponseLimit.Total total = Accounts.forUnread(8 * MIB).unread();

  @Test
  void manyConnectionsWithOneLargeResponseEachTakeTurns() {
    List<UnreadResponseLimit> connections =
        Stream.generate(() -> new UnreadResponseLimit(total)).limit(100).toList();
    List<Integer> served = new ArrayList<>();
    for (int i = 0; i < connections.size(); i++) {
      int number = i;
      if (connections.get(i).add(MIB)) {
        served.add(i);
      } else {
        connections.get(i).await(new UnreadResponseLimit.Waiter(MIB, () -> served.add(number)));
      }
    }
    assertEquals(12, served.size());
    assertFalse(new UnreadResponseLimit(total).addExecuted(MIB));

    for (int i = 0; i < served.size(); i++) {
      connections.get(served.get(i)).remove(MIB);
      assertTrue(total.bytes() <= 12 * MIB, total.bytes() + " bytes");
    }
    assertEquals(IntStream.range(0, 100).boxed().toList(), served);
    assertEquals(List.of(0L, 0L), List.of(total.bytes(), total.waitingCalls()));
  }

  @Test
  void aSmallResponseGetsThroughWhateverOtherConnectionsHold() {
    while (new UnreadResponseLimit(total).add(MIB)) {
      assertTrue(total.bytes() <= 12 * MIB);
    }
    assertTrue(new UnreadResponseLimit(total).add(UnreadResponseLimit.GUARANTEED_BYTES));
  }
}

package dev.balsa.client.engine.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.WriteId;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Slots stay safe if a process is copied with them. */
class WriteSlotTest {

  private static final long SEED = 1;

  private final Random random = new Random(SEED);

  private static WriteId ticket(long position) {
    return new WriteId(7, position, 0, 0);
  }

  @Test
  void copiesOfAProcessNeverSendTheSameId() {
    WriteSlot shared = WriteSlot.first(ticket(0), random.nextLong()).recorded();
    Set<WriteId> ids = new HashSet<>();
    for (int copy = 0; copy < 1_000; copy++) {
      assertTrue(ids.add(shared.next(ticket(1), random.nextLong()).id()), "seed " + SEED);
    }
  }

  @Test
  void aCopyWithALaterTicketNeverFallsBehindARecord() {
    for (int round = 0; round < 200; round++) {
      long position = 0;
      WriteSlot checkpoint = WriteSlot.first(ticket(0), random.nextLong());
      WriteSlot original = checkpoint;
      WriteId ticket = ticket(0);
      while (original.id().slot() == checkpoint.id().slot() && position < 100) {
        if (random.nextBoolean()) {
          position++;
          WriteId copy = checkpoint.next(ticket(position), random.nextLong()).id();
          assertTrue(copy.sequence() > original.id().sequence(), "seed " + SEED);
          original = original.recorded();
        }
        ticket = random.nextInt(8) == 0 ? ticket(position) : ticket;
        WriteSlot next = original.next(ticket, random.nextLong());
        assertTrue(
            next.id().slot() != original.id().slot()
                || next.id().sequence() > original.id().sequence());
        original = next;
      }
    }
  }

  @Test
  void aSlotGoesOnUnderNewTicketsUntilItsNumbersRunOut() {
    WriteSlot slot = WriteSlot.first(ticket(5), random.nextLong()).recorded();
    assertEquals(slot.id().slot(), slot.next(ticket(30_000_000), random.nextLong()).id().slot());
    assertNotEquals(slot.id().slot(), slot.next(ticket(40_000_000), random.nextLong()).id().slot());
  }
}

package dev.balsa.server.platform.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryPlanTest {
  private static final long MIB = 1 << 20;
  private static final int REQUEST_BYTES = 1_572_864;

  /** Every MiB up to 2 GiB, and odd sizes up to 1 TiB. */
  private static long[] heapsFrom(long bytes) {
    return LongStream.iterate(
            bytes, heap -> heap < 1L << 40, heap -> heap + (heap < 2_048 * MIB ? MIB : heap / 7))
        .toArray();
  }

  private static MemoryPlan plan(long heap, int guests, long budget, long share) {
    return MemoryPlan.of(new MemoryPlan.Input(heap, guests, budget, share, REQUEST_BYTES));
  }

  @Test
  void thePartsOfAServerLeaveTheCollectorRoomInEveryHeap() {
    for (long heap : heapsFrom(48 * MIB)) {
      MemoryPlan plan = MemoryPlan.ofServer(heap);
      assertTrue(plan.budgetBytes() <= heap - heap / 16, plan::toString);
      assertEquals(Math.max(heap / 4, (heap - 128 * MIB) / 2), plan.shareBytes());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 7})
  void embeddedMembersTogetherTakeAtMostHalfOfTheHeap(int members) {
    for (long heap : heapsFrom((32 + 88L * members) * MIB)) {
      MemoryPlan plan = plan(heap, members, 0, 0);
      assertTrue(members * plan.budgetBytes() <= heap / 2, plan::toString);
      assertEquals(heap / 4 / members, plan.shareBytes());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aBudgetIsKeptWithEveryShareThatLeavesThirtyMebibytes(int guests) {
    for (long heap : heapsFrom(64 * MIB)) {
      for (long budget = 60 * MIB; budget <= heap; budget += budget / 3) {
        for (long share : new long[] {0, 1, budget / 3, budget - 30 * MIB}) {
          MemoryPlan plan = plan(heap, guests, budget, share);
          assertTrue(plan.budgetBytes() <= budget, plan::toString);
          assertTrue(plan.workBytes() >= 4L * REQUEST_BYTES, plan::toString);
        }
      }
    }
  }

  @Test
  void workBorrowsOnlyWhatTheShareLeaves() {
    for (long heap : heapsFrom(48 * MIB)) {
      MemoryPlan plan = plan(heap, 1, 0, 0);
      for (long held = 0; held <= plan.shareBytes(); held += plan.shareBytes() / 8) {
        assertTrue(plan.workBytesBeside(held) >= plan.workBytes(), plan::toString);
        assertTrue(
            held + plan.workBytesBeside(held) <= plan.shareBytes() + plan.workBytes(),
            plan::toString);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3, 5})
  void aPausedWatcherKeepsRevisionsOfTheSameSizeHoweverTheHeapIsDivided(int guests) {
    assertEquals(2 * MIB, plan(128 * MIB, guests, 0, 0).wholeRevisionBytes());
    assertEquals(4 * MIB, plan(256 * MIB, guests, 0, 0).wholeRevisionBytes());
    assertEquals(4 * MIB, plan(4_096 * MIB, guests, 0, 0).wholeRevisionBytes());
  }

  @Test
  void aLargerShareEnlargesTheDefaultBudgetOfAnEmbeddedMember() {
    assertEquals(164 * MIB, plan(256 * MIB, 1, 0, 100 * MIB).budgetBytes());
  }

  @Test
  void aHeapOf256MebibytesIsDividedAsTheManualShows() {
    assertEquals(List.of(12.0, 64.0, 32.0, 32.0, 32.0, 68.0), parts(plan(256 * MIB, 0, 0, 0)));
    assertEquals(List.of(12.0, 64.0, 10.0, 10.0, 6.0, 26.0), parts(plan(256 * MIB, 1, 0, 0)));
  }

  private static List<Double> parts(MemoryPlan plan) {
    return Stream.of(
            plan.baseBytes(),
            plan.shareBytes(),
            plan.cacheBytes(),
            plan.logBytes(),
            plan.eventBytes(),
            plan.workBytes())
        .map(bytes -> Math.rint((bytes >> 10) / 1_024.0))
        .toList();
  }
}

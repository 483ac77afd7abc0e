package dev.balsa.server.api.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.memory.MemoryPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryAccountTest {
  private static final long MIB = 1 << 20;
  private static final int STEP_BYTES = 128 << 10;

  /** Each step is a new connection. Returns the MiB that the pool holds then. */
  private static long fill(MemoryAccount.Pool pool) {
    while (pool.hasRoom(0, STEP_BYTES)) {
      pool.add(STEP_BYTES);
    }
    return (pool.usedBytes() + MIB / 2) / MIB;
  }

  private static long fillResponses(MemoryAccount account) {
    long mebibytes = 0;
    while (new UnreadResponseLimit(account.unread()).add(MIB)) {
      mebibytes++;
    }
    return mebibytes;
  }

  @Test
  void requestsTakeWhatOthersLeaveButNotTheRoomOfResponsesOrRenewals() {
    MemoryAccount account = Accounts.of(96 * MIB);
    assertEquals(78, fill(account.requests()));
    assertEquals(6, fillResponses(account));
    assertEquals(6, fill(account.reserve()));
  }

  @Test
  void unreadResponsesLeaveRequestsTheirPart() {
    MemoryAccount account = Accounts.of(96 * MIB);
    assertEquals(48, fillResponses(account));
    assertEquals(36, fill(account.requests()));
  }

  @Test
  void callersWithoutCredentialsKeepOutNeitherLogInsNorUsers() {
    MemoryAccount account = Accounts.of(96 * MIB);
    assertEquals(
        List.of(10L, 39L, 78L),
        List.of(fill(account.anonymous()), fill(account.unverified()), fill(account.requests())));
  }

  @Test
  void aResponseThatWaitsBehindStalledOnesGoesOnWhenRequestsMakeRoom() {
    MemoryAccount account = Accounts.of(96 * MIB);
    fill(account.requests());
    fillResponses(account);
    AtomicBoolean resumed = new AtomicBoolean();
    new UnreadResponseLimit(account.unread())
        .await(new UnreadResponseLimit.Waiter(MIB, () -> resumed.set(true)));
    assertFalse(resumed.get());
    account.requests().add(-10 * MIB);
    new PiecewiseResponses(task -> false, SystemEnvironment.SYSTEM_CLOCK, account).tick(0);
    assertTrue(resumed.get());
  }

  @Test
  void allKindsTogetherStayWithinTheAccountInAnyOrder() {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      MemoryAccount account = Accounts.of(96 * MIB);
      List<MemoryAccount.Pool> pools =
          List.of(account.requests(), account.reserve(), account.unverified(), account.anonymous());
      List<Runnable> releases = new ArrayList<>();
      for (int step = 0; step < 2_000; step++) {
        int bytes = STEP_BYTES + random.nextInt(1 << 20);
        int choice = random.nextInt(6);
        UnreadResponseLimit connection = new UnreadResponseLimit(account.unread());
        if (choice < 4 && pools.get(choice).hasRoom(0, bytes)) {
          pools.get(choice).add(bytes);
          releases.add(() -> pools.get(choice).add(-bytes));
        } else if (choice == 4 && connection.add(bytes)) {
          releases.add(() -> connection.remove(bytes));
        } else if (choice == 5 && !releases.isEmpty()) {
          releases.remove(random.nextInt(releases.size())).run();
        }
        assertTrue(account.usedBytes() <= 96 * MIB, "seed " + seed);
      }
      releases.forEach(Runnable::run);
      assertEquals(0, account.usedBytes(), "seed " + seed);
    }
  }

  /** Release 9eacf4c7 gave each kind a fraction of the heap, whatever else that held. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3, 5})
  void besideASmallStoreEachKindHasAsMuchRoomAsInEarlierReleases(int guests) {
    for (long heap = (guests < 2 ? 64 : 48 * guests) * MIB; heap < 1L << 36; heap += heap / 16) {
      MemoryPlan plan = MemoryPlan.of(new MemoryPlan.Input(heap, guests, 0, 0, 1_572_864));
      MemoryAccount account = new MemoryAccount(plan, () -> 0);
      long earlier = Math.max(heap / 2, heap - 48 * MIB);
      assertTrue(account.requests().maxBytes() >= earlier / 3, plan::toString);
      long forResponses = new UnreadResponseLimit(account.unread()).roomOfAll();
      assertTrue(forResponses + MIB >= earlier / 4, plan::toString);
      assertEquals(heap / (32 << 10), plan.maxConnections(), plan::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3, 5})
  void aFullShareLeavesRequestsTheirEarlierRoom(int guests) {
    for (long heap = 256 * MIB; heap < 1L << 36; heap += heap / 16) {
      MemoryPlan plan = MemoryPlan.of(new MemoryPlan.Input(heap, guests, 0, 0, 1_572_864));
      MemoryAccount account = new MemoryAccount(plan, () -> plan.shareBytes() / 8 * 7);
      assertTrue(account.requests().maxBytes() >= (heap - 48 * MIB) / 3, plan::toString);
    }
  }

  @Test
  void membersOfOneHeapExceedTheirBudgetsOnlyAsFarAsTheOthersLeaveRoom() {
    MemoryPlan plan = MemoryPlan.of(new MemoryPlan.Input(256 * MIB, 3, 0, 0, 1_572_864));
    List<MemoryAccount> members =
        Stream.generate(() -> new MemoryAccount(plan, () -> 0)).limit(3).toList();
    members.forEach(member -> member.shareHeapWith(members));
    assertEquals(
        List.of(78L, 26L, 17L), members.stream().map(member -> fill(member.requests())).toList());
  }

  @Test
  void aBudgetThatWasSetHoldsInABurst() {
    MemoryPlan plan = MemoryPlan.of(new MemoryPlan.Input(1_024 * MIB, 1, 64 * MIB, 0, 1_572_864));
    MemoryAccount account = new MemoryAccount(plan, plan::shareBytes);
    assertTrue(account.requests().maxBytes() <= plan.workBytes());
  }
}

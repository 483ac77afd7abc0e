package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.server.member.heap.HeapGuard;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.storage.store.HeapShare;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A share of the heap that is full of history is a passing shortage, in which writes wait. */
class HeapShortageTest {

  private static final long SECOND = 1_000_000_000L;
  private static final long SHARE = 256 << 10;

  private final SimulatedMember machine = new SimulatedMember(42);
  private int keys;

  @BeforeEach
  void start() throws Exception {
    machine.heap = new HeapShare(SHARE, 16 * SHARE);
    machine.start();
  }

  @Test
  void writesThatOutrunTheCompactionAreToldToWait() throws Exception {
    for (int round = 0; round < 3; round++) {
      assertEquals(EtcdError.REQUEST_TOO_MANY_REQUESTS, fillWithHistory());
      long end = machine.environment.clock().nanoTime() + 5 * SECOND;
      machine.turnUntil(() -> machine.environment.clock().nanoTime() > end, "time passes");
      assertNull(putAndDelete());
    }
  }

  @Test
  void aWriteLearnsThatTheShareIsFullIfTheAwaitedCompactionDoesNotCome() throws Exception {
    assertEquals(EtcdError.REQUEST_TOO_MANY_REQUESTS, fillWithHistory());
    machine.environment.advance(5 * SECOND); // without a turn, in which the member would compact
    HeapGuard guard = new HeapGuard(machine.member.heap(), machine.store::view);
    assertEquals(
        EtcdError.HEAP_SHARE_EXCEEDED,
        guard.admit(CommandKind.PUT, longPut().toByteArray()).refusal());
  }

  /** Writes in no time, so that no compaction is due, and returns the first refusal. */
  private EtcdError fillWithHistory() throws Exception {
    machine.timeStandsStill = true;
    EtcdError refusal = null;
    while (refusal == null && keys < 1_000) {
      refusal = putAndDelete();
    }
    machine.timeStandsStill = false;
    return refusal;
  }

  private EtcdError putAndDelete() throws Exception {
    PutRequest put = longPut();
    if (machine.call(CommandKind.PUT, put) instanceof CommandOutcome.Failed failed) {
      return failed.error();
    }
    machine.call(
        CommandKind.DELETE_RANGE, DeleteRangeRequest.newBuilder().setKey(put.getKey()).build());
    return null;
  }

  private PutRequest longPut() {
    return SimulatedMember.put("%04d".formatted(keys++) + "x".repeat(1_000), "v");
  }
}

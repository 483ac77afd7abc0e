package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.storage.store.HeapShare;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member whose locks have taken it beyond the limit for writes starts again. */
class FullMemberRestartTest {

  private static final long SHARE = 256 << 10;
  private static final PutRequest PUT = SimulatedMember.put("key", "");

  private final SimulatedMember machine = new SimulatedMember(42);

  @BeforeEach
  void fillWithLocks() throws Exception {
    start(SHARE);
    machine.call(
        CommandKind.LEASE_GRANT, LeaseGrantRequest.newBuilder().setID(0xabc).setTTL(600).build());
    int locks = 0;
    while (lock(locks + "x".repeat(1_000))) {
      locks++;
    }
    assertTrue(machine.member.heap().totalBytes() > machine.heap.writeLimitBytes());
  }

  @Test
  void itsShareStillHolds() throws Exception {
    for (int i = 0; i < 2; i++) {
      restart(SHARE);
      assertEquals(
          new CommandOutcome.Failed(EtcdError.HEAP_SHARE_EXCEEDED),
          machine.call(CommandKind.PUT, PUT));
    }
  }

  @Test
  void aSmallerShareGrowsAfterEveryStart() throws Exception {
    for (int i = 0; i < 2; i++) {
      restart(SHARE / 2);
      assertFalse(machine.call(CommandKind.PUT, PUT) instanceof CommandOutcome.Failed);
    }
  }

  private boolean lock(String name) throws Exception {
    var put = SimulatedMember.put(name + "/abc", "").toBuilder().setLease(0xabc);
    var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
    return !(machine.call(CommandKind.TXN, txn.build()) instanceof CommandOutcome.Failed);
  }

  private void restart(long shareBytes) throws Exception {
    long end = machine.environment.clock().nanoTime() + 2_000_000_000L;
    machine.turnUntil(() -> machine.environment.clock().nanoTime() > end, "time passes");
    machine.restartMachine();
    start(shareBytes);
  }

  private void start(long shareBytes) throws Exception {
    machine.heap = new HeapShare(shareBytes, 16 * SHARE);
    machine.start();
  }
}

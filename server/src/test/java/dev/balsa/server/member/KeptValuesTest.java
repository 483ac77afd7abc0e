package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.balsa.api.PutRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.storage.store.HeapShare;
import org.junit.jupiter.api.Test;

/** Puts with {@code ignore_value} are tiny in the log, but write their values again. */
class KeptValuesTest {

  @Test
  void aTransactionIsRefusedIfTheHeapCouldNotWriteTheValuesThatItKeeps() throws Exception {
    SimulatedMember machine = new SimulatedMember(42);
    machine.heap = new HeapShare(256 << 10, 4 << 20);
    machine.start();
    TxnRequest.Builder all = TxnRequest.newBuilder();
    for (int i = 0; i < 20; i++) {
      PutRequest put = SimulatedMember.put("k" + i, "x".repeat(100_000));
      assertInstanceOf(CommandOutcome.Executed.class, machine.call(CommandKind.PUT, put));
      all.addSuccessBuilder().setRequestPut(put.toBuilder().clearValue().setIgnoreValue(true));
    }
    assertEquals(
        new CommandOutcome.Failed(EtcdError.KEPT_VALUES_TOO_LARGE),
        machine.call(CommandKind.TXN, all.build()));
    TxnRequest some =
        TxnRequest.newBuilder().addAllSuccess(all.getSuccessList().subList(0, 3)).build();
    assertInstanceOf(CommandOutcome.Executed.class, machine.call(CommandKind.TXN, some));
  }
}

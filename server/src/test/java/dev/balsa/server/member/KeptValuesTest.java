package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.storage.store.HeapShare;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  private static TxnRequest keepAll() {
    TxnRequest.Builder all = TxnRequest.newBuilder();
    for (int i = 0; i < 20; i++) {
      all.addSuccessBuilder()
          .setRequestPut(SimulatedMember.put("k" + i, "").toBuilder().setIgnoreValue(true));
    }
    return all.build();
  }

  private static void putAll(MemberApi member, int valueBytes, CommandReply reply) {
    for (int i = 0; i < 20; i++) {
      member
          .writes()
          .propose(
              CommandKind.PUT,
              SimulatedMember.put("k" + i, "x".repeat(valueBytes)).toByteArray(),
              reply);
    }
  }

  @Test
  void valuesThatGrowWhileTheTransactionIsUnderWayCountToo() throws Exception {
    SimulatedMember machine = new SimulatedMember(42);
    machine.heap = new HeapShare(256 << 10, 4 << 20);
    machine.start();
    putAll(machine.member.api(), 100_000, outcome -> {});
    assertEquals(
        new CommandOutcome.Failed(EtcdError.KEPT_VALUES_TOO_LARGE),
        machine.call(CommandKind.TXN, keepAll()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberThatLagsDoesNotAdmitWhatItsStaleValuesWouldAllow(boolean upgradeUnfinished)
      throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(1, 3);
    for (int i = 0; i < 3; i++) {
      cluster.machine(i).heap = new HeapShare(256 << 10, 4 << 20);
    }
    cluster.network.olderReleases.addAll(upgradeUnfinished ? cluster.ids : List.of());
    cluster.start().agree();
    cluster.pass(3_000_000_000L);
    int lagging = (cluster.leader() + 1) % 3;
    List<CommandOutcome> outcomes = new ArrayList<>();
    putAll(cluster.replica(lagging), 1, outcomes::add);
    cluster.turnUntil(() -> outcomes.size() == 20, "the small values");
    cluster.pause(lagging);
    putAll(cluster.replica(cluster.leader()), 100_000, outcomes::add);
    cluster.turnUntil(() -> outcomes.size() == 40, "the large values");
    cluster.goOn(lagging);

    assertEquals(
        EtcdError.KEPT_VALUES_TOO_LARGE.text(),
        SimulatedCalls.errorOf(
            () -> new SimulatedCalls(cluster, lagging).call(KVGrpc.getTxnMethod(), keepAll())));
  }
}

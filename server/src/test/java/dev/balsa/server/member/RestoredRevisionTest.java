package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.raft.Message;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.RevisionClock;
import dev.balsa.server.state.apply.RevisionRaise;
import dev.balsa.server.state.command.FormatProto.RaiseRevision;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that were restored separately raise their revision together, and only once. */
class RestoredRevisionTest {

  private static final int LATE = 2;

  private static SimulatedCluster twoOfThreeRestored(long seed) throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(seed, 3);
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).markRestored(store -> {});
    }
    cluster.boot(0);
    cluster.boot(1);
    return cluster;
  }

  private static boolean hasCommand(Message message) {
    return message.entries().stream().anyMatch(entry -> RevisionRaise.isCommand(entry.data()));
  }

  @Test
  void aLeaseThatExpiresBeforeTheJumpDoesNotCancelIt() throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(1, 3);
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).markRestored(RestoredRevisionTest::putLeasedKey);
    }
    cluster.network.lost = RestoredRevisionTest::hasCommand;
    cluster.start().pass(15_000_000_000L);

    cluster.network.lost = _ -> false;
    cluster.agree();

    assertTrue(cluster.machine(0).store.view().compactRevision() > RevisionClock.MARGIN);
    cluster.turnUntil(() -> cluster.machine(0).store.leases().size() == 0, "the expiry");
  }

  private static void putLeasedKey(Store store) {
    store.grantLease(1, 2);
    store.apply(new Op.Put(new byte[] {1}, new byte[] {2}, 1, false, false, false));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aSecondProposalWithoutEffectIsWithheldToo(long seed) throws Exception {
    SimulatedCluster cluster = twoOfThreeRestored(seed);
    cluster.turnUntil(
        () -> cluster.machine(0).isReady() && cluster.machine(1).isReady(), "the jump");
    long revision = cluster.machine(0).store.view().revision();
    List<Long> receivers = new ArrayList<>();
    cluster.network.lost = message -> hasCommand(message) && !receivers.add(message.to());
    RevisionRaise first = cluster.machine(0).member.lastRaise();
    byte[] again =
        RaiseRevision.newBuilder().setTarget(Long.MAX_VALUE).setOnlyAt(1).build().toByteArray();

    cluster.replica(0).writes().propose(CommandKind.RAISE_REVISION_TO, again, outcome -> {});
    cluster.pass(2_000_000_000);
    cluster.boot(LATE);
    cluster.agree();

    assertTrue(cluster.machine(0).member.lastRaise().index() > first.index());
    assertFalse(receivers.contains(cluster.ids.get(LATE)));
    assertEquals(revision, cluster.machine(LATE).store.view().revision());
  }
}

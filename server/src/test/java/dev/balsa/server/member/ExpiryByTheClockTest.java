package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.MessageLite;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.server.state.apply.ClusterFeature;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.PooledLeases;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An outage counts against the leases of expiring keys, and against no others. */
class ExpiryByTheClockTest {

  private static final long SECOND = 1_000_000_000L;
  private static final long HOUR = 3_600;
  private static final long POOLED = PooledLeases.id(1, HOUR);
  private static final long RENEWABLE = 7;

  private SimulatedCluster cluster;

  private void formWithLeases(int size) throws Exception {
    cluster = SimulatedCluster.formed(1, size);
    cluster.turnUntil(() -> leader().cluster().has(ClusterFeature.LEASE_CHECKPOINTS), "the format");
    for (long id : List.of(POOLED, RENEWABLE)) {
      call(CommandKind.LEASE_GRANT, LeaseGrantRequest.newBuilder().setID(id).setTTL(HOUR).build());
      call(CommandKind.PUT, SimulatedMember.put("key" + id, "").toBuilder().setLease(id).build());
    }
  }

  private MemberApi leader() {
    return cluster.replica(cluster.leader());
  }

  private void call(CommandKind kind, MessageLite request) throws Exception {
    List<CommandOutcome> heard = new ArrayList<>();
    leader().writes().propose(kind, request.toByteArray(), heard::add);
    cluster.turnUntil(() -> !heard.isEmpty() && cluster.isEven(), "an answer to " + kind);
    assertFalse(heard.getFirst() instanceof CommandOutcome.Failed, heard::toString);
  }

  /** The seconds that a lease has left; -1 if it is gone. */
  private double left(long id) throws Exception {
    List<Object> heard = new ArrayList<>();
    leader().leases().timeToLive(id, false, new RecordedReplies(heard));
    cluster.turnUntil(() -> !heard.isEmpty(), "the time to live");
    return assertInstanceOf(Long.class, heard.getFirst()).doubleValue();
  }

  private void advanceAllClocks(long seconds) {
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).environment.advance(seconds * SECOND);
    }
  }

  private void outage(long seconds) throws Exception {
    for (int i = 0; i < cluster.size(); i++) {
      cluster.crash(i);
    }
    advanceAllClocks(seconds);
    cluster.start().agree();
  }

  private void replaceLeader() throws Exception {
    int old = cluster.leader();
    cluster.crash(old);
    cluster.turnUntil(() -> cluster.leader() >= 0, "another leader");
    cluster.pass(SECOND);
    cluster.start().agree();
  }

  /** After four seconds, a lease has a checkpoint. */
  @ParameterizedTest
  @ValueSource(ints = {0, 6})
  void outagesAddUpUntilTheKeyIsGone(int secondsBefore) throws Exception {
    formWithLeases(3);
    cluster.pass(secondsBefore * SECOND);
    outage(1_000);
    assertEquals(2_600, left(POOLED), 30);
    outage(1_000);
    assertEquals(1_600, left(POOLED), 40);
    outage(1_700);
    cluster.pass(SECOND);
    assertEquals(-1, left(POOLED));
    assertEquals(1, leader().reads().view().keyCount());
    assertEquals(HOUR, left(RENEWABLE), 50);
  }

  @Test
  void aLaterLeaderRemembersTheOutageAndIgnoresItsWrongClock() throws Exception {
    formWithLeases(3);
    cluster.pass(6 * SECOND);
    outage(1_000);
    cluster.pass(6 * SECOND);
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).environment.wallOffsetMillis = i == cluster.leader() ? 0 : 86_400_000;
    }
    replaceLeader();
    assertEquals(2_600, left(POOLED), 50);
  }

  @Test
  void theTimeWithoutAQuorumCountsOnAMemberThatKeptRunning() throws Exception {
    formWithLeases(3);
    cluster.pass(6 * SECOND);
    int survivor = cluster.leader();
    cluster.crash((survivor + 1) % 3);
    cluster.crash((survivor + 2) % 3);
    cluster.pass(4 * SECOND);
    advanceAllClocks(1_000);
    cluster.start().agree();
    assertEquals(2_600, left(POOLED), 50);
  }

  @Test
  void aLeaseOfTheLastReleaseGetsItsDateFromTheLog() throws Exception {
    formWithLeases(1);
    cluster.pass(6 * SECOND);
    Store store = cluster.machine(0).store;
    store.beginBatch();
    store.dateLease(POOLED, 0);
    store.commitBatch(store.appliedIndex(), store.view().appliedTerm());
    store.flush();
    outage(1_000);
    assertEquals(2_600, left(POOLED), 30);
    cluster.pass(SECOND);
    assertTrue(cluster.machine(0).store.leases().date(POOLED) > 0);
  }

  @Test
  void aPooledLeaseThatIsRenewedAfterAllDoesNotExpireByItsGrant() throws Exception {
    formWithLeases(1);
    List<Object> heard = new ArrayList<>();
    for (int second = 0; second < 30; second++) {
      leader().leases().keepAlive(POOLED, new RecordedReplies(heard));
      cluster.pass(SECOND / 2);
    }
    outage(HOUR - 10);
    assertTrue(left(POOLED) > 0, heard::toString);
  }

  @Test
  void theKeysOfMembersThatWereRestoredSeparatelyExpireRightAfterTheJump() throws Exception {
    cluster = new SimulatedCluster(1, 3);
    long id = PooledLeases.id(1, 1);
    for (int i = 0; i < cluster.size(); i++) {
      cluster
          .machine(i)
          .markRestored(
              store -> {
                store.grantLease(id, 1);
                store.dateLease(id, 1);
                store.apply(new Op.Put(new byte[] {1}, new byte[0], id, false, false, false));
              });
    }
    cluster.start().agree();
    cluster.pass(SECOND / 2);
    assertEquals(-1, left(id));
  }
}

package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.LeaseTable;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.PooledLeases;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader revokes the pooled leases that have no keys, and no others. */
class EmptyLeasesTest {

  private static final long SECOND = 1_000_000_000L;
  private static final long MONTH = 30 * 86_400;

  private SimulatedCluster cluster;

  private static long pooled(int number) {
    return PooledLeases.id(number, MONTH);
  }

  private void grant(long id) throws Exception {
    List<CommandOutcome> outcomes = new ArrayList<>();
    byte[] body = LeaseGrantRequest.newBuilder().setID(id).setTTL(MONTH).build().toByteArray();
    cluster
        .replica(cluster.leader())
        .writes()
        .propose(CommandKind.LEASE_GRANT, body, outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "the grant");
  }

  /** Sends a put to any member, alone or in a nested transaction. */
  private void put(String key, long lease, CommandReply reply) {
    PutRequest put = SimulatedMember.put(key, "").toBuilder().setLease(lease).build();
    WriteApi writes = cluster.replica(cluster.random.nextInt(cluster.size())).writes();
    if (cluster.random.nextBoolean()) {
      writes.propose(CommandKind.PUT, put.toByteArray(), reply);
    } else {
      var inner = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
      var outer = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(inner));
      writes.propose(CommandKind.TXN, outer.build().toByteArray(), reply);
    }
  }

  private void put(String key, long lease) throws Exception {
    List<CommandOutcome> outcomes = new ArrayList<>();
    put(key, lease, outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "the put");
  }

  private LeaseTable leases() {
    return cluster.machine(cluster.leader()).store.leases();
  }

  @Test
  void theMarkOfAPooledLeaseIsAFormat() {
    assertEquals(3_119_036_373_080_306_848L, PooledLeases.id(1, MONTH));
  }

  @Test
  void refreshesLeaveAFewPooledLeasesBehindAndAllOfAUser() throws Exception {
    cluster = SimulatedCluster.formed(1, 1);
    for (int i = 1; i <= 200; i++) {
      grant(pooled(i));
      put("pooled", pooled(i));
      grant(i);
      put("own", i);
    }
    cluster.pass(SECOND);
    assertTrue(leases().size() < 200 + 40, "leases: " + leases().size());
    cluster.pass(61 * SECOND);
    assertEquals(200 + 1, leases().size());
    assertEquals(2, cluster.machine(0).store.view().keyCount());
  }

  @Test
  void aNewLeaderRevokesALeaseThatNeverGotAKeyAfterAMinute() throws Exception {
    cluster = SimulatedCluster.formed(2, 3);
    grant(pooled(1));
    cluster.crash(cluster.leader());
    cluster.start().agree();
    cluster.pass(10 * SECOND);
    assertTrue(leases().contains(pooled(1)));
    cluster.pass(51 * SECOND);
    assertFalse(leases().contains(pooled(1)));
  }

  /** Each refresh makes the leader revoke the lease that the late put names. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {3, 4})
  void aLatePutEitherFailsOrKeepsItsKey(long seed) throws Exception {
    cluster = SimulatedCluster.formed(seed, 3);
    Map<Integer, CommandOutcome> late = new TreeMap<>();
    int oldest = 1;
    for (int i = 1; i <= 150; i++) {
      grant(pooled(i));
      put("refreshed", pooled(i), outcome -> {});
      while (late.containsKey(oldest) || !leases().contains(pooled(oldest))) {
        oldest++;
      }
      if (i - oldest > 32) { // as many as the leader keeps
        int target = oldest++;
        cluster.turns(cluster.random.nextInt(300));
        put("late/" + target, pooled(target), outcome -> late.put(target, outcome));
      }
      cluster.turns(300);
    }
    cluster.pass(2 * SECOND);
    int refused = 0;
    for (var each : late.entrySet()) {
      boolean failed = each.getValue().equals(new CommandOutcome.Failed(EtcdError.LEASE_NOT_FOUND));
      refused += failed ? 1 : 0;
      byte[] key = ("late/" + each.getKey()).getBytes(StandardCharsets.UTF_8);
      assertEquals(
          failed ? OptionalLong.empty() : OptionalLong.of(pooled(each.getKey())),
          cluster.machine(0).store.view().leaseOf(key));
    }
    assertTrue(refused > 0 && refused < late.size(), refused + " of " + late.size() + " refused");
  }
}

package dev.balsa.server.member;

import static dev.balsa.server.member.SimulatedCalls.errorOf;
import static dev.balsa.server.member.SimulatedMember.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.api.ServerError;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.api.WriteId;
import dev.balsa.api.WriteMethods;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.MethodDescriptor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Attempts with the same write ID, at different members. */
class RepeatedWritesTest {
  private static final MethodDescriptor<PutRequest, PutResponse> PUT = KVGrpc.getPutMethod();
  private static final PutRequest SWAP = put("key", "new").toBuilder().setPrevKv(true).build();

  private SimulatedCluster cluster;
  private WriteId id;

  @BeforeEach
  void form() throws Exception {
    cluster = SimulatedCluster.formed(1, 3);
    cluster.pass(3_000_000_000L);
    at(0).call(PUT, put("key", "old"));
    id = ticket();
  }

  private WriteId ticket() throws Exception {
    return WriteId.decode(
        at(0)
            .call(WriteMethods.getTicketMethod(), Empty.getDefaultInstance())
            .getValue()
            .toByteArray());
  }

  private SimulatedCalls at(int member) {
    return new SimulatedCalls(cluster, member);
  }

  @SuppressWarnings("unchecked") // a copy has the type of its original
  private <Q extends Message, A> A attempt(int member, MethodDescriptor<Q, A> method, Q request)
      throws Exception {
    return at(member).call(WriteMethods.aliasOf(method), (Q) id.addTo(request));
  }

  private void assertSwappedOnce(int member) throws Exception {
    PutResponse response = attempt(member, PUT, SWAP);
    assertEquals(3, response.getHeader().getRevision());
    assertEquals("old", response.getPrevKv().getValue().toStringUtf8());
  }

  @Test
  void aRetryGetsTheFirstResultAfterLaterWritesASnapshotAndACrashOfAllMembers() throws Exception {
    int leader = cluster.leader();
    int absent = (leader + 1) % 3;
    cluster.crash(absent);
    assertSwappedOnce(leader);
    for (int i = 0; i < 200; i++) {
      cluster.put(leader, "key", outcome -> {});
      cluster.turns(50);
    }
    cluster.start().agree();
    assertSwappedOnce(absent);
    IntStream.range(0, 3).forEach(cluster::crash);
    cluster.start().agree();
    assertSwappedOnce(leader);
  }

  @Test
  void aNestedTransactionReturnsTheBranchesThatItTookAtFirst() throws Exception {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    TxnRequest.Builder inner = txn.addSuccessBuilder().getRequestTxnBuilder();
    inner.addCompareBuilder().setKey(SWAP.getKey()).setVersion(1);
    inner.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(SWAP.getKey()).setPrevKv(true);
    TxnResponse first = attempt(0, KVGrpc.getTxnMethod(), txn.build());
    assertTrue(first.getResponses(0).getResponseTxn().getSucceeded());
    assertEquals(
        first.getResponsesList(),
        attempt(1, KVGrpc.getTxnMethod(), txn.build()).getResponsesList());
  }

  @Test
  void aLateAttemptIsRefusedOnceItsSlotHasTheNextWrite() throws Exception {
    WriteId first = id;
    assertSwappedOnce(0);
    id = new WriteId(id.epoch(), id.position(), id.slot(), id.sequence() + 1);
    assertEquals(4, attempt(0, PUT, SWAP).getHeader().getRevision());
    id = first;
    assertEquals(ServerError.WRITE_ID_EXPIRED.text(), errorOf(() -> attempt(1, PUT, SWAP)));
  }

  @Test
  void anErrorOfTheStoreIsFinalAlthoughALaterAttemptCouldSucceed() throws Exception {
    PutRequest leased = SWAP.toBuilder().setLease(7).build();
    assertEquals(EtcdError.LEASE_NOT_FOUND.text(), errorOf(() -> attempt(0, PUT, leased)));
    at(0)
        .call(
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
    assertEquals(EtcdError.LEASE_NOT_FOUND.text(), errorOf(() -> attempt(1, PUT, leased)));
  }

  @Test
  void aPooledLeaseIsGrantedOnceAndALateGrantDoesNotBringItBack() throws Exception {
    LeaseGrantRequest.Builder grant = LeaseGrantRequest.newBuilder().setTTL(600);
    WireExtension.POOLED_LEASE.set(grant, 1);
    WriteId granting = id;
    long lease = attempt(0, LeaseGrpc.getLeaseGrantMethod(), grant.build()).getID();
    id = ticket();
    for (int member = 0; member < 3; member++) {
      attempt(
          member,
          LeaseGrpc.getLeaseRevokeMethod(),
          LeaseRevokeRequest.newBuilder().setID(lease).build());
    }
    id = granting;
    assertEquals(lease, attempt(1, LeaseGrpc.getLeaseGrantMethod(), grant.build()).getID());
    assertEquals(0, cluster.machine(1).store.leases().size());
  }

  @Test
  void afterACompactionTheErrorSaysThatTheWriteWasExecuted() throws Exception {
    assertSwappedOnce(0);
    at(1)
        .call(
            KVGrpc.getCompactMethod(),
            CompactionRequest.newBuilder().setRevision(3).setPhysical(true).build());
    assertEquals(
        "balsa: the request was executed, but its response was dropped: "
            + EtcdError.COMPACTED.text(),
        errorOf(() -> attempt(1, PUT, SWAP)));
  }

  @Test
  void anotherRequestWithTheSameIdIsRefused() throws Exception {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestPut(SWAP);
    attempt(0, KVGrpc.getTxnMethod(), txn.build());
    txn.addSuccessBuilder().setRequestPut(put("other", ""));
    assertEquals(
        ServerError.WRITE_ID_EXPIRED.text(),
        errorOf(() -> attempt(0, KVGrpc.getTxnMethod(), txn.build())));
    assertEquals(ServerError.WRITE_ID_EXPIRED.text(), errorOf(() -> attempt(0, PUT, SWAP)));
  }

  @Test
  void anUnfinishedUpgradeGivesNoTicketAndAppliesEntriesAsThePreviousReleaseDoes()
      throws Exception {
    cluster = ClusterFormatTest.upgraded(1, 3);
    assertNull(ticket());
    assertEquals(ServerError.WRITE_ID_EXPIRED.text(), errorOf(() -> attempt(0, PUT, SWAP)));
    at(0).call(PUT, (PutRequest) id.addTo(SWAP));
    assertEquals(3, at(0).call(PUT, (PutRequest) id.addTo(SWAP)).getHeader().getRevision());
  }
}

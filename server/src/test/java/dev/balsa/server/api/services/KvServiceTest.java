package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.allKeys;
import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import dev.balsa.server.api.calls.ShortageStatus;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class KvServiceTest {

  @AutoClose private final ServerFixture server = new ServerFixture();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(server.channel);

  @Test
  void answersAPutWithACompleteHeader() {
    PutResponse response = kv.put(putOf("foo", "bar").build());
    assertEquals(DirectReplica.header(2), response.getHeader());
    assertFalse(response.hasPrevKv());
  }

  @Test
  void aReadOfKeysAloneHasTheirLeases() {
    LeaseGrpc.newBlockingStub(server.channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
    long leased = kv.put(putOf("a", "x").setLease(7).build()).getHeader().getRevision();
    assertEquals(7, kv.range(allKeys().setKeysOnly(true).build()).getKvs(0).getLease());
    kv.put(putOf("a", "y").build());
    assertEquals(0, kv.range(rangeOf("a").setKeysOnly(true).build()).getKvs(0).getLease());
    assertEquals(
        7, kv.range(allKeys().setKeysOnly(true).setRevision(leased).build()).getKvs(0).getLease());
  }

  @Test
  void propagatesLinearizableReadFailures() {
    server.replica.readFailure = EtcdError.LEADER_CHANGED;
    fails(EtcdError.LEADER_CHANGED, () -> kv.range(rangeOf("a").build()));
    fails(EtcdError.LEADER_CHANGED, () -> kv.range(allKeys().build()));
    assertEquals(0, kv.range(rangeOf("a").setSerializable(true).build()).getCount());
  }

  @Test
  void refusesALongReadWhenTooManyWait() {
    server.replica.full = true;
    fails(
        Status.Code.UNAVAILABLE,
        ShortageStatus.TRY_AGAIN.getDescription(),
        () -> kv.range(allKeys().build()));
    assertEquals(0, kv.range(rangeOf("a").build()).getCount());
  }

  @Test
  void checksTheQuotaBeforeValidatingFields() {
    server.replica.hasRoom = false;
    fails(EtcdError.NO_SPACE, () -> kv.put(PutRequest.newBuilder().build()));
    fails(
        EtcdError.NO_SPACE,
        () -> kv.txn(txn(RequestOp.newBuilder().setRequestPut(putOf("", "")).build())));
    fails(EtcdError.EMPTY_KEY, () -> kv.deleteRange(DeleteRangeRequest.newBuilder().build()));
  }

  @Test
  void refusesALogEntryThatIsTooLarge() {
    ByteString large = ByteString.copyFrom(new byte[1_572_864]);
    fails(EtcdError.REQUEST_TOO_LARGE, () -> kv.put(putOf("k", "").setValue(large).build()));
  }

  @Test
  void acceptsALogEntryJustBelowTheLimit() {
    ByteString large = ByteString.copyFrom(new byte[1_572_864 - 64]);
    kv.put(putOf("k", "").setValue(large).build());
    assertEquals(large, kv.range(rangeOf("k").build()).getKvs(0).getValue());
  }

  @Test
  void propagatesWriteFailures() {
    server.replica.writeFailure = EtcdError.TIMEOUT;
    fails(EtcdError.TIMEOUT, () -> kv.put(putOf("k", "v").build()));
  }

  @Test
  void answersAReadOnlyTransactionWithoutTheLog() {
    putKeys("a");
    long before = server.replica.status().appliedIndex();
    TxnResponse response =
        kv.txn(txn(RequestOp.newBuilder().setRequestRange(rangeOf("a")).build()));
    assertEquals(
        "va", response.getResponses(0).getResponseRange().getKvs(0).getValue().toStringUtf8());
    assertEquals(DirectReplica.header(2), response.getHeader());
    assertEquals(before, server.replica.status().appliedIndex());
  }

  @Test
  void readsOnlySerializableWhenAllRangesAgree() {
    server.replica.readFailure = EtcdError.TIMEOUT;
    RequestOp local =
        RequestOp.newBuilder().setRequestRange(rangeOf("a").setSerializable(true)).build();
    RequestOp linear = RequestOp.newBuilder().setRequestRange(rangeOf("a")).build();
    assertEquals(2, kv.txn(txn(local, local)).getResponsesCount());
    fails(EtcdError.TIMEOUT, () -> kv.txn(TxnRequest.getDefaultInstance()));
    fails(EtcdError.TIMEOUT, () -> kv.txn(txn(local, linear)));
  }

  @Test
  void acceptsNestingUpToTheOperationLimit() {
    TxnRequest txn = txn(RequestOp.newBuilder().setRequestPut(putOf("deep", "1")).build());
    for (int i = 1; i < 127; i++) {
      txn = txn(RequestOp.newBuilder().setRequestTxn(txn).build());
    }
    Compare never = Compare.newBuilder().setKey(bytes("a")).setVersion(5).build();
    TxnRequest deepest =
        txn(RequestOp.newBuilder().setRequestTxn(txn).build()).toBuilder()
            .addCompare(never)
            .build();
    assertFalse(kv.txn(deepest).getSucceeded());
    TxnRequest deeper = txn(RequestOp.newBuilder().setRequestTxn(deepest).build());
    fails(EtcdError.TOO_MANY_OPS, () -> kv.txn(deeper));
  }

  private void putKeys(String... keys) {
    for (String key : keys) {
      kv.put(putOf(key, "v" + key).build());
    }
  }

  private static TxnRequest txn(RequestOp... ops) {
    return TxnRequest.newBuilder().addAllSuccess(List.of(ops)).build();
  }
}

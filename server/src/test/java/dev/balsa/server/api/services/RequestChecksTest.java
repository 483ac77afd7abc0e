package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestChecksTest {

  private static final int MAX_OPS = 4;

  @Test
  void aTransactionMayHaveAsManyOperationsAsTheLimit() {
    RequestOp[] ops = {put("a"), put("b"), put("c"), put("d")};
    assertNull(check(ops));
    assertEquals(EtcdError.TOO_MANY_OPS, check(put("a"), put("b"), put("c"), put("d"), put("e")));
  }

  @Test
  void comparesAndBothBranchesCountByTheLargest() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < MAX_OPS; i++) {
      txn.addCompare(Compare.newBuilder().setKey(bytes("k" + i)));
      txn.addSuccess(put("s" + i));
      txn.addFailure(put("f" + i));
    }
    assertNull(RequestChecks.txn(txn.build(), MAX_OPS));
    txn.addCompare(Compare.newBuilder().setKey(bytes("k")));
    assertEquals(EtcdError.TOO_MANY_OPS, RequestChecks.txn(txn.build(), MAX_OPS));
  }

  @Test
  void aNestedTransactionMayHaveWhatItsParentLeft() {
    assertNull(check(put("a"), nested(put("b"), put("c"))));
    assertEquals(EtcdError.TOO_MANY_OPS, check(put("a"), nested(put("b"), put("c"), put("d"))));
  }

  @Test
  void doesNotCheckOpenEndedDeletes() {
    assertNull(check(delete("a", "\0"), put("b")));
  }

  private static EtcdError check(RequestOp... ops) {
    TxnRequest txn = TxnRequest.newBuilder().addAllSuccess(List.of(ops)).build();
    return RequestChecks.txn(txn, MAX_OPS);
  }

  static RequestOp nested(RequestOp... ops) {
    return RequestOp.newBuilder()
        .setRequestTxn(TxnRequest.newBuilder().addAllSuccess(Arrays.asList(ops)))
        .build();
  }

  static RequestOp put(String key) {
    return RequestOp.newBuilder().setRequestPut(putOf(key, "")).build();
  }

  static RequestOp delete(String key, String end) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(bytes(key))
                .setRangeEnd(ByteString.copyFromUtf8(end)))
        .build();
  }
}

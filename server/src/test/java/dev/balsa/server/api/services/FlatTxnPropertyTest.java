package dev.balsa.server.api.services;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.state.apply.TxnCost;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Compares the checks of the most common transactions with the generated parser and the checks of
 * every transaction.
 */
class FlatTxnPropertyTest {

  private static final int MAX_OPS = 3;
  private static final long OTHER = FlatTxn.OTHER;

  @Property(tries = 10_000)
  void agreesWithTheGeneralValidation(@ForAll long seed) throws IOException {
    assertAgrees(txn(new Random(seed)).toByteArray());
  }

  @Property(tries = 10_000)
  void rejectsMalformedTransactions(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    byte[] message = txn(random).toByteArray();
    for (int i = random.nextInt(3); i >= 0 && message.length > 0; i--) {
      message[random.nextInt(message.length)] =
          (byte) random.nextInt(random.nextBoolean() ? 256 : 32);
    }
    assertAgrees(message);
    assertAgrees(Arrays.copyOf(message, random.nextInt(message.length + 1)));
  }

  @Property(tries = 10_000)
  void acceptsABatchExactlyIfItIsValid(@ForAll long seed) {
    Random random = new Random(seed);
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 1 + random.nextInt(8); i > 0; i--) {
      RequestOp.Builder op =
          random.nextInt(4) > 0 ? txn.addSuccessBuilder() : txn.addFailureBuilder();
      if (random.nextInt(3) > 0) {
        op.getRequestPutBuilder().setKey(oneOfFewKeys(random));
      } else {
        op.getRequestDeleteRangeBuilder()
            .setKey(oneOfFewKeys(random))
            .setRangeEnd(random.nextBoolean() ? oneOfFewKeys(random) : ByteString.EMPTY);
      }
    }
    TxnRequest batch = txn.build();
    int maxOps = 6;
    assertEquals(
        RequestChecks.txn(batch, maxOps) == null ? TxnCost.puts(batch) : OTHER,
        FlatTxn.cost(batch.toByteArray(), maxOps));
  }

  @Property(tries = 10_000)
  void acceptsNoNestedBatchThatIsInvalid(@ForAll long seed) throws IOException {
    assertAgrees(nestedBatch(new Random(seed), 3).toByteArray());
  }

  private static TxnRequest nestedBatch(Random random, int nesting) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      RequestOp.Builder op =
          random.nextInt(4) > 0 ? txn.addSuccessBuilder() : txn.addFailureBuilder();
      switch (random.nextInt(nesting == 0 ? 2 : 4)) {
        case 0 -> op.getRequestPutBuilder().setKey(oneOfFewKeys(random));
        case 1 ->
            op.getRequestDeleteRangeBuilder()
                .setKey(oneOfFewKeys(random))
                .setRangeEnd(random.nextBoolean() ? oneOfFewKeys(random) : ByteString.EMPTY);
        default -> op.setRequestTxn(nestedBatch(random, nesting - 1));
      }
    }
    return txn.build();
  }

  /** On both sides of the highest bit, and some are prefixes of others. */
  private static ByteString oneOfFewKeys(Random random) {
    byte[] key = {(byte) (125 + random.nextInt(6)), (byte) random.nextInt(2)};
    return ByteString.copyFrom(key, 0, 1 + random.nextInt(2));
  }

  @Example
  void recognizesAnUpdate() {
    ByteString key = ByteString.copyFromUtf8("key");
    TxnRequest update =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setTarget(Compare.CompareTarget.MOD)
                    .setKey(key)
                    .setModRevision(7))
            .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key)))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
            .build();
    assertEquals(TxnCost.puts(update), FlatTxn.cost(update.toByteArray(), MAX_OPS));
    TxnRequest batch =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(update)).build();
    assertEquals(TxnCost.puts(update), FlatTxn.cost(batch.toByteArray(), 2));
    assertEquals(OTHER, FlatTxn.cost(batch.toByteArray(), 1));
    assertNotEquals(OTHER, FlatTxn.cost(update.toByteArray(), 1));
    assertEquals(OTHER, FlatTxn.cost(update.toByteArray(), 0));
  }

  private static void assertAgrees(byte[] message) throws IOException {
    long cost = FlatTxn.cost(message, MAX_OPS);
    if (cost == OTHER) {
      return;
    }
    TxnRequest request;
    try {
      CodedInputStream.newInstance(message).skipMessage(); // stricter about numbers without an end
      request = TxnRequest.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("the generated parser refuses it", e);
    }
    assertNull(RequestChecks.txn(request, MAX_OPS));
    assertEquals(TxnCost.puts(request), cost);
    assertTrue(
        Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
            .anyMatch(op -> !op.hasRequestRange()),
        "one that only reads does not go into the log");
  }

  private static ByteString bytes(Random random, int max) {
    byte[] bytes = new byte[random.nextInt(max)];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static TxnRequest txn(Random random) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = random.nextInt(5); i > 0; i--) {
      txn.addCompare(
          Compare.newBuilder()
              .setResultValue(random.nextInt(5))
              .setTargetValue(random.nextInt(6))
              .setKey(bytes(random, 10))
              .setModRevision(random.nextLong())
              .setRangeEnd(bytes(random, 2)));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addSuccess(operation(random));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addFailure(operation(random));
    }
    return txn.build();
  }

  private static RequestOp operation(Random random) {
    RequestOp.Builder op = RequestOp.newBuilder();
    return switch (random.nextInt(8)) {
      case 0, 1, 2 ->
          op.setRequestPut(
                  PutRequest.newBuilder()
                      .setKey(bytes(random, 20))
                      .setValue(random.nextBoolean() ? bytes(random, 200) : ByteString.EMPTY)
                      .setLease(random.nextInt(3))
                      .setPrevKv(random.nextBoolean())
                      .setIgnoreValue(random.nextInt(4) == 0)
                      .setIgnoreLease(random.nextInt(4) == 0))
              .build();
      case 3, 4 ->
          op.setRequestDeleteRange(
                  DeleteRangeRequest.newBuilder()
                      .setKey(bytes(random, 20))
                      .setRangeEnd(bytes(random, 3))
                      .setPrevKv(random.nextBoolean()))
              .build();
      case 5 -> op.setRequestTxn(txn(random)).build();
      case 6 -> op.build();
      default ->
          op.setRequestRange(
                  RangeRequest.newBuilder()
                      .setKey(bytes(random, 20))
                      .setRangeEnd(bytes(random, 3))
                      .setLimit(random.nextInt(3))
                      .setSortOrderValue(random.nextInt(5))
                      .setCountOnly(random.nextBoolean()))
              .build();
    };
  }
}

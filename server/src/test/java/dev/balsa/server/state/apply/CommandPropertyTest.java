package dev.balsa.server.state.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.Op;
import dev.balsa.server.api.services.Calls;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Compares {@link Command} with the generated classes, on valid, unusual and damaged log entries.
 */
class CommandPropertyTest {

  /** A request and its kind. */
  private record Request(CommandKind kind, byte[] body) {
    Request(CommandKind kind, MessageLite message) {
      this(kind, message.toByteArray());
    }

    static Request of(Random random) {
      return switch (random.nextInt(6)) {
        case 0 -> new Request(CommandKind.RANGE, rangeRequest(random));
        case 1 -> new Request(CommandKind.PUT, Calls.randomPut(random));
        case 2 -> new Request(CommandKind.DELETE_RANGE, deletion(random));
        default -> new Request(CommandKind.TXN, txn(random));
      };
    }

    /** The entry; with a user if the id is odd. */
    byte[] entry(long requestId) {
      Caller caller = requestId % 2 == 0 ? Caller.ANONYMOUS : new Caller("usér", requestId);
      return CommandCodec.encode(requestId, kind, body, caller);
    }
  }

  @Property(tries = 4000)
  void decodesOperationsInPlaceWithAndWithoutAUser(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] data = Request.of(random).entry(random.nextLong());
    assertNotNull(Command.operationIn(data));
    assertAgrees(data);
  }

  @Property(tries = 1000)
  void theLastOccurrenceOfAFieldCounts(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] puts =
        joined(Calls.randomPut(random).toByteArray(), Calls.randomPut(random).toByteArray());
    byte[] compares = joined(compare(random).toByteArray(), compare(random).toByteArray());
    byte[] txns = joined(txn(random).toByteArray(), txn(random).toByteArray());
    for (byte[] data :
        List.of(
            new Request(CommandKind.PUT, puts).entry(random.nextLong()),
            new Request(CommandKind.TXN, txns).entry(random.nextLong()),
            new Request(CommandKind.TXN, field(1, compares)).entry(random.nextLong()),
            new Request(CommandKind.TXN, field(2, field(2, puts))).entry(random.nextLong()))) {
      assertNotNull(Command.operationIn(data));
      assertAgrees(data);
    }
  }

  @Property(tries = 1000)
  void skipsUnknownFields(@ForAll long seed) {
    Random random = new Random(seed);
    Request request = Request.of(random);
    byte[] unknown = {(byte) (15 << 3), 1};
    byte[] data = new Request(request.kind, joined(request.body, unknown)).entry(7);
    assertNotNull(Command.operationIn(data));
    assertAgrees(data);
  }

  @Property(tries = 500)
  void leavesUnusualEntriesToTheGeneratedParser(@ForAll long seed)
      throws InvalidProtocolBufferException {
    Random random = new Random(seed);
    Request request = Request.of(random);
    byte[] usual = request.entry(random.nextLong());
    byte[] extended = joined(usual, field(2040, new byte[1]));
    assertNull(Command.operationIn(extended));
    assertEquals(text(Command.decode(usual)), text(Command.decode(extended)));
    assertNull(Command.operationIn(CommandCodec.encode(7, CommandKind.LEASE_REVOKE, request.body)));
    assertNull(Command.operationIn(new byte[0]));
    byte[] merged =
        joined(
            field(1, rangeRequest(random).toByteArray()),
            field(1, rangeRequest(random).toByteArray()));
    assertNull(Command.operationIn(new Request(CommandKind.TXN, field(2, merged)).entry(7)));
    RequestOp empty = RequestOp.getDefaultInstance();
    assertNull(
        Command.operationIn(
            new Request(CommandKind.TXN, TxnRequest.newBuilder().addFailure(empty).build())
                .entry(7)));
  }

  @Property(tries = 20_000)
  void neverMisreadsADamagedEntry(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] data = Request.of(random).entry(random.nextLong());
    for (int i = random.nextInt(3); i >= 0; i--) {
      data[random.nextInt(data.length)] = (byte) random.nextInt(random.nextBoolean() ? 256 : 16);
    }
    assertAgrees(data);
    assertAgrees(Arrays.copyOf(data, random.nextInt(data.length + 1)));
  }

  /** Every entry that it decodes must be decoded alike by the generated classes. */
  private static void assertAgrees(byte[] data) {
    Command command = Command.operationIn(data);
    if (command == null) {
      return;
    }
    InternalRaftRequest expected;
    try {
      expected = CommandCodec.decode(data);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("the generated classes refuse what was read as " + command, e);
    }
    assertEquals(CommandCodec.requestIdOf(expected), command.requestId());
    assertEquals(expected.getHeader().getUsername(), command.caller().user());
    assertEquals(expected.getHeader().getAuthRevision(), command.caller().revision());
    assertEquals(CommandKind.of(expected), command.kind());
    Op reference =
        switch (command.kind()) {
          case RANGE -> ParsedOps.range(expected.getRange());
          case PUT -> ParsedOps.put(expected.getPut());
          case DELETE_RANGE -> ParsedOps.delete(expected.getDeleteRange());
          default -> ParsedOps.txn(expected.getTxn());
        };
    assertEquals(text(reference), text(command.op()));
  }

  private static String text(Command command) {
    return List.of(command.requestId(), command.kind(), command.caller()) + text(command.op());
  }

  /** All fields of an operation. */
  private static String text(Op op) {
    if (op instanceof Op.Put put) {
      return "put "
          + Arrays.toString(put.key())
          + Arrays.toString(
              Arrays.copyOfRange(
                  put.source(), put.valueOffset(), put.valueOffset() + put.valueLength()))
          + new Op.Put(
                  new byte[0],
                  new byte[0],
                  put.lease(),
                  put.prevKv(),
                  put.ignoreValue(),
                  put.ignoreLease())
              .toString()
              .replaceAll("\\[B@\\w+", "");
    } else if (op instanceof Op.Txn txn) {
      StringBuilder text = new StringBuilder("txn");
      for (dev.balsa.mvcc.Compare compare : txn.compares()) {
        text.append(compare.toString().replaceAll("\\[B@\\w+", Arrays.toString(compare.value())));
      }
      txn.success().forEach(each -> text.append("\nthen ").append(text(each)));
      txn.failure().forEach(each -> text.append("\nelse ").append(text(each)));
      return text.toString();
    }
    return op.toString(); // records of numbers and ranges
  }

  private static byte[] joined(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  private static byte[] field(int number, byte[] content) {
    return UnknownFieldSet.newBuilder()
        .addField(
            number,
            UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(content))
                .build())
        .build()
        .toByteArray();
  }

  private static ByteString bytes(Random random, int max) {
    byte[] bytes = new byte[random.nextInt(max)];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static long number(Random random) {
    return switch (random.nextInt(3)) {
      case 0 -> 0;
      case 1 -> random.nextInt(300);
      default -> random.nextLong();
    };
  }

  private static TxnRequest txn(Random random) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addCompare(compare(random));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addSuccess(operation(random));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addFailure(operation(random));
    }
    return txn.build();
  }

  private static Compare compare(Random random) {
    Compare.Builder compare =
        Compare.newBuilder()
            .setResultValue(random.nextInt(7) - 1)
            .setTargetValue(random.nextInt(8) - 1)
            .setKey(bytes(random, 20))
            .setRangeEnd(random.nextInt(4) == 0 ? bytes(random, 3) : ByteString.EMPTY);
    return switch (random.nextInt(6)) {
      case 0 -> compare.setVersion(number(random)).build();
      case 1 -> compare.setCreateRevision(number(random)).build();
      case 2 -> compare.setModRevision(number(random)).build();
      case 3 -> compare.setValue(bytes(random, 50)).build();
      case 4 -> compare.setLease(number(random)).build();
      default -> compare.build();
    };
  }

  private static DeleteRangeRequest deletion(Random random) {
    return DeleteRangeRequest.newBuilder()
        .setKey(bytes(random, 20))
        .setRangeEnd(bytes(random, 3))
        .setPrevKv(random.nextBoolean())
        .build();
  }

  private static RangeRequest rangeRequest(Random random) {
    RangeRequest.Builder range =
        RangeRequest.newBuilder()
            .setKey(bytes(random, 20))
            .setRangeEnd(bytes(random, 3))
            .setLimit(number(random))
            .setRevision(number(random))
            .setSerializable(random.nextBoolean())
            .setKeysOnly(random.nextBoolean())
            .setCountOnly(random.nextBoolean());
    if (random.nextBoolean()) {
      range
          .setSortOrderValue(random.nextInt(6) - 1)
          .setSortTargetValue(random.nextInt(8) - 1)
          .setMinModRevision(number(random))
          .setMaxModRevision(number(random))
          .setMinCreateRevision(number(random))
          .setMaxCreateRevision(number(random));
    }
    return range.build();
  }

  private static RequestOp operation(Random random) {
    RequestOp.Builder op = RequestOp.newBuilder();
    return switch (random.nextInt(7)) {
      case 0, 1 -> op.setRequestPut(Calls.randomPut(random)).build();
      case 2, 3 -> op.setRequestDeleteRange(deletion(random)).build();
      case 4 -> op.setRequestTxn(txn(random)).build();
      default -> op.setRequestRange(rangeRequest(random)).build();
    };
  }
}

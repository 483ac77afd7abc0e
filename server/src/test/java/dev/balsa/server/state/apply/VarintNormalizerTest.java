package dev.balsa.server.state.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import dev.balsa.api.Compare;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.OpResult;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Entries and requests with padded numbers, in logs shared by members of any release. */
class VarintNormalizerTest {

  /** If k was written at revision 2, put v there: the number is padded to ten bytes. */
  private static final String UPDATE =
      "0a 10  10 02  1a 01 6b  30 82 80 80 80 80 80 80 80 80 00  12 08  12 06 0a 01 6b 12 01 76";

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  @Example
  void anEntryWithAPaddedRevisionHasTheEffectThatItHadInTheFirstRelease() {
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      AuthState auth = AuthState.load(store, AuthConfig.TokenKind.none().create(null, null));
      Applier applier = new Applier(store, ClusterState.load(store), auth);
      store.beginBatch();
      byte[] put =
          PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build().toByteArray();
      applier.apply(1, CommandCodec.encode(1, CommandKind.PUT, put));
      AppliedEntry update =
          applier.apply(2, CommandCodec.encode(2, CommandKind.TXN, bytes(UPDATE)));
      store.commitBatch(2, 1);
      CommandOutcome.Executed executed =
          assertInstanceOf(CommandOutcome.Executed.class, update.outcome());
      assertTrue(((OpResult.TxnResult) executed.result()).succeeded());
      assertEquals(3, store.revision());
    }
  }

  @Example
  void decodesAPutWithAPaddedVarint() {
    byte[] put =
        bytes("0a 01 6b  18 85 80 80 80 80 80 80 80 80 00  20 80 80 80 80 80 80 80 80 80 00");
    byte[] entry = CommandCodec.encode(1, CommandKind.PUT, put);
    assertEquals(null, Command.operationIn(entry));
    PutRequest read = decoded(entry).getPut();
    assertEquals(5, read.getLease());
    assertEquals(false, read.getPrevKv());
  }

  private static dev.balsa.server.state.command.InternalRaftRequest decoded(byte[] entry) {
    try {
      return CommandCodec.decode(entry);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Protobuf 4 accepts ten bytes of such a number and continues after them, if it is negative. */
  @Example
  void aNumberWithoutAnEndIsRefusedInARequestAndReadInAnEntry() throws IOException {
    byte[] range = bytes("0a 01 6b  20 85 80 80 80 80 80 80 80 80 81  18 07");
    byte[] entry = CommandCodec.encode(1, CommandKind.RANGE, range);
    assertEquals(Long.MIN_VALUE + 5, decoded(entry).getRange().getRevision());
    assertEquals(7, decoded(entry).getRange().getLimit());
    assertThrows(
        IOException.class,
        () -> VarintNormalizer.ofRequest(range, RangeRequest::getDefaultInstance));
  }

  @Example
  void textAndNegativeNumbersStayAsTheyAre() throws IOException {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("ключ и ещё немного слов"))
            .setLease(-1)
            .build();
    byte[] message = put.toByteArray();
    assertSame(message, VarintNormalizer.ofRequest(message, () -> put));
  }

  @Property(tries = 1000)
  void paddingDoesNotChangeTheMeaning(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    Message txn = txn(random, 3);
    byte[] plain = VarintNormalizer.ofRequest(padded(txn, random), () -> txn);
    assertEquals(txn, TxnRequest.parseFrom(plain));
  }

  private static TxnRequest txn(Random random, int depth) {
    ByteString key = ByteString.copyFrom(new byte[] {-1, -2, (byte) random.nextInt()});
    Compare compare =
        Compare.newBuilder()
            .setTarget(Compare.CompareTarget.MOD)
            .setKey(key)
            .setModRevision(random.nextLong())
            .build();
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(key)
            .setLimit(random.nextLong() >> random.nextInt(64))
            .setRevision(random.nextInt(3))
            .setKeysOnly(random.nextBoolean())
            .build();
    TxnRequest.Builder txn =
        TxnRequest.newBuilder()
            .addCompare(compare)
            .addFailure(RequestOp.newBuilder().setRequestRange(range));
    if (depth > 0) {
      txn.addSuccess(RequestOp.newBuilder().setRequestTxn(txn(random, depth - 1)));
    }
    return txn.build();
  }

  /** Encodes the message with tags and numbers longer than necessary. */
  private static byte[] padded(Message message, Random random) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Map.Entry<FieldDescriptor, Object> each : message.getAllFields().entrySet()) {
      FieldDescriptor field = each.getKey();
      List<?> values = field.isRepeated() ? (List<?>) each.getValue() : List.of(each.getValue());
      for (Object value : values) {
        if (field.getJavaType() == JavaType.MESSAGE) {
          byte[] inner = padded((Message) value, random);
          number(out, (long) field.getNumber() << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED, 1);
          number(out, inner.length, 1 + random.nextInt(5));
          out.writeBytes(inner);
        } else if (value instanceof Long || value instanceof Boolean) {
          long number = value instanceof Long wide ? wide : (Boolean) value ? 1 : 0;
          number(out, (long) field.getNumber() << 3, 1 + random.nextInt(10));
          number(out, number, 1 + random.nextInt(10));
        } else {
          out.writeBytes(single(field, value, message));
        }
      }
    }
    return out.toByteArray();
  }

  private static byte[] single(FieldDescriptor field, Object value, Message message) {
    return message.newBuilderForType().setField(field, value).build().toByteArray();
  }

  /** Writes a number in at least this many bytes. */
  private static void number(ByteArrayOutputStream out, long number, int length) {
    int size = Math.max(length, CodedOutputStream.computeUInt64SizeNoTag(number));
    long rest = number;
    for (int i = 1; i < size; i++) {
      out.write((int) ((rest & 0x7f) | 0x80));
      rest >>>= 7;
    }
    out.write((int) rest);
  }
}

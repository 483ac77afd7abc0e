package dev.balsa.server.state.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.balsa.api.WriteId;
import dev.balsa.mvcc.Compare;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.SortOrder;
import dev.balsa.mvcc.SortTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes requests of etcd's KV service to the store's operations, in one pass and without copying
 * the values of puts. Not thread-safe.
 *
 * <p>The result is the one that protobuf's generated classes lead to: the last occurrence of a
 * field counts, and unknown fields are skipped. A message that protobuf would have to merge or to
 * normalize first is refused with an {@link IOException}; {@link #ofParsed} accepts it after the
 * generated classes have parsed it.
 */
public final class OpDecoder {

  private static final int BYTES = WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final byte[] NOTHING = {};

  /** Transactions within transactions; at most {@link CommandCodec} allows half of its nesting. */
  private static final int MAX_DEPTH = 256;

  private static final int MAX_VARINT_BYTES = 10;

  /** Of the last byte of a negative number; versions of protobuf differ in others. */
  private static final int SIGN = 1;

  private static final int CONTINUES = 0x80;

  private static final Compare.Result[] RESULTS = {
    Compare.Result.EQUAL, Compare.Result.GREATER, Compare.Result.LESS, Compare.Result.NOT_EQUAL
  };

  private static final Compare.Target[] TARGETS = {
    Compare.Target.VERSION,
    Compare.Target.CREATE,
    Compare.Target.MOD,
    Compare.Target.VALUE,
    Compare.Target.LEASE
  };

  /** The field of a compare's operand is 4 more than the number of its target. */
  private static final int FIRST_OPERAND = 4;

  private static final SortOrder[] ORDERS = {SortOrder.NONE, SortOrder.ASCEND, SortOrder.DESCEND};

  private static final SortTarget[] SORT_TARGETS = {
    SortTarget.KEY, SortTarget.VERSION, SortTarget.CREATE, SortTarget.MOD, SortTarget.VALUE
  };

  private final byte[] data;
  private final CodedInputStream in;
  private int depth;
  private boolean sorts;

  /** Where the request itself has its ID, which most readers of a request do not need. */
  private int writeIdOffset;

  private int writeIdLength;

  /** Reads one message. */
  public OpDecoder(byte[] message) {
    this(message, CodedInputStream.newInstance(message));
  }

  /**
   * Reads a message within another one, up to the limit of the stream.
   *
   * @param in reads {@code data}
   */
  OpDecoder(byte[] data, CodedInputStream in) {
    this.data = data;
    this.in = in;
  }

  /** Decodes a request that the generated classes have written. */
  public static Op ofParsed(CommandKind kind, byte[] request) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(request);
      in.setRecursionLimit(Integer.MAX_VALUE); // the parser has limited nested unknown fields
      return new OpDecoder(request, in).op(kind);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot decode a validated request", e);
    }
  }

  /** Decodes a request; the kind must be one of those that have an operation. */
  Op op(CommandKind kind) throws IOException {
    return switch (kind) {
      case RANGE -> range();
      case PUT -> put();
      case DELETE_RANGE -> delete();
      case TXN -> txn();
      default -> throw new IllegalArgumentException(kind + " is not a store operation");
    };
  }

  /** Whether a range that was read has a sort order or target, known or not. */
  public boolean sorts() {
    return sorts;
  }

  /** The ID of the write that was read; null if it has none. */
  WriteId writeId() {
    return WriteId.decode(data, writeIdOffset, writeIdLength);
  }

  /** The ID in a request of any kind, without decoding the rest; null if it has none. */
  public static WriteId writeIdIn(byte[] request) throws IOException {
    OpDecoder decoder = new OpDecoder(request);
    decoder.in.setRecursionLimit(RequestParser.MAX_DEPTH);
    for (int tag = decoder.in.readTag(); tag != 0; tag = decoder.in.readTag()) {
      decoder.otherField(tag, true);
    }
    return decoder.writeId();
  }

  /** Decodes a {@code PutRequest}. */
  public Op.Put put() throws IOException {
    byte[] key = NOTHING;
    int valueOffset = 0;
    int valueLength = 0;
    long lease = 0;
    boolean prevKv = false;
    boolean ignoreValue = false;
    boolean ignoreLease = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 | BYTES -> key = in.readByteArray();
        case 2 << 3 | BYTES -> {
          valueLength = in.readRawVarint32();
          valueOffset = in.getTotalBytesRead();
          in.skipRawBytes(valueLength);
        }
        case 3 << 3 -> lease = number();
        case 4 << 3 -> prevKv = number() != 0;
        case 5 << 3 -> ignoreValue = number() != 0;
        case 6 << 3 -> ignoreLease = number() != 0;
        default -> otherField(tag, depth == 0);
      }
    }
    return new Op.Put(key, data, valueOffset, valueLength, lease, prevKv, ignoreValue, ignoreLease);
  }

  /** Decodes a {@code RangeRequest}. */
  public Op.Range range() throws IOException {
    byte[] key = NOTHING;
    byte[] end = NOTHING;
    long limit = 0;
    long revision = 0;
    int order = 0;
    int target = 0;
    boolean keysOnly = false;
    boolean countOnly = false;
    long[] bounds = null;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 | BYTES -> key = in.readByteArray();
        case 2 << 3 | BYTES -> end = in.readByteArray();
        case 3 << 3 -> limit = number();
        case 4 << 3 -> revision = number();
        case 5 << 3 -> order = (int) number();
        case 6 << 3 -> target = (int) number();
        case 8 << 3 -> keysOnly = number() != 0;
        case 9 << 3 -> countOnly = number() != 0;
        case 10 << 3, 11 << 3, 12 << 3, 13 << 3 -> {
          bounds = bounds == null ? new long[4] : bounds;
          bounds[(tag >>> 3) - 10] = number();
        }
        default -> skip(tag); // also "serializable", which does not matter to the store
      }
    }
    sorts |= order != 0 || target != 0;
    return new Op.Range(
        KeyRange.of(key, end),
        limit,
        revision,
        order >= 0 && order < ORDERS.length ? ORDERS[order] : SortOrder.NONE,
        target >= 0 && target < SORT_TARGETS.length ? SORT_TARGETS[target] : SortTarget.KEY,
        keysOnly,
        countOnly,
        bounds == null ? 0 : bounds[0],
        bounds == null ? 0 : bounds[1],
        bounds == null ? 0 : bounds[2],
        bounds == null ? 0 : bounds[3]);
  }

  /** Decodes a {@code DeleteRangeRequest}. */
  public Op.Delete delete() throws IOException {
    byte[] key = NOTHING;
    byte[] end = NOTHING;
    boolean prevKv = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 | BYTES -> key = in.readByteArray();
        case 2 << 3 | BYTES -> end = in.readByteArray();
        case 3 << 3 -> prevKv = number() != 0;
        default -> otherField(tag, depth == 0);
      }
    }
    return new Op.Delete(KeyRange.of(key, end), prevKv);
  }

  /** Decodes a {@code TxnRequest}. */
  public Op.Txn txn() throws IOException {
    if (++depth > MAX_DEPTH) {
      throw new InvalidProtocolBufferException("transactions are nested too deeply");
    }
    List<Compare> compares = List.of();
    List<Op> success = List.of();
    List<Op> failure = List.of();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag != (1 << 3 | BYTES) && tag != (2 << 3 | BYTES) && tag != (3 << 3 | BYTES)) {
        otherField(tag, depth == 1);
        continue;
      }
      int outer = in.pushLimit(in.readRawVarint32());
      if (tag == (1 << 3 | BYTES)) {
        compares = with(compare(), compares);
      } else if (tag == (2 << 3 | BYTES)) {
        success = with(operation(), success);
      } else {
        failure = with(operation(), failure);
      }
      in.popLimit(outer);
    }
    depth--;
    return new Op.Txn(compares, success, failure);
  }

  /** Adds an element to a list; most transactions have one in each. */
  private static <T> List<T> with(T element, List<T> list) {
    if (list.isEmpty()) {
      return List.of(element);
    }
    List<T> all = list.size() == 1 ? new ArrayList<>(list) : list;
    all.add(element);
    return all;
  }

  /** Decodes a {@code RequestOp}, which holds one request. */
  private Op operation() throws IOException {
    Op op = null;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = tag >>> 3;
      if ((tag & 7) != BYTES || field > 4) {
        skip(tag);
        continue;
      }
      if (op != null) {
        throw new InvalidProtocolBufferException("operation has several requests");
      }
      int outer = in.pushLimit(in.readRawVarint32());
      op = field == 1 ? range() : field == 2 ? put() : field == 3 ? delete() : txn();
      in.popLimit(outer);
    }
    if (op == null) {
      throw new InvalidProtocolBufferException("an operation without a request");
    }
    return op;
  }

  private Compare compare() throws IOException {
    byte[] key = NOTHING;
    byte[] end = NOTHING;
    int result = 0;
    int target = 0;
    int operand = 0;
    long number = 0;
    byte[] value = NOTHING;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case 1 << 3 -> result = (int) number();
        case 2 << 3 -> target = (int) number();
        case 3 << 3 | BYTES -> key = in.readByteArray();
        case 4 << 3, 5 << 3, 6 << 3, 8 << 3 -> {
          operand = tag >>> 3;
          number = number();
          value = NOTHING;
        }
        case 7 << 3 | BYTES -> {
          operand = tag >>> 3;
          number = 0;
          value = in.readByteArray();
        }
        case 64 << 3 | BYTES -> end = in.readByteArray();
        default -> skip(tag);
      }
    }
    boolean known = target >= 0 && target < TARGETS.length;
    // As in etcd, an operand for another target counts as zero, and an unknown target has the
    // operand of the version.
    boolean fits = operand == FIRST_OPERAND + (known ? target : 0);
    return new Compare(
        KeyRange.of(key, end),
        known ? TARGETS[target] : Compare.Target.UNKNOWN,
        result >= 0 && result < RESULTS.length ? RESULTS[result] : Compare.Result.UNKNOWN,
        fits ? number : 0,
        fits ? value : NOTHING);
  }

  /** Reads a number; fails for those that {@link VarintNormalizer} has to handle. */
  long number() throws IOException {
    int begin = in.getTotalBytesRead();
    long number = in.readRawVarint64();
    int end = in.getTotalBytesRead();
    if (end - begin == MAX_VARINT_BYTES && (data[end - 1] & (CONTINUES | SIGN)) != SIGN) {
      throw new InvalidProtocolBufferException("padded varint");
    }
    return number;
  }

  private void otherField(int tag, boolean outermost) throws IOException {
    if (outermost && tag == (WriteId.FIELD << 3 | BYTES)) {
      writeIdLength = in.readRawVarint32();
      writeIdOffset = in.getTotalBytesRead();
      in.skipRawBytes(writeIdLength);
    } else {
      skip(tag);
    }
  }

  private void skip(int tag) throws IOException {
    if (!in.skipField(tag)) {
      throw new InvalidProtocolBufferException("unmatched end-group tag");
    }
  }
}

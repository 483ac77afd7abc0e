package dev.balsa.server.api.wire;

import com.google.protobuf.UnsafeByteOperations;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.ResponseHeader;
import dev.balsa.mvcc.EncodedRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.OpResult;
import dev.balsa.mvcc.ResultReader;
import dev.balsa.server.api.audit.JsonLine;
import java.util.ArrayList;
import java.util.List;

/**
 * The responses of the KV service. Stored key-values are spliced in byte for byte:
 *
 * <pre>
 *  RangeResponse   0a LEN header | 12 LEN stored bytes | 12 LEN stored bytes ... | 18 more | 20 count
 * </pre>
 */
public final class KvResponses {

  public static final int KVS = 2;
  static final int MORE = 3;
  static final int COUNT = 4;
  static final int PREV_KV = 2;
  static final int DELETED = 2;
  static final int PREV_KVS = 3;
  static final int SUCCEEDED = 2;
  static final int RESPONSES = 3;
  private static final int RANGE_RESPONSE = 1;

  private static final JsonLine.Name DELETED_NAME = JsonLine.Name.of("deleted");
  private static final JsonLine.Name SUCCEEDED_NAME = JsonLine.Name.of("succeeded");

  private KvResponses() {}

  /**
   * Reads the response to an operation.
   *
   * @param reader stays open for a response in pieces, until that is closed as well
   * @param wholeBytes a response that is larger than about this comes in pieces
   * @param sortBytes the memory for sorting such a response
   */
  public static Response read(
      ResponseHeaderBytes header, ResultReader reader, long wholeBytes, long sortBytes) {
    if (reader.isPlainList()) {
      EncodedRange list = PinnedReads.repeatable(() -> reader.loadList(wholeBytes));
      return list.isPartial()
          ? new KvPieces(header, reader.retain(), sortBytes, list)
          : new EncodedList(header, list);
    }
    OpResult result = PinnedReads.repeatable(() -> reader.load(wholeBytes));
    return result != null
        ? of(header, result)
        : new KvPieces(header, reader.retain(), sortBytes, null);
  }

  /** The response to an operation that the store executed. */
  public static WireMessage of(ResponseHeaderBytes header, OpResult result) {
    return switch (result) {
      case OpResult.RangeResult range -> new Range(header, range);
      case OpResult.PutResult put -> new Put(header, put.prev());
      case OpResult.DeleteResult delete -> new Delete(header, delete);
      case OpResult.TxnResult txn -> new Txn(header, txn);
    };
  }

  private static long size(List<KeyValue> kvs) {
    long size = 0;
    for (int i = 0; i < kvs.size(); i++) {
      size += WireOutput.bytesSize(kvs.get(i).wire().length);
    }
    return size;
  }

  private static void write(int field, List<KeyValue> kvs, WireOutput out) {
    for (int i = 0; i < kvs.size(); i++) {
      out.bytes(field, kvs.get(i).wire());
    }
  }

  /** {@code RangeResponse}; without a header in all but the last page of a stream. */
  public record Range(ResponseHeaderBytes header, OpResult.RangeResult result, long size)
      implements WireMessage {

    public Range(ResponseHeaderBytes header, OpResult.RangeResult result) {
      this(
          header,
          result,
          (header == null ? 0 : header.fieldSize())
              + KvResponses.size(result.kvs())
              + WireOutput.numberSize(result.more() ? 1 : 0)
              + WireOutput.numberSize(result.count()));
    }

    /** The same response as a generated message, which shares the bytes of keys and values. */
    public RangeResponse toMessage(ResponseHeader parsedHeader) {
      RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(parsedHeader);
      for (int i = 0; i < result.kvs().size(); i++) {
        KeyValue kv = result.kvs().get(i);
        response.addKvs(
            dev.balsa.api.KeyValue.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(kv.wire(), kv.keyOffset(), kv.keyLength()))
                .setValue(
                    UnsafeByteOperations.unsafeWrap(kv.wire(), kv.valueOffset(), kv.valueLength()))
                .setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision())
                .setVersion(kv.version())
                .setLease(kv.lease()));
      }
      return response.setMore(result.more()).setCount(result.count()).build();
    }

    @Override
    public void writeTo(WireOutput out) {
      if (header != null) {
        header.writeField(out);
      }
      KvResponses.write(KVS, result.kvs(), out);
      out.flag(MORE, result.more());
      out.number(COUNT, result.count());
    }

    @Override
    public void describe(JsonLine line) {
      if (header != null) {
        header.describe(line);
      }
    }
  }

  /**
   * {@code RangeResponse} of a list whose key-values are already encoded as fields; header as
   * above.
   */
  public record EncodedList(ResponseHeaderBytes header, EncodedRange list) implements WireMessage {
    @Override
    public long size() {
      return (header == null ? 0 : header.fieldSize())
          + list.bytes()
          + WireOutput.numberSize(list.more() ? 1 : 0)
          + WireOutput.numberSize(list.count());
    }

    @Override
    public void writeTo(WireOutput out) {
      if (header != null) {
        header.writeField(out);
      }
      for (EncodedRange.Part part : list.parts()) {
        out.raw(part.bytes(), part.offset(), part.length());
      }
      out.flag(MORE, list.more());
      out.number(COUNT, list.count());
    }

    @Override
    public void describe(JsonLine line) {
      if (header != null) {
        header.describe(line);
      }
    }
  }

  /** {@code RangeStreamResponse}: one page. */
  public record Page(WireMessage range) implements WireMessage {
    @Override
    public long size() {
      return WireOutput.bytesSize(range.size());
    }

    @Override
    public void writeTo(WireOutput out) {
      out.message(RANGE_RESPONSE, range);
    }
  }

  /**
   * {@code PutResponse}.
   *
   * @param prev null unless the request has asked for the previous key-value, and there is one
   */
  public record Put(ResponseHeaderBytes header, KeyValue prev, long size) implements WireMessage {

    Put(ResponseHeaderBytes header, KeyValue prev) {
      this(
          header,
          prev,
          header.fieldSize() + (prev == null ? 0 : WireOutput.bytesSize(prev.wire().length)));
    }

    @Override
    public void writeTo(WireOutput out) {
      header.writeField(out);
      if (prev != null) {
        out.bytes(PREV_KV, prev.wire());
      }
    }

    @Override
    public void describe(JsonLine line) {
      line.revision(header.revision(), true);
    }
  }

  private record Delete(ResponseHeaderBytes header, OpResult.DeleteResult result, long size)
      implements WireMessage {

    Delete(ResponseHeaderBytes header, OpResult.DeleteResult result) {
      this(
          header,
          result,
          header.fieldSize()
              + WireOutput.numberSize(result.deleted())
              + KvResponses.size(result.prevs()));
    }

    @Override
    public void writeTo(WireOutput out) {
      header.writeField(out);
      out.number(DELETED, result.deleted());
      KvResponses.write(PREV_KVS, result.prevs(), out);
    }

    @Override
    public void describe(JsonLine line) {
      line.revision(header.revision(), result.deleted() > 0);
      line.number(DELETED_NAME, result.deleted());
    }
  }

  private static boolean isChange(OpResult result) {
    return switch (result) {
      case OpResult.RangeResult _ -> false;
      case OpResult.PutResult _ -> true;
      case OpResult.DeleteResult delete -> delete.deleted() > 0;
      case OpResult.TxnResult txn -> txn.results().stream().anyMatch(KvResponses::isChange);
    };
  }

  private static final class Txn implements WireMessage {
    private final ResponseHeaderBytes header;
    private final boolean succeeded;
    private final OpResult.TxnResult result;
    private final List<ResponseOp> responses;
    private final long size;

    Txn(ResponseHeaderBytes header, OpResult.TxnResult result) {
      this.header = header;
      this.succeeded = result.succeeded();
      this.result = result;
      this.responses = new ArrayList<>(result.results().size());
      long sum = header.fieldSize() + WireOutput.numberSize(succeeded ? 1 : 0);
      for (OpResult inner : result.results()) {
        ResponseOp response = ResponseOp.of(inner);
        responses.add(response);
        sum += WireOutput.bytesSize(response.size());
      }
      this.size = sum;
    }

    @Override
    public long size() {
      return size;
    }

    @Override
    public void writeTo(WireOutput out) {
      header.writeField(out);
      out.flag(SUCCEEDED, succeeded);
      for (ResponseOp response : responses) {
        out.message(RESPONSES, response);
      }
    }

    @Override
    public void describe(JsonLine line) {
      line.revision(header.revision(), isChange(result));
      line.flag(SUCCEEDED_NAME, succeeded);
    }
  }

  /** The field of an operation's response in {@code ResponseOp}. */
  static int fieldOf(OpResult result) {
    return switch (result) {
      case OpResult.RangeResult _ -> 1;
      case OpResult.PutResult _ -> 2;
      case OpResult.DeleteResult _ -> 3;
      case OpResult.TxnResult _ -> 4;
    };
  }

  /** The response to one operation of a transaction. */
  private record ResponseOp(int field, WireMessage content, long contentSize)
      implements WireMessage {

    static ResponseOp of(OpResult result) {

      WireMessage content = KvResponses.of(ResponseHeaderBytes.inner(result.revision()), result);
      return new ResponseOp(fieldOf(result), content, content.size());
    }

    @Override
    public long size() {
      return WireOutput.bytesSize(contentSize);
    }

    @Override
    public void writeTo(WireOutput out) {
      out.head(field, contentSize);
      content.writeTo(out);
    }
  }
}

package dev.balsa.server.state.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.mvcc.Op;
import dev.balsa.server.state.command.InternalRaftRequest;
import dev.balsa.server.state.command.RequestHeader;
import java.io.IOException;

/**
 * Decodes the most common log entries in one pass: puts, deletes, transactions and lease grants
 * without a user, as {@link CommandCodec} writes them.
 *
 * @param requestId identifies the request for the member that waits for its outcome
 * @param op null for a grant
 * @param leaseId of a grant
 * @param ttlSeconds of a grant
 */
record FastEntryDecoder(long requestId, CommandKind kind, Op op, long leaseId, long ttlSeconds) {

  private static final int BYTES = WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int HEADER = InternalRaftRequest.HEADER_FIELD_NUMBER << 3 | BYTES;
  private static final int HEADER_ID = RequestHeader.ID_FIELD_NUMBER << 3;

  /**
   * Reads the data of a log entry.
   *
   * @return null if it is another command, in another form or damaged; the generated classes decode
   *     it then
   */
  static FastEntryDecoder read(byte[] data) {
    CommandKind kind = data.length == 0 ? null : kindOf(data[0]);
    if (kind == null) {
      return null;
    }
    CodedInputStream in = CodedInputStream.newInstance(data);
    OpDecoder ops = new OpDecoder(data, in);
    try {
      in.readTag();
      int outer = in.pushLimit(in.readRawVarint32());
      Op op = null;
      long leaseId = 0;
      long ttlSeconds = 0;
      if (kind == CommandKind.LEASE_GRANT) {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
          if (tag == LeaseGrantRequest.TTL_FIELD_NUMBER << 3) {
            ttlSeconds = ops.number();
          } else if (tag == LeaseGrantRequest.ID_FIELD_NUMBER << 3) {
            leaseId = ops.number();
          } else {
            return null;
          }
        }
      } else {
        op = ops.op(kind);
      }
      in.popLimit(outer);
      if (in.readTag() != HEADER) {
        return null;
      }
      int headerBytes = in.readRawVarint32();
      int headerEnd = in.getTotalBytesRead() + headerBytes;
      if (headerEnd != data.length || in.readTag() != HEADER_ID) {
        return null;
      }
      long requestId = ops.number();
      return in.isAtEnd() ? new FastEntryDecoder(requestId, kind, op, leaseId, ttlSeconds) : null;
    } catch (IOException e) {
      return null; // the general decoder reports the error
    }
  }

  private static CommandKind kindOf(int tag) {
    return switch (tag) {
      case InternalRaftRequest.PUT_FIELD_NUMBER << 3 | BYTES -> CommandKind.PUT;
      case InternalRaftRequest.TXN_FIELD_NUMBER << 3 | BYTES -> CommandKind.TXN;
      case InternalRaftRequest.DELETE_RANGE_FIELD_NUMBER << 3 | BYTES -> CommandKind.DELETE_RANGE;
      case InternalRaftRequest.LEASE_GRANT_FIELD_NUMBER << 3 | BYTES -> CommandKind.LEASE_GRANT;
      default -> null;
    };
  }
}

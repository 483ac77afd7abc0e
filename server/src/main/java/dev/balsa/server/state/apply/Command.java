package dev.balsa.server.state.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import dev.balsa.api.WriteId;
import dev.balsa.mvcc.Op;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.command.InternalRaftRequest;
import dev.balsa.server.state.command.RequestHeader;
import java.io.IOException;

/**
 * A decoded log entry, in the form in which {@link Applier} checks and executes it.
 *
 * @param requestId identifies the request for the member that waits for its outcome
 * @param kind null if this version does not know the request
 * @param op the request if it is one of the KV service's operations, else null
 * @param writeId identifies a write across its attempts; null if it has none
 * @param message the entry; null if it has only an {@code op} and a header
 */
record Command(
    long requestId,
    CommandKind kind,
    Caller caller,
    Op op,
    WriteId writeId,
    InternalRaftRequest message) {

  private static final int BYTES = WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int HEADER = InternalRaftRequest.HEADER_FIELD_NUMBER << 3 | BYTES;
  private static final int ID = RequestHeader.ID_FIELD_NUMBER << 3;
  private static final int USERNAME = RequestHeader.USERNAME_FIELD_NUMBER << 3 | BYTES;
  private static final int AUTH_REVISION = RequestHeader.AUTH_REVISION_FIELD_NUMBER << 3;

  /**
   * Decodes the data of a log entry.
   *
   * @param data must not change afterwards, because values are not copied
   * @throws InvalidProtocolBufferException if the bytes are not a command
   */
  static Command decode(byte[] data) throws InvalidProtocolBufferException {
    Command inPlace = operationIn(data);
    if (inPlace != null) {
      return inPlace;
    }
    InternalRaftRequest message = CommandCodec.decode(data);
    CommandKind kind = CommandKind.of(message);
    MessageLite request =
        kind == null
            ? null
            : switch (kind) {
              case RANGE -> message.getRange();
              case PUT -> message.getPut();
              case DELETE_RANGE -> message.getDeleteRange();
              case TXN -> message.getTxn();
              default -> null;
            };
    long requestId = CommandCodec.requestIdOf(message);
    Caller caller = callerOf(message.getHeader());
    return request == null
        ? new Command(requestId, kind, caller, null, writeIdIn(kind, message), message)
        : new Command(
            requestId,
            kind,
            caller,
            OpDecoder.ofParsed(kind, request.toByteArray()),
            writeIdIn(kind, message),
            message);
  }

  private static WriteId writeIdIn(CommandKind kind, InternalRaftRequest message) {
    return kind == null
        ? null
        : switch (kind) {
          case PUT -> WriteId.in(message.getPut());
          case DELETE_RANGE -> WriteId.in(message.getDeleteRange());
          case TXN -> WriteId.in(message.getTxn());
          case LEASE_GRANT -> WriteId.in(message.getLeaseGrant());
          case LEASE_REVOKE -> WriteId.in(message.getLeaseRevoke());
          default -> null;
        };
  }

  /**
   * Decodes an operation and its header without copying values.
   *
   * @return null if the entry is another command, is damaged, or has to be normalized first
   */
  static Command operationIn(byte[] data) {
    CommandKind kind = data.length == 0 ? null : operationKind(data[0]);
    if (kind == null) {
      return null;
    }
    CodedInputStream in = CodedInputStream.newInstance(data);
    OpDecoder decoder = new OpDecoder(data, in);
    try {
      in.readTag();
      int outer = in.pushLimit(in.readRawVarint32());
      Op op = decoder.op(kind);
      in.popLimit(outer);
      if (in.readTag() != HEADER) {
        return null;
      }
      long requestId = 0;
      String user = "";
      long authRevision = 0;
      outer = in.pushLimit(in.readRawVarint32());
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (tag) {
          case ID -> requestId = decoder.number();
          case USERNAME -> user = in.readStringRequireUtf8();
          case AUTH_REVISION -> authRevision = decoder.number();
          default -> {
            return null;
          }
        }
      }
      in.popLimit(outer);
      // Entries with more fields, such as the time once a second, are rare.
      return in.isAtEnd()
          ? new Command(requestId, kind, callerOf(user, authRevision), op, decoder.writeId(), null)
          : null;
    } catch (IOException e) {
      return null; // the generated parser normalizes the entry, or reports the error
    }
  }

  private static CommandKind operationKind(int tag) {
    return switch (tag) {
      case InternalRaftRequest.RANGE_FIELD_NUMBER << 3 | BYTES -> CommandKind.RANGE;
      case InternalRaftRequest.PUT_FIELD_NUMBER << 3 | BYTES -> CommandKind.PUT;
      case InternalRaftRequest.DELETE_RANGE_FIELD_NUMBER << 3 | BYTES -> CommandKind.DELETE_RANGE;
      case InternalRaftRequest.TXN_FIELD_NUMBER << 3 | BYTES -> CommandKind.TXN;
      default -> null;
    };
  }

  private static Caller callerOf(RequestHeader header) {
    return callerOf(header.getUsername(), header.getAuthRevision());
  }

  private static Caller callerOf(String user, long authRevision) {
    return user.isEmpty() && authRevision == 0 ? Caller.ANONYMOUS : new Caller(user, authRevision);
  }
}

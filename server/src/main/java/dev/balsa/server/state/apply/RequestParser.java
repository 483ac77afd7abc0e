package dev.balsa.server.state.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import dev.balsa.server.state.command.AutopilotProto.Update;
import dev.balsa.server.state.command.FormatProto.RaiseFormat;
import dev.balsa.server.state.command.FormatProto.RaiseRevision;
import dev.balsa.server.state.command.InternalRaftRequest;

/**
 * Parses requests with the generated classes. Request checks, permissions, the audit log and the
 * usage statistics share it, so that all of them see the request that is executed.
 */
public final class RequestParser {

  /**
   * The message nesting allowed in a request: two levels for each of at most {@code max-txn-ops}
   * nested transactions, plus some room.
   */
  static final int MAX_DEPTH = 400;

  private RequestParser() {}

  /**
   * Parses a request and drops its unknown fields.
   *
   * @param bytes must not change afterwards, because keys and values are not copied
   */
  public static <T extends Message> T parse(Parser<T> type, byte[] bytes)
      throws InvalidProtocolBufferException {
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    in.enableAliasing(true);
    in.setRecursionLimit(MAX_DEPTH);
    T request = DiscardUnknownFieldsParser.wrap(type).parseFrom(in);
    in.checkLastTagWas(0);
    return request;
  }

  /**
   * Encodes a request again, without unknown or repeated fields. Parsers differ in those: etcd's
   * fails on a field of the wrong type, which Java's takes for an unknown one.
   */
  public static byte[] canonical(CommandKind kind, byte[] request)
      throws InvalidProtocolBufferException {
    if (kind == CommandKind.FINISH_MOVE) {
      return new byte[0]; // has no fields, and no place in etcd's message
    } else if (kind == CommandKind.RAISE_FORMAT) {
      return parse(RaiseFormat.parser(), request).toByteArray();
    } else if (kind == CommandKind.RAISE_REVISION || kind == CommandKind.RAISE_REVISION_TO) {
      return parse(RaiseRevision.parser(), request).toByteArray();
    } else if (kind == CommandKind.AUTOPILOT) {
      return parse(Update.parser(), request).toByteArray();
    }
    Message prototype =
        (Message)
            InternalRaftRequest.getDefaultInstance()
                .getField(
                    InternalRaftRequest.getDescriptor().findFieldByNumber(kind.fieldNumber()));
    return parse(prototype.getParserForType(), request).toByteArray();
  }
}

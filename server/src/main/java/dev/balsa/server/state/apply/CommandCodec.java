package dev.balsa.server.state.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Encodes client requests as log entries, and decodes them.
 *
 * <pre>
 *   InternalRaftRequest:   field kind.fieldNumber() | length | the request's own bytes
 *                          field 100 (header)       | length | ID, username, auth_revision
 * </pre>
 *
 * <p>The request's bytes are inserted unchanged; they are copied once and not decoded.
 */
public final class CommandCodec {

  private static final int HEADER_FIELD = InternalRaftRequest.HEADER_FIELD_NUMBER;
  private static final int HEADER_ID_FIELD = 1;
  private static final int HEADER_USER_FIELD = 2;
  private static final int HEADER_REVISION_FIELD = 3;

  /**
   * The nesting limit for messages: transactions nest two levels for each operation of their limit,
   * which exceeds protobuf's default.
   */
  private static final int MAX_NESTING = 512;

  private CommandCodec() {}

  /**
   * Encodes a command as the data of a log entry.
   *
   * @param requestId identifies the request for the member that waits for its outcome; unique in
   *     the cluster
   * @param body the request's own protobuf bytes
   */
  public static byte[] encode(long requestId, CommandKind kind, byte[] body) {
    return encode(requestId, kind, body, Caller.ANONYMOUS);
  }

  /**
   * Encodes a command of a caller as the data of a log entry.
   *
   * @param requestId identifies the request for the member that waits for its outcome; unique in
   *     the cluster
   * @param body the request's own protobuf bytes
   * @param caller the user whose permissions are checked when it is applied
   */
  public static byte[] encode(long requestId, CommandKind kind, byte[] body, Caller caller) {
    int headerSize = CodedOutputStream.computeUInt64Size(HEADER_ID_FIELD, requestId);
    if (caller.revision() != 0) {
      headerSize +=
          CodedOutputStream.computeStringSize(HEADER_USER_FIELD, caller.user())
              + CodedOutputStream.computeUInt64Size(HEADER_REVISION_FIELD, caller.revision());
    }
    int size =
        CodedOutputStream.computeTagSize(kind.fieldNumber())
            + CodedOutputStream.computeUInt32SizeNoTag(body.length)
            + body.length
            + CodedOutputStream.computeTagSize(HEADER_FIELD)
            + CodedOutputStream.computeUInt32SizeNoTag(headerSize)
            + headerSize;
    List<CommandKind> companions = kind.companions();
    for (int i = 0; i < companions.size(); i++) {
      size += CodedOutputStream.computeTagSize(companions.get(i).fieldNumber()) + 1;
    }
    byte[] data = new byte[size];
    CodedOutputStream out = CodedOutputStream.newInstance(data);
    try {
      out.writeTag(kind.fieldNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(body.length);
      out.writeRawBytes(body);
      out.writeTag(HEADER_FIELD, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(headerSize);
      out.writeUInt64(HEADER_ID_FIELD, requestId);
      if (caller.revision() != 0) {
        out.writeString(HEADER_USER_FIELD, caller.user());
        out.writeUInt64(HEADER_REVISION_FIELD, caller.revision());
      }
      for (int i = 0; i < companions.size(); i++) {
        out.writeBytes(companions.get(i).fieldNumber(), ByteString.EMPTY);
      }
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new UncheckedIOException("miscalculated the size of a command", e);
    }
    return data;
  }

  /** The request's own bytes in an entry that {@link #encode} has made. */
  public static byte[] bodyOf(byte[] data) {
    CodedInputStream in = CodedInputStream.newInstance(data);
    try {
      in.readTag();
      return in.readByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException("not an encoded command", e);
    }
  }

  /**
   * The request's own bytes in the data of any entry, without decoding the others.
   *
   * @return null if the entry has no request of that kind
   * @throws IOException if the bytes are not a command
   */
  public static byte[] bodyOf(byte[] data, CommandKind kind) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(data);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == (kind.fieldNumber() << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
        return in.readByteArray();
      }
      in.skipField(tag);
    }
    return null;
  }

  /**
   * The id of the request in a log entry.
   *
   * @throws InvalidProtocolBufferException if the bytes are not a command
   */
  public static long requestIdOf(byte[] data) throws InvalidProtocolBufferException {
    EtcdV2Request old = EtcdV2Request.read(data);
    return old == null ? requestIdOf(decode(data)) : old.requestId();
  }

  static long requestIdOf(InternalRaftRequest request) {
    return request.hasHeader() ? request.getHeader().getID() : request.getID();
  }

  /**
   * Reads the data of a log entry.
   *
   * @throws InvalidProtocolBufferException if the bytes are not a command; as the log has
   *     checksums, that means a bug or a foreign log
   */
  public static InternalRaftRequest decode(byte[] data) throws InvalidProtocolBufferException {
    try {
      byte[] plain = VarintNormalizer.ofEntry(data, InternalRaftRequest.getDefaultInstance());
      CodedInputStream in = CodedInputStream.newInstance(plain);
      in.setRecursionLimit(MAX_NESTING);
      InternalRaftRequest request = InternalRaftRequest.parseFrom(in);
      in.checkLastTagWas(0);
      return request;
    } catch (InvalidProtocolBufferException e) {
      throw e;
    } catch (IOException e) {
      throw new InvalidProtocolBufferException(e);
    }
  }
}

package dev.balsa.server.cluster.peer;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.HashKVResponse;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LeaseTimeToLiveResponse;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.MemberPromoteResponse;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.ProtoBytes;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.zip.CRC32C;

/** The gRPC methods that members call on each other, and their marshallers. */
final class PeerMethods {

  static final String SERVICE = "balsa.Peer";

  /** The answer on a message stream. */
  enum Pong {
    /** Acknowledges a ping, or data that are arriving. */
    PONG,
    /** Confirms a part of a snapshot. */
    TAKEN
  }

  /**
   * A ping between Raft messages, which checks that the other member is alive. It has no sender and
   * is encoded as zero bytes.
   */
  static final Message PING =
      new Message(MessageType.HEARTBEAT, 0, 0, 0, 0, 0, List.of(), 0, false, 0, 0, null);

  private static final Marshaller<Message> MESSAGE =
      new Marshaller<>() {
        @Override
        public InputStream stream(Message value) {
          return new Payload(isPing(value) ? new byte[0] : MessageCodec.encode(value));
        }

        @Override
        public Message parse(InputStream stream) {
          try {
            byte[] bytes = Payload.read(stream);
            return bytes.length == 0 ? PING : MessageCodec.decode(bytes);
          } catch (IOException e) {
            throw Status.INTERNAL
                .withDescription("malformed message")
                .withCause(e)
                .asRuntimeException();
          }
        }
      };

  private static final Marshaller<Pong> ANSWER =
      new Marshaller<>() {
        @Override
        public InputStream stream(Pong value) {
          return new Payload(new byte[value == Pong.PONG ? 0 : 1]);
        }

        @Override
        public Pong parse(InputStream stream) {
          return BYTES.parse(stream).length == 0 ? Pong.PONG : Pong.TAKEN;
        }
      };

  private static final Marshaller<byte[]> BYTES =
      new Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new Payload(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          try {
            return Payload.read(stream);
          } catch (IOException e) {
            throw Status.INTERNAL.withCause(e).asRuntimeException();
          }
        }
      };

  static final MethodDescriptor<Message, Pong> MESSAGES = messages("Messages");
  static final MethodDescriptor<Message, Pong> ENTRIES = messages("Entries");

  /** The answers are confirmations and keep-alives of the receiver. */
  static final MethodDescriptor<SnapshotPart, Pong> SNAPSHOT =
      MethodDescriptor.newBuilder(SnapshotPart.MARSHALLER, ANSWER)
          .setType(MethodType.BIDI_STREAMING)
          .setFullMethodName(SERVICE + "/Snapshot")
          .build();

  /** A connection in the opposite direction, tunnelled as bytes: see {@link ReverseConnections}. */
  static final MethodDescriptor<byte[], byte[]> REVERSE =
      MethodDescriptor.newBuilder(BYTES, BYTES)
          .setType(MethodType.BIDI_STREAMING)
          .setFullMethodName(SERVICE + "/Reverse")
          .build();

  /** The messages are those of {@link dev.balsa.server.cluster.join.Joiner}. */
  static final MethodDescriptor<byte[], byte[]> JOIN =
      MethodDescriptor.newBuilder(BYTES, BYTES)
          .setType(MethodType.UNARY)
          .setFullMethodName(SERVICE + "/Join")
          .build();

  static final MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> KEEP_ALIVE =
      request(
          "KeepAlive",
          LeaseKeepAliveRequest.getDefaultInstance(),
          LeaseKeepAliveResponse.getDefaultInstance());

  static final MethodDescriptor<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> TIME_TO_LIVE =
      request(
          "TimeToLive",
          LeaseTimeToLiveRequest.getDefaultInstance(),
          LeaseTimeToLiveResponse.getDefaultInstance());

  static final MethodDescriptor<MemberListRequest, MemberListResponse> MEMBERS =
      request(
          "Members",
          MemberListRequest.getDefaultInstance(),
          MemberListResponse.getDefaultInstance());

  static final MethodDescriptor<MemberPromoteRequest, MemberPromoteResponse> PROMOTE =
      request(
          "Promote",
          MemberPromoteRequest.getDefaultInstance(),
          MemberPromoteResponse.getDefaultInstance());

  static final MethodDescriptor<HashKVRequest, HashKVResponse> HASH_KV =
      request("HashKV", HashKVRequest.getDefaultInstance(), HashKVResponse.getDefaultInstance());

  static final MethodDescriptor<StatusRequest, StatusResponse> VERSION =
      request("Version", StatusRequest.getDefaultInstance(), StatusResponse.getDefaultInstance());

  /** The request is the leader's SNAPSHOT message, the answer that of the snapshot that arrived. */
  static final MethodDescriptor<Message, Message> SEND_SNAPSHOT =
      MethodDescriptor.newBuilder(MESSAGE, MESSAGE)
          .setType(MethodType.UNARY)
          .setFullMethodName(SERVICE + "/SendSnapshot")
          .build();

  private PeerMethods() {}

  /** Whether this is a ping and not a Raft message. */
  static boolean isPing(Message message) {
    return message.from() == 0;
  }

  private static <Q extends com.google.protobuf.Message, A extends com.google.protobuf.Message>
      MethodDescriptor<Q, A> request(String name, Q requestPrototype, A responsePrototype) {
    return MethodDescriptor.newBuilder(
            ProtoUtils.marshaller(requestPrototype), ProtoUtils.marshaller(responsePrototype))
        .setType(MethodType.UNARY)
        .setFullMethodName(SERVICE + "/" + name)
        .build();
  }

  private static MethodDescriptor<Message, Pong> messages(String name) {
    return MethodDescriptor.newBuilder(MESSAGE, ANSWER)
        .setType(MethodType.BIDI_STREAMING)
        .setFullMethodName(SERVICE + "/" + name)
        .build();
  }

  /** Maps the status of a failed call to another member to an etcd error. */
  static final class Errors {

    private Errors() {}

    /**
     * For a request that can be retried: the error that the other member returned, if any; else the
     * error for a lost connection.
     */
    static EtcdError of(Status status) {
      return of(status, EtcdError.NO_LEADER);
    }

    /**
     * For a request that changes something: without an answer its outcome is unknown, so clients
     * must not treat it as rejected.
     */
    static EtcdError ofChange(Status status) {
      return of(status, EtcdError.TIMEOUT);
    }

    private static EtcdError of(Status status, EtcdError ifLost) {
      for (EtcdError error : EtcdError.values()) {
        if (error.code() == status.getCode() && error.text().equals(status.getDescription())) {
          return error;
        }
      }
      return status.getCode() == Status.Code.UNAVAILABLE ? ifLost : EtcdError.TIMEOUT;
    }
  }

  /**
   * A part of a store snapshot in transfer; the package documentation shows the format.
   *
   * @param message the SNAPSHOT message; null in all parts but the first
   * @param sizeBytes the size of the whole snapshot, in the first part
   * @param data the next bytes of the snapshot; empty in the first part and in the last
   * @param checksum CRC-32C of the data; in the last part that of the whole snapshot
   * @param last whether the snapshot is complete
   */
  record SnapshotPart(Message message, long sizeBytes, byte[] data, int checksum, boolean last) {

    /** Maximum number of snapshot bytes in one part. */
    static final int MAX_DATA_BYTES = 256 << 10;

    private static final byte[] NOTHING = {};
    private static final int MESSAGE = 1;
    private static final int SIZE = 2;
    private static final int DATA = 3;
    private static final int CHECKSUM = 4;
    private static final int LAST = 5;

    static final Marshaller<SnapshotPart> MARSHALLER =
        new Marshaller<>() {
          @Override
          public InputStream stream(SnapshotPart part) {
            return new Payload(part.encode());
          }

          @Override
          public SnapshotPart parse(InputStream stream) {
            try {
              return decode(CodedInputStream.newInstance(Payload.read(stream)));
            } catch (IOException e) {
              throw Status.INTERNAL
                  .withDescription("malformed snapshot chunk")
                  .withCause(e)
                  .asRuntimeException();
            }
          }
        };

    /** The first part. */
    static SnapshotPart first(Message message, long sizeBytes) {
      return new SnapshotPart(message, sizeBytes, NOTHING, 0, false);
    }

    /** A part with bytes of the snapshot. */
    static SnapshotPart of(byte[] data) {
      return new SnapshotPart(null, 0, data, checksumOf(data), false);
    }

    /** The last part. */
    static SnapshotPart last(CRC32C totalChecksum) {
      return new SnapshotPart(null, 0, NOTHING, (int) totalChecksum.getValue(), true);
    }

    static int checksumOf(byte[] data) {
      CRC32C crc = new CRC32C();
      crc.update(data);
      return (int) crc.getValue();
    }

    byte[] encode() {
      return ProtoBytes.of(
          out -> {
            if (message != null) {
              out.writeByteArray(MESSAGE, MessageCodec.encode(message));
            }
            out.writeUInt64(SIZE, sizeBytes);
            out.writeByteArray(DATA, data);
            out.writeFixed32(CHECKSUM, checksum);
            out.writeBool(LAST, last);
          });
    }

    private static SnapshotPart decode(CodedInputStream in) throws IOException {
      Message message = null;
      long sizeBytes = 0;
      byte[] data = NOTHING;
      int checksum = 0;
      boolean last = false;
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (WireFormat.getTagFieldNumber(tag)) {
          case MESSAGE -> message = MessageCodec.decode(in.readByteArray());
          case SIZE -> sizeBytes = in.readUInt64();
          case DATA -> data = in.readByteArray();
          case CHECKSUM -> checksum = in.readFixed32();
          case LAST -> last = in.readBool();
          default -> in.skipField(tag);
        }
      }
      return new SnapshotPart(message, sizeBytes, data, checksum, last);
    }
  }
}

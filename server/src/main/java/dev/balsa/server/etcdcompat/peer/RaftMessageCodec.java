package dev.balsa.server.etcdcompat.peer;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.etcdcompat.takeover.EtcdSnapshotCodec;
import dev.balsa.server.state.apply.ProtoBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes and decodes Raft messages in etcd's format, {@code raftpb.Message}.
 *
 * <pre>
 *    1 type    2 to      3 from    4 term    5 logTerm   6 index   7 entries (repeated)
 *    8 commit  9 snapshot          10 reject             11 rejectHint       12 context (bytes)
 *   entry:     1 Type    2 Term    3 Index   4 Data
 *   snapshot:  1 data    2 metadata:  1 conf_state  2 index  3 term
 *   conf_state:  1 voters  2 learners  3 voters_outgoing  4 learners_next  5 auto_leave
 * </pre>
 *
 * <p>Up to 3.6 etcd writes all fields, and an empty snapshot into each message; later releases omit
 * unset fields. Both are read. Message types that only Balsa has are mapped to one that etcd knows,
 * or not sent.
 */
final class RaftMessageCodec {

  private static final int TYPE = 1;
  private static final int TO = 2;
  private static final int FROM = 3;
  private static final int TERM = 4;
  private static final int LOG_TERM = 5;
  private static final int INDEX = 6;
  private static final int ENTRIES = 7;
  private static final int COMMIT = 8;
  private static final int SNAPSHOT = 9;
  private static final int REJECT = 10;
  private static final int REJECT_HINT = 11;
  private static final int CONTEXT = 12;

  /** The context of a vote request caused by a leadership transfer. */
  private static final byte[] TRANSFER = "CampaignTransfer".getBytes(StandardCharsets.US_ASCII);

  private static final long FORCED = 1;
  private static final byte[] NOTHING = {};

  private RaftMessageCodec() {}

  /** etcd's number for a type; -1 if etcd has no such type. */
  private static int numberOf(MessageType type) {
    return switch (type) {
      case PROPOSE -> 2;
      case APPEND, COMMIT -> 3;
      case APPEND_REPLY -> 4;
      case VOTE -> 5;
      case VOTE_REPLY -> 6;
      case SNAPSHOT -> 7;
      case HEARTBEAT -> 8;
      case HEARTBEAT_REPLY -> 9;
      case TRANSFER_LEADER -> 13;
      case TIMEOUT_NOW -> 14;
      case READ_INDEX -> 15;
      case READ_INDEX_REPLY -> 16;
      case PRE_VOTE -> 17;
      case PRE_VOTE_REPLY -> 18;
      case PROPOSE_REFUSED -> -1;
    };
  }

  private static MessageType typeOf(long number) {
    for (MessageType type : MessageType.values()) {
      if (type != MessageType.COMMIT && numberOf(type) == number) {
        return type;
      }
    }
    return null;
  }

  /** Whether etcd knows the message type. */
  static boolean knows(MessageType type) {
    return numberOf(type) >= 0;
  }

  /** Encodes a message. */
  static byte[] write(Message message) {
    return write(message, NOTHING);
  }

  /**
   * Encodes a message, with the member data of a store snapshot.
   *
   * @param members see {@link dev.balsa.server.etcdcompat.takeover.EtcdMemberTree}; releases before
   *     3.7 crash on a snapshot without it
   */
  static byte[] write(Message message, byte[] members) {
    return ProtoBytes.of(out -> write(message, members, out));
  }

  private static void write(Message message, byte[] members, CodedOutputStream out)
      throws IOException {
    MessageType type = message.type();
    boolean isVoteReply = type == MessageType.VOTE_REPLY || type == MessageType.PRE_VOTE_REPLY;
    boolean asksForRead = type == MessageType.READ_INDEX || type == MessageType.READ_INDEX_REPLY;
    out.writeUInt64(TYPE, numberOf(type));
    out.writeUInt64(TO, message.to());
    out.writeUInt64(FROM, message.from());
    out.writeUInt64(TERM, message.term());
    if (!isVoteReply) {
      writeIfSet(out, LOG_TERM, message.logTerm());
      writeIfSet(out, INDEX, message.index());
    }
    if (asksForRead) {
      writeEntry(new Entry(0, 0, EntryType.NORMAL, context(message.context())), out);
    }
    for (Entry entry : message.entries()) {
      writeEntry(entry, out);
    }
    if (!isVoteReply) {
      writeIfSet(out, COMMIT, message.commit());
    }
    if (message.snapshot() != null) {
      out.writeByteArray(SNAPSHOT, EtcdSnapshotCodec.write(message.snapshot(), members));
    }
    if (message.reject()) {
      out.writeBool(REJECT, true);
    }
    writeIfSet(out, REJECT_HINT, message.rejectHint());
    if (type == MessageType.VOTE && message.context() == FORCED) {
      out.writeByteArray(CONTEXT, TRANSFER);
    } else if (message.context() != 0 && !asksForRead && type != MessageType.TRANSFER_LEADER) {
      out.writeByteArray(CONTEXT, context(message.context()));
    }
  }

  private static void writeIfSet(CodedOutputStream out, int field, long value) throws IOException {
    if (value != 0) {
      out.writeUInt64(field, value);
    }
  }

  private static byte[] context(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private static void writeEntry(Entry entry, CodedOutputStream out) throws IOException {
    out.writeTag(ENTRIES, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.writeUInt32NoTag(sizeOf(entry));
    write(entry, out);
  }

  /** The number of bytes that {@link #write(Entry, CodedOutputStream)} writes. */
  static int sizeOf(Entry entry) {
    return CodedOutputStream.computeUInt64Size(1, entry.type().number())
        + CodedOutputStream.computeUInt64Size(2, entry.term())
        + CodedOutputStream.computeUInt64Size(3, entry.index())
        + (entry.sizeBytes() == 0 ? 0 : CodedOutputStream.computeByteArraySize(4, entry.data()));
  }

  /** Writes an entry without its length. */
  static void write(Entry entry, CodedOutputStream out) throws IOException {
    out.writeUInt64(1, entry.type().number());
    out.writeUInt64(2, entry.term());
    out.writeUInt64(3, entry.index());
    if (entry.sizeBytes() > 0) {
      out.writeByteArray(4, entry.data());
    }
  }

  /**
   * Reads a message.
   *
   * @return null if it is not for consensus: a keep-alive, or a type that etcd only uses internally
   * @throws IOException if the bytes are not a valid message
   */
  static Message read(byte[] bytes) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    long[] numbers = new long[CONTEXT + 1];
    List<Entry> entries = new ArrayList<>();
    SnapshotMetadata snapshot = null;
    byte[] context = NOTHING;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = WireFormat.getTagFieldNumber(tag);
      switch (field) {
        case TYPE, TO, FROM, TERM, LOG_TERM, INDEX, COMMIT, REJECT, REJECT_HINT ->
            numbers[field] = in.readUInt64();
        case ENTRIES -> entries.add(readEntry(in.readByteArray()));
        case SNAPSHOT -> snapshot = EtcdSnapshotCodec.read(in.readByteArray());
        case CONTEXT -> context = in.readByteArray();
        default -> in.skipField(tag);
      }
    }
    MessageType type = typeOf(numbers[TYPE]);
    boolean isSignOfLife = numbers[FROM] == 0 && numbers[TO] == 0;
    return type == null || isSignOfLife ? null : message(type, numbers, entries, snapshot, context);
  }

  private static Message message(
      MessageType type,
      long[] numbers,
      List<Entry> entries,
      SnapshotMetadata snapshot,
      byte[] context)
      throws IOException {
    boolean asksForRead = type == MessageType.READ_INDEX || type == MessageType.READ_INDEX_REPLY;
    long number;
    if (asksForRead) {
      if (entries.size() != 1) {
        throw new IOException("a question for a read with " + entries.size() + " entries");
      }
      number = numberIn(entries.get(0).data());
    } else if (type == MessageType.TRANSFER_LEADER) {
      number = numbers[FROM];
    } else if (type == MessageType.VOTE) {
      number = Arrays.equals(context, TRANSFER) ? FORCED : 0;
    } else {
      number = numberIn(context);
    }
    return new Message(
        type,
        numbers[FROM],
        numbers[TO],
        numbers[TERM],
        numbers[LOG_TERM],
        numbers[INDEX],
        asksForRead ? List.of() : List.copyOf(entries),
        numbers[COMMIT],
        numbers[REJECT] != 0,
        numbers[REJECT_HINT],
        number,
        type == MessageType.SNAPSHOT ? snapshot : null);
  }

  /**
   * Reads the id of a heartbeat round or read request from a context of eight bytes. An empty
   * context has none.
   */
  private static long numberIn(byte[] context) throws IOException {
    if (context.length != 0 && context.length != Long.BYTES) {
      throw new IOException("a context of " + context.length + " bytes");
    }
    return context.length == 0 ? 0 : ByteBuffer.wrap(context).getLong();
  }

  /**
   * Reads an entry.
   *
   * @throws IOException if the bytes are not a valid entry
   */
  static Entry readEntry(byte[] bytes) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    long type = 0;
    long term = 0;
    long index = 0;
    byte[] data = NOTHING;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> type = in.readUInt64();
        case 2 -> term = in.readUInt64();
        case 3 -> index = in.readUInt64();
        case 4 -> data = in.readByteArray();
        default -> in.skipField(tag);
      }
    }
    try {
      return new Entry(term, index, EntryType.of(type), data);
    } catch (IllegalArgumentException e) {
      throw new IOException("not an entry", e);
    }
  }
}

package dev.balsa.server.etcdcompat.peer;

import dev.balsa.raft.Entry;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.state.command.RaftProto;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Frames of the stream for entries, which etcd calls {@code msgappv2}. Reader and writer remember
 * the term and index at which the last message ended, so that they need not be repeated.
 *
 * <pre>
 *   00                                                       keep-alive
 *   01 | count | count times: length | entry | commit        continues the last message
 *   02 | length | message                                    a complete message
 * </pre>
 *
 * <p>All numbers have eight bytes, big endian. Each stream and direction needs its own object.
 */
final class AppendFrames implements StreamFrames {

  private static final int ALIVE = 0;
  private static final int ENTRIES = 1;
  private static final int WHOLE = 2;

  private final long self;
  private final long other;
  private long term;
  private long index;

  /**
   * @param self the member at this end
   * @param other the member at the other end
   */
  AppendFrames(long self, long other) {
    this.self = self;
    this.other = other;
  }

  @Override
  public void writeAlive(ByteBuf out) {
    out.writeByte(ALIVE);
  }

  @Override
  public void write(Message message, ByteBuf out) {
    boolean continues =
        message.index() == index && message.logTerm() == term && message.term() == term;
    if (continues && message.type() != MessageType.SNAPSHOT) {
      out.writeByte(ENTRIES);
      out.writeLong(message.entries().size());
      for (Entry entry : message.entries()) {
        byte[] bytes = RaftMessageCodec.toProto(entry).toByteArray();
        out.writeLong(bytes.length).writeBytes(bytes);
      }
      out.writeLong(message.commit());
      index += message.entries().size();
    } else {
      byte[] bytes = RaftMessageCodec.write(message);
      out.writeByte(WHOLE).writeLong(bytes.length).writeBytes(bytes);
      advance(message);
    }
  }

  private void advance(Message message) {
    term = message.term();
    index = message.index() + message.entries().size();
  }

  @Override
  public boolean read(ByteBuf in, List<Object> messages) throws IOException {
    if (!in.isReadable()) {
      return false;
    }
    int kind = in.readByte();
    return switch (kind) {
      case ALIVE -> true;
      case ENTRIES -> readEntries(in, messages);
      case WHOLE -> readWhole(in, messages);
      default -> throw new IOException("unknown frame type " + kind);
    };
  }

  private boolean readWhole(ByteBuf in, List<Object> messages) throws IOException {
    byte[] bytes = StreamFrames.readSized(in);
    if (bytes == null) {
      return false;
    }
    Message message = RaftMessageCodec.read(bytes);
    if (message == null || message.type() != MessageType.APPEND) {
      throw new IOException("unexpected message type in the append stream");
    }
    advance(message);
    messages.add(message);
    return true;
  }

  private boolean readEntries(ByteBuf in, List<Object> messages) throws IOException {
    if (in.readableBytes() < Long.BYTES) {
      return false;
    }
    long count = in.readLong();
    if (count < 0 || count > StreamFrames.MAX_BYTES / Long.BYTES) {
      throw new IOException("invalid number of entries: " + count);
    }
    List<Entry> entries = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      byte[] bytes = StreamFrames.readSized(in);
      if (bytes == null) {
        return false;
      }
      entries.add(RaftMessageCodec.fromProto(RaftProto.Entry.parseFrom(bytes)));
    }
    if (in.readableBytes() < Long.BYTES) {
      return false;
    }
    long commit = in.readLong();
    messages.add(
        new Message(
            MessageType.APPEND,
            other,
            self,
            term,
            term,
            index,
            List.copyOf(entries),
            commit,
            false,
            0,
            0,
            null));
    index += count;
    return true;
  }
}

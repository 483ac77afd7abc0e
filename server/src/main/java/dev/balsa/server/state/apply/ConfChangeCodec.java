package dev.balsa.server.state.apply;

import com.google.protobuf.ByteString;
import dev.balsa.raft.ConfChangeType;
import dev.balsa.server.state.command.RaftProto.ConfChange;
import java.io.IOException;
import java.util.List;

/** Encodes and decodes the data of a {@code CONF_CHANGE} entry, a {@code raftpb.ConfChange}. */
public final class ConfChangeCodec {

  /**
   * A change of one member, and the id of its request.
   *
   * @param requestId identifies the request for the member that waits for its outcome
   * @param context the member as JSON; empty if the change needs only the id
   */
  public record Decoded(long requestId, ConfChangeType type, long memberId, byte[] context) {

    /**
     * The member to change, as far as the entry describes it.
     *
     * @throws IllegalArgumentException if the description cannot be decoded
     */
    public MemberJson.Context subject() {
      return context.length == 0
          ? new MemberJson.Context(new MemberInfo(memberId, "", List.of(), List.of(), false), false)
          : MemberJson.decode(context);
    }
  }

  private ConfChangeCodec() {}

  /** Encodes a configuration entry. */
  public static byte[] encode(Decoded change) {
    ConfChange.Builder out =
        ConfChange.newBuilder()
            .setId(change.requestId())
            .setType(change.type().number())
            .setNodeId(change.memberId());
    if (change.context().length > 0) {
      out.setContext(ByteString.copyFrom(change.context()));
    }
    return out.build().toByteArray();
  }

  /**
   * Decodes a configuration entry.
   *
   * @throws IOException if the bytes are not such a change
   */
  public static Decoded decode(byte[] data) throws IOException {
    ConfChange in = ConfChange.parseFrom(data);
    return new Decoded(
        in.getId(), ConfChangeType.of(in.getType()), in.getNodeId(), in.getContext().toByteArray());
  }
}

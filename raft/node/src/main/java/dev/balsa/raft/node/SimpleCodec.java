package dev.balsa.raft.node;

import dev.balsa.raft.ConfChange;
import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Members;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The default format of entries, in which {@link RaftNode#propose(byte[])} and {@link
 * RaftNode#changeMembers} write them.
 *
 * <pre>
 *   command             request ID (8 bytes) | the command
 *   membership change   request ID (8 bytes) | type (4 bytes) | member ID (8 bytes)
 * </pre>
 */
public final class SimpleCodec implements EntryCodec {

  private static final int CHANGE_BYTES = 2 * Long.BYTES + Integer.BYTES;

  SimpleCodec() {}

  static Proposal encode(long requestId, byte[] command) {
    ByteBuffer data =
        ByteBuffer.allocate(Long.BYTES + command.length).putLong(requestId).put(command);
    return new Proposal(requestId, EntryType.NORMAL, data.array());
  }

  static Proposal encode(long requestId, ConfChangeType type, long memberId) {
    ByteBuffer data = ByteBuffer.allocate(CHANGE_BYTES);
    data.putLong(requestId).putInt(type.number()).putLong(memberId);
    return new Proposal(requestId, EntryType.CONF_CHANGE, data.array());
  }

  @Override
  public long requestIdOf(Entry entry) throws IOException {
    if (entry.data().length < Long.BYTES) {
      throw new IOException("entry has no request ID: " + entry);
    }
    return ByteBuffer.wrap(entry.data()).getLong();
  }

  @Override
  public boolean removes(Entry change, long memberId) {
    ByteBuffer data = ByteBuffer.wrap(change.data());
    return data.remaining() == CHANGE_BYTES
        && data.position(Long.BYTES).getInt() == ConfChangeType.REMOVE_NODE.number()
        && data.getLong() == memberId;
  }

  /** The command in an entry. */
  public static ByteBuffer command(Entry entry) {
    return ByteBuffer.wrap(entry.data()).position(Long.BYTES).slice().asReadOnlyBuffer();
  }

  /** Applies the membership change in an entry; voids it if it would leave no voter. */
  public static Reconfiguration reconfigure(Entry entry, Members before) {
    ByteBuffer data = command(entry);
    ConfChangeType type = ConfChangeType.of(data.getInt());
    long id = data.getLong();
    Set<Long> voters = new TreeSet<>(before.voters());
    Set<Long> learners = new TreeSet<>(before.learners());
    if (type != ConfChangeType.UPDATE_NODE) {
      voters.remove(id);
      learners.remove(id);
    }
    if (type == ConfChangeType.ADD_NODE) {
      voters.add(id);
    } else if (type == ConfChangeType.ADD_LEARNER_NODE) {
      learners.add(id);
    }
    if (id == 0 || voters.isEmpty()) {
      return new Reconfiguration(ConfChange.of(type, 0), before);
    }
    Members after =
        new Members(List.copyOf(voters), List.copyOf(learners), List.of(), List.of(), false);
    return new Reconfiguration(ConfChange.of(type, id), after);
  }
}

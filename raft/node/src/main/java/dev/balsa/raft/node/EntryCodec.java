package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import java.io.IOException;

/**
 * The node's access to the data of entries, whose format belongs to the application. The default is
 * {@link SimpleCodec}.
 */
public interface EntryCodec {

  /**
   * The request ID in an entry that was made from a {@link Proposal}. Any thread.
   *
   * @throws IOException if the entry has another format
   */
  long requestIdOf(Entry entry) throws IOException;

  /**
   * Whether a membership change asks to remove a member. Without this answer, the removal of one of
   * two voters can leave the other without a leader; see {@link dev.balsa.raft.RemovalHandover}.
   *
   * @throws IOException if the entry has another format
   */
  default boolean removes(Entry change, long memberId) throws IOException {
    return false;
  }

  /**
   * Lets the leader add to a command before it is appended, for example the time. Called by the
   * thread that runs consensus.
   *
   * @return the same array if nothing changes
   */
  default byte[] stamp(byte[] data, long term) {
    return data;
  }

  /** Notes that the data stamped last did not get into the log. Same thread as {@link #stamp}. */
  default void onRefused() {}
}

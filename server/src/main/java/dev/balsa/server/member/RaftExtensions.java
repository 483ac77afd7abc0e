package dev.balsa.server.member;

import dev.balsa.api.WireExtension;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import java.util.List;

/**
 * Writes and reads the second meanings of fields in Raft's messages that {@link WireExtension}
 * lists. Raft does not use these fields there, so every transport carries them, and older releases
 * and etcd ignore them.
 */
public final class RaftExtensions {

  private RaftExtensions() {}

  /**
   * Returns an outgoing message with the sender's {@link HistoryId}.
   *
   * @param commit replaces the message's
   * @param disputed in a SNAPSHOT, the mark for {@link SnapshotGate}
   */
  public static Message stamp(Message message, long historyId, long commit, boolean disputed) {
    return message.type() == MessageType.APPEND_REPLY
        ? message
        : new Message(
            message.type(),
            message.from(),
            message.to(),
            message.term(),
            message.logTerm(),
            message.index(),
            message.entries(),
            commit,
            disputed || message.reject(),
            historyId,
            message.context(),
            message.snapshot());
  }

  /** The sender's {@link HistoryId} in a message. */
  public static long historyIdIn(Message message) {
    return message.type() == MessageType.APPEND_REPLY ? HistoryId.UNKNOWN : message.rejectHint();
  }

  /** Whether the leader that sent this snapshot says that its data are disputed. */
  public static boolean isDisputed(Message snapshot) {
    return snapshot.reject();
  }

  /**
   * The message that tells a member that it has another history.
   *
   * @param lastIndex the end of the leader's log, if that is the evidence; else 0
   */
  public static Message notification(long from, long to, long historyId, long lastIndex) {
    MessageType type = MessageType.HEARTBEAT_REPLY;
    return new Message(type, from, to, 0, 0, lastIndex, List.of(), 0, true, historyId, 0, null);
  }

  /** Whether a message is a {@link #notification}. */
  public static boolean isNotification(Message message) {
    return message.type() == MessageType.HEARTBEAT_REPLY && message.reject();
  }
}

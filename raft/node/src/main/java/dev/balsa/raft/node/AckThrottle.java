package dev.balsa.raft.node;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Holds back a follower's acknowledgements while too many committed entries wait to be applied.
 * They wait in memory, and a leader can send faster than a follower applies; without
 * acknowledgements, its window stops it. Node agent only.
 *
 * <p>The wait always ends, because committed entries need nothing from the leader to be applied.
 */
final class AckThrottle {

  private final LongSupplier unappliedBytes;
  private final long maxBytes;

  /** The newest acknowledgement, which stands for the earlier ones; null if there is none. */
  private Message held;

  AckThrottle(LongSupplier unappliedBytes, long maxBytes) {
    this.unappliedBytes = unappliedBytes;
    this.maxBytes = maxBytes;
  }

  /** Returns the messages that may leave now. */
  List<Message> filter(List<Message> messages) {
    if (messages.isEmpty() || unappliedBytes.getAsLong() <= maxBytes) {
      return messages;
    }
    List<Message> others = new ArrayList<>();
    for (Message message : messages) {
      if (message.type() != MessageType.APPEND_REPLY || message.reject()) {
        others.add(message);
      } else if (held == null || message.term() > held.term() || message.index() > held.index()) {
        held = message;
      }
    }
    return others;
  }

  /** Returns the acknowledgement that was held back, if it may leave now; otherwise null. */
  Message release() {
    if (held == null || unappliedBytes.getAsLong() > maxBytes) {
      return null;
    }
    Message due = held;
    held = null;
    return due;
  }
}

package dev.balsa.jepsen.sim;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;

/**
 * Simulates the messages of a cluster in which some members behave like etcd.
 *
 * <pre>
 *   a refused proposal                    the sender is not informed
 *   the same at an etcd follower          forwarded once more, with the original sender
 *   a new commit index                    an append without entries, which is answered
 *   a message without an open stream      is sent separately, and may overtake others
 * </pre>
 *
 * <p>If all members are Balsa's, messages are unchanged.
 */
final class PeerQuirks {
  /** One in this many messages finds no open stream. */
  private static final int ALONE_ONE_IN = 16;

  private final int etcds;
  private final SimRandom random;

  /**
   * @param etcds number of members that behave like etcd, starting with the first
   */
  PeerQuirks(int etcds, long seed) {
    this.etcds = etcds;
    this.random = SimRandom.of(seed, "manners of etcds");
  }

  /** The message that is actually sent; null if etcd's protocol has no such message. */
  Message onWire(Message message, InjectionPoints injectionPoints) {
    if (etcds == 0) {
      return message;
    }
    return switch (message.type()) {
      case PROPOSE_REFUSED -> injectionPoints.sendsRefusalsToEtcds() ? message : null;
      // A member that takes etcd for one of its own kind: etcd does not check the term.
      case PROPOSE -> injectionPoints.sendsRefusalsToEtcds() ? message.withLogTerm(0) : message;
      case COMMIT -> as(MessageType.APPEND, message, message.to());
      default -> message;
    };
  }

  /** Whether a message may overtake earlier ones. */
  boolean mayOvertake() {
    return etcds > 0 && random.oneIn(ALONE_ONE_IN);
  }

  /** Whether that member forwards proposals that were already forwarded to it. */
  boolean passesOn(int place) {
    return place < etcds;
  }

  /** The same proposal for another member, with the original sender. */
  static Message passedOn(Message message, long leaderId) {
    return as(message.type(), message, leaderId);
  }

  private static Message as(MessageType type, Message message, long to) {
    return new Message(
        type,
        message.from(),
        to,
        message.term(),
        message.logTerm(),
        message.index(),
        message.entries(),
        message.commit(),
        message.reject(),
        message.rejectHint(),
        message.context(),
        message.snapshot());
  }
}

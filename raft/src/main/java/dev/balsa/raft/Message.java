package dev.balsa.raft;

import java.util.List;
import java.util.Objects;

/**
 * A message between members. Raft stays correct if messages are lost, duplicated, delayed or
 * reordered.
 *
 * <p>One flat record for all types keeps codecs simple. The meaning of a field depends on the type;
 * the core leaves unused fields 0, false, empty or null, and ignores them. So an application may
 * carry its own data in them, as Balsa's server does:
 *
 * <pre>
 *  type              term  logTerm          index              commit  context  other
 *  APPEND            yes   term at index    entry before them  yes              entries
 *  APPEND_REPLY      yes   term at the hint matched, or asked                   reject, rejectHint
 *  HEARTBEAT         yes                                       yes     round
 *  HEARTBEAT_REPLY   yes                                               round
 *  VOTE, PRE_VOTE    yes   last entry's     last entry's       yes     1: forced by a transfer;
 *                                                                      else 2 * term at commit
 *  VOTE_REPLY, ...   yes   term at commit                     yes              reject
 *  SNAPSHOT          yes                                                        snapshot
 *  PROPOSE                 valid in, or 0                                       entries (type, data)
 *  PROPOSE_REFUSED         the proposal's                              why      entries (type, data)
 *  READ_INDEX              the sender's                                yes
 *  READ_INDEX_REPLY  yes                    read at it                 yes
 *  TRANSFER_LEADER                                                     the successor's id
 *  TIMEOUT_NOW       yes
 *  COMMIT            yes   term at index    end of what was  yes
 *                                           sent
 * </pre>
 *
 * @param type what it asks or answers
 * @param from the sender's member id
 * @param to the receiver's member id
 * @param term the sender's term; of PRE_VOTE and its granting reply the term to come; 0 where terms
 *     play no part
 * @param logTerm a term out of the sender's log
 * @param index an index of the log
 * @param entries entries of the log, in order without a hole
 * @param commit the sender's commit index, as far as it concerns the receiver
 * @param reject whether a reply says no
 * @param rejectHint where the logs may agree, in a rejecting APPEND_REPLY
 * @param context a number that the reply brings back
 * @param snapshot the mark of a SNAPSHOT, else null
 */
public record Message(
    MessageType type,
    long from,
    long to,
    long term,
    long logTerm,
    long index,
    List<Entry> entries,
    long commit,
    boolean reject,
    long rejectHint,
    long context,
    SnapshotMetadata snapshot) {

  /** The context of a VOTE that a leadership transfer forces, which leader stickiness lets pass. */
  static final long FORCED = 1;

  public Message {
    Objects.requireNonNull(type, "type");
    entries = entries == null ? List.of() : entries;
  }

  static Message append(
      long from,
      long to,
      long term,
      long prevIndex,
      long prevTerm,
      List<Entry> entries,
      long commit) {
    return new Message(
        MessageType.APPEND,
        from,
        to,
        term,
        prevTerm,
        prevIndex,
        entries,
        commit,
        false,
        0,
        0,
        null);
  }

  static Message commit(long from, long to, long term, long lastIndex, long lastTerm, long commit) {
    return new Message(
        MessageType.COMMIT,
        from,
        to,
        term,
        lastTerm,
        lastIndex,
        List.of(),
        commit,
        false,
        0,
        0,
        null);
  }

  static Message appendAccept(long from, long to, long term, long matchIndex) {
    return plain(MessageType.APPEND_REPLY, from, to, term, 0, matchIndex, 0);
  }

  static Message appendReject(
      long from, long to, long term, long rejectedIndex, long hintIndex, long hintTerm) {
    return new Message(
        MessageType.APPEND_REPLY,
        from,
        to,
        term,
        hintTerm,
        rejectedIndex,
        List.of(),
        0,
        true,
        hintIndex,
        0,
        null);
  }

  static Message heartbeat(long from, long to, long term, long commit, long round) {
    return new Message(
        MessageType.HEARTBEAT, from, to, term, 0, 0, List.of(), commit, false, 0, round, null);
  }

  static Message heartbeatReply(long from, long to, long term, long round) {
    return plain(MessageType.HEARTBEAT_REPLY, from, to, term, 0, 0, round);
  }

  static Message voteRequest(
      MessageType type,
      long from,
      long to,
      long term,
      long lastIndex,
      long lastTerm,
      boolean forced) {
    return plain(type, from, to, term, lastTerm, lastIndex, forced ? FORCED : 0);
  }

  static Message voteReply(
      MessageType type,
      long from,
      long to,
      long term,
      boolean reject,
      long commit,
      long commitTerm) {
    return new Message(type, from, to, term, commitTerm, 0, List.of(), commit, reject, 0, 0, null);
  }

  static Message snapshot(long from, long to, long term, SnapshotMetadata mark) {
    return new Message(MessageType.SNAPSHOT, from, to, term, 0, 0, List.of(), 0, false, 0, 0, mark);
  }

  static Message propose(long from, long to, List<Entry> entries) {
    return new Message(MessageType.PROPOSE, from, to, 0, 0, 0, entries, 0, false, 0, 0, null);
  }

  static Message proposeRefused(Message proposal, ProposalResult reason, List<Entry> entries) {
    return new Message(
        MessageType.PROPOSE_REFUSED,
        proposal.to,
        proposal.from,
        0,
        proposal.logTerm,
        0,
        entries,
        0,
        true,
        0,
        reason.number(),
        null);
  }

  /** Why the entries of a PROPOSE_REFUSED were not taken. */
  public ProposalResult refusal() {
    return ProposalResult.of(context);
  }

  /**
   * The term is not in the usual place, because etcd accepts none there. Members of etcd and of
   * older releases leave it out.
   */
  static Message readIndex(long from, long to, long senderTerm, long context) {
    return plain(MessageType.READ_INDEX, from, to, 0, senderTerm, 0, context);
  }

  static Message readIndexReply(long from, long to, long term, long index, long context) {
    return plain(MessageType.READ_INDEX_REPLY, from, to, term, 0, index, context);
  }

  static Message transferLeader(long from, long to, long successor) {
    return plain(MessageType.TRANSFER_LEADER, from, to, 0, 0, 0, successor);
  }

  static Message timeoutNow(long from, long to, long term) {
    return plain(MessageType.TIMEOUT_NOW, from, to, term, 0, 0, 0);
  }

  private static Message plain(
      MessageType type, long from, long to, long term, long logTerm, long index, long context) {
    return new Message(type, from, to, term, logTerm, index, List.of(), 0, false, 0, context, null);
  }

  /**
   * This message with the mark of the snapshot that really travels, which its sender learns only
   * when it has made it.
   */
  public Message withSnapshot(SnapshotMetadata mark) {
    return new Message(
        type, from, to, term, logTerm, index, entries, commit, reject, rejectHint, context, mark);
  }

  /** This message with another log term; for a PROPOSE, the only term in which it is accepted. */
  public Message withLogTerm(long other) {
    return new Message(
        type, from, to, term, other, index, entries, commit, reject, rejectHint, context, snapshot);
  }

  /** This message with other entries. */
  public Message withEntries(List<Entry> others) {
    return new Message(
        type,
        from,
        to,
        term,
        logTerm,
        index,
        others,
        commit,
        reject,
        rejectHint,
        context,
        snapshot);
  }

  /**
   * This vote request with the sender's commit index. The term there is doubled, so that no member
   * takes it for {@link #FORCED}; earlier releases and etcd ignore both.
   */
  Message withCommit(long commitIndex, long commitTerm) {
    return isForced()
        ? this
        : new Message(
            type,
            from,
            to,
            term,
            logTerm,
            index,
            entries,
            commitIndex,
            false,
            0,
            2 * commitTerm,
            null);
  }

  /** The term at the commit index of a vote request or its reply; 0 if the message has none. */
  long commitTerm() {
    return switch (type) {
      case VOTE, PRE_VOTE -> context / 2;
      case VOTE_REPLY, PRE_VOTE_REPLY -> logTerm;
      default -> 0;
    };
  }

  boolean isAcceptance() {
    return type == MessageType.APPEND_REPLY && !reject;
  }

  boolean isForced() {
    return context == FORCED;
  }

  /** Whether only a leader of the message's term sends this. */
  boolean isFromLeader() {
    return type == MessageType.APPEND
        || type == MessageType.COMMIT
        || type == MessageType.HEARTBEAT
        || type == MessageType.SNAPSHOT;
  }
}

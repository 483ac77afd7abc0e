package dev.balsa.raft.node;

import dev.balsa.raft.EntryType;

/**
 * A command or membership change to put into the log.
 *
 * @param requestId from {@link RaftNode#nextRequestId}; the data must contain it, see {@link
 *     EntryCodec}
 * @param leaderTerm the term in which this member must be the leader for the proposal to be valid;
 *     {@link #ANY_TERM} if any leader may take it, in any term
 */
public record Proposal(long requestId, EntryType type, byte[] data, long leaderTerm) {

  /** The term of a proposal that any leader may take. */
  public static final long ANY_TERM = 0;

  /** A proposal that any leader may take. */
  public Proposal(long requestId, EntryType type, byte[] data) {
    this(requestId, type, data, ANY_TERM);
  }
}

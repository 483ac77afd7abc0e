package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import java.util.List;
import java.util.function.Predicate;

/**
 * A command or membership change to put into the log.
 *
 * @param requestId from {@link RaftNode#nextRequestId}; the data must contain it, see {@link
 *     EntryCodec}
 * @param leaderTerm the term in which this member must be the leader for the proposal to be valid;
 *     {@link #ANY_TERM} if any leader may take it, in any term
 * @param isObsolete for a proposal with a term: tested just before it is appended, on the thread
 *     that runs consensus, with the entries that are not applied yet; null if there is no such test
 */
public record Proposal(
    long requestId,
    EntryType type,
    byte[] data,
    long leaderTerm,
    Predicate<List<Entry>> isObsolete) {

  /** The term of a proposal that any leader may take. */
  public static final long ANY_TERM = 0;

  /** A proposal that holds whatever else is in the log. */
  public Proposal(long requestId, EntryType type, byte[] data, long leaderTerm) {
    this(requestId, type, data, leaderTerm, null);
  }

  /** A proposal that any leader may take. */
  public Proposal(long requestId, EntryType type, byte[] data) {
    this(requestId, type, data, ANY_TERM);
  }
}

package dev.balsa.raft;

import java.util.List;

/**
 * Lets a leader serve members that lag from the caller's log on disk, where it would otherwise ask
 * for a snapshot. The caller says where that log begins, asks who waits for it, reads at its own
 * pace, and passes on what it has read.
 *
 * <p>Only entries that this core has had in memory are sent, because it must know their terms.
 */
public final class StoredLog {

  private final RaftCore core;

  /** Creates the view of this member's stored log, for the thread that owns the core. */
  public StoredLog(RaftCore core) {
    this.core = core;
  }

  /**
   * A member that can take more entries, which are no longer in memory.
   *
   * @param nextIndex the first of them
   */
  public record Demand(long memberId, long nextIndex) {}

  /**
   * Sets the first entry that the caller can read; {@link Long#MAX_VALUE}, as at the start of each
   * term, for none. Has no effect while the member does not lead.
   */
  public void setFirstIndex(long index) {
    Leader leader = core.leader();
    if (leader != null) {
      leader.peers().setFirstStored(index);
    }
  }

  /** The size of the entries that the core still has in memory, in any role. */
  public long memoryBytes() {
    return core.member.log.memoryBytes();
  }

  /** The members that wait for stored entries now. */
  public List<Demand> demands() {
    Leader leader = core.leader();
    return leader == null ? List.of() : leader.peers().demands();
  }

  /** The next entry that a member is to be sent; 0 if this member does not lead it. */
  public long nextIndexOf(long memberId) {
    Leader leader = core.leader();
    Progress peer = leader == null ? null : leader.peers().find(memberId);
    return peer == null ? 0 : peer.next();
  }

  /**
   * Sends a member the entries that it needs next, as far as it can take them.
   *
   * @param read entries in the order in which they were written, including overwritten ones
   * @return how many of them were sent or are not needed; the caller offers the others again
   */
  public int send(long memberId, List<Entry> read) {
    Leader leader = core.leader();
    return leader == null ? 0 : leader.sendStored(memberId, read);
  }
}

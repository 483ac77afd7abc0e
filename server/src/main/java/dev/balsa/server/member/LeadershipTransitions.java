package dev.balsa.server.member;

import dev.balsa.mvcc.Store;
import dev.balsa.raft.Members;
import dev.balsa.raft.RaftRole;
import dev.balsa.raft.SoftState;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;

/**
 * Handles gaining and losing leadership: starts or stops the expiry of leases, and updates the
 * metrics.
 */
final class LeadershipTransitions {

  private static final Log LOG = Log.of(LeadershipTransitions.class);

  private final long memberId;
  private final ApplyAgent apply;
  private final LeaseExpiryTracker leases;
  private final Store store;
  private final long graceNanos;
  private final Metrics metrics;

  /** The term in which this member leads; 0 while it does not. */
  private long leadingTerm;

  private long lastLeaderId;

  /**
   * @param graceNanos added to every lease's time after a change of leader
   */
  LeadershipTransitions(
      long memberId,
      ApplyAgent apply,
      LeaseExpiryTracker leases,
      Store store,
      long graceNanos,
      Metrics metrics) {
    this.memberId = memberId;
    this.apply = apply;
    this.leases = leases;
    this.store = store;
    this.graceNanos = graceNanos;
    this.metrics = metrics;
  }

  /** Whether this member is the only voter, so that it need not wait for an election timeout. */
  boolean mayCampaignAlone(Members members) {
    return leadingTerm == 0
        && !members.isJoint()
        && members.voters().size() == 1
        && members.voters().get(0) == memberId;
  }

  /**
   * Sets the term in which this member leads. Node agent.
   *
   * @param term the term in which this member leads; 0 if it does not
   */
  void setLeadingTerm(long term) {
    if (term != leadingTerm) {
      leadingTerm = term;
      apply.tell(now -> takeOver(term, now));
    }
  }

  /** Counts a tick that was so late that a leader's heartbeats were late, too. Node agent. */
  void heartbeatsLate() {
    if (leadingTerm != 0) {
      metrics.server.heartbeatSendFailures.inc();
    }
  }

  /** Called when the leader or this member's role has changed. Node agent. */
  void changed(SoftState soft, long term) {
    logChange(soft, term);
    if (soft.leaderId() != 0 && soft.leaderId() != lastLeaderId) {
      if (lastLeaderId != 0) {
        metrics.server.leaderChangesSeen.inc();
      }
      lastLeaderId = soft.leaderId();
    }
  }

  /** These log lines tell the operator who led when, and how long an election took. */
  private void logChange(SoftState soft, long term) {
    if (soft.leaderId() != 0) {
      String what = soft.leaderId() == memberId ? "leads the cluster" : "follows a leader";
      LOG.info(what, "leader-id", Long.toHexString(soft.leaderId()), "term", term);
    } else if (soft.role() == RaftRole.FOLLOWER) {
      LOG.info("knows no leader", "term", term);
    } else {
      String votes = soft.role() == RaftRole.CANDIDATE ? "votes" : "votes in advance";
      LOG.info("stands for election: asks for " + votes, "term", term);
    }
  }

  private void takeOver(long term, long nowNanos) {
    if (term != 0) {
      leases.promote(store.leases().all(), nowNanos, graceNanos, term);
    } else {
      leases.demote();
    }
  }
}

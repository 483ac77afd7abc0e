package dev.balsa.server.member.membership;

import dev.balsa.raft.RaftStatus;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.health.MemberHealth;
import dev.balsa.server.member.membership.ClusterObservation.Health;
import dev.balsa.server.member.membership.ClusterObservation.Observed;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Measures how well the members follow one leader, from samples of Raft's status. A new leader
 * starts from zero. Not thread-safe.
 */
public final class ProgressTracker {

  /** Election timeouts for which a member may lack an entry before it counts as lost. */
  private static final int LAG_TIMEOUTS = 3;

  /** The samples from which it is concluded that a member's log is faster than the leader's. */
  private static final int RACE_SAMPLES = 20;

  private final long electionNanos;
  private final LongPredicate isConnected;
  private Map<Long, Follower> followers = new TreeMap<>();
  private long sampledNanos;

  /** The time that was observed; it leaves out pauses of this process. */
  private long observedNanos;

  /** Creates the tracker of a member that has begun to lead. */
  public ProgressTracker(long electionNanos, LongPredicate isConnected, long nowNanos) {
    this.electionNanos = electionNanos;
    this.isConnected = isConnected;
    this.sampledNanos = nowNanos;
  }

  long electionNanos() {
    return electionNanos;
  }

  /**
   * Takes a sample; to be called several times per election timeout.
   *
   * @return the time that was observed since the previous one
   */
  public long sample(RaftStatus status, long nowNanos) {
    // A leader that was paused must not take its own silence for that of the others.
    long stepNanos = Math.min(nowNanos - sampledNanos, electionNanos / 2);
    observedNanos += stepNanos;
    sampledNanos = nowNanos;
    Map<Long, Follower> next = new TreeMap<>();
    for (RaftStatus.Peer peer : status.peers()) {
      Follower follower = followers.get(peer.memberId());
      if (follower == null) {
        follower = new Follower(status);
      }
      follower.sample(peer, status.lastIndex());
      follower.sampleLag(peer, status);
      next.put(peer.memberId(), follower);
    }
    followers = next;
    return stepNanos;
  }

  /** Whether a member is unreachable, stalled or lagging, as of the last sample. */
  MemberHealth finding(long memberId) {
    Follower follower = followers.get(memberId);
    return follower == null ? MemberHealth.HEALTHY : follower.finding();
  }

  /** Up to where a member has the log on its disk; 0 if that is not known. */
  long matchIndex(long memberId) {
    Follower follower = followers.get(memberId);
    return follower == null ? 0 : follower.matchIndex;
  }

  /** Whether a member nearly always has entries on its disk before the leader has. */
  boolean outrunsLeader(long memberId) {
    Follower follower = followers.get(memberId);
    return follower != null
        && Integer.bitCount(follower.racesWon << (Integer.SIZE - RACE_SAMPLES))
            >= RACE_SAMPLES * 4 / 5;
  }

  /** Whether a new leader has had the time to find out which members are current. */
  public boolean isWarm() {
    return observedNanos >= electionNanos
        || followers.values().stream().allMatch(each -> each.current || !each.connected);
  }

  /** The members as of the last sample. */
  public List<Observed> members(ClusterSnapshot cluster, long leaderId) {
    List<Observed> members = new ArrayList<>();
    for (MemberInfo member : cluster.members()) {
      boolean corrupt = cluster.alarms().contains(new Alarm(member.id(), Alarm.CORRUPT));
      Follower follower = followers.get(member.id());
      if (follower != null) {
        members.add(new Observed(member, follower.health(), follower.silentNanos(), corrupt));
      } else {
        Health health = member.id() == leaderId ? Health.STABLE : Health.DISCONNECTED;
        members.add(new Observed(member, health, 0, corrupt));
      }
    }
    return members;
  }

  /**
   * Catching up is measured in rounds (Raft thesis, section 4.2.1): a member is current if it gets
   * the log as of the start of a round within an election timeout.
   */
  private final class Follower {
    private boolean connected;
    private boolean current;
    private long heardNanos = observedNanos;
    private long currentSinceNanos = observedNanos;
    private long roundStartNanos = observedNanos;
    private long roundIndex;

    /** The same rounds over the committed entries, which a quorum did manage to write. */
    private long lagStartNanos = observedNanos;

    private long lagIndex;
    private long lagNanos;
    private boolean needsSnapshot;
    private long matchIndex;
    private long progressNanos = observedNanos;

    /** A bit for each sample in which the leader's log had a write pending; 1 if it was ahead. */
    private int racesWon;

    Follower(RaftStatus status) {
      roundIndex = status.lastIndex();
      lagIndex = status.commitIndex();
    }

    void sampleLag(RaftStatus.Peer peer, RaftStatus status) {
      long roundNanos = observedNanos - lagStartNanos;
      lagNanos = Math.max(lagNanos, roundNanos);
      if (peer.matchIndex() >= lagIndex) {
        lagIndex = status.commitIndex();
        lagStartNanos = observedNanos;
        lagNanos = peer.matchIndex() >= lagIndex ? 0 : roundNanos;
      }
      needsSnapshot = peer.state() == RaftStatus.PeerState.SNAPSHOT;
      boolean owesAnswer =
          connected
              && peer.state() == RaftStatus.PeerState.REPLICATE
              && peer.inflightMessages() > 0;
      if (!owesAnswer || peer.matchIndex() != matchIndex) {
        progressNanos = observedNanos;
      }
      matchIndex = peer.matchIndex();
      if (status.persistedIndex() < status.lastIndex()) {
        racesWon = (racesWon << 1) | (matchIndex > status.persistedIndex() ? 1 : 0);
      }
    }

    MemberHealth finding() {
      long stalledNanos = observedNanos - progressNanos;
      if (health() == Health.DOWN) {
        return new MemberHealth(Condition.UNREACHABLE, "");
      } else if (stalledNanos >= LAG_TIMEOUTS * electionNanos) {
        return new MemberHealth(
            Condition.STALLED,
            "it responds, but has stored no entry for " + MemberHealth.text(stalledNanos));
      } else if (lagNanos >= LAG_TIMEOUTS * electionNanos) {
        return new MemberHealth(
            Condition.LAGGING,
            needsSnapshot
                ? "it needs a snapshot"
                : "its log is more than " + MemberHealth.text(lagNanos) + " behind");
      }
      return MemberHealth.HEALTHY;
    }

    void sample(RaftStatus.Peer peer, long lastIndex) {
      connected = isConnected.test(peer.memberId());
      if (connected && peer.recentlyActive()) {
        heardNanos = observedNanos;
      }
      boolean inTime = observedNanos - roundStartNanos < electionNanos;
      boolean reached = peer.matchIndex() >= roundIndex;
      if (reached) {
        roundIndex = lastIndex;
        roundStartNanos = observedNanos;
      }
      current = inTime && (reached || current) && connected && silentNanos() < electionNanos;
      if (!current) {
        currentSinceNanos = observedNanos;
      }
    }

    long silentNanos() {
      return observedNanos - heardNanos;
    }

    Health health() {
      if (silentNanos() >= 2 * electionNanos) {
        return Health.DOWN;
      } else if (!current) {
        return connected ? Health.LAGGING : Health.DISCONNECTED;
      }
      return observedNanos - currentSinceNanos >= 2 * electionNanos
          ? Health.STABLE
          : Health.CURRENT;
    }
  }
}

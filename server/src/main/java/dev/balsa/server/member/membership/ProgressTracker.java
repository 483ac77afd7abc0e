package dev.balsa.server.member.membership;

import dev.balsa.raft.RaftStatus;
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

  /** Takes a sample; to be called several times per election timeout. */
  public void sample(RaftStatus status, long nowNanos) {
    // A leader that was paused must not take its own silence for that of the others.
    observedNanos += Math.min(nowNanos - sampledNanos, electionNanos / 2);
    sampledNanos = nowNanos;
    Map<Long, Follower> next = new TreeMap<>();
    for (RaftStatus.Peer peer : status.peers()) {
      Follower follower = followers.get(peer.memberId());
      if (follower == null) {
        follower = new Follower(status.lastIndex());
      }
      follower.sample(peer, status.lastIndex());
      next.put(peer.memberId(), follower);
    }
    followers = next;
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

    Follower(long lastIndex) {
      roundIndex = lastIndex;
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

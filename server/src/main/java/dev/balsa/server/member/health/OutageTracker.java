package dev.balsa.server.member.health;

import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Finds the members that keep going away and coming back. Every member counts, so that a new leader
 * knows what happened before its term. Not thread-safe.
 */
public final class OutageTracker {

  /** A member is flapping when it has returned from this many outages in a row. */
  private static final int FLAPPING_OUTAGES = 3;

  private final long selfId;
  private final long recoveryNanos;
  private final LongPredicate isConnected;
  private Map<Long, History> members = new TreeMap<>();

  /**
   * @param recoveryNanos how long a member has to stay for its outages to be forgotten
   */
  public OutageTracker(long selfId, long recoveryNanos, LongPredicate isConnected) {
    this.selfId = selfId;
    this.recoveryNanos = recoveryNanos;
    this.isConnected = isConnected;
  }

  /** Takes a sample; to be called several times per election timeout. */
  public void sample(ClusterSnapshot cluster, long nowNanos) {
    Map<Long, History> next = new TreeMap<>();
    int spare = 0;
    for (MemberInfo member : cluster.members()) {
      long id = member.id();
      History history = members.containsKey(id) ? members.get(id) : new History();
      history.sample(id == selfId || isConnected.test(id), nowNanos);
      next.put(id, history);
      if (!member.learner()) {
        spare += history.connected ? 1 : -1;
      }
    }
    members = next;
    // A member that reaches no majority is probably the one that is cut off.
    boolean isolated = spare <= 0;
    next.forEach(
        (id, history) -> {
          if (!history.connected && (isolated || cluster.autopilot().profile(id).isStopping())) {
            history.excused = true;
          }
        });
  }

  /** Whether a member is flapping, as of the last sample. */
  public MemberHealth health(long memberId) {
    History history = members.get(memberId);
    return history == null || history.outages < FLAPPING_OUTAGES
        ? MemberHealth.HEALTHY
        : new MemberHealth(
            Condition.FLAPPING,
            "it crashed or lost its connection %d times in a row, and has to stay up for %s"
                .formatted(history.outages, MemberHealth.text(recoveryNanos)));
  }

  private final class History {
    private boolean connected;

    /** Whether the present outage does not count, as the time before the first connection. */
    private boolean excused = true;

    private int outages;
    private long returnedNanos;

    void sample(boolean isUp, long nowNanos) {
      if (isUp && !connected) {
        outages += excused ? 0 : 1;
        excused = false;
        returnedNanos = nowNanos;
      } else if (isUp && nowNanos - returnedNanos >= recoveryNanos) {
        outages = 0;
      }
      connected = isUp;
    }
  }
}

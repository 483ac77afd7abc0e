package dev.balsa.server.member.maintenance;

import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.MvccException;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.PeriodicTask;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Compares this member's data with the others' when the leader asks for it, or when a CORRUPT alarm
 * names it, and stops the member to be rebuilt if a majority disagrees. The leader's word is not
 * enough for that, because the leader may be the one that differs.
 */
final class SelfHashCheck implements PeriodicTask {
  private static final Log LOG = Log.of(SelfHashCheck.class);
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final MemberApi memberApi;
  private final PeerLink peers;

  private volatile boolean requested;
  private volatile boolean inProgress;

  /** This member's hash. It waits for a tick, so that the others have reached its revision. */
  private volatile HashKv mine;

  // Node agent only.
  private long pauseNanos = MIN_PAUSE_NANOS;
  private long nextNanos;

  SelfHashCheck(MemberApi memberApi, PeerLink peers, long nowNanos) {
    this.memberApi = memberApi;
    this.peers = peers;
    this.nextNanos = nowNanos;
  }

  @Override
  public void tick(long nowNanos, boolean leads) {
    HashKv own = mine;
    if (own != null) {
      mine = null;
      PeerHashRound.ask(
          peers, memberApi.cluster(), own.hashRevision(), others -> conclude(own, others));
    }
    if (inProgress || !memberApi.cluster().autopilot().enabled()) {
      return;
    }
    if (memberApi.maintenance().damage().takeComparisonRequest()) {
      requested = true;
    }
    if (!requested && !hasAlarm()) {
      pauseNanos = MIN_PAUSE_NANOS;
    } else if (nowNanos - nextNanos >= 0) {
      nextNanos = nowNanos + pauseNanos;
      pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
      inProgress = true;
      if (!memberApi.background().execute(this::hash)) {
        inProgress = false;
      }
    }
  }

  private boolean hasAlarm() {
    return memberApi
        .cluster()
        .alarms()
        .contains(new Alarm(memberApi.cluster().memberId(), Alarm.CORRUPT));
  }

  private void hash() {
    try {
      mine = memberApi.reads().view().hashKv(0);
    } catch (MvccException e) {
      LOG.warn("failed to hash this member's data; will retry", "error", e.getMessage());
      inProgress = false;
    }
  }

  private void conclude(HashKv own, Map<Long, HashKv> others) {
    HashTally tally = HashTally.of(memberApi.cluster(), own, others);
    Optional<Boolean> verdict = tally.condemns(memberApi.cluster().memberId(), hasAlarm());
    if (verdict.isEmpty()) {
      LOG.warn("no majority of the other voters has one hash; will compare again");
    } else if (verdict.get()) {
      boolean differs = tally.outsiders().contains(memberApi.cluster().memberId());
      String summary = differs ? "its data differ from the majority's" : "a CORRUPT alarm names it";
      memberApi.maintenance().damage().stop(new DataDamagedException(summary));
    } else {
      LOG.info("this member's data match the majority's", "revision", own.hashRevision());
      requested = false;
    }
    inProgress = false;
  }
}

package dev.balsa.server.member.health;

import dev.balsa.raft.node.LogWrites;
import java.util.ArrayDeque;

/**
 * Measures how this member's own log and state machine progress. One thread samples; any may read.
 *
 * <p>Only a standstill is judged here. Whether a member is slow depends on the others: under heavy
 * load, or on the same kind of disk, all are.
 */
public final class LocalProgress {

  /** Election timeouts after which a log write counts as hung. */
  private static final int LOG_TIMEOUTS = 2;

  /** The same for applying; a large transaction may take seconds. */
  private static final int APPLY_TIMEOUTS = 5;

  /** The write time is the median of this many periods, so that one outlier does not count. */
  private static final int PERIODS = 5;

  /** Election timeouts after which a period says nothing about the disk any more. */
  private static final int MAX_PERIOD_AGE = 60;

  /** The part of a member that writes wait for. */
  public enum Standstill {
    NONE,
    LOG,
    APPLY
  }

  private record Period(long endNanos, long meanNanos) {}

  private final long electionNanos;
  private final ArrayDeque<Period> periods = new ArrayDeque<>();
  private LogWrites atPeriodStart = new LogWrites(0, 0, 0);
  private long periodStartNanos;
  private long sampledNanos;
  private long lastApplied;

  private volatile long medianNanos;

  /** How long the same entry has waited to be applied, without the pauses of this process. */
  private volatile long applyWaitNanos;

  /** How long the same log write has been pending, without the pauses of this process. */
  private long logWaitNanos;

  public LocalProgress(long electionNanos, long nowNanos) {
    this.electionNanos = electionNanos;
    periodStartNanos = nowNanos;
    sampledNanos = nowNanos;
  }

  /** Takes a sample; to be called several times per election timeout. */
  public void sample(LogWrites writes, long committed, long applied, long nowNanos) {
    long step = Math.min(nowNanos - sampledNanos, electionNanos / 2);
    sampledNanos = nowNanos;
    long waited = applyWaitNanos;
    applyWaitNanos = committed > applied && applied == lastApplied ? waited + step : 0;
    lastApplied = applied;
    logWaitNanos = Math.min(logWaitNanos + step, writes.pendingNanos());
    if (nowNanos - periodStartNanos >= electionNanos) {
      endPeriod(writes, nowNanos);
    }
  }

  private void endPeriod(LogWrites writes, long nowNanos) {
    long count = writes.count() - atPeriodStart.count();
    if (count > 0) {
      periods.add(new Period(nowNanos, (writes.totalNanos() - atPeriodStart.totalNanos()) / count));
    }
    if (periods.size() > PERIODS) {
      periods.remove();
    }
    periods.removeIf(period -> nowNanos - period.endNanos() > MAX_PERIOD_AGE * electionNanos);
    atPeriodStart = writes;
    periodStartNanos = nowNanos;
    long[] means = periods.stream().mapToLong(Period::meanNanos).sorted().toArray();
    medianNanos = means.length > PERIODS / 2 ? Math.max(1, means[(means.length - 1) / 2]) : 0;
  }

  /** How long recent log writes took; 0 if there were too few to tell. */
  public long logWriteNanos() {
    return medianNanos;
  }

  /** What has stood still for an election timeout. Sampling thread only. */
  public Standstill standstill() {
    if (logWaitNanos >= electionNanos) {
      return Standstill.LOG;
    }
    return applyWaitNanos >= electionNanos ? Standstill.APPLY : Standstill.NONE;
  }

  /**
   * This member's health as far as it can tell by itself.
   *
   * @param writes as of now: a member without peers takes no samples while its disk hangs
   */
  public MemberHealth health(LogWrites writes) {
    if (writes.pendingNanos() >= LOG_TIMEOUTS * electionNanos) {
      return new MemberHealth(
          Condition.STALLED,
          "a write to its log has not ended after " + MemberHealth.text(writes.pendingNanos()));
    } else if (applyWaitNanos >= APPLY_TIMEOUTS * electionNanos) {
      return new MemberHealth(
          Condition.LAGGING, "it has applied no entry for " + MemberHealth.text(applyWaitNanos));
    }
    return MemberHealth.HEALTHY;
  }
}

package dev.balsa.server.member.membership;

import dev.balsa.raft.RaftStatus;
import dev.balsa.server.member.health.ClusterHealth;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.health.LocalProgress.Standstill;
import dev.balsa.server.member.health.MemberHealth;
import dev.balsa.server.member.health.OutageTracker;
import dev.balsa.server.member.health.PeerReports;
import dev.balsa.server.member.membership.ClusterObservation.Health;
import dev.balsa.server.member.membership.ClusterObservation.Observed;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Judges the members in one term of a leader, from their progress and their reports. A member is
 * slow or lagging only by comparison with others, so load that slows down all marks none. Not
 * thread-safe.
 */
public final class HealthAssessor {

  /** A log is slow if its writes take this many times as long as those of another voter. */
  private static final int SLOW_FACTOR = 4;

  /** Shorter log writes are never slow; nor are those below a twentieth of the election timeout. */
  private static final long MIN_SLOW_NANOS = 50_000_000L;

  /** Election timeouts for which a log has to be slow before that counts. */
  private static final int SLOW_TIMEOUTS = 3;

  /** Election timeouts by which applying may trail the leader; reports are up to three old. */
  private static final int APPLY_TIMEOUTS = 8;

  private final long leaderId;
  private final long electionNanos;
  private final long voterTimeoutNanos;
  private final ProgressTracker progress;
  private final PeerReports reports;
  private final OutageTracker outages;
  private Map<Long, Assessment> assessments = new TreeMap<>();

  /** Creates the assessor of a member that has begun to lead. */
  public HealthAssessor(
      long leaderId,
      long voterTimeoutNanos,
      ProgressTracker progress,
      PeerReports reports,
      OutageTracker outages) {
    this.leaderId = leaderId;
    this.electionNanos = progress.electionNanos();
    this.voterTimeoutNanos = voterTimeoutNanos;
    this.progress = progress;
    this.reports = reports;
    this.outages = outages;
  }

  /**
   * Takes a sample; to be called several times per election timeout.
   *
   * @param own what the leader knows without this assessor
   */
  public void sample(
      RaftStatus status,
      ClusterSnapshot cluster,
      HealthReport own,
      Standstill standstill,
      long nowNanos) {
    long stepNanos = progress.sample(status, nowNanos);
    Map<Long, HealthReport> all = reports.recent();
    all.put(leaderId, own);
    List<Observed> members = progress.members(cluster, leaderId);
    List<Observed> current =
        members.stream()
            .filter(member -> !member.info().learner())
            .filter(member -> member.health().isAtLeast(Health.CURRENT))
            .toList();
    Map<Long, Assessment> next = new TreeMap<>();
    for (Observed member : members) {
      long id = member.id();
      Assessment assessment = assessments.containsKey(id) ? assessments.get(id) : new Assessment();
      HealthReport report = all.get(id);
      MemberHealth said = report == null ? MemberHealth.HEALTHY : ClusterHealth.foundIn(report, id);
      assessment.verdict =
          replication(id, said)
              .orWorse(assessment.applying(report, own.getAppliedIndex(), stepNanos))
              .orWorse(outages.health(id))
              .orWorse(assessment.lasting(slowness(id, current, all), stepNanos));
      assessment.conclude(member, said.orWorse(ClusterHealth.foundIn(own, id)), stepNanos);
      boolean ahead =
          switch (standstill) {
            case NONE -> false;
            case LOG ->
                progress.matchIndex(id) > status.persistedIndex()
                    && (report == null || report.getLogWriteNanos() < electionNanos / 2);
            case APPLY -> report == null || report.getAppliedIndex() > own.getAppliedIndex();
          };
      assessment.candidacy = candidacy(report, ahead && id != leaderId);
      next.put(id, assessment);
    }
    assessments = next;
  }

  /**
   * A member must store a new term before it answers in it. So after an election, one whose log
   * hangs is silent in Raft, and only its report shows that it still runs.
   */
  private MemberHealth replication(long id, MemberHealth said) {
    MemberHealth finding = progress.finding(id);
    boolean explained =
        finding.condition() == Condition.UNREACHABLE && said.condition() == Condition.STALLED;
    return explained ? said : finding;
  }

  private MemberHealth slowness(long id, List<Observed> voters, Map<Long, HealthReport> all) {
    long nanos = all.containsKey(id) ? all.get(id).getLogWriteNanos() : 0;
    if (nanos < Math.max(MIN_SLOW_NANOS, electionNanos / 20)) {
      return MemberHealth.HEALTHY;
    }
    for (Observed other : voters) {
      HealthReport report = all.get(other.id());
      long otherNanos = report == null ? 0 : report.getLogWriteNanos();
      String comparison = null;
      // The leader writes while its entries travel, so a shorter write delays no commit.
      long hiddenNanos = id == leaderId ? reports.roundTripNanos(other.id()) : 0;
      if (otherNanos > 0 && nanos >= SLOW_FACTOR * otherNanos && nanos > hiddenNanos) {
        comparison = "and " + MemberHealth.text(otherNanos) + " on " + other.info().label();
      } else if (report == null && id == leaderId && progress.outrunsLeader(other.id())) {
        comparison = "and " + other.info().label() + " has the entries first";
      }
      if (comparison != null) {
        return new MemberHealth(
            Condition.SLOW, "its log writes take " + MemberHealth.text(nanos) + ", " + comparison);
      }
    }
    return MemberHealth.HEALTHY;
  }

  private static Candidacy candidacy(HealthReport report, boolean ahead) {
    if (report == null) {
      return new Candidacy(Candidacy.DEFAULT_PRIORITY, false, false, false, ahead);
    }
    return new Candidacy(
        report.getLeaderPriority(), true, report.getResting(), report.getStopping(), ahead);
  }

  /** Whether a new leader has had the time to find out which members are current. */
  public boolean isWarm() {
    return progress.isWarm();
  }

  /** The problems that this assessor has found, by member ID. */
  public Map<Long, MemberHealth> verdicts() {
    Map<Long, MemberHealth> verdicts = new TreeMap<>();
    assessments.forEach((id, assessment) -> verdicts.put(id, assessment.verdict));
    verdicts.values().removeIf(MemberHealth.HEALTHY::equals);
    return verdicts;
  }

  /** The members as of the last sample. */
  public List<Observed> members(ClusterSnapshot cluster) {
    List<Observed> members = new ArrayList<>();
    for (Observed member : progress.members(cluster, leaderId)) {
      Assessment of = assessments.get(member.id());
      members.add(of == null ? member : member.with(of.found, of.unfitNanos, of.candidacy));
    }
    return members;
  }

  private final class Assessment {
    private MemberHealth verdict = MemberHealth.HEALTHY;
    private MemberHealth found = MemberHealth.HEALTHY;
    private Candidacy candidacy = Candidacy.UNKNOWN;
    private long unfitNanos;
    private long slowNanos;
    private long applyTarget;
    private long applyRoundNanos;
    private long applyNanos;

    /** A member lags if it does not apply in time what the leader had applied. */
    MemberHealth applying(HealthReport report, long leaderApplied, long stepNanos) {
      applyRoundNanos += stepNanos;
      applyNanos = Math.max(applyNanos, applyRoundNanos);
      if (report == null || report.getAppliedIndex() >= applyTarget) {
        applyTarget = leaderApplied;
        applyNanos = report == null ? 0 : applyRoundNanos;
        applyRoundNanos = 0;
      }
      return applyNanos < APPLY_TIMEOUTS * electionNanos
          ? MemberHealth.HEALTHY
          : new MemberHealth(
              Condition.LAGGING,
              "it applies entries more than "
                  + MemberHealth.text(applyNanos)
                  + " after the leader");
    }

    MemberHealth lasting(MemberHealth slowness, long stepNanos) {
      slowNanos = slowness.condition() == Condition.SLOW ? slowNanos + stepNanos : 0;
      return slowNanos >= SLOW_TIMEOUTS * electionNanos ? slowness : MemberHealth.HEALTHY;
    }

    /**
     * Good time pays off bad time instead of erasing it: a voter that works for a moment now and
     * then must not keep its vote.
     */
    void conclude(Observed member, MemberHealth said, long stepNanos) {
      found = said.orWorse(verdict);
      boolean unfit = found.condition().isLost() || found.condition() == Condition.SLOW;
      long sum = unfitNanos + (unfit ? stepNanos : -stepNanos);
      unfitNanos = member.info().learner() ? 0 : Math.max(0, Math.min(sum, voterTimeoutNanos));
    }
  }
}

package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.mvcc.StoreIntegrity;
import dev.balsa.mvcc.backend.FileCheck;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.damage.DamagePolicy.State;
import dev.balsa.server.member.damage.DamagePolicy.Voter;
import dev.balsa.server.member.damage.LogFileCheck;
import dev.balsa.server.member.damage.Verifier;
import dev.balsa.server.member.health.ClusterHealth;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.health.HealthField;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.DiskMetrics;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Collects the damage that a running member finds in its own data, shows it in the member's health,
 * and stops the member when {@link DamagePolicy} allows it. Thread-safe; only {@link #close}
 * blocks.
 */
public final class DamageMonitor implements PeriodicTask, AutoCloseable {
  /**
   * The revision in a peer's request for a hash that asks this member to compare its data with the
   * majority's. Older releases answer with their newest hash.
   */
  public static final long COMPARE_REVISION = -66;

  private static final Log LOG = Log.of(DamageMonitor.class);
  private static final long SURVEY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Snapshots also fail with the network, and a quick pass is not free. */
  private static final long SNAPSHOT_CHECK_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final LocalClusterView cluster;
  private final PeerLink peers;
  private final Environment environment;
  private final DiskMetrics metrics;
  private final StoreIntegrity integrity;
  private final Verifier verifier;
  private final AtomicReference<DataDamagedException> damage = new AtomicReference<>();
  private final AtomicBoolean comparisonRequested = new AtomicBoolean();

  /** What the other voters have answered since the previous survey. */
  private final Map<Long, StatusResponse> answers = new ConcurrentSkipListMap<>();

  private volatile long nextSnapshotCheckNanos;

  // Node agent only.
  private String obstacle = "";
  private boolean leaving;
  private long surveys;
  private long nextSurveyNanos;

  /** The applied index at the previous survey. */
  private long surveyedIndex;

  /** That at the survey before, which the answers of sound voters have reached. */
  private long earlierIndex;

  DamageMonitor(
      LocalClusterView cluster, PeerLink peers, Environment environment, DiskMetrics metrics) {
    this.cluster = cluster;
    this.peers = peers;
    this.environment = environment;
    integrity = new StoreIntegrity(cluster.state().store());
    this.metrics = metrics;
    Verifier.Listener listener =
        new Verifier.Listener() {
          @Override
          public void onVerified() {
            metrics.verifiedTimestampSeconds.set(environment.clock().wallMillis() / 1e3);
          }

          @Override
          public void onDamage(DataDamagedException found) {
            report(found);
          }
        };
    verifier = new Verifier(this::checks, environment.clock(), environment, listener);
    nextSurveyNanos = environment.clock().nanoTime();
    nextSnapshotCheckNanos = nextSurveyNanos;
  }

  private List<FileCheck> checks() {
    FileCheck store = integrity.checkFiles();
    if (store.equals(FileCheck.NONE)) {
      return List.of(); // the log is in memory, too
    }
    return List.of(
        store,
        new LogFileCheck(environment.disk(), cluster.config().walDirectory(), integrity.store()));
  }

  /** The damage that this member has found in its own data. */
  public Optional<DataDamagedException> found() {
    return Optional.ofNullable(damage.get());
  }

  /** Begins the background verification; none if the interval is not positive. */
  public void verifyEvery(Duration interval) {
    long nanos = Math.max(0, interval.toNanos());
    metrics.verifyIntervalSeconds.set(nanos / 1e9);
    verifier.schedule(nanos);
  }

  /** See {@link Verifier#verify}. */
  public void verify(Consumer<Throwable> whenDone) {
    verifier.verify(whenDone);
  }

  /** A snapshot consists of files that the sender does not check, so they may be the reason. */
  void snapshotFailed() {
    long nowNanos = environment.clock().nanoTime();
    if (nowNanos - nextSnapshotCheckNanos >= 0) {
      nextSnapshotCheckNanos = nowNanos + SNAPSHOT_CHECK_NANOS;
      verifier.verify(outcome -> {}); // the listener gets the damage
    }
  }

  /** Asks this member to compare its data with those of the majority. */
  public void requestComparison() {
    comparisonRequested.set(true);
  }

  /** Whether a comparison was requested since the last call. */
  public boolean takeComparisonRequest() {
    return comparisonRequested.getAndSet(false);
  }

  /** Stops the member at once, for damage that makes its answers wrong. */
  public void stop(DataDamagedException found) {
    report(found);
    cluster.node().fail(found);
  }

  private void report(DataDamagedException found) {
    if (damage.compareAndSet(null, found)) {
      LOG.error("this member has found damage in its data", "error", found.details());
      cluster.health().report(cluster.memberId(), Condition.DAMAGED, found.getMessage());
    }
  }

  @Override
  public void tick(long nowNanos, boolean leads) {
    verifier.tick(nowNanos);
    if (damage.get() == null) {
      integrity.damage().flatMap(DataDamagedException::in).ifPresent(this::report);
    } else if (!leaving && nowNanos - nextSurveyNanos >= 0) {
      nextSurveyNanos = nowNanos + SURVEY_NANOS;
      survey();
    }
  }

  /**
   * This member shows its damage before it asks the others. So of two that find damage at the same
   * time, at least one learns of the other.
   */
  private void survey() {
    Map<Long, StatusResponse> received = new TreeMap<>(answers);
    answers.clear();
    if (surveys >= 2) {
      decide(received, earlierIndex);
    }
    surveys++;
    earlierIndex = surveyedIndex;
    surveyedIndex = cluster.status().appliedIndex();
    for (MemberInfo other : cluster.members()) {
      if (!other.learner() && other.id() != cluster.memberId() && peers.isConnected(other.id())) {
        peers.health(
            other.id(),
            answer ->
                Optional.ofNullable(answer).ifPresent(known -> answers.put(other.id(), known)));
      }
    }
  }

  private void decide(Map<Long, StatusResponse> statuses, long reached) {
    List<Voter> voters =
        cluster.members().stream()
            .filter(each -> !each.learner())
            .map(each -> new Voter(each.id(), each.name(), stateOf(each, statuses, reached)))
            .toList();
    AutopilotState autopilot = cluster.autopilot();
    DamagePolicy.obstacle(
            new DamagePolicy.Observation(
                cluster.memberId(), voters, autopilot.isSwapping(), autopilot.paused()))
        .ifPresentOrElse(this::stay, this::leave);
  }

  private State stateOf(MemberInfo voter, Map<Long, StatusResponse> statuses, long reached) {
    StatusResponse status = statuses.get(voter.id());
    if (status == null) { // etcd's peer protocol has no status
      return cluster.isEtcdLog() && peers.isConnected(voter.id()) ? State.SOUND : State.ABSENT;
    }
    // An older release sends its status in place of a report.
    HealthReport report = HealthField.of(status).orElse(HealthReport.getDefaultInstance());
    long applied = Math.max(report.getAppliedIndex(), status.getRaftAppliedIndex());
    Condition own = ClusterHealth.foundIn(report, voter.id()).condition();
    if (own == Condition.DAMAGED) {
      return State.DAMAGED;
    }
    return own.canAcknowledge() && applied >= reached ? State.SOUND : State.ABSENT;
  }

  private void stay(String reason) {
    if (!reason.equals(obstacle)) {
      obstacle = reason;
      LOG.warn("this member keeps running despite its damage", "reason", reason);
      String detail = damage.get().getMessage() + ", but it keeps running: " + reason;
      cluster.health().report(cluster.memberId(), Condition.DAMAGED, detail);
    }
  }

  /** If the transfer fails, the others elect a leader. */
  private void leave() {
    leaving = true;
    cluster.node().transferLeadership(0, outcome -> cluster.node().fail(damage.get()));
  }

  @Override
  public void close() {
    verifier.close();
  }
}

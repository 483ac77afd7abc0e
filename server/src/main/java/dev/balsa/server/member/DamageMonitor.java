package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.mvcc.StoreIntegrity;
import dev.balsa.mvcc.backend.FileCheck;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.damage.DamagePolicy.Effect;
import dev.balsa.server.member.damage.LogFileCheck;
import dev.balsa.server.member.damage.Remedy;
import dev.balsa.server.member.damage.Remedy.Advice;
import dev.balsa.server.member.damage.Situation;
import dev.balsa.server.member.damage.Situation.Seen;
import dev.balsa.server.member.damage.Situation.State;
import dev.balsa.server.member.damage.Verifier;
import dev.balsa.server.member.health.ClusterHealth;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.health.HealthField;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.DiskMetrics;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Collects the damage that a running member finds in its own data, shows it in the member's health,
 * and stops the member when {@link DamagePolicy} allows it. Thread-safe; only {@link #close}
 * blocks.
 */
public final class DamageMonitor implements AutoCloseable {

  private static final Log LOG = Log.of(DamageMonitor.class);
  private static final String ALARM = "damage";

  /** Snapshots also fail with the network, and a quick pass is not free. */
  private static final long SNAPSHOT_CHECK_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final LocalClusterView cluster;
  private final PeerLink peers;
  private final Environment environment;
  private final DiskMetrics metrics;
  private final StoreIntegrity integrity;
  private final Verifier verifier;
  private final SnapshotGate snapshots;
  private final CompletableFuture<DataDamagedException> unwritable = new CompletableFuture<>();
  private final AtomicReference<DataDamagedException> damage = new AtomicReference<>();
  private final AtomicBoolean comparisonRequested = new AtomicBoolean();

  /** What the other members have answered since the previous survey. */
  private final Map<Long, StatusResponse> answers = new ConcurrentSkipListMap<>();

  private volatile long nextSnapshotCheckNanos;
  private final AtomicReference<Effect> effect = new AtomicReference<>(Effect.FAILED_READS);

  // Node agent only.
  private String obstacle = "";
  private boolean leaving;
  private long surveys;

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
    snapshots = new SnapshotGate(cluster);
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
    nextSnapshotCheckNanos = environment.clock().nanoTime();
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

  /** Whether files are gone, so that this process may have the last copy of its data. */
  public boolean hasLostFiles() {
    return effect.get() == Effect.LOST_FILES;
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

  /** Verifies the files after a failure that they may have caused, such as that of a snapshot. */
  public void verifyAsSuspect() {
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

  /** Whether this member's hash is evidence against another member. */
  public Provenance provenance() {
    return cluster.state().provenance();
  }

  /** Decides on the snapshots of a leader whose data may be wrong. */
  public SnapshotGate snapshots() {
    return snapshots;
  }

  /** Takes a detector's finding. Only the first one counts. */
  public void report(DataDamagedException found) {
    if (damage.compareAndSet(null, found)) {
      LOG.error("this member has found damage in its data", "error", found.details());
      cluster.health().report(cluster.memberId(), Condition.DAMAGED, found.getMessage());
    }
  }

  /** As {@link #report(DataDamagedException)}, for damage that does more than fail reads. */
  public void report(DataDamagedException found, Effect its) {
    effect.accumulateAndGet(its, BinaryOperator.maxBy(Comparator.naturalOrder()));
    report(found);
  }

  /** Takes the failure of a write to the log, and returns whether lost files have caused it. */
  boolean reportFailedWrite(IOException failure) {
    Optional<DataDamagedException> loss = DataDamagedException.in(failure);
    loss.ifPresent(
        found -> {
          unwritable.complete(found);
          report(found, Effect.LOST_FILES);
        });
    return loss.isPresent();
  }

  /** Completes on the log's thread when a write has met lost files. The log takes no more. */
  public CompletionStage<DataDamagedException> unwritable() {
    return unwritable;
  }

  /** The task that verifies the files. */
  public PeriodicTask verifier() {
    return verifier;
  }

  /** The task that collects the damage that reads of the store have met. */
  public void checkStore(TaskRun run) {
    integrity.damage().flatMap(DataDamagedException::in).ifPresent(this::report);
  }

  /** Whether this member is damaged, and has not begun to stop. Node agent. */
  public boolean waitsToStop() {
    return damage.get() != null && !leaving;
  }

  /**
   * The task that asks the others whether this member may stop. It shows its damage before it asks.
   * So of two that find damage at the same time, at least one learns of the other.
   */
  public void survey(TaskRun run) {
    Map<Long, StatusResponse> received = new TreeMap<>(answers);
    answers.clear();
    if (surveys >= 2) {
      decide(received, earlierIndex);
    }
    surveys++;
    earlierIndex = surveyedIndex;
    surveyedIndex = cluster.status().appliedIndex();
    for (MemberInfo other : cluster.members()) {
      if (other.id() != cluster.memberId() && peers.isConnected(other.id())) {
        peers.health(
            other.id(),
            answer ->
                Optional.ofNullable(answer).ifPresent(known -> answers.put(other.id(), known)));
      }
    }
  }

  private void decide(Map<Long, StatusResponse> statuses, long reached) {
    AutopilotState autopilot = cluster.autopilot();
    Situation seen =
        new Situation(
            cluster.members().stream().map(each -> see(each, statuses, reached)).toList(),
            cluster.alarms(),
            Situation.Mode.of(autopilot),
            autopilot.isSwapping());
    boolean refused =
        Stream.concat(
                Stream.of(cluster.health().toReport(id -> false).build()),
                statuses.values().stream().flatMap(status -> HealthField.of(status).stream()))
            .anyMatch(report -> ClusterHealth.hasRefusal(report.getNoticesList()));
    DamagePolicy.obstacleToStop(seen, cluster.memberId(), effect.get())
        .ifPresentOrElse(reason -> stay(reason, seen, refused), this::leave);
  }

  private Seen see(MemberInfo member, Map<Long, StatusResponse> statuses, long reached) {
    long id = member.id();
    Optional<HealthReport> report = Optional.ofNullable(statuses.get(id)).flatMap(HealthField::of);
    long applied = report.map(HealthReport::getAppliedIndex).orElse(0L);
    Condition own =
        report.map(it -> ClusterHealth.foundIn(it, id).condition()).orElse(Condition.HEALTHY);
    State state;
    if (id == cluster.memberId() || own == Condition.DAMAGED) {
      state = State.DAMAGED;
    } else if (report.isPresent()) {
      boolean mayVote = !member.learner() || cluster.autopilot().profile(id).isEligible();
      state = mayVote && own.canAcknowledge() && applied >= reached ? State.SOUND : State.ABSENT;
    } else if (hasStopped(id)) {
      state = State.STOPPED;
    } else { // etcd's peer protocol has no status
      state = cluster.isEtcdLog() && peers.isConnected(id) ? State.SOUND : State.ABSENT;
    }
    String name = member.name().isEmpty() ? member.label() : member.name();
    return new Seen(id, name, !member.learner(), state, applied);
  }

  /** A member that has stopped answers only the join protocol, whose findings are on the board. */
  private boolean hasStopped(long id) {
    HealthReport findings = cluster.health().toReport(each -> each == id).build();
    return ClusterHealth.foundIn(findings, id).condition() == Condition.DAMAGED;
  }

  /** The alarms for a tie and for a lost quorum do not depend on a damaged member that runs. */
  private void stay(String reason, Situation seen, boolean refused) {
    Optional<Advice> remedy =
        DamagePolicy.advice(seen, effect.get(), refused).filter(advice -> !advice.isRecovery());
    String words = reason + remedy.map(advice -> "; " + advice.text()).orElse("");
    if (words.equals(obstacle)) {
      return;
    }
    obstacle = words;
    LOG.warn("this member keeps running despite its damage", "reason", words);
    String detail = damage.get().getMessage() + ", but it keeps running: " + words;
    cluster.health().report(cluster.memberId(), Condition.DAMAGED, detail);
    if (remedy.isPresent() && remedy.get().remedy() != Remedy.DECIDE_TIE) {
      cluster.health().alarm(ALARM, "a damaged member cannot be rebuilt: " + remedy.get().text());
    } else {
      cluster.health().clear(ALARM);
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

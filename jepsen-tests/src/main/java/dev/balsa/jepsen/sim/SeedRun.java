package dev.balsa.jepsen.sim;

import dev.balsa.jepsen.check.CheckOptions;
import dev.balsa.jepsen.check.Checks;
import dev.balsa.jepsen.check.Finding;
import dev.balsa.jepsen.check.Judgement;
import dev.balsa.jepsen.history.RunHistory;
import dev.balsa.jepsen.history.StateReading;
import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.ConsensusStatus;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * The run of one seed: creates a cluster, runs clients under faults, then ends all faults; the
 * cluster must recover within a bounded time.
 */
final class SeedRun {

  private static final long MILLI = 1_000_000L;

  /** Number of consecutive elections that may fail before the healed cluster counts as stuck. */
  private static final int ELECTIONS = 20;

  private static final long GRACE_NANOS = 20_000 * MILLI;

  /**
   * Clock drift is at most 5%. An unusually long search is aborted, and its history counts as
   * undecided.
   */
  private static final CheckOptions JUDGEMENT = new CheckOptions(0.06, Long.MAX_VALUE, 300_000, 10);

  final SimWorld world;
  private final HalfAliveFaults halfAlive;

  /**
   * @param injectionPoints the injection points between the members and their environment
   */
  SeedRun(long seed, SimSettings settings, InjectionPoints injectionPoints, TraceFilter filter) {
    this.world = new SimWorld(seed, settings, injectionPoints, filter);
    this.halfAlive = new HalfAliveFaults(this, world);
  }

  SeedResult run() {
    if (world.settings.slowness != null) {
      return run(
          () -> {
            new SlowRun(this, world).play();
            comeToRest(timeoutNanos());
            judge();
          });
    } else if (world.settings.deployment.resizes()) {
      return run(
          () -> {
            Resizing resizing = new Resizing(new Episode(this, world, 3 * timeoutNanos()));
            resizing.play();
            if (resizing.hasClients) {
              comeToRest(timeoutNanos());
              judge();
            }
          });
    }
    return run(
        () -> {
          safety();
          liveness();
          judge();
          checkFeatures();
        });
  }

  /** Runs a script instead of the seed's clients and faults; no machine has started yet. */
  SeedResult run(Runnable script) {
    return world.managed == null ? play(script) : world.managed.log.capture(() -> play(script));
  }

  private SeedResult play(Runnable script) {
    BrokenPromiseException broken = null;
    try {
      script.run();
    } catch (BrokenPromiseException found) {
      broken = found;
    } catch (Stopped stopped) {
      // requested by the trace options
    } catch (RuntimeException | Error unexpected) {
      broken =
          new BrokenPromiseException(
              BrokenPromiseException.Promise.CRASH, "exception", unexpected.toString(), unexpected);
    } finally {
      world.audit.close();
    }
    return new SeedResult(
        world.seed,
        broken,
        world.trace.events(),
        world.schedule.nowNanos(),
        world.trace.hash(),
        world.counts);
  }

  private void safety() {
    for (Machine machine : world.machines) {
      machine.boot();
    }
    if (world.settings.has(SimFeature.USERS)) {
      await(this::hasConvergedIfManaged, timeoutNanos(), "the cluster is founded");
      SimUsers users = new SimUsers(world);
      users.enable();
      await(users::isEnabled, timeoutNanos(), "authentication is enabled");
    }
    if (world.managed != null && world.settings.managed.onlyDnsFaults()) {
      // A founder that DNS keeps from starting is absent, and rightly loses its vote.
      await(world.managed::hasConverged, timeoutNanos(), "the cluster is founded");
    }
    MistakenOperator mistakes = new MistakenOperator(world);
    mistakes.start();
    world.clients.forEach(Client::start);
    world.subscribers.forEach(Subscriber::start);
    world.nemesis.start();
    halfAlive.start();
    world.smallGroup.start();
    LeaseHolder holder = new LeaseHolder(world);
    holder.start();
    new UpgradeFinisher(world).start();
    if (world.managed == null) {
      world.operator.start();
    } else {
      world.managed.faults.start();
    }
    if (world.settings.has(SimFeature.FROM_ETCD)) {
      world.operator.finishMoveLater();
    }
    pass(world.settings.safetyMillis * MILLI);
    mistakes.end();
    holder.end();
    world.smallGroup.end();
  }

  long timeoutNanos() {
    return GRACE_NANOS + ELECTIONS * world.settings.electionNanos();
  }

  /** Checks what the history does not hold, and ends with the mistake that destroys the cluster. */
  private void checkFeatures() {
    if (world.managed == null) {
      SimDates dates = new SimDates(world);
      await(dates::areComplete, timeoutNanos(), "all members date the revisions");
      dates.compare();
    }
    world.audit.check();
    if (world.settings.has(SimFeature.BACKUPS)) {
      SimBackups.check(world);
    }
    halfAlive.awaitHealthy(timeoutNanos());
    if (world.settings.has(SimFeature.SMALL_SHARES) && !world.settings.has(SimFeature.USERS)) {
      new SmallShares(this, world, timeoutNanos()).play(); // its requests have no user
    }
    if (world.settings.deployment.mistakes().contains(SimMistake.LAST_COPY)) {
      new LastCopy(this, world).play(timeoutNanos());
    }
    if (world.managed != null && world.settings.managed.losesMajority()) {
      new LostMajority(this, world).play(timeoutNanos());
    } else if (world.managed != null && !world.settings.managed.onlyDnsFaults()) {
      new Episode(this, world, timeoutNanos()).play();
    }
    if (world.managed != null && SimRandom.of(world.seed, "twins").oneIn(3)) {
      new Twins(new Episode(this, world, timeoutNanos())).play();
    }
  }

  private void liveness() {
    halfAlive.end();
    world.nemesis.end();
    if (world.settings.has(SimFeature.FROM_ETCD)) {
      await(
          () -> world.counts.containsKey(Operator.MOVES_FINISHED),
          timeoutNanos(),
          "the move from etcd is finished");
    }
    long replacing = 3 * GRACE_NANOS + ELECTIONS * world.settings.electionNanos();
    await(world.operator::isSettled, replacing, "the operator has replaced a member");
    long timeout = timeoutNanos();
    if (world.managed != null) {
      world.managed.faults.end();
      await(world.managed::hasConverged, timeout, "the configured number of members vote");
    }
    await(this::hasOneLeader, timeout, "all members follow one leader");
    halfAlive.playAlone(timeout);
    comeToRest(timeout);
  }

  private void comeToRest(long timeout) {
    Long before = world.counts.get("writes");
    await(
        () -> !Objects.equals(before, world.counts.get("writes")),
        timeout,
        "a write is acknowledged");
    world.clients.forEach(Client::stop);
    await(this::isQuiet, timeout, "all members have applied the same, and no client waits");
    awaitSubscribers(timeout);
    world.members().forEach(this::record);
  }

  /**
   * Waits until every subscriber knows the newest revision, from an event or a progress
   * notification. Leases may still expire in the meantime, so all must know the same revision at
   * one moment: the final comparison needs a stable state.
   */
  private void awaitSubscribers(long timeout) {
    long[] nextRequestNanos = {0};
    await(
        () -> {
          if (world.schedule.nowNanos() >= nextRequestNanos[0]) {
            nextRequestNanos[0] = world.schedule.nowNanos() + 500 * MILLI;
            world.subscribers.forEach(Subscriber::requestProgress);
          }
          return isQuiet() && allKnow(world.members().get(0).store().view().revision());
        },
        timeout,
        "all subscribers hear of the newest revision");
  }

  private boolean allKnow(long revision) {
    return world.subscribers.stream().allMatch(subscriber -> subscriber.knows(revision));
  }

  /** Records a member's final state. */
  private void record(Machine machine) {
    machine.compareWithStored();
    View view = machine.store().view();
    world.recorder.finalState(
        new StateReading(
            "m" + (machine.place + 1),
            world.recorder.stamp(),
            view.revision(),
            view.compactRevision(),
            Integer.toUnsignedLong(view.hashKv(0).hash()),
            SimStoreLocation.everything(view),
            machine.store().leases().all().stream().map(Lease::id).toList()));
  }

  /** Runs the history checkers. */
  private void judge() {
    Judgement verdict = Checks.judge(world.recorder.history(), JUDGEMENT);
    if (!verdict.findings().isEmpty()) {
      Finding first = verdict.findings().get(0);
      throw BrokenPromiseException.safety(
          first.checker().name().toLowerCase(Locale.ROOT), first.promise() + ": " + first);
    }
    if (!verdict.undecided().isEmpty()) {
      world.count("histories undecided");
    }
  }

  /** The recorded history; complete after {@link #run}. */
  RunHistory history() {
    return world.recorder.history();
  }

  void await(BooleanSupplier condition, long timeoutNanos, String what) {
    long end = world.schedule.nowNanos() + timeoutNanos;
    while (!condition.getAsBoolean()) {
      if (!world.schedule.step(end)) {
        throw new BrokenPromiseException(
            BrokenPromiseException.Promise.LIVENESS,
            "convergence",
            "not within " + timeoutNanos / MILLI + " ms: " + what + "; " + world.statuses());
      }
      checkStop();
    }
  }

  private void checkStop() {
    if (world.trace.isOver()) {
      throw new Stopped();
    }
  }

  private boolean hasConvergedIfManaged() {
    return world.managed == null || world.managed.hasConverged();
  }

  /** Lets virtual time pass. */
  void pass(long nanos) {
    long end = world.schedule.nowNanos() + nanos;
    while (world.schedule.step(end)) {
      checkStop();
    }
  }

  boolean hasOneLeader() {
    long leader = 0;
    for (Machine machine : world.members()) {
      if (!machine.serves()) {
        return false;
      }
      ConsensusStatus status = machine.api().cluster().status();
      if (status.leaderId() == 0 || (leader != 0 && leader != status.leaderId())) {
        return false;
      }
      leader = status.leaderId();
    }
    return true;
  }

  boolean isQuiet() {
    long applied = -1;
    for (Machine machine : world.members()) {
      if (!machine.serves()) {
        return false;
      }
      ConsensusStatus status = machine.api().cluster().status();
      if (status.appliedIndex() != status.committedIndex()
          || (applied >= 0 && applied != status.appliedIndex())) {
        return false;
      }
      applied = status.appliedIndex();
    }
    for (Client client : world.clients) {
      if (!client.isIdle()) {
        return false;
      }
    }
    return hasConvergedIfManaged();
  }

  /** The run has reached the last requested event. */
  private static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Stopped() {
      super(null, null, false, false);
    }
  }
}

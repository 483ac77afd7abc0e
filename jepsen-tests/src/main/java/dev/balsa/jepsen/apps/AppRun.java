package dev.balsa.jepsen.apps;

import dev.balsa.jepsen.apps.Workload.Unmet;
import dev.balsa.jepsen.sim.ApplicationCluster;
import dev.balsa.jepsen.sim.BrokenPromiseException;
import dev.balsa.jepsen.sim.BrokenPromiseException.Promise;
import dev.balsa.jepsen.sim.MemberProcess;
import dev.balsa.jepsen.sim.SeedResult;
import dev.balsa.jepsen.sim.SimRandom;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The run of one seed. Applications work under faults. Then the faults end and the threads finish
 * what they have begun, while the clients stay open; everything must become quiet and right.
 */
final class AppRun {

  static final long MILLI = 1_000_000L;
  static final long SECOND = 1_000 * MILLI;

  /** For how long nothing may move before the run counts as stuck. */
  private static final long STUCK_NANOS = 60 * SECOND;

  /** Limits a run in which things keep moving. */
  private static final long MAX_NANOS = 600 * SECOND;

  private static final long POLL_NANOS = 250 * MILLI;

  /** Limits the copies of processes. */
  private static final int MAX_APPLICATIONS = 6;

  private enum Phase {
    FAULTS,
    HEALING,
    STOPPING,
    QUIET
  }

  final long seed;
  final AppSettings settings;
  final Plant plant;
  final ApplicationCluster cluster;
  final StoreMirror store;
  final AppNemesis nemesis;
  final Outages outages;
  final SchedulerThread scheduler = new SchedulerThread(this, this::play);

  /** The time to live of locks and elections. */
  final Duration ttl;

  /** The longest pause of a thread between two operations. */
  final long thinkMillis;

  /** The number of threads of an application that compete for one thing. */
  final int threads;

  private final SimRandom random;
  private final boolean traced;
  private final List<Workload> workloads = new ArrayList<>();
  private final List<Application> applications = new ArrayList<>();
  private Phase phase = Phase.FAULTS;
  private Set<String> ignored = Set.of();

  /** Null if the seed draws the faults. */
  private Runnable script;

  private int started;
  private BrokenPromiseException broken;
  private SeedResult result;

  /**
   * @param trace null for none
   */
  AppRun(AppSettings settings, Plant plant, PrintWriter trace) {
    this.settings = settings;
    this.plant = plant;
    seed = settings.seed();
    traced = trace != null;
    random = SimRandom.of(seed, "applications");
    var needs =
        new ApplicationCluster.Needs(
            settings.has(AppFault.CLUSTER),
            settings.has(AppFault.RESTORE),
            random.oneIn(8),
            settings.isFailover());
    cluster = new ApplicationCluster(seed, needs, trace);
    store = new StoreMirror(cluster);
    cluster.beforeStoreCloses(store::update);
    outages = new Outages(this);
    nemesis = new AppNemesis(this);
    ttl = Duration.ofSeconds(random.between(4, 8));
    thinkMillis = random.logBetween(500, 4_000);
    threads = (int) random.between(1, 2);
    settings.workloads().forEach(kind -> workloads.add(kind.factory.apply(this)));
    if (settings.isFailover()) {
      workloads.add(new FailoverWorkload(this));
    }
  }

  /** Makes a failover run only count the violations of these checks. */
  AppRun ignoring(Set<String> checks) {
    ignored = checks;
    return this;
  }

  /** Replaces the faults from outside the applications with a script, which lets the time pass. */
  AppRun scripted(Runnable script) {
    this.script = script;
    return this;
  }

  boolean ignores(String check) {
    return ignored.contains(check);
  }

  SeedResult run() throws InterruptedException {
    scheduler.start();
    scheduler.join();
    return result;
  }

  private void play() {
    try {
      cluster.start();
      workUnderFaults();
      heal();
      checkWhenQuiet();
      workloads.forEach(Workload::checkHistory);
    } catch (RuntimeException | Error e) {
      fail(e);
    }
    result = cluster.result(broken);
  }

  private void workUnderFaults() {
    if (settings.isFailover()) {
      FailoverWorkload.roles(this).forEach(this::start);
      outages.start();
    } else {
      for (long i = random.between(2, 4); i > 0; i--) {
        startApplication(0);
      }
    }
    if (script != null) {
      script.run();
      return;
    }
    long nanos = random.between(10, 30) * SECOND;
    nemesis.start(nanos);
    for (long end = now() + nanos; now() < end; ) {
      pass(SECOND);
    }
  }

  private void heal() {
    phase = Phase.HEALING;
    cluster.note("all faults end");
    nemesis.end();
    await(
        () ->
            nemesis.hasEnded() && outages.hasEnded() && cluster.isHealthy()
                ? Optional.empty()
                : Optional.of(new Unmet("convergence", "the cluster has no leader")));
    pass(random.between(0, 3) * SECOND);
    phase = Phase.STOPPING;
    cluster.note("the threads stop");
    await(this::unmet);
  }

  private void checkWhenQuiet() {
    phase = Phase.QUIET;
    cluster.note("all is quiet");
    for (Application application : activeApplications()) {
      application.spawn("last", this::awaitConnection);
    }
    await(this::unmet);
    long repairNanos = workloads.stream().mapToLong(Workload::repairNanos).max().orElse(0);
    if (repairNanos > 0) {
      pass(repairNanos);
      await(this::unmet);
    }
    for (Application application : activeApplications()) {
      application.spawn(
          "quiet",
          actor -> {
            for (Workload workload : workloads) {
              workload.checkWhenQuiet(actor);
            }
          });
      await(this::unmet);
    }
  }

  /** A client that has sent nothing lately may not know yet that a connection is dead. */
  private void awaitConnection(Actor actor) throws InterruptedException {
    for (int answered = 0; answered < 2 * cluster.urls().size(); ) {
      boolean failed = actor.call("put", () -> actor.client.kv().put("ping", "")).failure() != null;
      answered = failed ? 0 : answered + 1;
      actor.sleep(failed ? SECOND : 0);
    }
  }

  private Optional<Unmet> unmet() {
    Optional<Unmet> ofWorkload =
        workloads.stream().flatMap(each -> each.unmet().stream()).findFirst();
    return ofWorkload.or(
        () ->
            applications.stream()
                .filter(each -> !each.process.hasEnded())
                .flatMap(each -> each.unfinished().stream())
                .map(what -> new Unmet("reply-pending", what))
                .findFirst());
  }

  private void await(Supplier<Optional<Unmet>> condition) {
    long movedNanos = now();
    long revision = store.revision();
    for (Optional<Unmet> unmet = condition.get(); unmet.isPresent(); unmet = condition.get()) {
      if (store.revision() != revision) {
        revision = store.revision();
        movedNanos = now();
      }
      if (now() - movedNanos > STUCK_NANOS
          && unmet.get().check().equals("reply-pending")
          && restartWhereNeeded()) {
        movedNanos = now();
      } else if (now() - movedNanos > STUCK_NANOS || now() > MAX_NANOS) {
        stuck(unmet.get().check(), unmet.get().what());
      }
      pass(POLL_NANOS);
    }
  }

  /** The operator's last resort; returns whether it applies to any application. */
  private boolean restartWhereNeeded() {
    var uninformed = activeApplications().stream().filter(Application::knowsNoMember).toList();
    for (Application each : uninformed) {
      cluster.count("applications that needed a restart");
      each.kill();
    }
    return !uninformed.isEmpty();
  }

  private void pass(long nanos) {
    activeApplications().forEach(Application::updateEndpoints);
    for (long end = now() + nanos; now() < end; ) {
      step(end);
    }
  }

  /** Runs the next event, or lets the time pass if none is due until then. */
  void step(long untilNanos) {
    if (cluster.step(untilNanos)) {
      store.update();
      for (Application application : applications) {
        application.watchMembers();
        application.claims.check();
      }
    }
    if (broken != null) {
      throw broken;
    }
  }

  void startApplication(long afterNanos) {
    after(afterNanos, () -> start("a" + ++started));
  }

  /** Starts an application whose client goes on from the state of another one's. */
  void startCopy(Application original) {
    if (activeApplications().size() < MAX_APPLICATIONS) {
      after(0, () -> ProcessCopy.copyWriteState(original, start("a" + ++started)));
    }
  }

  private Application start(String name) {
    applications.removeIf(each -> each.process.hasEnded());
    Application application = new Application(this, name);
    applications.add(application);
    workloads.forEach(each -> each.start(application));
    return application;
  }

  /**
   * The members that a balancer uses. It knows of {@link Outages}, but of no other silent fault.
   */
  List<MemberProcess> healthyMembers() {
    return cluster.urls().stream()
        .filter(url -> !outages.affects(url))
        .map(cluster::processAt)
        .filter(Objects::nonNull)
        .toList();
  }

  List<Application> activeApplications() {
    return applications.stream().filter(Application::isActive).toList();
  }

  long now() {
    return cluster.nowNanos();
  }

  void after(long nanos, Runnable action) {
    Runnable unused = cluster.after(nanos, action);
  }

  boolean hasFaults() {
    return phase == Phase.FAULTS;
  }

  /** Whether this kind of fault may happen now. */
  boolean injects(AppFault fault) {
    return hasFaults() && settings.has(fault);
  }

  /** Whether threads should begin nothing new. */
  boolean isStopping() {
    return phase.compareTo(Phase.STOPPING) >= 0;
  }

  /** Whether the workloads have ended, and the last checks run. */
  boolean isQuiet() {
    return phase == Phase.QUIET;
  }

  /** Reports something that must never happen. The run ends after this event. */
  void violated(String check, String what) {
    fail(new BrokenPromiseException(Promise.SAFETY, check, what, null));
  }

  /** Reports something that has not happened in time. The run ends after this event. */
  void stuck(String check, String what) {
    fail(new BrokenPromiseException(Promise.LIVENESS, check, what, null));
  }

  /** Handles what a task or thread of a process has thrown. */
  void uncaught(AppProcess process, Throwable thrown) {
    if (!process.hasEnded() && !InjectedError.caused(thrown)) {
      fail(thrown);
    }
  }

  /** Remembers the first failure; throwing it could leave it in a future of the client. */
  void fail(Throwable failure) {
    if (broken == null) {
      broken =
          failure instanceof BrokenPromiseException known
              ? known
              : new BrokenPromiseException(Promise.CRASH, "exception", failure.toString(), failure);
    }
  }

  /** Adds to the trace, but not to its hash, where in the client an error was thrown. */
  void traceOrigin(Throwable error) {
    if (traced) {
      cluster.remark(
          Arrays.stream(error.getStackTrace())
              .filter(frame -> frame.getClassName().startsWith("dev.balsa.client"))
              .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
              .collect(Collectors.joining(" ", "  at ", "")));
    }
  }
}

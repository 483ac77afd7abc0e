package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;

import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import dev.balsa.jepsen.sim.SimRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applications start and close a {@link ScheduledJob} whose task ends with a fenced write. The
 * job's record may pass a due time only if that write is in the store, or the policy drops the
 * time. In some runs, one due time kills every application that runs it.
 */
final class JobWorkload implements Workload {

  private static final String NAME = "job";
  private static final String RECORD = NAME + "/#job/record";
  private static final String RESULT = NAME + "/result";

  private final AppRun run;
  private final Holders holders;
  private final MissedRuns missed;
  private final JobSchedule schedule;

  /** When a run last began for each due time. */
  private final Map<Instant, Long> begun = new TreeMap<>();

  private final Set<Instant> written = new TreeSet<>();
  private final Set<Instant> thrown = new TreeSet<>();

  /** Whether each application has a second job, so that the lease outlasts this one. */
  private final boolean sharesLease;

  private final CrashingRun crashing;

  /** The applications that wait for the job to catch up with their clocks. */
  private final List<Application> waiting = new ArrayList<>();

  private record Progress(Instant due, int attempts) {
    boolean running() {
      return attempts > 0;
    }

    static Progress of(Stored record) {
      String[] fields = record.value().split("[ =]", -1);
      return new Progress(Instant.parse(fields[3]), Integer.parseInt(fields[5]));
    }
  }

  JobWorkload(AppRun run) {
    this.run = run;
    SimRandom random = SimRandom.of(run.seed, NAME);
    missed = random.nextBoolean() ? MissedRuns.ALL : random.pick(List.of(MissedRuns.values()));
    schedule = JobSchedule.every(Duration.ofSeconds(random.between(1, 4)));
    sharesLease = random.nextBoolean();
    crashing = new CrashingRun(run, missed, random.oneIn(3));
    holders = new Holders(run, NAME + "/#job/leader", 1);
    run.store.listen(this::changed);
  }

  @Override
  public void start(Application application) {
    application.spawn(NAME, this::work);
  }

  private void work(Actor actor) throws InterruptedException {
    var builder = ScheduledJob.builder(actor.client, NAME, schedule).missed(missed).ttl(run.ttl);
    if (sharesLease) {
      var other = ScheduledJob.builder(actor.client, "other", after -> null).ttl(run.ttl);
      actor.blocking("start", () -> other.start(any -> {}));
    }
    while (actor.goesOn()) {
      ScheduledJob job = actor.blocking("start", () -> builder.start(new Task(actor))).value();
      if (job != null) {
        holders.enter(actor.application);
        long end = run.now() + actor.random.logBetween(50, 1 << 20) * MILLI;
        while (run.now() < end && !run.isStopping()) {
          actor.sleep(Math.min(end - run.now(), SECOND));
        }
        if (run.isStopping()) {
          awaitCatchUp(actor);
        }
        Duration timeout = actor.random.nextBoolean() ? actor.shortTime() : Duration.ofSeconds(30);
        while (!Boolean.TRUE.equals(actor.blocking("close", () -> job.close(timeout)).value())) {
          actor.sleep(200 * MILLI);
        }
        holders.leave(actor.application);
      }
    }
  }

  private void awaitCatchUp(Actor actor) throws InterruptedException {
    Instant now = Instant.ofEpochMilli(actor.application.process.wallMillis());
    waiting.add(actor.application);
    while (actor.application.isActive()
        && run.store.under(RECORD).stream()
            .noneMatch(each -> Progress.of(each).due().isAfter(now))) {
      actor.sleep(200 * MILLI);
    }
    waiting.remove(actor.application);
  }

  private final class Task implements ScheduledJob.Task {
    private final Actor actor;

    /** The runs of one leadership share a belief. */
    private final Map<String, Holders.Belief> beliefs = new TreeMap<>();

    Task(Actor actor) {
      this.actor = actor;
    }

    @Override
    public void run(JobRun job) throws InterruptedException {
      actor.note("begins the " + job);
      run.cluster.count(job.isRepeat() ? "runs repeated" : "runs");
      checkRepeat(job);
      crashing.mayKill(actor.application, job);
      try {
        work(job);
      } catch (RuntimeException | InjectedError e) {
        thrown.add(job.due());
        throw e;
      }
    }

    /** It returns normally when it learns of a loss, which must not count as done. */
    private void work(JobRun job) throws InterruptedException {
      Holders.Belief belief =
          beliefs.computeIfAbsent(
              job.fence() + " " + actor.client.restoresDetected(),
              any -> holders.granted(actor.application, job.fence(), false));
      if (run.hasFaults()) {
        holders.hold(actor, belief, Holders.Source.CLOCK, job::isHeld);
      }
      actor.application.mayThrow("the task of a job");
      if (job.isHeld()) {
        Put result = Put.of(RESULT, job.due().toString());
        actor.client.kv().commit(Txn.when(job.held()).then(result)).await();
      }
    }
  }

  private void checkRepeat(JobRun job) {
    Long earlier = begun.put(job.due(), run.now());
    long restored = run.nemesis.restoredNanos();
    if (earlier != null
        && !job.isRepeat()
        && run.nemesis.deletedNanos(job.fence()) < 0 // else the repeat may have overtaken this run
        && (restored < 0 || earlier > restored + run.ttl.toNanos())) {
      run.violated("job-repeat", "the " + job + " has begun before, at " + earlier / MILLI + " ms");
    }
  }

  private void changed(Stored before, Stored after) {
    if (after != null && after.key().equals(RESULT)) {
      Instant due = Instant.parse(after.value());
      written.add(due);
      if (before != null && due.isBefore(Instant.parse(before.value()))) {
        run.violated("job-order", "the run for " + due + " writes after " + before.value());
      }
    } else if (before != null && after != null && after.key().equals(RECORD)) {
      checkProgress(Progress.of(before), Progress.of(after));
    }
  }

  private void checkProgress(Progress before, Progress after) {
    if (after.due().isBefore(before.due())) {
      run.violated("job-order", "the record goes back from " + before + " to " + after);
    }
    for (Instant due = before.due(); due.isBefore(after.due()); due = schedule.next(due)) {
      boolean failed = thrown.contains(due) || before.attempts() > 1;
      boolean mayDrop =
          switch (missed) {
            case ALL -> false;
            case ONCE -> before.running() ? failed : after.running();
            case SKIP -> !before.running() || failed;
          };
      if (!mayDrop && !written.contains(due)) {
        run.violated("job-missed", "with " + missed + ", no run has finished for " + due);
      }
    }
  }

  @Override
  public Optional<Unmet> unmet() {
    return waiting.stream().anyMatch(Application::isActive)
        ? Optional.of(
            new Unmet(
                "job-stalled",
                "the job stays at " + run.store.under(RECORD).stream().map(Stored::value).toList()))
        : holders.unmet();
  }
}

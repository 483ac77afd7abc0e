package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.ScheduleOffset;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The one lease and the one thread that all jobs of a client with the same time to live share. Both
 * exist only while there are jobs. Thread-safe.
 */
final class JobHost implements ScheduleOffset.Follower {

  final BalsaClient client;
  final Wakeup wakeup = new Wakeup();
  private final ClientEnvironment environment;
  private final Duration ttl;
  private final RecipeReporter reporter;
  private final List<JobRunner> jobs = new CopyOnWriteArrayList<>();
  private final List<Waiter> waiters = new CopyOnWriteArrayList<>();
  private final Runnable takeSteps = this::takeSteps;
  private final Consumer<Lease> revoke = JobHost::revoke;

  // Guarded by this.
  private boolean running;
  private long started;

  // Used only by the thread.
  private final ClosedJobKeys closedKeys;
  private Reply<Lease> granting;
  private Lease lease;
  private long grantNanos;
  private long offsetMillis;
  private long parkNanos;

  private record Hosts(Map<Duration, JobHost> byTtl) {}

  private record Waiter(Instant time, CompletableFuture<Void> caughtUp) {}

  private JobHost(BalsaClient client, Duration ttl) {
    this.client = client;
    this.ttl = ttl;
    environment = ClientEnvironment.of(client);
    reporter = new RecipeReporter(client, ScheduledJob.class, "every job", client::isClosed);
    closedKeys = new ClosedJobKeys(client, jobs, reporter);
    grantNanos = environment.nanoTime();
  }

  private static Map<Duration, JobHost> all(BalsaClient client) {
    return ClientEnvironment.shared(client, Hosts.class, () -> new Hosts(new ConcurrentHashMap<>()))
        .byTtl();
  }

  static JobHost of(BalsaClient client, Duration ttl) {
    return all(client).computeIfAbsent(ttl, any -> new JobHost(client, ttl));
  }

  /** Whether a client has a job of this name that is neither disabled nor closing. */
  static boolean runs(BalsaClient client, String name) {
    return all(client).values().stream()
        .flatMap(host -> host.jobs.stream())
        .anyMatch(job -> job.runs(name));
  }

  /** The time by which jobs are due. */
  static Instant now(ClientEnvironment environment) {
    return Instant.ofEpochMilli(environment.wallMillis() + ScheduleOffset.millisIn(environment));
  }

  /** The same for this host's thread, which sees a test's advance only with a new lease. */
  Instant now() {
    return Instant.ofEpochMilli(environment.wallMillis() + offsetMillis);
  }

  synchronized JobRunner start(JobSettings settings) {
    JobRunner job = new JobRunner(this, settings, ++started);
    if (!running) {
      offsetMillis = ScheduleOffset.millisIn(environment);
      environment.newThread("balsa-jobs", this::loop).start();
      running = true;
      environment.scheduleOffset().ifPresent(offset -> offset.add(this));
    }
    jobs.add(job);
    wakeup.wake();
    return job;
  }

  @Override
  public synchronized CompletableFuture<?> catchUp() {
    if (!running) {
      return CompletableFuture.completedFuture(null);
    }
    Waiter waiter = new Waiter(now(environment), new CompletableFuture<>());
    waiters.add(waiter);
    wakeup.wake();
    return waiter.caughtUp();
  }

  private void loop() {
    while (hasJobs()) {
      parkNanos = Wakeup.TICK_NANOS;
      boolean unused = reporter.attempt(takeSteps);
      if (parkNanos > 0 && !jobs.isEmpty()) {
        wakeup.park(parkNanos);
      }
    }
  }

  private synchronized boolean hasJobs() {
    if (jobs.isEmpty()) {
      running = false;
      environment.scheduleOffset().ifPresent(offset -> offset.remove(this));
      waiters.forEach(each -> each.caughtUp().complete(null));
      waiters.clear();
    }
    return running;
  }

  private void takeSteps() {
    List<JobRunner> current = List.copyOf(jobs);
    followOffset(current);
    if (current.stream().allMatch(JobRunner::isDrained)) {
      endAll(current);
      return;
    }
    boolean unused = reporter.attempt(() -> keepLease(current));
    for (JobRunner job : current) {
      job.useLease(lease);
      parkNanos = Math.min(parkNanos, job.step(now()));
    }
    if (current.stream().allMatch(JobRunner::isDrained)) {
      parkNanos = 0;
      return;
    }
    List<JobRunner> gone = current.stream().filter(JobRunner::isGone).toList();
    if (!gone.isEmpty()) {
      closedKeys.jobLeft(lease);
      gone.forEach(job -> job.useLease(null));
      jobs.removeAll(gone);
    }
    closedKeys.check(lease);
    for (Waiter waiter : List.copyOf(waiters)) {
      if (jobs.stream().allMatch(job -> job.isDoneUpTo(waiter.time()))) {
        waiter.caughtUp().complete(null);
        waiters.remove(waiter);
      }
    }
  }

  /** Revoking the lease deletes all keys at once, even those whose put is still under way. */
  private void endAll(List<JobRunner> drained) {
    Lease last = lease;
    if (last != null) {
      Recovery.run(Lease::close, last);
      lease = null;
    }
    dropLease(drained);
    drained.forEach(JobRunner::end);
    jobs.removeAll(drained);
    parkNanos = 0;
  }

  /** The members' clocks have jumped, too, so the lease may be about to expire during a run. */
  private void followOffset(List<JobRunner> current) {
    long offset = ScheduleOffset.millisIn(environment);
    if (offset != offsetMillis) {
      Instant before = now();
      dropLease(current);
      current.forEach(job -> job.clockAdvanced(before));
      offsetMillis = offset;
    }
  }

  private void keepLease(List<JobRunner> current) {
    if (lease != null && lease.lost().isDone()) {
      if (!client.isClosed()) {
        reporter.logLoss(Level.WARNING, "has lost its lease, and campaigns again", null);
      }
      dropLease(current);
    }
    if (granting != null && granting.isDone()) {
      takeGrant(current);
    }
    if (lease == null && granting == null && !client.isClosed()) {
      if (environment.nanoTime() - grantNanos >= 0) {
        grantNanos = environment.nanoTime() + Wakeup.TICK_NANOS;
        granting = client.leases().grant(ttl);
        wakeup.wakeAfter(granting);
      }
    }
  }

  private void takeGrant(List<JobRunner> current) {
    try {
      Lease granted = granting.join();
      Consumer<Throwable> interruptRuns =
          any -> {
            jobs.forEach(job -> job.leaseEnded(granted));
            wakeup.wake();
          };
      Recovery.whenDone(
          granted.lost(), (reason, ended) -> interruptRuns.accept(reason), interruptRuns);
      lease = granted;
      granting = null;
      grantNanos = environment.nanoTime();
    } catch (CompletionException e) {
      granting = null;
      current.forEach(job -> job.reporter.notReady(e.getCause()));
      reporter.failed(e);
    }
  }

  private void dropLease(List<JobRunner> current) {
    current.forEach(job -> job.useLease(null));
    if (granting != null && !granting.cancel(true) && !granting.isCompletedExceptionally()) {
      lease = granting.join();
    }
    granting = null;
    grantNanos = environment.nanoTime();
    if (lease != null && !client.isClosed()) {
      Recovery.run(revoke, lease);
    }
    lease = null;
  }

  /** Does not wait, because the jobs' next steps would. */
  private static void revoke(Lease lease) {
    var unused = lease.revokeEventually();
  }
}

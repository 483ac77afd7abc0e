package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;

import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.MissedRuns;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * A job's first due time, which kills every application that runs it, as one that exhausts the heap
 * does. Its repeats must be delayed, and end, like those of a run that throws.
 */
final class CrashingRun {

  private final AppRun run;
  private final MissedRuns missed;
  private final boolean kills;
  private Instant due;
  private int crashes;
  private long lastFence;

  /** When the key of the last victim left the job's queue; negative while it is there. */
  private long vacatedNanos = -1;

  CrashingRun(AppRun run, MissedRuns missed, boolean wanted) {
    this.run = run;
    this.missed = missed;
    kills = wanted && run.settings.has(AppFault.KILL);
    run.store.listen(
        (before, after) -> {
          if (after == null && before.createRevision() == lastFence) {
            vacatedNanos = run.now();
          }
        });
  }

  /** Called at the beginning of each run. */
  void mayKill(Application application, JobRun job) {
    due = due == null ? job.due() : due;
    if (!kills || !due.equals(job.due())) {
      return;
    }
    if (crashes > 0 && vacatedNanos >= 0 && hasSteadyTime()) {
      check();
    }
    if (!run.isStopping() && application.isActive()) {
      crashes++;
      lastFence = job.fence();
      vacatedNanos = -1;
      run.cluster.count("runs that kill");
      application.kill();
      throw new ProcessEndedError();
    }
  }

  /** Otherwise a delay or a due time may seem over too early or too late. */
  private boolean hasSteadyTime() {
    return Stream.of(
            AppFault.DATE, AppFault.SLEEP, AppFault.RESTORE, AppFault.DELETE, AppFault.REVOKE)
        .noneMatch(run.settings::has);
  }

  private void check() {
    long waited = run.now() - vacatedNanos;
    if (crashes > 1 && missed != MissedRuns.ALL) {
      run.violated("job-crash-loop", "with " + missed + ", " + due + " runs after two crashes");
    } else if (crashes > 1 && waited < (SECOND << (crashes - 1)) / 2) {
      run.violated(
          "job-crash-loop",
          due + " runs " + waited / MILLI + " ms after crash " + crashes + " has been noticed");
    }
  }
}

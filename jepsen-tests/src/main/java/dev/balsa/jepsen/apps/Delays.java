package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;

import java.util.concurrent.CompletionStage;

/** Checks that no call of a failover run fails, or waits for longer than the client promises. */
final class Delays {

  private static final long REQUEST_NANOS = SECOND;
  private static final long EVENT_NANOS = 3 * SECOND;
  private static final long EVENT_WITH_ELECTION_NANOS = 4 * SECOND;

  /** What a client with a single address may need in addition. */
  private static final long RECONNECT_NANOS = 2 * SECOND;

  private final AppRun run;

  Delays(AppRun run) {
    this.run = run;
  }

  /** Follows a read or write that was sent just now. */
  void follow(Application application, String kind, CompletionStage<?> reply) {
    long sentNanos = run.now();
    application.expect("a " + kind, reply);
    var unused =
        reply.handle(
            (result, failure) -> {
              long election =
                  run.outages.hitLeaderSince(sentNanos) ? run.outages.electionNanos() : 0;
              succeeded(application, kind, failure);
              check(application, kind, sentNanos, REQUEST_NANOS + election);
              return null;
            });
  }

  /** Notes that an application learns now what the store has held since that time. */
  void learned(Application application, String kind, long storedNanos) {
    boolean election = run.outages.hitLeaderSince(storedNanos);
    check(application, kind, storedNanos, election ? EVENT_WITH_ELECTION_NANOS : EVENT_NANOS);
  }

  /** Reports a failure, and returns whether it is null. */
  boolean succeeded(Application application, String kind, Throwable failure) {
    if (failure != null) {
      report(application, kind + "-failed", "gets " + failure.toString().replace('\n', ' '));
    }
    return failure == null;
  }

  private void check(Application application, String kind, long sinceNanos, long goalNanos) {
    long limit = goalNanos + (application.balanced ? RECONNECT_NANOS : 0);
    long waited = run.now() - sinceNanos;
    run.cluster.count("timed " + kind + "s");
    if (waited > limit) {
      report(
          application,
          kind + "-delay",
          "has waited %d ms, more than %d".formatted(waited / MILLI, limit / MILLI));
    }
  }

  void report(Application application, String check, String what) {
    if (run.ignores(check)) {
      run.cluster.count("ignored " + check);
    } else {
      run.stuck(check, "%s %s (%s)".formatted(application.name, what, run.outages));
    }
  }
}

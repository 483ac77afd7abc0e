package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;

import dev.balsa.jepsen.sim.MemberProcess;
import dev.balsa.jepsen.sim.SimRandom;
import java.util.List;

/**
 * The faults of a failover run. They come one at a time, so a majority is always well, and the
 * client's delays have limits.
 */
final class Outages {

  private static final List<AppFault> KINDS =
      List.of(AppFault.CRASH, AppFault.FREEZE, AppFault.BLACKHOLE, AppFault.ISOLATE, AppFault.NAT);

  private static final long POLL_NANOS = 10 * MILLI;

  private final AppRun run;
  private final SimRandom random;
  private final List<AppFault> kinds;

  // The latest outage.
  private AppFault kind;
  private String url = "";
  private boolean ofLeader;
  private long startNanos;
  private long endNanos;

  /** When the other members were last seen without a leader among them. */
  private long leaderlessNanos;

  /** When the cluster was healthy again. */
  private long recoveredNanos = -1;

  Outages(AppRun run) {
    this.run = run;
    random = SimRandom.of(run.seed, "outages");
    kinds = KINDS.stream().filter(run.settings::has).toList();
  }

  List<AppFault> kinds() {
    return kinds;
  }

  /** Schedules the next outage. The pause before it is longer than any permitted delay. */
  void start() {
    if (!kinds.isEmpty()) {
      run.after(random.between(kind == null ? 2_000 : 7_000, 9_000) * MILLI, this::begin);
    }
  }

  private void begin() {
    if (!run.hasFaults()) {
      return;
    }
    kind = random.pick(kinds);
    url = kind == AppFault.NAT ? "" : random.pick(run.cluster.urls());
    ofLeader = !run.cluster.hasLeaderWithout(url);
    startNanos = run.now();
    leaderlessNanos = startNanos;
    endNanos = startNanos + random.between(500, 16_000) * MILLI;
    recoveredNanos = Long.MAX_VALUE;
    run.cluster.count("fault " + kind);
    run.cluster.note("fault " + this);
    Runnable repair =
        switch (kind) {
          case CRASH -> run.cluster.processAt(url).kill();
          case FREEZE -> run.cluster.processAt(url).freeze();
          case BLACKHOLE, ISOLATE -> run.cluster.processAt(url).isolate();
          default -> {
            run.activeApplications().forEach(Application::forgetConnection);
            yield () -> {};
          }
        };
    run.after(endNanos - startNanos, repair);
    follow();
  }

  private void follow() {
    if (run.now() > endNanos && run.cluster.isHealthy()) {
      run.cluster.note("the cluster has recovered");
      recoveredNanos = run.now();
      start();
      return;
    }
    if (ofLeader && !run.cluster.hasLeaderWithout(url)) {
      leaderlessNanos = run.now();
    }
    run.after(POLL_NANOS, this::follow);
  }

  boolean hasEnded() {
    return recoveredNanos <= run.now();
  }

  /** Whether a balancer's health check would fail for this member. */
  boolean affects(String memberUrl) {
    return !hasEnded() && url.equals(memberUrl);
  }

  /** For how long the packets of a member, which may be null, get lost. TCP then repeats them. */
  long unreachableNanos(MemberProcess member) {
    return kind == AppFault.BLACKHOLE && member != null && url.equals(member.url())
        ? Math.max(0, endNanos - run.now())
        : 0;
  }

  /** Whether the leader has failed during a wait that began at this time. */
  boolean hitLeaderSince(long nanos) {
    return ofLeader && nanos <= recoveredNanos;
  }

  /** The time from the failure of the leader until the others had a new one. */
  long electionNanos() {
    return leaderlessNanos - startNanos;
  }

  @Override
  public String toString() {
    if (kind == null) {
      return "no outage";
    }
    String victim = url.isEmpty() ? "" : (ofLeader ? " of the leader " : " of the follower ") + url;
    return "%s%s from %d to %d ms".formatted(kind, victim, startNanos / MILLI, endNanos / MILLI);
  }
}

package dev.balsa.jepsen.live.scenario;

import dev.balsa.jepsen.live.client.HealthViews;
import dev.balsa.jepsen.live.client.LiveWorkload;
import dev.balsa.jepsen.live.cluster.SlowSyncs;
import dev.balsa.programs.cluster.LiveCluster;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus.Member;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Three voters and an observer with {@code --balsa-join}, of which one hangs, is slow or keeps
 * crashing while clients write. The cluster must return to three healthy voters by itself, and must
 * leave leadership and votes alone when all members are slow or busy.
 */
final class HalfAliveMembers {
  private static final int MEMBERS = 4;
  private static final int VOTER_TIMEOUT_SECONDS = 10;
  private static final int MAX_HEALING_SECONDS = 60;
  private static final int WRITERS = 4;
  private static final int PAUSE_MILLIS = 50;
  private static final int MANY_WRITERS = 128;
  private static final int POLL_MILLIS = 250;
  private static final String READINESS = "/readyz?verbose&exclude=linearizable_read";
  private static final Duration SLOW = Duration.ofMillis(300);
  private static final Duration HUNG = Duration.ofMinutes(10);

  /** Something that is polled. */
  @FunctionalInterface
  private interface Expectation {
    boolean holds() throws IOException, InterruptedException;
  }

  /** The part of the scenario that runs once the cluster is founded. */
  @FunctionalInterface
  interface Steps {
    void run(HalfAliveMembers scenario) throws IOException, InterruptedException;
  }

  private final ScenarioRun run;
  private final LiveCluster cluster;
  private final HealthViews views;
  private long faultNanos;

  private HalfAliveMembers(ScenarioRun run, LiveCluster cluster) {
    this.run = run;
    this.cluster = cluster;
    views = new HealthViews(run.administrators);
  }

  static ScenarioResult play(String name, Setup setup, Steps steps)
      throws IOException, InterruptedException {
    List<Integer> all = IntStream.range(0, MEMBERS).boxed().toList();
    try (LiveCluster cluster =
            LiveCluster.selfManaged(
                setup.program(),
                Files.createTempDirectory(setup.directory(), name + "-"),
                MEMBERS,
                List.of("--balsa-voter-timeout=" + VOTER_TIMEOUT_SECONDS + "s"));
        ScenarioRun run =
            new ScenarioRun(name, setup, all.stream().map(cluster::endpoint).toList())) {
      try {
        cluster.assignAddresses(all);
        for (int member : all) {
          cluster.process(member).launch();
        }
        for (int member : all) {
          cluster.process(member).awaitReady();
        }
        steps.run(new HalfAliveMembers(run, cluster));
        return run.judged();
      } catch (AssertionError | RuntimeException | IOException e) {
        return run.broken(e);
      }
    }
  }

  /** One member after another is half alive, each time in another way. */
  void oneAtATime() throws IOException, InterruptedException {
    run.load(WRITERS, List.of(LiveWorkload.PUT, LiveWorkload.REGISTER), PAUSE_MILLIS);
    followerHangs();
    leaderIsSlow();
    voterKeepsCrashing();
  }

  /** All members are slow, and then busy. */
  void allAtOnce() throws IOException, InterruptedException {
    run.load(WRITERS, List.of(LiveWorkload.PUT, LiveWorkload.REGISTER), PAUSE_MILLIS);
    begin("all disks slow", "each sync takes " + SLOW.toMillis() + " ms");
    List<SlowSyncs> disks = new ArrayList<>();
    try {
      for (int member : run.members) {
        disks.add(new SlowSyncs(cluster.process(member).pid(), SLOW));
      }
      requireCalm();
    } finally {
      disks.forEach(SlowSyncs::close);
    }
    run.endLoad();
    run.nextRound();
    run.load(MANY_WRITERS, List.of(LiveWorkload.PUT), 0);
    begin("heavy load", MANY_WRITERS + " writers without a pause");
    requireCalm();
  }

  private void followerHangs() throws IOException, InterruptedException {
    // The first request for a page loads classes, and the vote must not move in the meantime.
    for (int member : run.members) {
      views.status(member);
      views.page(member, READINESS);
      views.page(member, "/metrics");
    }
    begin("follower's sync hangs", "for good");
    int leader = run.awaitLeader();
    int hung = follower(leader);
    SlowSyncs disk = new SlowSyncs(cluster.process(hung).pid(), HUNG);
    try (disk) {
      await("the leader's status says so", () -> says(leader, hung, "stalled"));
      await("all views agree", () -> allViewsShowStalled(hung));
      awaitReplacement(hung);
    }
  }

  private boolean allViewsShowStalled(int hung) throws IOException, InterruptedException {
    String series = "member_name=\"" + cluster.name(hung) + "\"";
    for (int member : run.members) {
      String readiness = views.page(member, READINESS);
      String metrics = views.page(member, "/metrics");
      boolean agrees =
          says(member, hung, "stalled")
              && views.status(member).getFailuresTolerated() == 0
              && readiness.contains("failures tolerated: 0")
              && readiness.contains(member == hung ? "health failed: stalled" : "ok (healthy)")
              && metrics.contains("\nbalsa_cluster_failures_tolerated 0\n")
              && metrics
                  .lines()
                  .anyMatch(line -> line.contains(series) && line.contains("stalled"));
      if (!agrees) {
        run.report("member " + member + " does not agree yet: " + readiness.replace('\n', ' '));
        return false;
      }
    }
    return true;
  }

  private void leaderIsSlow() throws IOException, InterruptedException {
    begin("leader's sync is slow", "each takes " + SLOW.toMillis() + " ms");
    int slow = run.awaitLeader();
    SlowSyncs disk = new SlowSyncs(cluster.process(slow).pid(), SLOW);
    try (disk) {
      await("another member leads", () -> run.awaitLeader() != slow);
      awaitReplacement(slow);
    }
  }

  /** It is killed as soon as it serves, and is back well before the voter timeout. */
  private void voterKeepsCrashing() throws IOException, InterruptedException {
    begin("voter keeps crashing", "kill -9");
    int leader = run.awaitLeader();
    int sick = follower(leader);
    await(
        "three healthy voters without it",
        () -> {
          cluster.process(sick).kill();
          Thread.sleep(VOTER_TIMEOUT_SECONDS * 1_000 / 4);
          cluster.process(sick).start();
          Thread.sleep(1_000);
          return isReplaced(sick);
        });
    run.administrators.retryNow(sick);
    run.awaitCaughtUp(sick);
  }

  /** Neither the term nor the voters change for two voter timeouts, and no member is lost. */
  private void requireCalm() throws InterruptedException {
    int leader = run.awaitLeader();
    long term = run.admin.status(leader).getRaftTerm();
    List<Member> voters = voters(views.status(leader));
    long writes = run.journal().acknowledgedWrites();
    while (seconds() < 2 * VOTER_TIMEOUT_SECONDS) {
      ClusterStatus status = views.status(leader);
      if (run.admin.status(leader).getRaftTerm() != term
          || !ids(voters(status)).equals(ids(voters))
          || status.getMembersList().stream().anyMatch(Member::getLost)) {
        throw new AssertionError("term " + term + " has not stayed calm: " + status);
      }
      Thread.sleep(POLL_MILLIS);
    }
    run.report(
        "measured: one leader and no lost member during %d writes"
            .formatted(run.journal().acknowledgedWrites() - writes));
  }

  private void begin(String fault, String what) throws IOException, InterruptedException {
    faultNanos = System.nanoTime();
    await(
        "all members are healthy",
        () ->
            views.status(run.awaitLeader()).getMembersList().stream()
                    .filter(member -> member.getHealth().equals("healthy"))
                    .count()
                == MEMBERS);
    run.fault(fault, what);
    faultNanos = System.nanoTime();
  }

  private void awaitReplacement(int member) throws IOException, InterruptedException {
    await("three healthy voters without it", () -> isReplaced(member));
    run.awaitWrites(WRITERS);
  }

  private boolean isReplaced(int member) {
    ClusterStatus status = views.status(run.others(member).get(0));
    List<Member> voters = voters(status);
    return status.getFailuresTolerated() == 1
        && voters.size() == MEMBERS - 1
        && voters.stream().allMatch(voter -> voter.getHealth().equals("healthy"))
        && voters.stream().noneMatch(voter -> voter.getName().equals(cluster.name(member)));
  }

  private boolean says(int member, int about, String health) {
    return views.status(member).getMembersList().stream()
        .anyMatch(
            each -> each.getName().equals(cluster.name(about)) && each.getHealth().equals(health));
  }

  private int follower(int leader) {
    List<String> names = voters(views.status(leader)).stream().map(Member::getName).toList();
    return run.others(leader).stream()
        .filter(member -> names.contains(cluster.name(member)))
        .findFirst()
        .orElseThrow();
  }

  private static List<Member> voters(ClusterStatus status) {
    return status.getMembersList().stream().filter(each -> each.getRole().equals("voter")).toList();
  }

  private static List<Long> ids(List<Member> members) {
    return members.stream().map(Member::getId).toList();
  }

  private void await(String what, Expectation expectation)
      throws IOException, InterruptedException {
    String error = "";
    while (seconds() < MAX_HEALING_SECONDS) {
      try {
        if (expectation.holds()) {
          run.report(String.format(Locale.ROOT, "measured: %s after %.1f s", what, seconds()));
          return;
        }
      } catch (StatusRuntimeException e) {
        error = e.toString(); // the leader is changing
      }
      Thread.sleep(POLL_MILLIS);
    }
    throw new AssertionError(
        "not within %d s: %s; %s %s"
            .formatted(MAX_HEALING_SECONDS, what, error, views.status(run.awaitLeader())));
  }

  private double seconds() {
    return (System.nanoTime() - faultNanos) / 1e9;
  }
}

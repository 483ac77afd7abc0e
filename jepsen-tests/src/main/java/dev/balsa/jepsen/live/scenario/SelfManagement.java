package dev.balsa.jepsen.live.scenario;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.Member;
import dev.balsa.api.MemberListRequest;
import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.live.client.FailoverWriter;
import dev.balsa.jepsen.live.client.LiveWorkload;
import dev.balsa.programs.ServerProcess;
import dev.balsa.programs.cluster.LiveCluster;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The life of a cluster with {@code --balsa-join} under load. The scenario only starts, stops and
 * wipes processes; all changes of the membership are the cluster's own.
 */
final class SelfManagement {
  private static final int VOTERS = 3;
  private static final int LARGEST = 7;
  private static final int CAPACITY = LARGEST + VOTERS;
  private static final int DEFAULT_VOTER_TIMEOUT_SECONDS = 30;
  private static final int SHORT_VOTER_TIMEOUT_SECONDS = 5;
  private static final int WRITERS = 4;
  private static final int PAUSE_MILLIS = 200;
  private static final int WRITES_BETWEEN_STEPS = 10;
  private static final int MAX_WAIT_SECONDS = 180;
  private static final int POLL_MILLIS = 100;

  final ScenarioRun run;
  final LiveCluster cluster;

  private SelfManagement(ScenarioRun run, LiveCluster cluster) {
    this.run = run;
    this.cluster = cluster;
  }

  static ScenarioResult play(String name, Setup setup) throws IOException, InterruptedException {
    List<String> flags = new ArrayList<>(List.of("--balsa-observer-timeout=10s"));
    if (setup.isShort()) {
      flags.add("--balsa-voter-timeout=" + SHORT_VOTER_TIMEOUT_SECONDS + "s");
    }
    return play(name, setup, flags, SelfManagement::allSteps);
  }

  /** What happens to the members. */
  @FunctionalInterface
  interface Script {
    void play(SelfManagement members) throws IOException, InterruptedException;
  }

  /** Plays other steps; no member runs before the first. */
  static ScenarioResult play(String name, Setup setup, List<String> flags, Script script)
      throws IOException, InterruptedException {
    try (LiveCluster cluster =
            LiveCluster.selfManaged(
                setup.program(),
                Files.createTempDirectory(setup.directory(), name + "-"),
                CAPACITY,
                flags);
        ScenarioRun run =
            new ScenarioRun(
                name, setup, IntStream.range(0, CAPACITY).mapToObj(cluster::endpoint).toList())) {
      try {
        run.members.forEach(member -> run.connections.avoid(member, true));
        run.members.clear();
        script.play(new SelfManagement(run, cluster));
        return run.judged();
      } catch (AssertionError | RuntimeException | IOException e) {
        return run.broken(e);
      }
    }
  }

  private void allSteps() throws IOException, InterruptedException {
    found();
    run.load(WRITERS, List.of(LiveWorkload.PUT, LiveWorkload.REGISTER), PAUSE_MILLIS);
    run.fault("scaled up", "to " + LARGEST);
    add(IntStream.range(VOTERS, LARGEST).boxed().toList());
    loseVoter();
    scaleDown();
    wipeOne();
    replaceAll();
    moveAll();
    run.endLoad();
    wipeMajority();
  }

  void found() throws IOException, InterruptedException {
    List<Integer> founders = IntStream.range(0, VOTERS).boxed().toList();
    cluster.assignAddresses(founders);
    // The others have finished starting, so that they do not compete with the last for processors.
    List<Integer> first = founders.subList(0, VOTERS - 1);
    launch(first);
    awaitWaitingFor(VOTERS - 1, first);
    long started = System.nanoTime();
    launch(List.of(VOTERS - 1));
    for (int member : founders) {
      cluster.process(member).awaitReady();
    }
    figure("three empty members serve %.2f s after the last start", secondsSince(started));
    admit(founders);
  }

  private void add(List<Integer> newcomers) throws IOException, InterruptedException {
    cluster.assignAddresses(newcomers);
    launch(newcomers);
    admit(newcomers);
  }

  private void loseVoter() throws IOException, InterruptedException {
    awaitFullStrength(true);
    int lost = run.awaitLeader();
    run.fault("voter lost", "member " + lost);
    withdraw(lost);
    long killed = System.nanoTime();
    cluster.process(lost).kill();
    awaitFullStrength(false);
    int timeout = run.pick(DEFAULT_VOTER_TIMEOUT_SECONDS, SHORT_VOTER_TIMEOUT_SECONDS);
    figure(
        "full redundancy returns %.2f s after the voter timeout of %d s",
        secondsSince(killed) - timeout, timeout);
  }

  private void scaleDown() throws IOException, InterruptedException {
    while (run.members.size() > VOTERS) {
      int leaving = run.awaitLeader();
      run.fault("scaled down", "voter " + leaving + " stops");
      stop(leaving);
    }
    awaitFullStrength(true);
  }

  private void wipeOne() throws IOException, InterruptedException {
    int wiped = run.awaitLeader();
    long formerId = idOf(wiped);
    run.fault("disk wiped", "member " + wiped);
    cluster.process(wiped).kill();
    cluster.wipe(wiped);
    run.members.remove(wiped);
    launch(List.of(wiped));
    admit(List.of(wiped));
    awaitFullStrength(true);
    if (idOf(wiped) == formerId) {
      throw new AssertionError("member " + wiped + " has its former ID on an empty disk");
    }
  }

  private void replaceAll() throws IOException, InterruptedException {
    List<Integer> former = List.copyOf(run.members);
    List<String> endpoints = new ArrayList<>(former.stream().map(cluster::endpoint).toList());
    IntStream.range(LARGEST, CAPACITY).mapToObj(cluster::endpoint).forEach(endpoints::add);
    try (FailoverWriter writer = new FailoverWriter(endpoints, run.journal())) {
      for (int i = 0; i < VOTERS; i++) {
        run.fault("planned replacement", "member " + former.get(i) + " by " + (LARGEST + i));
        add(List.of(LARGEST + i));
        stop(former.get(i));
      }
      FailoverWriter.Tally tally = writer.stop();
      figure(
          "%d of %d requests fail in three planned replacements",
          tally.failures().size(), tally.requests());
      tally.failures().forEach(error -> run.journal().violation("planned replacement: " + error));
    }
  }

  private void moveAll() throws IOException, InterruptedException {
    List<Integer> all = List.copyOf(run.members);
    run.fault("all addresses changed", "members " + all);
    all.forEach(member -> cluster.process(member).kill());
    cluster.assignAddresses(all);
    launch(all);
    admit(all);
    awaitFullStrength(true);
    run.awaitWrites(WRITES_BETWEEN_STEPS);
  }

  /** Two empty members must wait for the third, and follow it once an operator has forced it. */
  private void wipeMajority() throws IOException, InterruptedException {
    int survivor = run.members.first();
    List<Integer> wiped = run.others(survivor);
    long revision = run.admin.revision(survivor, false);
    List<KeyVersion> contents = run.admin.contents(survivor, revision);
    run.report("members " + wiped + " start empty while member " + survivor + " is down");
    run.members.forEach(member -> cluster.process(member).kill());
    wiped.forEach(cluster::wipe);
    launch(wiped);
    awaitWaitingFor(survivor, wiped);
    for (int member : wiped) {
      if (cluster.process(member).awaitSaid("ready to serve client requests", 2)) {
        throw new AssertionError("member " + member + " serves an empty store");
      }
    }
    run.report("they wait; member " + survivor + " starts with --force-new-cluster");
    cluster.process(survivor).launch("--force-new-cluster");
    admit(List.copyOf(run.members));
    awaitFullStrength(true);
    for (int member : run.members) {
      long raised = run.admin.revision(member, true);
      if (!run.admin.contents(member, raised).equals(contents)) {
        throw new AssertionError("member " + member + " lacks the data of revision " + revision);
      }
    }
  }

  /** Waits until empty members have logged that they need an answer from an absent one. */
  private void awaitWaitingFor(int absent, List<Integer> members) throws InterruptedException {
    String url = cluster.peerUrl(absent);
    for (int member : members) {
      ServerProcess process = cluster.process(member);
      if (!process.awaitSaid(url, MAX_WAIT_SECONDS)) {
        throw new AssertionError("no line says that it waits for " + url + ": " + process.log());
      }
    }
  }

  private void launch(List<Integer> members) throws IOException {
    for (int member : members) {
      cluster.process(member).launch();
    }
  }

  /** Waits until started members serve, and lets the clients use them. */
  void admit(List<Integer> members) throws IOException, InterruptedException {
    run.members.addAll(members);
    for (int member : members) {
      cluster.process(member).awaitReady();
      run.administrators.retryNow(member);
    }
    for (int member : members) {
      run.awaitCaughtUp(member);
      run.connections.avoid(member, false);
    }
  }

  private void withdraw(int member) throws IOException {
    run.members.remove(member);
    run.connections.avoid(member, true);
    cluster.releaseAddress(member);
  }

  /** Stops a member with SIGTERM; another one must have its vote when the process has ended. */
  private void stop(int member) throws IOException, InterruptedException {
    withdraw(member);
    cluster.process(member).terminate();
    List<Member> after = members();
    if (!hasFullStrength(after)) {
      throw new AssertionError("member " + member + " has ended without a successor: " + after);
    }
    run.awaitWrites(WRITES_BETWEEN_STEPS);
  }

  /**
   * Waits until three running members vote, and no others.
   *
   * @param exactly whether the list must also have just the running members
   */
  private void awaitFullStrength(boolean exactly) throws InterruptedException {
    awaitMembers(list -> hasFullStrength(list) && (!exactly || list.size() == run.members.size()));
  }

  private boolean hasFullStrength(List<Member> list) {
    List<Member> voters = list.stream().filter(member -> !member.getIsLearner()).toList();
    return voters.size() == VOTERS
        && run.members.stream()
                .filter(number -> voters.stream().anyMatch(voter -> describes(voter, number)))
                .count()
            == VOTERS;
  }

  private boolean describes(Member entry, int member) {
    return entry.getName().equals(cluster.name(member))
        && entry.getPeerURLsList().equals(List.of(cluster.peerUrl(member)));
  }

  long idOf(int member) throws InterruptedException {
    return listed(members(), member).getID();
  }

  private Member listed(List<Member> list, int member) {
    return list.stream()
        .filter(entry -> describes(entry, member))
        .findFirst()
        .orElseThrow(() -> new AssertionError("member " + member + " is not in " + list));
  }

  private List<Member> members() throws InterruptedException {
    return awaitMembers(any -> true);
  }

  List<Member> awaitMembers(Predicate<List<Member>> wanted) throws InterruptedException {
    long start = System.nanoTime();
    String last = "";
    while (secondsSince(start) < MAX_WAIT_SECONDS) {
      try {
        List<Member> list =
            ClusterGrpc.newBlockingStub(run.administrators.channel(run.members.first()))
                .withDeadlineAfter(2, TimeUnit.SECONDS)
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
        if (wanted.test(list)) {
          return list;
        }
        last = list.toString();
      } catch (StatusRuntimeException e) {
        last = e.toString(); // the leader is changing
      }
      Thread.sleep(POLL_MILLIS);
    }
    throw new AssertionError("members " + run.members + " run, but the cluster lists " + last);
  }

  void figure(String format, Object... values) {
    run.report("measured: " + String.format(Locale.ROOT, format, values));
  }

  static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}

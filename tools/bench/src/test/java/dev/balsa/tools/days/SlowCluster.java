package dev.balsa.tools.days;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.Maintenance.MemberStatus;
import dev.balsa.client.MemberInfo;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.ServerProcess;
import dev.balsa.programs.cluster.CpuQuota;
import dev.balsa.programs.cluster.LiveCluster;
import dev.balsa.programs.cluster.MemberFlags;
import dev.balsa.tools.days.SlowCondition.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three members with authentication, and a fourth that joins later, under a {@link SlowCondition}.
 * Links and processors are slow from the start; disks become slow once there is a leader.
 */
final class SlowCluster implements AutoCloseable {
  /** The servers that are compared. */
  enum Kind {
    ETCD,
    FIXED,
    SELF_MANAGING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private static final int FOUNDERS = 3;
  private static final int NEWCOMER = FOUNDERS;
  private static final double THROTTLED_CORES = 0.2;

  private final Kind kind;
  private final SlowCondition condition;
  private final SlowTimeouts timeouts;
  private final LiveCluster cluster;
  private final Path slowDisk;
  private final List<CpuQuota> quotas = new ArrayList<>();

  /**
   * Describes a cluster without starting it.
   *
   * @param slowDisk the compiled {@code slow-disk.c}
   */
  SlowCluster(
      Kind kind,
      Path program,
      SlowCondition condition,
      SlowTimeouts timeouts,
      Path directory,
      Path slowDisk)
      throws IOException {
    this.kind = kind;
    this.slowDisk = slowDisk;
    this.condition = condition;
    this.timeouts = timeouts;
    Path secret = Files.writeString(directory.resolve("join-secret"), "0123456789abcdef".repeat(4));
    // Proxies cost much CPU time, so only slow links have them.
    cluster =
        condition.part() == Part.LINKS
            ? new LiveCluster(program, directory, FOUNDERS + 1, timeouts.flags(), null)
            : LiveCluster.direct(program, directory, FOUNDERS + 1, timeouts.flags());
    for (int member = 0; member <= NEWCOMER; member++) {
      MemberFlags flags = cluster.flags(member);
      if (kind == Kind.SELF_MANAGING) {
        flags =
            flags
                .without("--initial-cluster")
                .with("--balsa-join", founders(cluster::peerUrl))
                .with("--balsa-join-secret-file", secret);
      } else if (member == NEWCOMER) {
        flags = flags.with("--initial-cluster-state", "existing");
      } else {
        flags =
            flags.with(
                "--initial-cluster", founders(i -> cluster.name(i) + "=" + cluster.peerUrl(i)));
      }
      cluster.reconfigure(member, program, flags);
      for (int to = 0; to <= NEWCOMER && condition.part() == Part.LINKS; to++) {
        cluster.links().delay(member, to, (int) condition.delay().toMillis() / 2);
      }
    }
  }

  private static String founders(IntFunction<String> entry) {
    return IntStream.range(0, FOUNDERS).mapToObj(entry).collect(Collectors.joining(","));
  }

  List<String> endpoints() {
    return IntStream.range(0, FOUNDERS).mapToObj(cluster::endpoint).toList();
  }

  /** Founds the cluster, and enables authentication. */
  void start() throws IOException, InterruptedException {
    for (int member = 0; member < FOUNDERS; member++) {
      launch(member);
    }
    IntStream.range(0, FOUNDERS).forEach(this::awaitReady);
    try (BalsaClient operator = clientOf(founders(cluster::endpoint)).build()) {
      operator.auth().addUser("root", ChartCluster.PASSWORD).await();
      operator.auth().addRole("root").await();
      operator.auth().grantRole("root", "root").await();
      operator.auth().enable().await();
    }
    // A member that has not applied this yet would refuse the first log-in.
    for (String endpoint : endpoints()) {
      try (BalsaClient root = rootOf(endpoint)) {
        repeat("authentication", () -> root.kv().get("any").await());
      }
    }
  }

  private void launch(int member) throws IOException {
    ServerProcess process = cluster.process(member);
    // Where Linux shares processors by session, a starting member then cannot starve the others.
    List<String> wrapper = new ArrayList<>(List.of("setsid"));
    if (condition.slowsDisks()) {
      wrapper.addAll(List.of(slowDisk.toString(), delayFile(member).toString()));
    }
    process.launchThrough(wrapper);
    if (condition.part() == Part.PROCESSORS) {
      quotas.add(new CpuQuota(process.pid(), THROTTLED_CORES));
    }
  }

  private Path delayFile(int member) {
    return cluster.directory().resolve(cluster.name(member) + ".sync-millis");
  }

  private void awaitReady(int member) {
    ServerProcess process = cluster.process(member);
    String what = "the start of " + cluster.name(member);
    Eventually.value(
        what, timeouts.start(), () -> process.wasReady() || !process.isAlive(), is -> is);
    if (!process.isAlive()) {
      throw new WorkloadFailure(cluster.name(member) + " has exited with " + process.exitCode());
    }
  }

  /** Delays the syncs of the members that the condition names, if any. */
  void slowDownDisks() throws IOException {
    List<Integer> members =
        switch (condition.part()) {
          case LINKS, PROCESSORS -> List.of();
          case LEADER_DISK -> List.of(leader());
          case FOLLOWER_DISK -> List.of((leader() + 1) % FOUNDERS);
          case ALL_DISKS -> IntStream.rangeClosed(0, NEWCOMER).boxed().toList();
        };
    for (int member : members) {
      Files.writeString(delayFile(member), condition.delay().toMillis() + "\n");
    }
  }

  private int leader() {
    try (BalsaClient root = rootOf(founders(cluster::endpoint))) {
      return Eventually.present(
          "a leader",
          () ->
              IntStream.range(0, FOUNDERS)
                  .boxed()
                  .filter(i -> leads(root.maintenance().status(cluster.endpoint(i)).await()))
                  .findFirst());
    }
  }

  private static boolean leads(MemberStatus status) {
    return status.leaderId() == status.header().memberId();
  }

  /**
   * Lets the fourth member join, and returns when it has served a linearizable read. In a fixed
   * cluster, an operator adds it as a learner and promotes it.
   */
  void join() throws IOException, InterruptedException {
    boolean isManual = kind != Kind.SELF_MANAGING;
    try (BalsaClient root = rootOf(founders(cluster::endpoint))) {
      if (isManual) {
        repeat("member add", () -> newcomer(root));
      }
      launch(NEWCOMER);
      awaitReady(NEWCOMER);
      if (isManual) {
        repeat("member promote", () -> promote(root));
      }
    }
    try (BalsaClient root = rootOf(cluster.endpoint(NEWCOMER))) {
      repeat("a read on the new member", () -> root.kv().get(Get.key("any")).await());
    }
  }

  /** Adds the member, unless an earlier attempt has done so. */
  private MemberInfo newcomer(BalsaClient root) {
    String url = cluster.peerUrl(NEWCOMER);
    return root.cluster().members().await().stream()
        .filter(member -> member.peerUrls().contains(url))
        .findFirst()
        .orElseGet(() -> root.cluster().addLearner(url).await());
  }

  private void promote(BalsaClient root) {
    MemberInfo member = newcomer(root);
    if (member.learner()) {
      root.cluster().promote(member.id()).await();
    }
  }

  /** Repeats an operator's command, because both servers refuse it until members have caught up. */
  private void repeat(String what, Runnable command) throws InterruptedException {
    long end = System.nanoTime() + timeouts.start().toNanos();
    while (true) {
      try {
        command.run();
        return;
      } catch (BalsaException refusal) {
        if (System.nanoTime() - end > 0) {
          throw new WorkloadFailure(what + ": " + refusal.getMessage(), refusal);
        }
        TimeUnit.SECONDS.sleep(1); // the operator's pace
      }
    }
  }

  private BalsaClient.Builder clientOf(String endpoints) {
    return BalsaClient.builder().endpoints(endpoints).requestTimeout(timeouts.request());
  }

  private BalsaClient rootOf(String endpoints) {
    return clientOf(endpoints).user("root", ChartCluster.PASSWORD).build();
  }

  @Override
  public void close() throws IOException {
    cluster.close();
    IntStream.rangeClosed(0, NEWCOMER).forEach(cluster::wipe); // the logs stay
    for (CpuQuota quota : quotas) {
      quota.close();
    }
  }
}

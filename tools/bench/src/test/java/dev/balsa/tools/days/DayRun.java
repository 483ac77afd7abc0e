package dev.balsa.tools.days;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Takes workloads through one day on a new cluster. A workload ends at its first failure. */
final class DayRun implements AutoCloseable {
  private static final int TOKEN_TTL_SECONDS = 10;

  private interface Step {
    void run() throws InterruptedException;
  }

  private final ChartCluster cluster;
  private final RealClient.Factory library;
  private final int leaseSeconds;
  private final Publisher publisher;
  private final Map<Workload, WorkloadContext> contexts = new EnumMap<>(Workload.class);
  private final Map<Workload, Workload.Round> rounds = new EnumMap<>(Workload.class);
  private final Map<Workload, Outcome> outcomes = new EnumMap<>(Workload.class);

  DayRun(ChartCluster cluster, RealClient.Factory library, int leaseSeconds) {
    this.leaseSeconds = leaseSeconds;
    this.cluster = cluster;
    this.library = library;
    List<String> endpoints = cluster.endpoints();
    // It goes on writing while the first member, which has most clients, is replaced.
    this.publisher = new Publisher(endpoints.get(endpoints.size() - 1));
  }

  /** The flags that the members need for a day. */
  static List<String> flags(Day day) {
    return switch (day) {
      case EXPIRED_TOKEN -> List.of("--auth-token-ttl=" + TOKEN_TTL_SECONDS);
      // On a slow machine, the idle clients' tokens would expire as well.
      case RESTART, UPGRADE -> List.of("--auth-token-ttl=3600");
      case QUIET -> List.of();
    };
  }

  /** Starts the cluster and runs the day, in which an upgrade leads to this program. */
  Map<Workload, Outcome> run(Day day, List<Workload> workloads, Path program)
      throws IOException, InterruptedException {
    cluster.start();
    publisher.enableAuthentication();
    for (Workload workload : workloads) {
      WorkloadContext context =
          new WorkloadContext(workload, library, cluster.endpoints(), publisher, leaseSeconds);
      contexts.put(workload, context);
      attempt(workload, () -> rounds.put(workload, workload.begin(context)));
      if (day == Day.QUIET) {
        runRound(1);
        rounds.clear();
      }
    }
    switch (day) {
      case QUIET -> {}
      case RESTART -> {
        cluster.restart();
        recover();
        runRound(1);
      }
      case UPGRADE -> upgrade(program);
      case EXPIRED_TOKEN -> {
        letTokensExpire();
        runRound(1);
      }
    }
    return outcomes;
  }

  private void upgrade(Path program) throws IOException, InterruptedException {
    int last = cluster.endpoints().size() - 1;
    for (int member = 0; member <= last; member++) {
      cluster.replace(member, program);
      if (member == 0 || member == last) {
        recover();
        runRound(member == 0 ? 1 : 2);
      }
    }
  }

  /** Nothing can be polled here, because each use of a token prolongs it. */
  private void letTokensExpire() throws InterruptedException {
    String newest = publisher.logIn();
    TimeUnit.SECONDS.sleep(TOKEN_TTL_SECONDS + 3);
    if (!publisher.hasExpired(newest)) {
      throw new IllegalStateException("an unused token has not expired");
    }
  }

  /** Short leases come first: they cannot wait until hundreds of clients have logged in. */
  private void recover() throws InterruptedException {
    List<Workload> running = new ArrayList<>(rounds.keySet());
    running.sort(Comparator.comparing(workload -> workload != Workload.KEEP_ALIVE));
    for (Workload workload : running) {
      attempt(workload, contexts.get(workload)::recover);
    }
  }

  private void runRound(int number) throws InterruptedException {
    for (Workload workload : List.copyOf(rounds.keySet())) {
      attempt(workload, () -> rounds.get(workload).run(number));
    }
  }

  private void attempt(Workload workload, Step step) throws InterruptedException {
    try {
      Duration before = cluster.cpuTime();
      step.run();
      outcomes.put(workload, new Outcome("", cluster.cpuTime().minus(before)));
    } catch (WorkloadFailure e) {
      String when = rounds.remove(workload) == null ? "at the beginning, " : "";
      outcomes.put(workload, new Outcome(when + e.getMessage(), Duration.ZERO));
    }
  }

  @Override
  public void close() {
    contexts.values().forEach(WorkloadContext::close);
    publisher.close();
  }
}

package dev.balsa.jepsen.live.scenario;

import dev.balsa.jepsen.live.client.LiveWorkload;
import dev.balsa.programs.cluster.FakeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Random faults under a mix of workloads, in rounds of about half a minute. After each round the
 * clients pause, the members come to rest and the history is judged; the next round continues on
 * the same cluster.
 *
 * @param members number of voting members
 * @param observers number of members without a vote that serve the clients, too
 * @param minutes duration, unless faults are counted
 * @param faults number of faults; 0: limited by time
 * @param workloads the writers' workloads, assigned in rotation
 * @param nemeses the faults, in random order, each one once before any is repeated; none on
 *     external servers
 * @param pauseMillis pause of a client between operations, so that the history can be judged
 */
public record Soak(
    int members,
    int observers,
    double minutes,
    int faults,
    List<LiveWorkload> workloads,
    List<Nemesis> nemeses,
    int writers,
    int pauseMillis) {
  private static final int ROUND_SECONDS = 20;

  /** With a short log, a member that was down for a while needs a snapshot. */
  static final List<String> SHORT_LOG =
      List.of("--snapshot-count=1000", "--snapshot-catchup-entries=500");

  /**
   * Runs the rounds and passes on each result.
   *
   * @param endpoints external servers, without faults; empty for a new cluster
   */
  public void run(Setup setup, List<String> endpoints, Consumer<ScenarioResult> results)
      throws IOException, InterruptedException {
    Optional<Path> faketime =
        nemeses.contains(Nemesis.CLOCK_SKEW) ? FakeClock.library() : Optional.empty();
    try (ScenarioRun run =
        endpoints.isEmpty()
            ? new ScenarioRun(
                "soak",
                setup,
                setup.has(Feature.FROM_ETCD) ? setup.etcd() : setup.program(),
                members,
                flags(setup),
                faketime)
            : new ScenarioRun(
                "soak-" + Long.toHexString(System.nanoTime()) + "-", setup, endpoints)) {
      if (setup.keys() > 0) {
        run.fill();
      }
      new Deployment(run).complete(Math.max(observers, setup.has(Feature.OBSERVERS) ? 1 : 0));
      if (isTlsSoak(setup)) {
        overTls(run, results);
      } else {
        rounds(run, results);
      }
    }
  }

  private static boolean isTlsSoak(Setup setup) {
    return setup.tls() != null && !setup.has(Feature.TLS);
  }

  private static List<String> flags(Setup setup) {
    return (isTlsSoak(setup)
            ? Stream.of(SHORT_LOG, setup.tls().flags(), TlsSoak.FLAGS)
            : Stream.of(Deployment.commonFlags(setup)))
        .flatMap(List::stream)
        .toList();
  }

  private void overTls(ScenarioRun run, Consumer<ScenarioResult> results)
      throws IOException, InterruptedException {
    try (TlsSoak soak = new TlsSoak(run)) {
      boolean passed = rounds(run, results.andThen(soak::sampleIfDue));
      if (passed && !soak.wasFlat()) {
        run.nextRound();
        results.accept(run.broken(new AssertionError("a member's memory keeps growing")));
      }
    }
  }

  private boolean rounds(ScenarioRun run, Consumer<ScenarioResult> results)
      throws InterruptedException {
    long end = System.nanoTime() + (long) (minutes * TimeUnit.MINUTES.toNanos(1));
    boolean passed = true;
    ShuffledFaults<Nemesis> shuffled = new ShuffledFaults<>(nemeses, run.random);
    while (passed && (faults > 0 ? shuffled.drawn() < faults : System.nanoTime() < end)) {
      ScenarioResult result = round(run, shuffled);
      passed = result.passed();
      results.accept(result);
    }
    return passed;
  }

  private ScenarioResult round(ScenarioRun run, ShuffledFaults<Nemesis> shuffled)
      throws InterruptedException {
    try {
      run.nextRound();
      run.load(writers, workloads, pauseMillis);
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(ROUND_SECONDS);
      while (run.hasLoad()
          && System.nanoTime() < end
          && (faults == 0 || shuffled.drawn() < faults)) {
        if (nemeses.isEmpty()) {
          LiveFaults.awaitTimeouts();
        } else {
          shuffled.next().inject(run);
        }
      }
      return run.judged();
    } catch (AssertionError | RuntimeException | IOException e) {
      return run.broken(e);
    }
  }
}

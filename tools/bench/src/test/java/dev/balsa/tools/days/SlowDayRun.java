package dev.balsa.tools.days;

import dev.balsa.client.BalsaException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One slow day of one cluster. Both libraries do all kinds of work at the same time, and go on
 * until a member has joined. Each kind ends at its first failure.
 */
final class SlowDayRun {
  /** The work first meets the slowness alone, and so does a handover of leadership. */
  private static final int SECONDS_BEFORE_JOIN = 10;

  private final SlowCluster cluster;
  private final SlowTimeouts timeouts;
  private final String goDriver;
  private volatile boolean isOver;

  SlowDayRun(SlowCluster cluster, SlowTimeouts timeouts, String goDriver) {
    this.cluster = cluster;
    this.timeouts = timeouts;
    this.goDriver = goDriver;
  }

  /** Returns the results by the names of {@link SlowTable}; only a failed start has no others. */
  Map<String, SlowResult> run() throws IOException, InterruptedException, ExecutionException {
    try (RealClient.Factory java = JavaClient.factory(timeouts.request());
        RealClient.Factory go = new DriverProcess(goDriver)) {
      List<SlowClients> libraries;
      try {
        cluster.start();
        libraries =
            List.of(
                new SlowClients(SlowTable.JAVA, java, cluster.endpoints(), timeouts),
                new SlowClients(SlowTable.GO, go, cluster.endpoints(), timeouts));
        cluster.slowDownDisks();
      } catch (WorkloadFailure | BalsaException | AssertionError e) {
        return Map.of(SlowTable.START, failure(e));
      }
      return work(libraries);
    }
  }

  private Map<String, SlowResult> work(List<SlowClients> libraries)
      throws IOException, InterruptedException, ExecutionException {
    long end = System.nanoTime() + timeouts.work().toNanos();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      Map<String, Future<SlowResult>> running = new HashMap<>();
      for (SlowClients clients : libraries) {
        for (SlowWork work : SlowWork.values()) {
          running.put(
              SlowTable.name(clients.name(), work), threads.submit(() -> repeat(clients, work)));
        }
      }
      TimeUnit.SECONDS.sleep(SECONDS_BEFORE_JOIN);
      Map<String, SlowResult> results = new HashMap<>(Map.of(SlowTable.JOIN, join()));
      TimeUnit.NANOSECONDS.sleep(end - System.nanoTime()); // the rest of the day
      isOver = true;
      for (var work : running.entrySet()) {
        results.put(work.getKey(), work.getValue().get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }

  private SlowResult join() throws IOException, InterruptedException {
    long start = System.nanoTime();
    try {
      cluster.join();
      return new SlowResult(Duration.ofNanos(System.nanoTime() - start), "");
    } catch (WorkloadFailure | AssertionError e) {
      return failure(e);
    }
  }

  private SlowResult repeat(SlowClients clients, SlowWork work) throws InterruptedException {
    long longest = 0;
    try {
      for (int number = 1; !isOver; number++) {
        long start = System.nanoTime();
        clients.step(work, number);
        longest = Math.max(longest, System.nanoTime() - start);
        TimeUnit.MILLISECONDS.sleep(work.pause().toMillis()); // the application's pace
      }
      return new SlowResult(Duration.ofNanos(longest), "");
    } catch (WorkloadFailure e) {
      return failure(e);
    }
  }

  /** The time leads to the lines in the members' logs. */
  private static SlowResult failure(Throwable cause) {
    return SlowResult.failed(cause.getMessage() + " (at " + Instant.now() + ")");
  }
}

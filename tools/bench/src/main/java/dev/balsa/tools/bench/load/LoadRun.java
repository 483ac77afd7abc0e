package dev.balsa.tools.bench.load;

import dev.balsa.tools.bench.wire.Connection;
import dev.balsa.tools.bench.wire.Network;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Runs a load on servers and measures it. */
public final class LoadRun {
  private static final int MAX_LAST_ANSWERS_SECONDS = 30;
  private static final double NANOS_PER_SECOND = 1e9;

  private final LoadPlan plan;
  private final CallMaker maker;
  private final long burstNanos;
  private final List<ConnectionLoad> lanes = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();

  private LoadRun(LoadPlan plan, CallMaker maker, long burstNanos) {
    this.plan = plan;
    this.maker = maker;
    this.burstNanos = burstNanos;
  }

  /** Runs a load to its end without reporting its progress. */
  public static LoadFigures run(String name, LoadPlan plan, Function<LoadPlan, CallMaker> maker)
      throws IOException, InterruptedException {
    return run(name, plan, maker.apply(plan), LoadProgress.SILENT);
  }

  /**
   * Runs a load to its end.
   *
   * @throws IOException if a server cannot be reached, or goes away for more than a minute
   */
  public static LoadFigures run(String name, LoadPlan plan, CallMaker maker, LoadProgress progress)
      throws IOException, InterruptedException {
    return run(name, plan, maker, 0, progress);
  }

  /**
   * Runs a load whose requests are sent in bursts.
   *
   * @param burstNanos the time between two bursts of a connection
   */
  public static LoadFigures run(
      String name, LoadPlan plan, CallMaker maker, long burstNanos, LoadProgress progress)
      throws IOException, InterruptedException {
    try (Network network = new Network(plan.threads(), plan.login())) {
      return new LoadRun(plan, maker, burstNanos).run(name, network, progress);
    }
  }

  private LoadFigures run(String name, Network network, LoadProgress progress)
      throws IOException, InterruptedException {
    for (int i = 0; i < plan.connections(); i++) {
      connections.add(network.connect(plan.endpoints().get(i % plan.endpoints().size())));
    }
    long start = System.nanoTime();
    Stopwatch stopwatch = new Stopwatch(plan, start);
    for (int i = 0; i < plan.connections(); i++) {
      lanes.add(lane(i, network, stopwatch.meter()));
    }
    CompletableFuture<?> all = allEnded();
    for (int i = 0; i < lanes.size(); i++) {
      ConnectionLoad lane = lanes.get(i);
      long first = start + (long) (interval() * i / lanes.size());
      connections.get(i).loop().execute(() -> lane.start(first));
    }
    stopwatch.run(all, progress);
    end(all);
    return stopwatch.figures(name);
  }

  private CompletableFuture<?> allEnded() {
    CompletableFuture<Object> broken = new CompletableFuture<>();
    for (ConnectionLoad lane : lanes) {
      var unused =
          lane.ended()
              .whenComplete(
                  (done, failure) -> {
                    if (failure != null) {
                      broken.completeExceptionally(failure);
                    }
                  });
    }
    return CompletableFuture.anyOf(
        broken,
        CompletableFuture.allOf(
            lanes.stream().map(ConnectionLoad::ended).toArray(CompletableFuture[]::new)));
  }

  private double interval() {
    return plan.rate() > 0 ? NANOS_PER_SECOND * plan.connections() / plan.rate() : 0;
  }

  private ConnectionLoad lane(int number, Network network, Meter meter) {
    int lanesTotal = plan.connections();
    NumberedKeys keys = NumberedKeys.of(plan, number, lanesTotal);
    List<Call> calls = new ArrayList<>();
    for (int i = number; i < plan.inFlight(); i += lanesTotal) {
      calls.add(maker.make(keys, i));
    }
    long share = (plan.count() + lanesTotal - 1 - number) / lanesTotal;
    long count = plan.count() > 0 ? share : Long.MAX_VALUE;
    return new ConnectionLoad(
        connections.get(number),
        network::reconnect,
        meter,
        calls,
        interval(),
        burstNanos,
        count,
        () -> true);
  }

  /** Waits for the last answers, so that the next load starts on an idle server. */
  private void end(CompletableFuture<?> all) throws IOException, InterruptedException {
    for (int i = 0; i < lanes.size(); i++) {
      connections.get(i).loop().execute(lanes.get(i)::stop);
    }
    try {
      all.get(MAX_LAST_ANSWERS_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the last requests were not answered: " + e, e);
    }
    List<CompletableFuture<?>> closed = new ArrayList<>();
    for (int i = 0; i < lanes.size(); i++) {
      ConnectionLoad lane = lanes.get(i);
      closed.add(
          CompletableFuture.runAsync(() -> lane.connection().close(), connections.get(i).loop()));
    }
    CompletableFuture.allOf(closed.toArray(CompletableFuture[]::new)).join();
  }
}

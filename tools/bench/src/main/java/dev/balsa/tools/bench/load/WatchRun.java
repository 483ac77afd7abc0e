package dev.balsa.tools.bench.load;

import dev.balsa.tools.bench.wire.Connection;
import dev.balsa.tools.bench.wire.Network;
import dev.balsa.tools.bench.wire.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs watchers together with the puts that they receive. Without a rate, puts go as fast as the
 * slowest watcher keeps up, which gives the maximum number of events per second. With a rate, the
 * age of the events is measured: from the time at which a put was due to the arrival of its event.
 * Everything runs on one thread.
 */
public final class WatchRun {
  private static final int MAX_CREATE_SECONDS = 600;
  private static final int MAX_LAST_EVENTS_SECONDS = 60;
  private static final double NANOS_PER_SECOND = 1e9;

  /**
   * The result.
   *
   * @param events the number of events and their age
   * @param createSeconds the time until all watchers existed
   * @param serverBytesBefore the servers' memory before the watchers were created
   * @param serverBytesAfter and after that
   * @param delays if each put causes one event: how many milliseconds later than the put's answer
   *     it arrived, ascending; negative if it came first
   */
  public record Result(
      LoadFigures events,
      double createSeconds,
      long serverBytesBefore,
      long serverBytesAfter,
      List<Double> delays) {}

  private final LoadPlan plan;
  private final WatchPlan watch;
  private final List<Connection> connections = new ArrayList<>();
  private final EventDelays delays = new EventDelays();
  private EventCount events;
  private ConnectionLoad lane;

  private WatchRun(LoadPlan plan, WatchPlan watch) {
    this.plan = plan;
    this.watch = watch;
  }

  /**
   * Creates the watchers, runs the load, and waits for the last event.
   *
   * @throws IOException if a server cannot be reached, disconnects or cancels a watcher
   */
  public static Result run(String name, LoadPlan plan, WatchPlan watch, LoadProgress progress)
      throws IOException, InterruptedException {
    try (Network network = new Network(1, plan.login())) {
      return new WatchRun(plan, watch).run(name, network, progress);
    }
  }

  private Result run(String name, Network network, LoadProgress progress)
      throws IOException, InterruptedException {
    for (int i = 0; i <= plan.connections(); i++) {
      connections.add(network.connect(plan.endpoints().get(i % plan.endpoints().size())));
    }
    long before = ProcessUsage.now(plan.serverPids()).serverResidentBytes();
    double createSeconds = create();
    long after = ProcessUsage.now(plan.serverPids()).serverResidentBytes();
    LoadFigures figures = measure(name, progress);
    return new Result(figures, createSeconds, before, after, delays.sorted());
  }

  /** Creates all watchers; returns the seconds that took. */
  private double create() throws IOException, InterruptedException {
    long start = System.nanoTime();
    long eventsPerPut = watch.singleKey() ? 1 : watch.watchers();
    long window = plan.rate() > 0 ? Long.MAX_VALUE : watch.window();
    events = new EventCount(eventsPerPut, window, () -> lane.resume(), delays);
    List<CompletableFuture<?>> created = new ArrayList<>();
    for (int i = 0; i < watch.streams(); i++) {
      Connection connection = connections.get(i % plan.connections());
      CountedStream stream =
          new CountedStream(connection, keys(), watch, events, firstOf(i), firstOf(i + 1));
      created.add(stream.created());
      connection.loop().execute(stream::start);
    }
    await(created, MAX_CREATE_SECONDS, "the watchers could not be created");
    return (System.nanoTime() - start) / NANOS_PER_SECOND;
  }

  private long firstOf(int stream) {
    return watch.watchers() * stream / watch.streams();
  }

  private NumberedKeys keys() {
    return NumberedKeys.of(plan, 0, 1);
  }

  private LoadFigures measure(String name, LoadProgress progress)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    Stopwatch stopwatch = new Stopwatch(plan, start);
    Meter meter = stopwatch.meter();
    Connection writer = connections.get(plan.connections());
    NumberedKeys keys = keys();
    List<Call> puts = new ArrayList<>();
    for (int i = 0; i < plan.inFlight(); i++) {
      puts.add(
          new PutCall(keys, plan.valueBytes()) {
            @Override
            protected void onClose(Status status) {
              delays.answered(dueNanos(), writer.arrivedNanos());
              super.onClose(status);
            }
          });
    }
    double interval = plan.rate() > 0 ? NANOS_PER_SECOND / plan.rate() : 0;
    lane =
        new ConnectionLoad(
            writer,
            WatchRun::endWithout,
            stopwatch.uncountedMeter(),
            puts,
            interval,
            0,
            Long.MAX_VALUE,
            events::admit);
    writer
        .loop()
        .execute(
            () -> {
              events.begin(meter);
              lane.start(start);
            });
    CompletableFuture<?> all = CompletableFuture.anyOf(lane.ended(), events.failure());
    stopwatch.run(all, progress);
    writer
        .loop()
        .execute(
            () -> {
              lane.stop();
              events.endOfPuts();
            });
    await(List.of(lane.ended(), events.allCame()), MAX_LAST_EVENTS_SECONDS, "events are missing");
    return stopwatch.figures(name);
  }

  /**
   * Ends the run, because a new connection would miss the events of watchers that are lost, too.
   */
  private static CompletableFuture<Connection> endWithout(Connection lost) {
    return CompletableFuture.failedFuture(new IllegalStateException(lost.lost().join().toString()));
  }

  private void await(List<CompletableFuture<?>> parts, int seconds, String otherwise)
      throws IOException, InterruptedException {
    CompletableFuture<?> all = CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new));
    try {
      CompletableFuture.anyOf(all, events.failure()).get(seconds, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(otherwise + ": " + e.getCause().getMessage(), e);
    } catch (TimeoutException e) {
      throw new IOException(otherwise + " after " + seconds + " s", e);
    }
  }
}

package dev.balsa.tools.bench.load;

import dev.balsa.tools.bench.wire.Connection;
import dev.balsa.tools.bench.wire.Status;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The calls of one connection and their schedule. Runs on the connection's event loop. */
final class ConnectionLoad {
  private final Function<Connection, CompletableFuture<Connection>> reconnect;
  private final Meter meter;
  private final List<Call> calls;
  private final double intervalNanos;
  private final long burstNanos;
  private final BooleanSupplier gate;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final ArrayDeque<Call> idle = new ArrayDeque<>();
  private Connection connection;
  private boolean connected = true;
  private double dueNanos;
  private long left;
  private int inFlight;
  private boolean timed;
  private boolean stopped;

  /**
   * Creates an idle load; {@link #start} begins it.
   *
   * @param reconnect replaces a lost connection, over which the load goes on; if it fails, so does
   *     the load
   * @param intervalNanos the time between two requests; 0: each follows the previous answer
   * @param burstNanos requests that are due within this time are sent together, which costs the
   *     generator and the server less processor time; 0: each is sent when it is due
   * @param count total number of requests
   * @param gate is asked before each request; if it refuses, nothing is sent until {@link #resume}
   */
  ConnectionLoad(
      Connection connection,
      Function<Connection, CompletableFuture<Connection>> reconnect,
      Meter meter,
      List<Call> calls,
      double intervalNanos,
      long burstNanos,
      long count,
      BooleanSupplier gate) {
    this.connection = connection;
    this.reconnect = reconnect;
    this.meter = meter;
    this.calls = List.copyOf(calls);
    this.intervalNanos = intervalNanos;
    this.burstNanos = burstNanos;
    left = count;
    this.gate = gate;
    if (connection.maxStreams() < calls.size()) {
      throw new IllegalArgumentException(
          "the server allows "
              + connection.maxStreams()
              + " streams per connection, but "
              + calls.size()
              + " are needed: increase --connections");
    }
    calls.forEach(call -> call.join(this));
  }

  Connection connection() {
    return connection;
  }

  /** Completes when no request is in flight any more; fails if the server stays away. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  /**
   * Starts sending. Connections start at different times so that their requests do not coincide.
   */
  void start(long firstDueNanos) {
    dueNanos = firstDueNanos;
    idle.addAll(calls);
    begin();
  }

  private void begin() {
    var unused = connection.lost().thenRun(this::replaceConnection);
    resume();
  }

  /** The requests in flight fail; the next ones wait for the new connection. */
  private void replaceConnection() {
    connected = false;
    if (stopped) {
      return;
    }
    var unused =
        reconnect
            .apply(connection)
            .whenComplete(
                (fresh, failure) -> {
                  if (failure != null) {
                    stopped = true;
                    ended.completeExceptionally(failure);
                  } else {
                    connection = fresh;
                    connected = true;
                    begin();
                  }
                });
  }

  /** Stops sending; {@link #ended} completes with the last answer. */
  void stop() {
    stopped = true;
    endIfIdle();
  }

  private void endIfIdle() {
    if (inFlight == 0 && (stopped || left == 0)) {
      ended.complete(null);
    }
  }

  void finished(Call call, long callDueNanos, Status status) {
    inFlight--;
    long now = System.nanoTime();
    if (status.isOk()) {
      meter.record(callDueNanos, now);
    } else {
      meter.fail(status, now);
    }
    idle.add(call);
    fireIdle();
    endIfIdle();
  }

  private void fireIdle() {
    while (connected && !stopped && left > 0 && !idle.isEmpty()) {
      long now = System.nanoTime();
      if (intervalNanos > 0 && dueNanos > now) {
        wakeAtDue(now);
        return;
      }
      if (!gate.getAsBoolean()) {
        return;
      }
      left--;
      inFlight++;
      idle.remove().fire(intervalNanos > 0 ? (long) dueNanos : now);
      dueNanos += intervalNanos;
    }
  }

  private void wakeAtDue(long now) {
    if (!timed) {
      timed = true;
      long wait = Math.max((long) dueNanos - now, burstNanos);
      var unused = connection.loop().schedule(this::onDue, wait, TimeUnit.NANOSECONDS);
    }
  }

  private void onDue() {
    timed = false;
    resume();
  }

  /** Continues after the gate was closed. */
  void resume() {
    if (connected) {
      fireIdle();
      connection.flush();
    }
  }
}

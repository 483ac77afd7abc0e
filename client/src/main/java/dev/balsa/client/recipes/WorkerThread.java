package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.ScheduleOffset;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread that takes tasks for a worker and records their outcomes. It waits for no request. It
 * has one session for each lease: the newest takes tasks, while older ones wait for their handlers.
 * If a step throws, it abandons them all, which to the queue looks like a crash. Thread-safe.
 */
final class WorkerThread<V> {

  /** For the handlers to notice an interrupt, and for the commit that hands their tasks back. */
  private static final long HAND_BACK_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final WorkerSettings<V> settings;
  private final BalsaClient client;
  private final ClientEnvironment environment;
  private final RecipeReporter reporter;
  private final Wakeup wakeup = new Wakeup();
  private final HandlerPool pool;
  private final QueueCatchUp catchUp;
  private final Runnable step = this::step;
  private final Consumer<WorkerThread<V>> abandon = WorkerThread::abandon;
  private final Consumer<WorkerThread<V>> end = WorkerThread::end;

  private volatile Thread thread;
  private volatile boolean closing;
  private volatile boolean graceIsOver;
  private volatile boolean ended;

  // Used only by the thread.
  private final List<WorkerSession<V>> sessions = new ArrayList<>();
  private Reply<Lease> granting;
  private long grantNanos;
  private long offsetMillis;
  private long parkNanos;

  WorkerThread(WorkerSettings<V> settings) {
    this.settings = settings;
    client = settings.store().client();
    environment = ClientEnvironment.of(client);
    String name = settings.store().keys().name();
    reporter =
        new RecipeReporter(client, Worker.class, "a worker of the queue " + name, client::isClosed);
    pool = new HandlerPool(environment, "balsa-task-" + name, settings.contextLoader(), wakeup);
    catchUp = new QueueCatchUp(settings.store(), wakeup, () -> closing || ended);
    grantNanos = environment.nanoTime();
    offsetMillis = ScheduleOffset.millisIn(environment);
  }

  void start() {
    thread = environment.newThread("balsa-queue-" + settings.store().keys().name(), this::loop);
    environment.scheduleOffset().ifPresent(offset -> offset.add(catchUp));
    thread.start();
  }

  CompletionStage<@Nullable Void> ready() {
    return reporter.ready();
  }

  private void loop() {
    while (isNeeded()) {
      parkNanos = Wakeup.TICK_NANOS;
      if (!reporter.attempt(step)) {
        Recovery.run(abandon, this);
      }
      if (isNeeded()) {
        wakeup.park(parkNanos);
      }
    }
    Recovery.run(end, this);
  }

  private boolean isNeeded() {
    return !client.isClosed() && !(closing && sessions.isEmpty() && pool.running() == 0);
  }

  private void step() {
    followOffset();
    pool.reclaim();
    for (WorkerSession<V> session : List.copyOf(sessions)) {
      if (closing) {
        session.stopTaking();
      }
      if (graceIsOver) {
        session.endGrace();
      }
      parkNanos = Math.min(parkNanos, session.step());
      if (session.isOver()) {
        session.end(closing);
        sessions.remove(session);
      }
    }
    if (!closing && (sessions.isEmpty() || !sessions.getLast().isTaking())) {
      join();
    }
  }

  /** The members' clocks have jumped, too, so the lease may be about to expire during a task. */
  private void followOffset() {
    long offset = ScheduleOffset.millisIn(environment);
    if (offset != offsetMillis) {
      offsetMillis = offset;
      sessions.forEach(WorkerSession::stopTaking);
      dropGrant();
      grantNanos = environment.nanoTime();
    }
  }

  private void join() {
    long waitNanos = grantNanos - environment.nanoTime();
    if (granting == null && waitNanos > 0) {
      parkNanos = Math.min(parkNanos, waitNanos);
    } else if (granting == null) {
      grantNanos = environment.nanoTime() + Wakeup.TICK_NANOS;
      granting = client.leases().grant(settings.ttl());
      wakeup.wakeAfter(granting);
    } else if (granting.isDone()) {
      try {
        sessions.add(
            new WorkerSession<>(settings, granting.join(), offsetMillis, pool, wakeup, reporter));
      } catch (CompletionException e) {
        reporter.failed(e);
      }
      granting = null;
      parkNanos = 0;
    }
  }

  private void dropGrant() {
    if (granting != null && !granting.cancel(true) && !granting.isCompletedExceptionally()) {
      granting.join().detach();
    }
    granting = null;
  }

  /** The leases are left to expire, which gives the handlers time to end. */
  private void abandon() {
    sessions.forEach(WorkerSession::abandon);
    sessions.clear();
    dropGrant();
  }

  private void end() {
    abandon();
    pool.close();
    environment.scheduleOffset().ifPresent(offset -> offset.remove(catchUp));
    reporter.closed();
    ended = true;
  }

  void shutdown() {
    closing = true;
    wakeup.wake();
  }

  boolean close(Duration grace) {
    shutdown();
    if (pool.includesCurrentThread()) {
      return false;
    }
    boolean interrupted = !awaitEnd(TimeUnit.NANOSECONDS.convert(grace));
    graceIsOver = true;
    wakeup.wake();
    interrupted |= !awaitEnd(HAND_BACK_NANOS);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    if (!ended) {
      String message =
          "is closed, but still holds tasks: a handler ignores its interrupt, or the store does not answer";
      reporter.log(Level.WARNING, message, null);
    }
    return ended;
  }

  /** Returns false after an interrupt. */
  private boolean awaitEnd(long nanos) {
    try {
      environment.join(thread, nanos);
      return true;
    } catch (InterruptedException e) {
      return false;
    }
  }
}

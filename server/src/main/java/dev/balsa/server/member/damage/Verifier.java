package dev.balsa.server.member.damage;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.backend.FileCheck;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.env.BackgroundExecutor;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Verifies a member's files in passes: soon after the start, then once per interval, and on
 * request. A pass works in short slices on a thread of low priority. Thread-safe.
 */
public final class Verifier implements PeriodicTask, AutoCloseable {
  private static final Log LOG = Log.of(Verifier.class);

  /** Leaves the processors to the start, and to the clients that have waited for it. */
  private static final long FIRST_PASS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long MAX_REST_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The length of a slice, and the rest after it as a multiple of the time that it took. */
  private enum Pace {
    /** Half a percent of the time, so that fewer than one request in a hundred meets a slice. */
    GENTLE(1, 199),
    /** For a pass that has used half of its interval. */
    LATE(5, 19),
    REQUESTED(50, 1);

    private final long sliceNanos;
    private final int restFactor;

    Pace(long sliceMillis, int restFactor) {
      this.sliceNanos = TimeUnit.MILLISECONDS.toNanos(sliceMillis);
      this.restFactor = restFactor;
    }
  }

  /** Receives the outcome of each pass, on the background thread. */
  public interface Listener {
    void onVerified();

    void onDamage(DataDamagedException damage);
  }

  private final Supplier<List<FileCheck>> checks;
  private final Clock clock;
  private final BackgroundExecutor background;
  private final Listener listener;
  private final Queue<Consumer<Throwable>> requests = new ConcurrentLinkedQueue<>();

  /** 0 for passes on request only. */
  private volatile long intervalNanos;

  private volatile boolean closed;
  private volatile long nextSliceNanos;

  /** Null between passes. Changed while holding this object's lock. */
  private volatile Pass pass;

  /**
   * @param checks begins the checks of one pass
   */
  public Verifier(
      Supplier<List<FileCheck>> checks,
      Clock clock,
      BackgroundExecutor background,
      Listener listener) {
    this.checks = checks;
    this.clock = clock;
    this.background = background;
    this.listener = listener;
  }

  /** Begins the regular passes; none if the interval is 0. */
  public synchronized void schedule(long everyNanos) {
    nextSliceNanos = clock.nanoTime() + Math.min(everyNanos, FIRST_PASS_NANOS);
    intervalNanos = everyNanos;
  }

  /**
   * Runs a quick pass that begins after this call.
   *
   * @param whenDone gets null, a {@link DataDamagedException}, or why the pass has failed
   */
  public void verify(Consumer<Throwable> whenDone) {
    requests.add(whenDone);
    if (closed) {
      refuseRequests();
    }
  }

  /** Starts the next slice if it is due. Never blocks. */
  @Override
  public void run(TaskRun run) {
    boolean scheduled = (pass != null || intervalNanos > 0) && run.nowNanos() - nextSliceNanos >= 0;
    if (scheduled || takesRequests()) {
      run.inBackground(task -> background.executeLongRead(task), this::runSlice);
    }
  }

  private boolean takesRequests() {
    Pass running = pass;
    return !requests.isEmpty() && (running == null || running.waiting.isEmpty());
  }

  private synchronized void runSlice() {
    try {
      if (!closed) {
        slice();
      }
    } catch (IOException | RuntimeException e) { // requests wait for the pass
      failed(e);
    }
  }

  private void slice() throws IOException {
    long began = clock.nanoTime();
    if (pass == null || takesRequests()) {
      end(null);
      pass = new Pass(checks.get(), began);
      for (var request = requests.poll(); request != null; request = requests.poll()) {
        pass.waiting.add(request);
      }
    }
    Pace pace = paceAt(began);
    do {
      if (!pass.step()) {
        completed();
        return;
      }
    } while (clock.nanoTime() - began < pace.sliceNanos);
    long now = clock.nanoTime();
    nextSliceNanos = now + Math.min((now - began) * pace.restFactor, MAX_REST_NANOS);
  }

  private Pace paceAt(long nowNanos) {
    if (!pass.waiting.isEmpty()) {
      return Pace.REQUESTED;
    }
    return nowNanos - pass.beganNanos > intervalNanos / 2 ? Pace.LATE : Pace.GENTLE;
  }

  private void completed() {
    long tookMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - pass.beganNanos);
    LOG.debug("verified the log and the store", "took-ms", tookMillis);
    nextSliceNanos = pass.beganNanos + intervalNanos;
    listener.onVerified();
    end(null);
  }

  private void failed(Throwable cause) {
    nextSliceNanos = clock.nanoTime() + Math.min(intervalNanos, RETRY_NANOS);
    DataDamagedException damage = DataDamagedException.in(cause).orElse(null);
    if (damage != null) {
      nextSliceNanos = clock.nanoTime() + intervalNanos;
      listener.onDamage(damage);
    } else if (cause instanceof MvccException store && store.kind() == MvccException.Kind.CLOSED) {
      requests.addAll(pass.waiting); // a snapshot has replaced the store
      pass.waiting.clear();
    } else {
      LOG.warn("failed to verify the log and the store; will retry", cause);
    }
    end(damage != null ? damage : cause);
  }

  /** Ends the pass, if there is one. */
  private void end(Throwable outcome) {
    Pass ended = pass;
    pass = null;
    if (ended != null) {
      ended.close();
      ended.waiting.forEach(request -> request.accept(outcome));
    }
  }

  private void refuseRequests() {
    for (var request = requests.poll(); request != null; request = requests.poll()) {
      request.accept(EtcdError.STOPPED.asException());
    }
  }

  /** Waits for a running slice, and closes the files. */
  @Override
  public synchronized void close() {
    closed = true;
    end(EtcdError.STOPPED.asException());
    refuseRequests();
  }

  /** The remaining checks of one pass, and the requests that wait for it. */
  private static final class Pass {
    final Deque<FileCheck> remaining;
    final long beganNanos;
    final Queue<Consumer<Throwable>> waiting = new ConcurrentLinkedQueue<>();

    Pass(List<FileCheck> checks, long beganNanos) {
      this.remaining = new ArrayDeque<>(checks);
      this.beganNanos = beganNanos;
    }

    boolean step() throws IOException {
      if (!remaining.isEmpty() && !remaining.getFirst().step()) {
        remaining.removeFirst().close();
      }
      return !remaining.isEmpty();
    }

    void close() {
      for (FileCheck check : remaining) {
        try {
          check.close();
        } catch (IOException e) {
          LOG.warn("failed to close a verified file", e);
        }
      }
    }
  }
}

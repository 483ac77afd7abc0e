package dev.balsa.server.api.transport;

import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.api.calls.ReplyLoop;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the handlers of in-process calls on a thread of the member.
 *
 * <p>They must not run on the caller's thread, because of deadlocks: a client may cancel a call
 * while it holds a lock of its own. The server would then wait for the call's lock, while another
 * thread that holds that lock delivers a response and waits for the client's lock. With a thread in
 * between, no client enters the server while it holds a lock.
 *
 * <p>A {@link DirectCall} has no such lock, and needs this thread only in rare cases.
 *
 * <p>The same thread calls {@link ApiServices#tick} if no client port does, and runs the steps that
 * calls delay.
 */
final class InProcessCalls implements Agent, Executor, ReplyLoop.Scheduler, AutoCloseable {

  /** How many steps of calls may be queued; a call makes three or four. */
  static final int MAX_WAITING = 1 << 18;

  private static final Log LOG = Log.of(InProcessCalls.class);
  private static final int MAX_STEPS_PER_TURN = 256;

  private final ApiServices api;
  private final long periodNanos;
  private final ConcurrentLinkedQueue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waitingCount = new AtomicInteger();
  private final Clock clock;
  private final AgentHandle handle;

  private record Delayed(long dueNanos, long number, Runnable step) {}

  // For the agent's thread.
  private final Queue<Delayed> timers =
      new PriorityQueue<>(
          Comparator.<Delayed, Long>comparing(Delayed::dueNanos, (a, b) -> Long.signum(a - b))
              .thenComparingLong(Delayed::number));
  private long timersSet;

  /** {@link Long#MAX_VALUE} if a client port calls {@link ApiServices#tick}. */
  private long nextTickNanos;

  private volatile boolean closed;

  /**
   * @param ticks whether this thread has to call {@link ApiServices#tick}
   */
  InProcessCalls(ApiServices api, Environment environment, boolean ticks) {
    this.api = api;
    this.clock = environment.clock();
    this.periodNanos = TimeUnit.MILLISECONDS.toNanos(api.settings().electionTimeoutMillis());
    this.nextTickNanos = ticks ? environment.clock().nanoTime() + periodNanos : Long.MAX_VALUE;
    this.handle = environment.start(this);
  }

  @Override
  public void execute(Runnable step) {
    if (closed) {
      step.run(); // no handler is called any more: the remaining steps end calls
      return;
    }
    if (waitingCount.incrementAndGet() > MAX_WAITING) {
      waitingCount.decrementAndGet();
      throw new RejectedExecutionException("too many calls");
    }
    waiting.add(step);
    if (closed) {
      drain(Integer.MAX_VALUE); // the last turn may have missed it
    } else {
      handle.wake();
    }
  }

  @Override
  public void set(Runnable step, long afterNanos) {
    if (closed) {
      throw new RejectedExecutionException("the member has stopped");
    }
    long dueNanos = clock.nanoTime() + afterNanos;
    execute(
        () -> {
          if (closed) {
            step.run();
          } else {
            timers.add(new Delayed(dueNanos, timersSet++, step));
          }
        });
  }

  /** Whether all steps so far have run to their end. */
  boolean isIdle() {
    return waitingCount.get() == 0;
  }

  private int drain(int max) {
    int done = 0;
    for (Runnable step = waiting.poll(); step != null; step = waiting.poll()) {
      run(step);
      if (++done == max) {
        break;
      }
    }
    return done;
  }

  private void run(Runnable step) {
    try {
      step.run();
    } finally {
      waitingCount.decrementAndGet();
    }
  }

  @Override
  public String name() {
    return "balsa-in-process";
  }

  @Override
  public int doWork(long nowNanos) {
    int work = drain(MAX_STEPS_PER_TURN);
    for (; !timers.isEmpty() && nowNanos - timers.element().dueNanos() >= 0; work++) {
      timers.remove().step().run();
    }
    if (nextTickNanos != Long.MAX_VALUE && nowNanos - nextTickNanos >= 0) {
      nextTickNanos = nowNanos + periodNanos;
      api.tick();
      work++;
    }
    return work;
  }

  @Override
  public long deadlineNanos() {
    return timers.isEmpty() ? nextTickNanos : Math.min(nextTickNanos, timers.element().dueNanos());
  }

  @Override
  public void onFailure(Throwable cause) {
    LOG.error("the server no longer accepts in-process calls", cause);
  }

  @Override
  public void onClose() {
    // close() runs the remaining steps
  }

  /** Ends the thread; later steps run on the caller's thread. */
  @Override
  public void close() {
    try {
      handle.close();
    } finally {
      closed = true;
      CloseSteps.drain(waiting::poll, this::run);
      CloseSteps.drain(timers::poll, timer -> timer.step().run()); // they release what calls hold
    }
  }
}

package dev.balsa.embedded;

import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.logging.Log;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Does for an embedded member what a service manager does for a process: it starts the member again
 * when it has failed, with a growing delay, and at once when its life cycle starts over.
 *
 * <p>The thread exists before the failure and polls, because during an {@link OutOfMemoryError} no
 * thread can be started, and callbacks are lost.
 */
final class MemberSupervisor implements Runnable {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration FIRST_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_DELAY = Duration.ofMinutes(1);

  /** After running for this long, a member begins with the first delay again. */
  private static final Duration STABLE = Duration.ofMinutes(5);

  private final EmbeddedLifecycle member;
  private final System.Logger log;
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  private volatile Thread thread;

  private int restarts;
  private long startedNanos = now();

  MemberSupervisor(EmbeddedLifecycle member, System.Logger log) {
    this.member = member;
    this.log = log;
  }

  /** Returns the delay before a restart that follows this many others. */
  static Duration delay(int restarts) {
    Duration doubled = FIRST_DELAY.multipliedBy(1L << Math.min(restarts, 16));
    return doubled.compareTo(MAX_DELAY) < 0 ? doubled : MAX_DELAY;
  }

  @Override
  public void run() {
    thread = Thread.currentThread();
    while (!cancelled.isDone()) {
      try {
        step();
      } catch (OutOfMemoryError again) { // the next step finds the same failure, and logs it
        park(POLL_INTERVAL.toNanos());
      }
    }
  }

  private void step() {
    member.checkServer();
    if (member.restartsAtOnce()) {
      member.restartAfterFailure(cancelled);
    } else if (member.state() == EmbeddedState.FAILED && HeapProbe.hasRoom()) {
      restartAfterDelay();
    } else {
      member.quorum().check();
      park(POLL_INTERVAL.toNanos());
    }
  }

  private void restartAfterDelay() {
    if (now() - startedNanos >= STABLE.toNanos()) {
      restarts = 0;
    }
    Duration delay = delay(restarts);
    Log.write(
        log,
        System.Logger.Level.WARNING,
        "member "
            + member.name()
            + " has failed; starting it again in "
            + delay.toSeconds()
            + " s");
    long due = now() + delay.toNanos();
    while (!cancelled.isDone() && due - now() > 0) {
      park(due - now());
    }
    restarts++;
    member.restartAfterFailure(cancelled);
    startedNanos = now();
  }

  private static long now() {
    return SystemEnvironment.SYSTEM_CLOCK.nanoTime();
  }

  private static void park(long nanos) {
    Thread.interrupted(); // only cancel() ends this thread, and an interrupt would make it spin
    LockSupport.parkNanos(nanos);
  }

  /** Makes the supervisor look at the member now. */
  void wake() {
    LockSupport.unpark(thread);
  }

  /** Ends the supervisor, and cancels a restart that waits for other members. */
  void cancel() {
    cancelled.complete(null);
    wake();
  }

  boolean isCancelled() {
    return cancelled.isDone();
  }
}

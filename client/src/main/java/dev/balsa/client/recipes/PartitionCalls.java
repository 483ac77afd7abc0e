package dev.balsa.client.recipes;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the application is called for a group's partitions. A listener gets one call at a
 * time, except that no call may hold up the news of a loss. Used only by the group's thread, unless
 * noted.
 */
final class PartitionCalls {

  /** For how long calls are made before the stopped partitions are released. */
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Added to a slice for each partition, because all are examined between two slices. */
  private static final long PARTITION_NANOS = TimeUnit.MICROSECONDS.toNanos(30);

  /**
   * For how long a lost partition waits for the call before its own. It halves with each call that
   * takes longer, so quick calls stay in sequence, and many slow ones add up to little.
   */
  private static final long MAX_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long MIN_PATIENCE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  /** The application's side of a group: one of the two is null. */
  record Target(PartitionGroup.Work work, PartitionGroup.Listener listener) {}

  final GroupThread thread;
  final Target target;
  private final String group;
  private final Set<CallbackThread> active;
  private final Set<CallbackThread> interruptible;

  private CallbackThread last;
  private long lastNanos;
  private long patienceNanos = MAX_PATIENCE_NANOS;

  PartitionCalls(GroupThread thread, String group, Target target) {
    this.thread = thread;
    this.group = group;
    this.target = target;
    active = thread.environment.newConcurrentSet();
    interruptible = thread.environment.newConcurrentSet();
  }

  private long now() {
    return thread.environment.nanoTime();
  }

  /** Stops and starts what is due, as far as that is possible without a long wait. */
  void advance(Collection<PartitionClaim> claims) {
    claims.forEach(PartitionClaim::update);
    for (PartitionClaim claim : claims) {
      if (claim.needsStop() && claim.isLost()) {
        awaitLastBriefly();
        claim.stop();
      }
    }
    long end = now() + SLICE_NANOS + claims.size() * PARTITION_NANOS;
    for (PartitionClaim claim : claims) {
      if (claim.needsStop()) {
        if (!isFreeBy(end)) {
          return;
        }
        claim.stop();
      }
    }
    for (PartitionClaim claim : claims) {
      if (claim.needsStart()) {
        if (!isFreeBy(end) || thread.isClosing()) {
          return;
        }
        claim.start();
        if (target.listener() != null && (!isFreeBy(end) || last.failure() != null)) {
          return; // a start that has failed is stopped before the next one
        }
      }
    }
  }

  private void awaitLastBriefly() {
    if (active.stream().allMatch(CallbackThread::hasEnded)) {
      patienceNanos = MAX_PATIENCE_NANOS;
    } else if (!last.await(lastNanos + patienceNanos - now())) {
      patienceNanos = Math.max(MIN_PATIENCE_NANOS, patienceNanos / 2);
    }
  }

  /** If not, the group's thread is woken when it can go on. */
  private boolean isFreeBy(long endNanos) {
    if (now() - endNanos > 0) {
      thread.wakeup.wake();
      return false;
    }
    return target.listener() == null
        || active.stream().allMatch(call -> call.await(endNanos - now()));
  }

  CallbackThread begin(int partition, CallbackThread.Callback callback, boolean mayInterrupt) {
    String name = "balsa-group-" + group + "-" + partition;
    CallbackThread call =
        new CallbackThread(thread.environment, name, callback, thread.wakeup::wake);
    if (target.listener() != null) {
      active.removeIf(CallbackThread::hasEnded);
    }
    boolean started = false;
    try {
      active.add(call);
      if (mayInterrupt) {
        interruptible.add(call);
      }
      call.start(Thread.currentThread().getContextClassLoader());
      started = true;
    } finally {
      if (!started) {
        forget(call);
      }
    }
    last = call;
    lastNanos = now();
    return call;
  }

  void forget(CallbackThread call) {
    active.remove(call);
    interruptible.remove(call);
  }

  /** For any thread, so that a loss need not wait for the group's own. */
  void abortAll() {
    interruptible.forEach(CallbackThread::abort);
    thread.wakeup.wake();
  }

  /** For any thread. */
  boolean includeCurrentThread() {
    return active.stream().anyMatch(CallbackThread::isCurrent);
  }
}

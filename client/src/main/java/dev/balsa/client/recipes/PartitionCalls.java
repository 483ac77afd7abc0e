package dev.balsa.client.recipes;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Calls the application for a group's partitions. Each {@link PartitionGroup.Work} gets a thread of
 * its own. A listener is called by the group's thread, because it may rely on that for state
 * without locks. Used only by that thread, unless noted.
 */
final class PartitionCalls {

  /** For how long calls are made before the stopped partitions are released. */
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Added to a slice for each partition, because all are examined between two slices. */
  private static final long PARTITION_NANOS = TimeUnit.MICROSECONDS.toNanos(30);

  /** The application's side of a group: one of the two is null. */
  record Target(PartitionGroup.Work work, PartitionGroup.Listener listener) {}

  final GroupThread thread;
  final Target target;
  private final String group;
  private final Set<CallbackThread> working;

  /** The listener's call that is under way, if it may be interrupted. */
  private volatile CallbackThread starting;

  private volatile boolean aborted;

  PartitionCalls(GroupThread thread, String group, Target target) {
    this.thread = thread;
    this.group = group;
    this.target = target;
    working = thread.environment.newConcurrentSet();
  }

  private long now() {
    return thread.environment.nanoTime();
  }

  /** Stops what is lost, and then stops and starts what is due until the slice is over. */
  void advance(Collection<PartitionClaim> claims) {
    claims.forEach(PartitionClaim::update);
    for (PartitionClaim claim : claims) {
      if (claim.needsStop() && claim.isLost()) {
        claim.stop();
      }
    }
    long end = now() + SLICE_NANOS + claims.size() * PARTITION_NANOS;
    for (PartitionClaim claim : claims) {
      if (claim.needsStop()) {
        if (isPast(end)) {
          return;
        }
        claim.stop();
      }
    }
    for (PartitionClaim claim : claims) {
      if (claim.needsStart()) {
        if (isPast(end) || thread.isClosing()) {
          return;
        }
        claim.start();
      }
    }
  }

  /** If so, the group's thread goes on after a look at the keys. */
  private boolean isPast(long endNanos) {
    boolean past = now() - endNanos > 0;
    if (past) {
      thread.wakeup.wake();
    }
    return past;
  }

  CallbackThread beginWork(Partition partition) {
    String name = "balsa-group-" + group + "-" + partition.number();
    CallbackThread call =
        new CallbackThread(
            thread.environment, name, () -> target.work().run(partition), thread.wakeup::wake);
    boolean started = false;
    try {
      working.add(call);
      call.start(Thread.currentThread().getContextClassLoader());
      started = true;
    } finally {
      if (!started) {
        forget(call);
      }
    }
    if (aborted) {
      call.abort();
    }
    return call;
  }

  void forget(CallbackThread work) {
    working.remove(work);
  }

  /** Returns what the listener has thrown, or null. */
  Throwable startListener(Partition partition) {
    CallbackThread call = prepare("start", partition, () -> target.listener().start(partition));
    starting = call;
    if (aborted) {
      call.abort();
    }
    call.runHere();
    starting = null;
    return call.failure();
  }

  /** Returns what the listener has thrown, or null. */
  Throwable stopListener(Partition partition) {
    CallbackThread call = prepare("stop", partition, () -> target.listener().stop(partition));
    call.runHere();
    return call.failure();
  }

  private CallbackThread prepare(
      String method, Partition partition, CallbackThread.Callback callback) {
    CallbackThread call = new CallbackThread(callback, thread.wakeup::wake);
    warnIfSlow(call, "its listener to " + method, partition);
    return call;
  }

  void warnIfSlow(CallbackThread call, String what, Partition partition) {
    thread.reporter.warnIfSlow(
        call::hasEnded,
        () ->
            Optional.of(
                "has waited %s s for %s %s"
                    .formatted(RecipeReporter.SLOW_CALL_SECONDS, what, partition)));
  }

  /** Interrupts this session's work for good. For any thread, so that a loss need not wait. */
  void abortAll() {
    aborted = true;
    working.forEach(CallbackThread::abort);
    CallbackThread call = starting;
    if (call != null) {
      call.abort();
    }
    thread.wakeup.wake();
  }

  /** For any thread. */
  boolean includeCurrentThread() {
    return working.stream().anyMatch(CallbackThread::isCurrent);
  }
}

package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.threads.ClientTimer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Logs the failed writes whose replies the caller does not look at. Thread-safe.
 *
 * <p>Only the garbage collector knows that a reply was dropped, but it may not say so for hours. So
 * the caller gets some time instead. Each check logs one line for each type of exception.
 */
final class IgnoredFailures {

  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** While writes are under way, the caller may be sending a batch that it awaits afterwards. */
  private static final long BUSY_GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int MAX_KEPT = 1_000;

  private record FailedWrite(ReplyUse use, Throwable failure, long sinceNanos) {}

  private final ClientContext context;
  private final PendingWrites pending;

  // Guarded by this.
  /** Oldest first. */
  private final Map<ReplyUse, FailedWrite> failed = new LinkedHashMap<>();

  private boolean overflowed;
  private boolean scheduled;

  IgnoredFailures(ClientContext context, PendingWrites pending) {
    this.context = context;
    this.pending = pending;
  }

  void add(ReplyUse use, Throwable failure) {
    FailedWrite write = new FailedWrite(use, failure, context.nanoTime());
    synchronized (this) {
      if (failed.size() == MAX_KEPT && !failed.containsKey(use)) {
        FailedWrite oldest = failed.values().iterator().next();
        if (oldest.use().ignores(oldest.failure())) {
          overflowed = true;
          return;
        }
        failed.remove(oldest.use());
      }
      failed.put(use, write);
    }
    schedule();
  }

  private void schedule() {
    synchronized (this) {
      if (scheduled || failed.isEmpty()) {
        return;
      }
      scheduled = true;
    }
    if (context.isClosed()) {
      context.environment().runLater(GRACE_NANOS, this::check);
    } else {
      ClientTimer.Alarm ignored = context.timer().after(GRACE_NANOS, this::check);
    }
  }

  private void check() {
    logOlderThan(pending.isEmpty() ? GRACE_NANOS : BUSY_GRACE_NANOS);
    schedule();
  }

  /** Logs what is left when the client has closed, because the process may be about to end. */
  void clientClosed() {
    pending
        .replies()
        .forEach(each -> each.failing(new ClientClosedException("the client was closed", null)));
    logOlderThan(0);
  }

  private void logOlderThan(long nanos) {
    long now = context.nanoTime();
    Map<Class<?>, List<FailedWrite>> byType = new LinkedHashMap<>();
    boolean incomplete;
    synchronized (this) {
      scheduled = false;
      incomplete = overflowed;
      // allOf passes on only one of the failures of a batch, which stands for the others.
      Set<Class<?>> inBatches =
          failed.values().stream()
              .filter(each -> each.use().isWrapped(each.failure()))
              .map(each -> each.failure().getClass())
              .collect(Collectors.toSet());
      for (Iterator<FailedWrite> all = failed.values().iterator(); all.hasNext(); ) {
        FailedWrite each = all.next();
        if (!each.use().ignores(each.failure()) || inBatches.contains(each.failure().getClass())) {
          all.remove();
        } else if (nanos == 0 || now - each.sinceNanos() >= nanos) {
          all.remove();
          byType.computeIfAbsent(each.failure().getClass(), any -> new ArrayList<>()).add(each);
        }
      }
      overflowed &= !failed.isEmpty();
    }
    byType.values().forEach(writes -> log(writes, incomplete));
  }

  private static void log(List<FailedWrite> writes, boolean incomplete) {
    writes.forEach(each -> each.use().seen());
    FailedWrite first = writes.get(0);
    // The exception of the application's own function may quote a value.
    String reason =
        first.failure() instanceof BalsaException known ? ": " + KeyRedaction.messageOf(known) : "";
    String others =
        writes.size() == 1
            ? ""
            : "; so did %s%d more".formatted(incomplete ? "at least " : "", writes.size() - 1);
    System.getLogger(Reply.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "%s failed, and its reply was not checked: %s%s%s"
                .formatted(
                    first.use().describe(), first.failure().getClass().getName(), reason, others));
  }
}

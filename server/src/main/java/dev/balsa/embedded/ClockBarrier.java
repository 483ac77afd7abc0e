package dev.balsa.embedded;

import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits until a cluster with {@link Faults} has done what is due by its clock: the leader has
 * revoked the expired leases and made a scheduled compaction, and every member that it reaches has
 * applied that. The members do the work as they would in production. Thread-safe.
 */
record ClockBarrier(EmbeddedSettings settings, List<EmbeddedMember> members, LocalNetwork network) {

  private static final long PATIENCE_SECONDS = 30;
  private static final long POLL_NANOS = 2_000_000;

  /** Stands for the number of overdue leases while no leader has told it. */
  private static final long UNKNOWN = Long.MAX_VALUE;

  /** A member that is neither stopped nor paused. */
  private record Active(long id, MemberApi api) {}

  /** Returns at once if the faults leave no majority, because nothing can happen then. */
  void await() {
    long fewest = UNKNOWN;
    long progressNanos = SystemEnvironment.SYSTEM_CLOCK.nanoTime();
    for (long overdue = poll(); overdue > 0; overdue = poll()) {
      long nowNanos = SystemEnvironment.SYSTEM_CLOCK.nanoTime();
      if (overdue < fewest) {
        fewest = overdue;
        progressNanos = nowNanos;
      } else if (nowNanos - progressNanos > TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)) {
        settings.log().log(
            System.Logger.Level.ERROR,
            "advanceClock no longer waits for leases to expire: no progress in " + members);
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Returns the number of overdue leases; 0 only if nothing is left to wait for. */
  private long poll() {
    List<Active> electable = active().stream().filter(this::reachesMajority).toList();
    if (electable.isEmpty()) {
      return 0;
    }
    return electable.stream()
        .filter(member -> member.api().cluster().status().leader())
        .findFirst()
        .map(this::pollLeader)
        .orElse(UNKNOWN);
  }

  private long pollLeader(Active leader) {
    CompletableFuture<Long> count = new CompletableFuture<>();
    leader.api().leases().overdueLeases(count::complete, error -> count.complete(UNKNOWN));
    long overdue = answer(count, UNKNOWN);
    if (overdue > 0) {
      return overdue;
    }
    boolean done =
        awaitCompaction(leader) && reachedBy(leader).stream().allMatch(ClockBarrier::awaitApplied);
    return done ? 0 : UNKNOWN;
  }

  private boolean awaitCompaction(Active leader) {
    if (!settings.flags().containsKey("auto-compaction-retention")) {
      return true;
    }
    CompletableFuture<Boolean> proposed = new CompletableFuture<>();
    leader.api().maintenance().compactIfDue(() -> proposed.complete(true));
    if (!answer(proposed, false)) {
      return false;
    }
    // A command without an effect, which follows the compaction through the log.
    CompletableFuture<CommandOutcome> outcome = new CompletableFuture<>();
    leader
        .api()
        .writes()
        .propose(CommandKind.AUTH_STATUS, new byte[0], Caller.SERVER, outcome::complete);
    return answer(outcome.thenApply(any -> true), false);
  }

  private static boolean awaitApplied(Active member) {
    CompletableFuture<Boolean> applied = new CompletableFuture<>();
    member
        .api()
        .reads()
        .linearize(ReadReply.of(view -> applied.complete(true), error -> applied.complete(false)));
    return answer(applied, false);
  }

  private static <T> T answer(CompletableFuture<T> reply, T otherwise) {
    return reply.completeOnTimeout(otherwise, PATIENCE_SECONDS, TimeUnit.SECONDS).join();
  }

  private boolean reachesMajority(Active member) {
    List<Long> voters = EmbeddedLifecycle.votersIn(member.api().cluster());
    return reachedBy(member).stream().filter(each -> voters.contains(each.id())).count()
        > voters.size() / 2;
  }

  private List<Active> reachedBy(Active from) {
    return active().stream()
        .filter(to -> network.isOpen(from.id(), to.id()) && network.isOpen(to.id(), from.id()))
        .toList();
  }

  private List<Active> active() {
    List<Active> active = new ArrayList<>();
    for (EmbeddedMember member : members) {
      MemberStorage.Breakable faults = member.storage().breakable().orElseThrow();
      member
          .serving()
          .filter(server -> !faults.isPaused())
          .ifPresent(server -> active.add(new Active(member.id(), server.memberApi())));
    }
    return active;
  }
}

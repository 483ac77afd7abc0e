package dev.balsa.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Lets one thread start the stopped members of a cluster in turn. A member serves nobody without a
 * majority, and waiting for one would keep the caller from starting the others. So its start is put
 * off until that of the member that completes the majority. If another thread begins that at about
 * the same time, both return when their members serve. Thread-safe.
 */
final class DeferredStarts {
  /** Nothing else tells a thread that will start the next member from one that waits for it. */
  private static final long TOGETHER_MILLIS = 500;

  private final ParallelStart starter;
  private final List<EmbeddedLifecycle> members;
  private final MemberStates states;
  private final Set<EmbeddedLifecycle> deferred = new LinkedHashSet<>();

  /** A start that includes the deferred members. */
  private record Takeover(CompletableFuture<Boolean> begun, CompletableFuture<Void> ended) {
    Takeover() {
      this(new CompletableFuture<>(), new CompletableFuture<>());
    }
  }

  /** The next one. Guarded by this. */
  private Takeover takeover = new Takeover();

  DeferredStarts(ParallelStart starter, List<EmbeddedLifecycle> members, MemberStates states) {
    this.starter = starter;
    this.members = members;
    this.states = states;
  }

  /** Starts a member together with those that have waited for it, or lets it wait, too. */
  void start(EmbeddedLifecycle member) {
    List<EmbeddedLifecycle> due;
    Takeover next;
    synchronized (this) {
      due = dueWith(member);
      next = takeover;
      takeover = due.isEmpty() ? next : new Takeover();
    }
    if (due.isEmpty()) {
      awaitOtherThread(member, next);
      return;
    }
    next.begun().complete(true);
    try {
      starter.startAll(due);
    } finally {
      next.ended().complete(null);
    }
  }

  private static void awaitOtherThread(EmbeddedLifecycle member, Takeover next) {
    if (next.begun()
        .copy()
        .completeOnTimeout(false, TOGETHER_MILLIS, TimeUnit.MILLISECONDS)
        .join()) {
      next.ended().join();
      if (!member.isRunning()) {
        IOException failure =
            new IOException(member.name() + " has not started", member.failure().orElse(null));
        throw new UncheckedIOException(failure.getMessage(), failure);
      }
    }
  }

  private synchronized List<EmbeddedLifecycle> dueWith(EmbeddedLifecycle member) {
    deferred.removeIf(each -> each.state() != EmbeddedState.STARTING); // stopped or repaired since
    boolean idle = !deferred.add(member) || isDown(member);
    if (idle && lacksMajority(member) && starter.timeout().isEmpty() && !states.isClosed()) {
      member.defer();
      return List.of();
    }
    List<EmbeddedLifecycle> due = List.copyOf(deferred);
    deferred.clear();
    return due;
  }

  /** Voters in other processes count as running, because the caller does not start them. */
  private boolean lacksMajority(EmbeddedLifecycle member) {
    List<Long> known =
        members.stream()
            .flatMap(each -> each.serving().stream())
            .map(server -> EmbeddedLifecycle.votersIn(server.memberApi().cluster()))
            .findFirst()
            .orElse(member.lastVoters());
    long down =
        members.stream()
            .filter(each -> each != member && known.contains(each.id()) && isDown(each))
            .count();
    return down > 0 && known.size() - down <= known.size() / 2;
  }

  /** Whether only the application can make the member run again. */
  private static boolean isDown(EmbeddedLifecycle member) {
    EmbeddedState state = member.state();
    return state != EmbeddedState.RUNNING
        && state != EmbeddedState.STARTING
        && !member.recoversFrom(state);
  }
}

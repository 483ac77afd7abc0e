package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;

import dev.balsa.client.Compare;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import dev.balsa.jepsen.apps.Workload.Unmet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * Checks what applications believe about one lock or election, and the keys in its queue.
 *
 * <p>A holder asks its client again and again whether it still holds the lock. Its belief lasts
 * from the first to the last positive answer outside the stated delays, and must not overlap that
 * of a holder which it excludes.
 */
final class Holders {

  /** The time for the timer and the callback that report a loss. */
  private static final long CALLBACK_NANOS = 100 * MILLI;

  /** The time in which a process that could not run learns of a loss. */
  private static final long WAKING_NANOS = 700 * MILLI;

  /** The time in which a connected holder learns that an operator has deleted its key. */
  private static final long DELETION_NANOS = 1_500 * MILLI;

  private static final String STATE = "/state";

  final String name;
  private final AppRun run;
  private final int permits;
  private final List<Belief> beliefs = new ArrayList<>();

  /** The threads that wait for the lock or hold it. */
  private final List<Application> interested = new ArrayList<>();

  /** How a holder learns that it has lost the lock. */
  enum Source {
    /** It asks, and the client answers from its clock. */
    CLOCK,
    /** The client completes a future or interrupts the thread. */
    CALLBACK
  }

  /**
   * @param permits the number of holders at a time, not counting those that share
   */
  Holders(AppRun run, String name, int permits) {
    this.run = run;
    this.name = name;
    this.permits = permits;
    run.nemesis.addQueue(name);
    run.store.listen(this::changed);
  }

  /** One acquisition, as its holder sees it. */
  final class Belief {
    private final Application holder;
    private final long fence;
    private final long keyRevision;
    private final boolean shared;
    private final long grantedNanos = run.now();
    private long fromNanos = -1;
    private long untilNanos;

    private Belief(Application holder, long fence, long keyRevision, boolean shared) {
      this.keyRevision = keyRevision;
      this.holder = holder;
      this.fence = fence;
      this.shared = shared;
    }

    /** Notes that the client has just said that the lock is still held. */
    void confirm(Source source) {
      if (isExcused(source)) {
        return;
      }
      // A member whose clock is fast ends a lease early.
      long earlyNanos = (long) (2 * run.cluster.maxDrift() * run.ttl.toNanos());
      untilNanos = run.now() - earlyNanos - (source == Source.CALLBACK ? CALLBACK_NANOS : 0);
      if (fromNanos < 0) {
        fromNanos = run.now();
        beliefs.add(this);
      }
      if (untilNanos >= fromNanos) {
        check(this);
      }
    }

    private boolean isExcused(Source source) {
      long deleted = run.nemesis.deletedNanos(keyRevision);
      long restored = run.nemesis.restoredNanos();
      return (source == Source.CALLBACK && holder.process.undisturbedNanos() < WAKING_NANOS)
          || (deleted >= 0
              && Math.min(run.now() - deleted, run.nemesis.connectedNanos(holder)) < DELETION_NANOS)
          // A lease from before a restore is not renewed again.
          || (restored >= 0 && run.now() - restored < run.ttl.toNanos() + SECOND);
    }

    private boolean covers(long nanos) {
      return fromNanos <= nanos && nanos <= untilNanos;
    }

    private boolean excludes(Belief other) {
      return other != this && !(shared && other.shared);
    }

    @Override
    public String toString() {
      return holder.name + " with token " + fence + " since " + grantedNanos / MILLI + " ms";
    }
  }

  /** Notes that an application has been granted the lock. */
  Belief granted(Application holder, long fence, boolean shared) {
    return granted(holder, fence, fence, shared);
  }

  /** The same, if the holder's leased key was created at another revision than its token. */
  Belief granted(Application holder, long fence, long keyRevision, boolean shared) {
    run.cluster.count("locks granted");
    holder.process.note("holds " + name + " with token " + fence);
    return new Belief(holder, fence, keyRevision, shared);
  }

  private void check(Belief belief) {
    for (Belief other : beliefs) {
      if (belief.covers(other.fromNanos) && other.covers(other.fromNanos)) {
        List<Belief> rivals =
            beliefs.stream()
                .filter(each -> belief.excludes(each) && each.covers(other.fromNanos))
                .toList();
        if (rivals.size() >= permits) {
          run.violated("two-holders", name + " is held by " + belief + " and by " + rivals);
        }
      }
      if (permits == 1
          && belief.excludes(other)
          && other.covers(other.fromNanos)
          && other.untilNanos < belief.fromNanos
          && other.grantedNanos > run.nemesis.restoredNanos()
          && run.plant.token(other.fence) >= run.plant.token(belief.fence)) {
        run.violated("token-order", name + " is held by " + belief + " after " + other);
      }
    }
  }

  /** Works under the lock, and learns of its loss in one of the two ways. */
  void hold(Actor actor, Belief belief, BooleanSupplier isHeld, Future<?> lost)
      throws InterruptedException {
    if (actor.random.nextBoolean()) {
      hold(actor, belief, Source.CLOCK, isHeld);
    } else {
      hold(actor, belief, Source.CALLBACK, () -> !lost.isDone());
    }
  }

  /**
   * Works under the lock for a random time, or until the client reports its loss.
   *
   * @param held asks the client
   */
  void hold(Actor actor, Belief belief, Source source, BooleanSupplier held)
      throws InterruptedException {
    long millis = actor.random.logBetween(1, actor.random.oneIn(4) ? 16_000 : 500);
    long end = run.now() + millis * MILLI;
    Runnable unfollow = source == Source.CLOCK ? followLease(belief, held) : () -> {};
    try {
      while (held.getAsBoolean()) {
        belief.confirm(source);
        if (run.now() >= end) {
          return;
        }
        actor.sleep(Math.min(end - run.now(), actor.random.between(50, 400) * MILLI));
      }
    } finally {
      unfollow.run();
    }
    run.cluster.count("locks lost");
    actor.note("has lost " + name);
  }

  /** After a restore, a token may be that of another holder's key. */
  private Runnable followLease(Belief belief, BooleanSupplier held) {
    return run.store.queue(name).stream()
        .filter(key -> key.createRevision() == belief.fence && run.nemesis.restoredNanos() < 0)
        .findAny()
        .map(key -> belief.holder.claims.follow(name, key.lease(), held))
        .orElse(() -> {});
  }

  /**
   * Now and then writes the holder's token to an ordinary key beside the queue, on the condition
   * that the lock is still held.
   */
  void mayWrite(Actor actor, Compare held, long fence) {
    if (permits == 1 && actor.random.oneIn(4)) {
      Put put = Put.of(name + STATE, Long.toString(run.plant.token(fence)));
      actor.call("a fenced write", () -> actor.client.kv().commit(Txn.when(held).then(put)));
    }
  }

  private void changed(Stored before, Stored after) {
    if (before != null
        && after != null
        && after.key().equals(name + STATE)
        && Long.parseLong(after.value()) < Long.parseLong(before.value())) {
      run.violated(
          "token-order", name + " has a write with " + after.value() + " after " + before.value());
    }
  }

  /** Notes that a thread begins to wait for the lock. */
  void enter(Application application) {
    interested.add(application);
  }

  /** Notes that it neither waits for the lock nor holds it any longer. */
  void leave(Application application) {
    interested.remove(application);
  }

  /** What is wrong with the queue if it stays as it is. */
  Optional<Unmet> unmet() {
    List<Stored> keys = run.store.queue(name);
    List<String> owners =
        interested.stream()
            .filter(each -> !each.process.hasEnded())
            .map(each -> each.name)
            .toList();
    if (keys.size() > owners.size()) {
      return Optional.of(
          new Unmet("ownerless-key", "only " + owners + " know of a key in " + keys));
    }
    return owners.isEmpty()
        ? Optional.empty()
        : Optional.of(new Unmet("waiter-starved", owners + " wait for " + name + " with " + keys));
  }

  /** Checks the result of an attempt to get the lock while it is free. */
  void requireGranted(Actor actor, Actor.Outcome<Boolean> attempt) {
    if (!Boolean.TRUE.equals(attempt.value())) {
      run.stuck(
          "free-lock",
          actor.name + " does not get the free " + name + " by " + actor.doing() + ": " + attempt);
    }
  }
}

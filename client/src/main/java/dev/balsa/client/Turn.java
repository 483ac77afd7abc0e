package dev.balsa.client;

import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.env.Recovery;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One attempt to store the first writes in the queue of a key with one operation. Its steps follow
 * each other, on any thread, and it is the handler for each that throws. Writes that it does not
 * end stay in the queue for the next turn.
 *
 * @param <W> the type of its writes
 */
abstract class Turn<W extends QueuedWrite<?>>
    implements WriteCore.Part<Turn<?>>, Consumer<Throwable> {

  /** What the turns of a key hand on, until its queue is empty. */
  static final class Succession {
    /** Turns that end at once follow each other in a loop, so that the stack does not grow. */
    private final AtomicInteger turnsDue = new AtomicInteger();

    private volatile Turn<?> ended;

    /** What the last turn has learnt about the key; null if nothing. */
    private volatile Object known;

    /** Null unless the last turn was a compare-and-set. */
    private RoundPolicy policy;
  }

  final KeyWrites host;
  final W first;
  final Bytes key;
  final Succession succession;

  /** Null unless it is a compare-and-set. */
  final RoundPolicy policy;

  /** The writes that the operation stands for. */
  final List<W> applied = new ArrayList<>(1);

  private final AtomicBoolean ended = new AtomicBoolean();

  Turn(KeyWrites host, W first, Succession succession, boolean compares) {
    this.host = host;
    this.first = first;
    this.succession = succession;
    key = first.key();
    RoundPolicy earlier = succession.policy;
    policy =
        !compares ? null : earlier != null ? earlier : new RoundPolicy(host.context.nanoTime());
    succession.policy = policy;
  }

  /**
   * Works out the operation, and offers it to the host.
   *
   * @param known what the last turn has learnt; null if nothing
   */
  void begin(Object known) {}

  abstract Op op();

  abstract void succeeded(OpResult result, long revision);

  /** Handles the failure of the operation. */
  void refused(Throwable failure) {
    fail(failure);
  }

  @Override
  public boolean removes() {
    return false;
  }

  @Override
  public final boolean isReady() {
    return policy == null;
  }

  @Override
  public final boolean mayShareWith(Turn<?> other) {
    return host.timeouts.mayShare(last().sinceNanos, other.last().sinceNanos);
  }

  final void start() {
    Recovery.guard(Turn::begin, this, succession.known, this);
  }

  final boolean hasEnded() {
    return ended.get();
  }

  /** Returns the write whose timeout applies. */
  final W last() {
    return applied.isEmpty() ? first : applied.get(applied.size() - 1);
  }

  /** A caller's context applies only to a request that serves no other. */
  final Context callersContext() {
    return applied.size() > 1 ? Context.ROOT : last().context;
  }

  /** Ends the turn if a caller has given up or the time is over, and returns whether it goes on. */
  final boolean maySend() {
    if (ended.get() || applied.stream().anyMatch(QueuedWrite::hasEnded)) {
      end(null); // the others go on without that write
      return false;
    }
    return isInTime();
  }

  private boolean isInTime() {
    boolean late = host.timeouts.left(last().sinceNanos).toNanos() <= 0;
    if (late) {
      fail(host.timeouts.unsent());
    }
    return !late;
  }

  final void read(Get get, Consumer<GetResult> next) {
    if (!isInTime()) {
      return;
    }
    Duration left = host.timeouts.left(last().sinceNanos);
    Reply<GetResult> reply =
        GrpcCalls.within(callersContext(), () -> host.kv.readInline(get, left));
    Recovery.whenDone(
        reply,
        (result, failure) -> {
          if (failure != null || !get.request().getSerializable()) { // that needs no quorum
            host.timeouts.ended(failure);
          }
          if (failure == null) {
            next.accept(result);
          } else {
            fail(failure);
          }
        },
        this);
  }

  /** Also called if {@link #succeeded} has thrown. */
  final void failed(Throwable failure) {
    if (ended.get()) { // the writes that remain belong to the next turn
      applied.forEach(QueuedWrite::deliver);
    } else {
      refused(failure);
    }
  }

  /** Ends a turn whose comparison has failed, and the writes that have lost for too long. */
  final void lost(Object learnt) {
    long nanos = host.context.nanoTime();
    long timeoutNanos = host.context.settings().requestTimeout().toNanos();
    for (W each : applied) {
      if (policy.losingNanos(each.sinceNanos, nanos) > timeoutNanos) {
        String text = "request timed out, because other clients keep changing the key " + key;
        each.fail(new RetryLaterException(text, null).about(key));
      }
    }
    end(learnt);
  }

  final void fail(Throwable failure) {
    if (applied.isEmpty()) {
      applied.add(first);
    }
    applied.forEach(each -> each.fail(failure));
    end(null);
  }

  /** The queue goes on first, so that a caller's next write finds it idle. */
  final void end(Object learnt) {
    List<W> done = new ArrayList<>(applied);
    done.removeIf(each -> !each.hasEnded());
    if (!ended.getAndSet(true)) {
      succession.known = learnt;
      succession.ended = this;
      if (succession.turnsDue.getAndIncrement() == 0) {
        do {
          host.turnEnded(succession.ended);
        } while (succession.turnsDue.decrementAndGet() > 0);
      }
    }
    done.forEach(QueuedWrite::deliver);
  }

  /** Handles a step that has thrown, perhaps after it has sent the write. */
  @Override
  public final void accept(Throwable thrown) {
    failed(new OutcomeUnknownException("the client failed: " + thrown, thrown));
  }
}

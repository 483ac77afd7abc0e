package dev.balsa.client;

import dev.balsa.client.QueuedWrite.Change;
import dev.balsa.client.QueuedWrite.Update;
import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The turn that applies the waiting updates of a key in order, and stores the last value with a
 * compare-and-set.
 *
 * <p>The state that the updates start from may be stale. So no outcome reaches a caller, not even
 * the exception of its function, until the cluster has confirmed that state: by the comparison, or
 * by a linearizable read if there is nothing to write. Otherwise the updates stay in their queue,
 * and the next round starts from the state that the cluster has returned.
 *
 * <p>The round moves from thread to thread, so that each function runs where its update wants it:
 * on a {@link WaitingCaller}, or on the executor. No thread waits for another meanwhile.
 */
final class UpdateRound extends Turn<Update<?>> {

  /** A key's value, null if it does not exist; the revision of that value, or 0; and its lease. */
  record State(@Nullable Bytes value, long revision, boolean leased) {
    private static final State ABSENT = new State(null, 0, false);

    static State of(GetResult found) {
      return found
          .first()
          .map(kv -> new State(kv.value(), kv.modRevision(), kv.lease() != 0))
          .orElse(ABSENT);
    }
  }

  /** Comparing a larger value would double the cost of each update, to guard a rare case. */
  private static final int MAX_COMPARED_BYTES = 1 << 10;

  private final ClientContext context;

  /** For each update that is applied, what ends it once the state is confirmed. */
  private final List<Runnable> outcomes = new ArrayList<>();

  /** The updates that may join, and the index of the next one. */
  private final List<Update<?>> waiting = new ArrayList<>();

  private int next;

  private State base;
  private Bytes value;
  private boolean leased;

  /** The time to live that the write sets; 0 for none. */
  private long ttlSeconds;

  private long appliedNanos;
  private long sentNanos;

  UpdateRound(KeyWrites host, Update<?> first, Succession succession) {
    super(host, first, succession, true);
    context = host.context;
  }

  @Override
  void begin(Object known) {
    long pauseNanos = host.streaks.pauseNanos(key, context.nanoTime());
    if (pauseNanos > 0) {
      // The timer must not wait for room in the engine's queue.
      schedule(step -> context.pause(pauseNanos, step), () -> outsideEngine(this::readBase));
    } else if (known instanceof State state) {
      applyWaiting(state);
    } else {
      readBase();
    }
  }

  private void outsideEngine(Runnable step) {
    schedule(context::executeOutside, step);
  }

  /**
   * Hands over a step, which runs once. An executor that throws may have taken it all the same, so
   * the round must not end then.
   */
  private void schedule(Consumer<Runnable> executor, Runnable step) {
    AtomicBoolean begun = new AtomicBoolean();
    Recovery.run(
        executor,
        () -> {
          if (!begun.getAndSet(true)) {
            Recovery.guard(Runnable::run, step, this);
          }
        });
  }

  private void readBase() {
    // One of several members may lack even this client's last write, and a conflict costs a commit.
    read(
        host.kv.calls.usesOneMember() ? Get.key(key).serializable() : Get.key(key),
        found -> applyWaiting(State.of(found)));
  }

  private void applyWaiting(State state) {
    base = state;
    value = state.value();
    leased = state.leased();
    for (Update<?> each : host.leading(key, Update.class, policy.limit())) {
      waiting.add(each);
    }
    if (waiting.isEmpty()) {
      end(state);
    } else {
      moveTo(waiting.getFirst());
    }
  }

  /**
   * Without a waiting caller, never to this thread, whose context a function would see at times.
   */
  private void moveTo(Update<?> update) {
    FunctionMonitor.Run move = monitor(update, null);
    schedule(
        update.caller == null ? context::executeOutside : update.caller::execute,
        () -> {
          if (move.finish()) {
            applyOn(update.caller);
          }
        });
  }

  /**
   * After a timeout, the other updates stay in their queue, and the late thread touches nothing.
   */
  private FunctionMonitor.Run monitor(Update<?> update, @Nullable Thread thread) {
    return host.functions.start(
        key,
        thread,
        failure -> {
          if (!hasEnded()) {
            applied.clear();
            applied.add(update);
            fail(failure);
          }
        });
  }

  /**
   * @param here null on the executor
   */
  @SuppressWarnings("ReferenceEquality")
  private void applyOn(@Nullable WaitingCaller here) {
    if (context.isClosed()) { // the executors have ended, so this may be any thread
      fail(new ClientClosedException("the client was closed", null));
      return;
    }
    appliedNanos = next == 0 ? context.nanoTime() : appliedNanos;
    for (; next < waiting.size(); next++) {
      Update<?> each = waiting.get(next);
      if (each.hasEnded()) {
        continue;
      } else if (!mayJoin(each)) {
        break;
      } else if (each.caller != here) {
        moveTo(each);
        return;
      }
      Application application = apply(each);
      if (application == Application.TIMED_OUT) {
        return;
      } else if (application == Application.NEXT_ROUND) {
        break;
      }
    }
    sentNanos = context.nanoTime();
    if (applied.isEmpty()) {
      end(base);
    } else if (isUnchanged()) {
      confirm(() -> succeed(base));
    } else {
      host.offer(this);
    }
  }

  private boolean isUnchanged() {
    return ttlSeconds == 0 && leased == base.leased() && Objects.equals(value, base.value());
  }

  private boolean mayJoin(Update<?> update) {
    return applied.isEmpty()
        || (!update.alone
            && !applied.get(0).alone
            && bytes() <= WriteCore.MAX_BYTES
            && host.timeouts.leavesTimeToSend(appliedNanos)
            && host.timeouts.mayShare(applied.get(0).sinceNanos, update.sinceNanos));
  }

  private enum Application {
    DONE,
    /** The update has to wait for the next round. */
    NEXT_ROUND,
    /** The monitor has ended this round. */
    TIMED_OUT
  }

  /** One call of an update's function, and the handler for what it throws. */
  private final class FunctionCall<T extends @Nullable Object> implements Consumer<Throwable> {
    private final Update<T> update;
    private Change<T> change;
    private Throwable thrown;

    private FunctionCall(Update<T> update) {
      this.update = update;
    }

    private void run() {
      long revision = isUnchanged() ? base.revision() : 0;
      change = RetriedFunction.run("a map's update", () -> update.function.apply(value, revision));
    }

    @Override
    public void accept(Throwable failure) {
      thrown = failure;
    }
  }

  private <T extends @Nullable Object> Application apply(Update<T> update) {
    FunctionCall<T> call = new FunctionCall<>(update);
    FunctionMonitor.Run run = monitor(update, Thread.currentThread());
    Recovery.guard(FunctionCall::run, call, call);
    if (!run.finish()) {
      return Application.TIMED_OUT;
    } else if (call.thrown != null) {
      outcomes.add(() -> update.fail(call.thrown));
    } else if (applied.isEmpty() || mayShareWrite(call.change.value())) {
      outcomes.add(() -> update.succeed(call.change.result()));
      value = call.change.value();
      if (value == null || call.change.ttlSeconds() > 0) {
        // A key that is created again does not get its old time to live.
        ttlSeconds = value == null ? 0 : call.change.ttlSeconds();
        leased = ttlSeconds > 0;
      }
    } else {
      return Application.NEXT_ROUND;
    }
    applied.add(update);
    return Application.DONE;
  }

  /**
   * A gRPC transport can reject a large message without saying that it had no effect. And a removal
   * that undid a creation would leave no revision for which a cache could wait.
   */
  private boolean mayShareWrite(@Nullable Bytes next) {
    return next == null
        ? base.value() != null || value == null
        : next.size() <= WriteCore.MAX_BYTES;
  }

  private static int size(@Nullable Bytes bytes) {
    return bytes == null ? 0 : bytes.size();
  }

  @Override
  Op op() {
    Op write = value == null ? Delete.key(key) : Put.of(key, value).withTtlSeconds(ttlSeconds);
    Txn unchanged = Txn.when(Compare.modRevision(KeyRange.key(key)).equalTo(base.revision()));
    return (comparesValue() ? unchanged.and(Compare.value(key).equalTo(base.value())) : unchanged)
        .then(leased && ttlSeconds == 0 ? ((Put) write).keepingLease() : write)
        .orElse(Get.key(key));
  }

  /** After a restore, the same revision may hold another value. */
  private boolean comparesValue() {
    return base.value() != null && base.value().size() <= MAX_COMPARED_BYTES;
  }

  @Override
  public int bytes() {
    return 3 * key.size() + size(value) + (comparesValue() ? key.size() + size(base.value()) : 0);
  }

  @Override
  public boolean removes() {
    return value == null;
  }

  @Override
  void succeeded(OpResult result, long revision) {
    TxnResult compared = (TxnResult) result;
    if (compared.succeeded()) {
      State stored = new State(value, value == null ? 0 : revision, leased);
      host.streaks.won(key, base.revision(), stored.revision(), sentNanos, context.nanoTime());
      succeed(stored);
    } else {
      conflict(State.of(compared.get(0)));
    }
  }

  @Override
  void refused(Throwable failure) {
    if (!Failures.isRefusal(failure)) {
      fail(failure);
    } else if (applied.size() == 1) {
      confirm(() -> fail(failure)); // the value that was refused may stem from a stale one
    } else {
      applied.forEach(each -> each.alone = true);
      end(base);
    }
  }

  private void confirm(Runnable unchanged) {
    read(
        Get.key(key),
        found -> {
          State now = State.of(found);
          if (now.equals(base)) {
            unchanged.run();
          } else {
            conflict(now);
          }
        });
  }

  private void conflict(State now) {
    policy.lost(applied.size(), sentNanos - appliedNanos, context.nanoTime() - sentNanos);
    lost(now);
  }

  private void succeed(State now) {
    policy.won(context.nanoTime());
    host.kv.calls.ownWrites().found(key, context.epoch(), now.revision());
    outcomes.forEach(Runnable::run);
    end(now);
  }
}

package dev.balsa.client;

import dev.balsa.client.QueuedWrite.Change;
import dev.balsa.client.QueuedWrite.Update;
import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.env.Recovery;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to apply the waiting updates of a key in turn, and to store the last value with a
 * compare-and-set. Its steps follow each other, on any thread.
 *
 * <p>The state that the updates start from may be stale. So no outcome reaches a caller, not even
 * the exception of its function, until the cluster has confirmed that state: by the comparison, or
 * by a linearizable read if there is nothing to write. Otherwise the updates stay in their queue,
 * and the next round starts from the state that the cluster has returned.
 */
final class UpdateRound implements SharedTransactions.Part, Consumer<Throwable> {

  /** What all rounds of a client share. */
  record Services(
      ClientContext context,
      Kv kv,
      SharedTransactions transactions,
      WriteTimeouts timeouts,
      WinStreaks streaks,
      Set<Thread> computing) {}

  /** The queue of the key. */
  interface Host {
    /** Returns the updates that wait ahead of any other write. */
    List<Update<?>> updates(int limit);

    /** Notes the revision of the key's last change, which a caller is about to learn of. */
    void changed(long revision);

    /** Begins the next turn, with the key's latest state if that is known. */
    void endTurn(State learnt);
  }

  /** A key's value, null if it does not exist; the revision of that value, or 0; and its lease. */
  record State(@Nullable Bytes value, long revision, boolean leased) {
    private static final State ABSENT = new State(null, 0, false);

    static State of(Optional<KeyValue> found) {
      return found
          .map(kv -> new State(kv.value(), kv.modRevision(), kv.lease() != 0))
          .orElse(ABSENT);
    }
  }

  /** Comparing a larger value would double the cost of each update, to guard a rare case. */
  private static final int MAX_COMPARED_BYTES = 1 << 10;

  private final Services services;
  private final ClientContext context;
  private final Host host;
  private final RoundPolicy policy;
  private final Update<?> first;
  private final Bytes key;
  private final AtomicBoolean ended = new AtomicBoolean();

  private final List<Update<?>> applied = new ArrayList<>();

  /** For each of those, what ends it once the state is confirmed. */
  private final List<Runnable> outcomes = new ArrayList<>();

  private State base;
  private Bytes value;
  private boolean leased;
  private long appliedNanos;
  private long sentNanos;

  /** The caller of the first update while it is still in its call; otherwise null. */
  private volatile Thread caller;

  UpdateRound(Services services, Host host, RoundPolicy policy, Update<?> first) {
    this.policy = policy;
    this.services = services;
    this.host = host;
    this.first = first;
    context = services.context();
    key = first.key;
  }

  /**
   * @param known null if the key has to be read
   * @param inCall whether this thread is in the call of the first update
   */
  void start(State known, boolean inCall) {
    caller = inCall ? Thread.currentThread() : null;
    Recovery.guard(UpdateRound::begin, this, known, this);
    caller = null;
  }

  private void begin(State known) {
    long pauseNanos = services.streaks().pauseNanos(key, context.nanoTime());
    if (pauseNanos > 0) {
      // The timer must not wait for room in the engine's queue.
      schedule(step -> context.pause(pauseNanos, step), () -> outsideEngine(this::readBase));
    } else if (known != null) {
      outsideEngine(() -> apply(known, host.updates(policy.limit())));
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
        services.kv().usesOneMember() ? Get.key(key).serializable() : Get.key(key),
        first,
        state -> {
          if (caller == Thread.currentThread()) { // which runs no function but its own
            apply(state, List.of(first));
          } else {
            outsideEngine(() -> apply(state, host.updates(policy.limit())));
          }
        });
  }

  private void read(Get get, Update<?> timed, Consumer<State> next) {
    if (services.timeouts().isLate(timed.sinceNanos)) {
      fail(services.timeouts().unsent());
      return;
    }
    Context callers = applied.size() > 1 ? Context.ROOT : timed.context;
    Context previous = callers.attach();
    Reply<GetResult> reply;
    try {
      reply = services.kv().readInline(get, services.timeouts().left(timed.sinceNanos));
    } finally {
      callers.detach(previous);
    }
    reply.markAwaited();
    Recovery.whenDone(
        reply,
        (result, failure) -> {
          if (failure != null || !get.request().getSerializable()) { // that needs no quorum
            services.timeouts().ended(failure);
          }
          if (failure == null) {
            next.accept(State.of(result.first()));
          } else {
            fail(failure);
          }
        },
        this);
  }

  private void apply(State state, List<Update<?>> waiting) {
    if (context.isClosed()) { // the executors have ended, so this may be any thread
      fail(new ClientClosedException("the client was closed", null));
      return;
    }
    appliedNanos = context.nanoTime();
    base = state;
    value = state.value();
    leased = state.leased();
    services.computing().add(Thread.currentThread());
    try {
      for (Update<?> each : waiting) {
        if (!each.hasEnded() && !(mayJoin(each) && apply(each))) {
          break;
        }
      }
    } finally {
      services.computing().remove(Thread.currentThread());
    }
    sentNanos = context.nanoTime();
    if (applied.isEmpty()) {
      end(state);
    } else if (Objects.equals(value, base.value()) && leased == base.leased()) {
      confirm(() -> succeed(base));
    } else {
      services.transactions().add(this);
      services.transactions().flush();
    }
  }

  private boolean mayJoin(Update<?> update) {
    return applied.isEmpty()
        || (!update.alone
            && !applied.get(0).alone
            && bytes() <= SharedTransactions.MAX_BYTES
            && services.timeouts().leavesTimeToSend(appliedNanos)
            && services.timeouts().mayShare(applied.get(0).sinceNanos, update.sinceNanos));
  }

  /** Returns false if the update has to wait for the next round. */
  private <T extends @Nullable Object> boolean apply(Update<T> update) {
    int before = outcomes.size();
    Recovery.guard(
        (Update<T> it) -> {
          Change<T> change = it.function.apply(value);
          if (applied.isEmpty() || mayShareWrite(change.value())) {
            outcomes.add(() -> it.succeed(change.result()));
            value = change.value();
            leased &= value != null; // a key that is created again has no time to live
          }
        },
        update,
        thrown -> outcomes.add(() -> update.fail(thrown)));
    return outcomes.size() > before && applied.add(update);
  }

  /**
   * A gRPC transport can reject a large message without saying that it had no effect. And a removal
   * that undid a creation would leave no revision for which a cache could wait.
   */
  private boolean mayShareWrite(@Nullable Bytes next) {
    return next == null
        ? base.value() != null || value == null
        : next.size() <= SharedTransactions.MAX_BYTES;
  }

  private static int size(@Nullable Bytes bytes) {
    return bytes == null ? 0 : bytes.size();
  }

  @Override
  public Op op() {
    Op write = value == null ? Delete.key(key) : Put.of(key, value);
    Txn unchanged = Txn.when(Compare.modRevision(KeyRange.key(key)).equalTo(base.revision()));
    return (comparesValue() ? unchanged.and(Compare.value(key).equalTo(base.value())) : unchanged)
        .then(leased ? ((Put) write).keepingLease() : write)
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
  public Update<?> write() {
    return applied.get(applied.size() - 1);
  }

  @Override
  public Context callersContext() {
    return applied.size() > 1 ? Context.ROOT : write().context;
  }

  @Override
  public boolean isWanted() {
    return applied.stream().noneMatch(Update::hasEnded);
  }

  @Override
  public void succeeded(OpResult result, long revision) {
    TxnResult compared = (TxnResult) result;
    if (compared.succeeded()) {
      State stored = new State(value, value == null ? 0 : revision, leased);
      services
          .streaks()
          .won(key, base.revision(), stored.revision(), sentNanos, context.nanoTime());
      host.changed(revision);
      succeed(stored);
    } else {
      conflict(State.of(compared.get(0).first()));
    }
  }

  @Override
  public void failed(Throwable failure) {
    if (ended.get()) { // the updates that remain belong to the next round
      applied.forEach(Update::deliver);
    } else if (failure instanceof CancellationException) { // the others go on without that update
      end(base);
    } else if (!SharedTransactions.isRefusal(failure)) {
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
        write(),
        now -> {
          if (now.equals(base)) {
            unchanged.run();
          } else {
            conflict(now);
          }
        });
  }

  private void conflict(State now) {
    long nanos = context.nanoTime();
    policy.lost(applied.size(), sentNanos - appliedNanos, nanos - sentNanos);
    long timeoutNanos = context.settings().requestTimeout().toNanos();
    for (Update<?> each : applied) {
      if (policy.losingNanos(each.sinceNanos, nanos) > timeoutNanos) {
        String text = "request timed out, because other clients keep changing the key " + key;
        each.fail(new RetryLaterException(text, null));
      }
    }
    end(now);
  }

  private void succeed(State now) {
    policy.won(context.nanoTime());
    host.changed(now.revision());
    outcomes.forEach(Runnable::run);
    end(now);
  }

  private void fail(Throwable failure) {
    if (applied.isEmpty()) {
      applied.add(first);
    }
    applied.forEach(each -> each.fail(failure));
    end(null);
  }

  /** The queue goes on first, so that a caller's next write finds it idle. */
  private void end(State learnt) {
    List<Update<?>> done = applied.stream().filter(Update::hasEnded).toList();
    if (!ended.getAndSet(true)) {
      host.endTurn(learnt);
    }
    done.forEach(Update::deliver);
  }

  /** Handles a step that has thrown, perhaps after it has sent the write. */
  @Override
  public void accept(Throwable thrown) {
    failed(new OutcomeUnknownException("the client failed: " + thrown, thrown));
  }
}

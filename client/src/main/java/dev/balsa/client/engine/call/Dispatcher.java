package dev.balsa.client.engine.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Empty;
import dev.balsa.api.CallerContext;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.WriteMethods;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.ConnectionHealth;
import dev.balsa.client.engine.connection.EndpointPool;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.connection.WaitingWork;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.restore.ResponseFacts;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.engine.threads.Callbacks;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.engine.threads.Deliveries;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.Waits;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Sends the unary requests of a client. It hands each event to the {@link DispatchCore} under its
 * monitor, and then the same thread carries out the effects without it. Thread-safe.
 */
public final class Dispatcher implements WaitingWork {

  private final ClientSettings settings;
  private final ClientEnvironment environment;
  private final ClientTimer timer;
  private final EndpointPool endpoints;
  private final TokenCache tokens;
  private final RestoreDetector restores;
  private final LastWorker lastWorker;

  @GuardedBy("this")
  private final DispatchCore core;

  // Parts of the core, of which only the methods that say so are used without the monitor.
  private final SendCondition condition;
  private final WriteTickets tickets;

  private final CallHost host = new Host();
  private final ResponseListener<BytesValue> ticketListener = new TicketListener();
  private final BiConsumer<Effect, Throwable> onEffectThrown = this::effectThrown;
  private final BiConsumer<Entry, Throwable> onSubmitThrown = this::abort;
  private final Consumer<Step> endTurn = this::endTurn;
  private final Consumer<Throwable> onLoginThrown = this::loginThrown;
  private final BiConsumer<Reservation, Boolean> freeRoom = this::freeRoom;

  @FunctionalInterface
  private interface Event<T> {
    void apply(DispatchCore core, T subject, Step step);
  }

  /** Creates a dispatcher, which follows the changes and the ticks of the endpoints. */
  public Dispatcher(
      ClientSettings settings,
      ClientTimer timer,
      EndpointPool endpoints,
      TokenCache tokens,
      RestoreDetector restores) {
    this.settings = settings;
    this.timer = timer;
    this.endpoints = endpoints;
    this.tokens = tokens;
    this.restores = restores;
    environment = settings.environment();
    lastWorker = new LastWorker(environment, settings.executor().orElse(Runnable::run));
    tickets = new WriteTickets(environment.nanoTime());
    core = new DispatchCore(endpoints, tokens, restores, tickets, environment);
    condition = core.condition();
    // Links both switches over effects. The JDK never tries that again if it fails on a full heap.
    effectThrown(new Effect.Unblock(new CompletableFuture<>()), null);
    endpoints.supervise(this);
    endpoints.afterEachTick(() -> handle((it, none, step) -> it.tick(step), null));
  }

  /**
   * Sends a request, or queues it. If the queue is full, this blocks until half of it has been
   * sent, unless the settings refuse the request instead. A thread that delivers responses never
   * blocks, because that would be a deadlock.
   */
  public <Q, A> Cancellable send(Request<Q, A> request, ResponseListener<A> listener) {
    boolean hasId = request.isOrderedWrite() && WriteMethods.aliasOf(request.method()) != null;
    WriteIdentity identity =
        hasId ? new WriteIdentity(tickets, request.safety(), environment.uniqueNumber()) : null;
    Call<Q, A> call = new Call<>(request, listener, contextFor(request), identity, host);
    Recovery.guardWith(Dispatcher::submit, this, call, onSubmitThrown);
    return call;
  }

  /** Like {@link #send}, for work that builds its requests when it has room. */
  public void reserve(Reservation reservation) {
    Recovery.guardWith(Dispatcher::submit, this, reservation, onSubmitThrown);
  }

  /**
   * Frees the room of a reservation. May be repeated, and never throws.
   *
   * @param responded whether a server has responded to its work
   */
  public void release(Reservation reservation, boolean responded) {
    Recovery.run(freeRoom, reservation, responded);
  }

  private void freeRoom(Reservation reservation, boolean responded) {
    handle((it, ended, step) -> it.released(ended, responded, step), reservation);
  }

  /** Fails all requests, also later ones, and releases the blocked threads. */
  public void close() {
    Recovery.run(self -> self.handle((it, none, step) -> it.closed(step), null), this);
  }

  @Override
  public synchronized void reportWaits() {
    core.reportWaits();
  }

  @Override
  public void failOver() {
    handle((it, none, step) -> it.failOver(step), null);
  }

  @Override
  public void recheck() {
    handle((it, none, step) -> it.recheck(step), null);
  }

  /** This thread's context, with what interceptors add to it. */
  private Context contextFor(Request<?, ?> request) {
    if (!request.withToken()) {
      return Context.ROOT;
    }
    Context context = Context.current();
    for (ClientInterceptor each : settings.interceptors()) {
      context = each instanceof CallerContext source ? source.capture(context) : context;
    }
    return context.equals(Context.ROOT) ? context : context.fork();
  }

  private void submit(Entry entry) {
    if (entry instanceof Call<?, ?> call && sendsAtOnce(call)) {
      return;
    }
    CompletableFuture<Void> space = null;
    Step step = newStep();
    try {
      synchronized (this) {
        space = entry.limited ? core.spaceIfFull() : null;
        if (space == null) {
          core.submitted(entry, step);
        }
      }
    } finally {
      perform(step);
    }
    if (space != null) {
      submitToFullQueue(entry, space);
    }
  }

  private void submitToFullQueue(Entry entry, CompletableFuture<Void> space) {
    if (!Deliveries.areRunningHere()) {
      if (settings.refuseWhenBusy()) {
        abort(entry, CallFailures.queueIsFull());
        return;
      }
      try {
        Waits.beforeBackpressure(
            space, settings.executor().isPresent(), Callbacks.mayShareCallersPool(settings));
        space.get();
      } catch (RejectedExecutionException poolAtLimit) {
        if (!lastWorker.pause(space, needsCallbacks())) {
          abort(entry, poolAtLimit);
          return;
        }
      } catch (InterruptedException e) {
        // The request is queued all the same; waiting for its reply reports the interrupt.
        Thread.currentThread().interrupt();
      } catch (ExecutionException e) {
        throw new IllegalStateException(e);
      }
    }
    handle(DispatchCore::submitted, entry);
  }

  private synchronized boolean needsCallbacks() {
    return core.needsCallbacks();
  }

  /**
   * An embedded member answers a short read before its attempt has started to wait. So the core
   * hears of a read only if it has to wait, and the threads that read share no lock.
   */
  private boolean sendsAtOnce(Call<?, ?> call) {
    if (settings.channels().isEmpty()
        || !call.limited
        || !call.request.isRead()
        || !(call.request.message() instanceof RangeRequest
            || call.request.message() instanceof TxnRequest)
        || endpoints.conflict() != null
        || endpoints.permanentOutage() != null) {
      return false;
    }
    Attempt<?, ?> attempt = condition.attemptOfNewRead(call);
    if (attempt == null) {
      return false;
    }
    attempt.caller = Thread.currentThread();
    attempt.start();
    if (attempt.caller != null) {
      attempt.caller = null;
      handle(DispatchCore::sentAtOnce, attempt);
    }
    return true;
  }

  private void abort(Entry entry, Throwable thrown) {
    if (entry instanceof Reservation reservation) {
      reservation.holder.failed(thrown);
      release(reservation, false);
    } else {
      RuntimeException failure = Failure.of(thrown);
      handle((it, call, step) -> it.aborted(call, failure, step), (Call<?, ?>) entry);
    }
  }

  // --- Events go in, and effects come out. ---

  private Step newStep() {
    return new Step(environment.nanoTime(), endpoints.permanentOutage());
  }

  private <T> void handle(Event<T> event, T subject) {
    Step step = newStep();
    try {
      synchronized (this) {
        event.apply(core, subject, step);
      }
    } finally {
      perform(step);
    }
  }

  /** Never throws. A listener may send the next request, so it is called after the turn. */
  private void perform(Step step) {
    performAll(step.effects(), false);
    if (step.needsTick) {
      endpoints.clock().wake();
    }
    if (step.hasTurn) {
      Recovery.run(endTurn, step);
    }
    performAll(step.effects(), true);
  }

  private void endTurn(Step ended) {
    handle(DispatchCore::turnEnded, ended);
  }

  private void performAll(List<Effect> effects, boolean outcomes) {
    for (int i = 0; i < effects.size(); i++) { // an iterator would need memory
      Effect effect = effects.get(i);
      if ((effect instanceof Effect.Outcome) == outcomes) {
        try {
          perform(effect);
        } catch (Throwable thrown) {
          Recovery.run(onEffectThrown, effect, thrown);
        }
      }
    }
  }

  private void perform(Effect effect) {
    switch (effect) {
      case Effect.Send(var attempt) -> start(attempt);
      case Effect.Succeed(var attempt) -> deliver(attempt, false);
      case Effect.Fail end ->
          end.call().listener.failed(CallFailures.of(end, endpoints), end.mayHaveHadEffect());
      case Effect.Cancel(var attempt, String reason) -> attempt.cancel(reason);
      case Effect.Abandon(var attempt) -> attempt.abandon();
      case Effect.Admit(var reservation, long sinceNanos) ->
          reservation.holder.admitted(sinceNanos);
      case Effect.LogIn _ -> tokens.logIn((token, refused) -> loginEnded(refused), onLoginThrown);
      case Effect.FetchTicket(var timeout) -> fetchTicket(timeout);
      case Effect.SetAlarm(long atNanos, long delayNanos) -> {
        ClientTimer.Alarm ignored =
            timer.after(delayNanos, () -> handle(DispatchCore::alarmRang, atNanos));
      }
      case Effect.RecheckLater _ -> timer.execute(this::recheck);
      case Effect.Unblock(var space) -> space.complete(null);
    }
  }

  /** Ends what has waited for an effect that has thrown, or repeats the effect. */
  private void effectThrown(Effect effect, Throwable thrown) {
    switch (effect) {
      case Effect.Send send -> abort(send.attempt().call, thrown);
      case Effect.Succeed end ->
          end.call().listener.failed(Failure.of(thrown), !end.call().request.isRead());
      case Effect.Fail end ->
          end.call().listener.failed(Failure.of(thrown), end.mayHaveHadEffect());
      case Effect.Admit admit -> abort(admit.reservation(), thrown);
      case Effect.LogIn _ -> loginThrown(thrown);
      case Effect.FetchTicket _ -> ticketListener.failed(Failure.of(thrown), false);
      case Effect.Cancel _,
          Effect.Abandon _,
          Effect.SetAlarm _,
          Effect.RecheckLater _,
          Effect.Unblock _ ->
          perform(effect);
    }
  }

  private void start(Attempt<?, ?> attempt) {
    attempt.start();
    Connection connection = attempt.connection;
    if (connection.requestLimit().isReachedAfterRequest() && tickets.areUnsupported()) {
      connection.drain();
    }
  }

  private static <A> void deliver(Attempt<?, A> attempt, boolean immediate) {
    CallAttempts attempts = attempt.call.attempts;
    if (attempt.writeId == null && (attempts.hasUnanswered() || attempts.copies() > 1)) {
      attempt.call.listener.repeated();
    }
    attempt.call.listener.succeeded(attempt.response(), immediate);
  }

  /**
   * @param refused null if there is a token now
   */
  private void loginEnded(Throwable refused) {
    handle(DispatchCore::loginEnded, refused == null ? null : CallFailures.ofLogin(refused));
  }

  private void loginThrown(Throwable thrown) {
    loginEnded(Failure.of(thrown));
  }

  private void fetchTicket(Duration timeout) {
    Request<Empty, BytesValue> request =
        Request.of(
            WriteMethods.getTicketMethod(), Empty.getDefaultInstance(), RetrySafety.READ, timeout);
    Cancellable ignored = GrpcCalls.detached(() -> send(request.unlimited(), ticketListener));
  }

  private final class TicketListener implements ResponseListener<BytesValue> {
    @Override
    public void succeeded(BytesValue answer, boolean immediate) {
      handle((it, ticket, step) -> it.ticketAnswered(ticket, null, step), answer);
    }

    @Override
    public void failed(RuntimeException failure, boolean mayHaveHadEffect) {
      handle((it, cause, step) -> it.ticketAnswered(null, cause, step), failure);
    }
  }

  private final class Host implements CallHost {
    @Override
    public <A> void answered(Attempt<?, A> attempt) {
      observe(attempt);
      if (attempt.caller == Thread.currentThread()) {
        attempt.caller = null;
        deliver(attempt, true);
      } else {
        handle(DispatchCore::answered, attempt);
      }
    }

    /** Passes on what a response reveals about the member and the cluster. */
    private void observe(Attempt<?, ?> attempt) {
      ConnectionHealth health = attempt.connection.health();
      if (attempt.call.identity != null) { // an ordinary write, whose latencies are comparable
        endpoints.clock().writeAnswered(attempt.sentAt);
      }
      ResponseFacts facts = ResponseFacts.of(attempt.call.request.message(), attempt.response());
      if (facts != null) {
        if (attempt.call.request.target() == null
            || !endpoints.isUnidentified(attempt.connection)) {
          restores.observe(attempt.before, facts);
        }
        health.answeredBy(facts.header());
        if (facts.linearizable()) {
          health.proven(attempt.sentAt);
        }
      } else if (attempt.response() instanceof StatusResponse status && status.getLeader() == 0) {
        health.leaderLost();
      }
    }

    @Override
    public void failed(Attempt<?, ?> attempt) {
      handle(DispatchCore::failed, attempt);
    }

    @Override
    public void aborted(Call<?, ?> call, Throwable thrown) {
      abort(call, thrown);
    }

    @Override
    public void cancelled(Call<?, ?> call) {
      handle(DispatchCore::cancelled, call);
    }
  }
}

package dev.balsa.client;

import dev.balsa.api.DirectCallOption;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.WriteMethods;
import dev.balsa.client.RetryDecision.Advice;
import dev.balsa.client.env.Recovery;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A unary request with retries, as far as its {@link RetrySafety} and timeout allow them. If the
 * {@link FailoverPolicy} says so, a second attempt runs beside a late one, and the first answer
 * wins.
 *
 * @param <Q> the type of the request message
 * @param <A> the type of the response message
 * @param <R> the type of the caller's result
 */
final class RetryingCall<Q, A, R> implements RequestQueue.QueuedRequest {

  private final ClientRuntime calls;
  private final MethodDescriptor<Q, A> method;
  private final Q request;
  private final RetrySafety safety;

  /** Null unless this is a write that can take effect exactly once. */
  private final WriteIdentity identity;

  private final ReplyDelivery<A, R> delivery;
  private final CallRouting routing;
  private final long timeoutNanos;

  /** Whether the server may be an embedded member; see {@link DirectCallOption}. */
  private final boolean direct;

  /** For all attempts, on whichever thread. It has the caller's values, but is never cancelled. */
  private final Context context;

  private final Reply<R> reply = new Reply<>();
  private final Consumer<Throwable> onThrow = this::aborted;

  private boolean inline;

  /** Null if the request bypasses the queue or has left it. */
  private RequestQueue queue;

  private boolean finished;

  /** The thread that is in {@link #beginRead}, and so can complete the reply itself; else null. */
  private Thread caller;

  private long endNanos;

  /** Null unless this is a write that any server may get. */
  private WriteOrder.Place place;

  /** Null until a proxy has had no route. */
  private RouteCheck routes;

  private final CallAttempts attempts = new CallAttempts();

  /** When the timer last sent a copy, on the {@link FailoverClock}. */
  private long copiedAt = FailoverPolicy.NEVER;

  // Written by the thread that has removed the last attempt under way.
  private Connection failed;
  private BalsaException failure;
  private int failures;
  private int logins;

  /**
   * @param target the server to send to; null for any
   */
  RetryingCall(
      ClientRuntime calls,
      MethodDescriptor<Q, A> method,
      Q request,
      RetrySafety safety,
      Function<A, R> result,
      Duration timeout,
      Endpoint target,
      boolean withToken) {
    this.calls = calls;
    this.method = method;
    this.request = request;
    this.safety = safety;
    routing = new CallRouting(calls, request, safety, target, withToken);
    boolean anyWrite = routing.isWriteForAny();
    identity =
        anyWrite && WriteMethods.aliasOf(method) != null ? new WriteIdentity(calls, safety) : null;
    timeoutNanos = timeout.toNanos();
    direct = calls.settings().channels().isPresent();
    if (direct) {
      reply.direct(calls.immediateReplies());
    }
    if (safety == RetrySafety.READ) {
      reply.readsOnly();
    }
    // Requests of every depth may depend on a login or a check of the client's own.
    int depth =
        !withToken || target != null ? CallbackExecutor.URGENT : CallbackExecutor.depthHere();
    delivery = new ReplyDelivery<>(calls, reply, result, depth);
    Context callers = withToken ? calls.callerContext() : Context.ROOT;
    context = callers.equals(Context.ROOT) ? callers : callers.fork();
  }

  /**
   * Sets what to do with a result that arrives just when the caller cancels, such as a lease that
   * has to be released.
   */
  RetryingCall<Q, A, R> onDiscard(Consumer<R> action) {
    delivery.onDiscard(action);
    return this;
  }

  /** Lets the thread that receives a successful response complete the reply. */
  RetryingCall<Q, A, R> completeInline() {
    inline = true;
    return this;
  }

  /** Sends the request now, bypassing the queue. */
  Reply<R> begin() {
    prepare();
    send(calls.nanoTime());
    return reply;
  }

  /** Sends the request through the queue. */
  Reply<R> begin(RequestQueue behind) {
    if (direct && request instanceof RangeRequest && behind.hasRoom()) {
      return beginRead(behind);
    }
    prepare();
    queue = behind;
    if (!behind.enter(this)) {
      queue = null;
      fail(new RetryLaterException("too many queued requests", null));
    }
    return reply;
  }

  /** Sends a read that may be answered at once, and then touches nothing that threads share. */
  private Reply<R> beginRead(RequestQueue behind) {
    caller = Thread.currentThread();
    send(calls.nanoTime());
    caller = null;
    if (!reply.isDone()) {
      prepare();
      behind.enterSent(this);
      if (!stayIn(behind)) {
        delivery.forgetRequest();
        behind.leave(this, false);
      }
    }
    return reply;
  }

  private synchronized boolean stayIn(RequestQueue entered) {
    queue = finished ? null : entered;
    return !finished;
  }

  @Override
  public int bytes() {
    return CallAttempt.bytesOf(request);
  }

  @Override
  public void send(long sinceNanos) {
    endNanos = sinceNanos + timeoutNanos;
    Recovery.guard(RetryingCall::firstAttempt, this, onThrow);
  }

  private void firstAttempt() {
    if (routing.isWriteForAny()) {
      place = calls.writeOrder().new Place(this::attempt, endNanos);
    }
    attachAndAttempt();
  }

  private void prepare() {
    reply.onCancel(() -> attempts.end(null));
  }

  /** Leaves the queue when the request is complete. */
  private void leaveQueue(boolean answered) {
    RequestQueue left;
    synchronized (this) {
      finished = true;
      left = queue;
      queue = null;
    }
    leavePlace();
    if (left != null) {
      left.leave(this, answered);
    }
    if (identity != null) {
      identity.release();
    }
  }

  private void attempt() {
    Recovery.guard(RetryingCall::attachAndAttempt, this, onThrow);
  }

  private void attachAndAttempt() {
    Context previous = context.attach();
    try {
      attemptInContext();
    } finally {
      context.detach(previous);
    }
  }

  /** Ends the request after a step has thrown. An interceptor's exception goes to the caller. */
  private void aborted(Throwable thrown) {
    attempts.end(null);
    report(Reply.failureOf(thrown));
  }

  private void attemptInContext() {
    if (reply.isDone()) {
      leaveQueue(false);
      return;
    }
    long leftNanos = endNanos - calls.nanoTime();
    UnavailableException outage = calls.permanentOutage();
    if (calls.isClosed()) {
      fail(new ClientClosedException("the client is closed", failure));
    } else if (outage != null) {
      fail(outage);
    } else if (leftNanos <= 0) {
      fail(CallFailures.timedOut(calls.endpoints(), failure));
    } else {
      sendOrWait(leftNanos);
    }
  }

  private void sendOrWait(long leftNanos) {
    EndpointPool endpoints = calls.endpoints();
    Connection connection = routing.connection(failed);
    String token = routing.token();
    if (connection == null) {
      keepPlace();
      waitIf(endpoints.whenReady(leftNanos, this::attempt, this::attempt));
    } else if (token == null) {
      keepPlace();
      calls.tokens().logIn(this::loggedIn, onThrow);
    } else if (!connection.isHealthy() && routing.delayNanos(timeoutNanos, leftNanos) > 0) {
      keepPlace();
      waitIf(endpoints.whenHealthy(routing.delayNanos(timeoutNanos, leftNanos), this::attempt));
    } else if (place == null) {
      startAttempt(connection, token);
    } else if (place.hasTurn(connection)) {
      if (identity == null || identity.prepare(mayHaveHadEffect(), leftNanos)) {
        place.sending(connection, identity != null && identity.id() != null);
        startAttempt(connection, token);
        place.sent();
      } else {
        keepPlace();
        calls.tickets().whenAnswered(this::attempt);
      }
    }
  }

  private void keepPlace() {
    if (place != null) {
      place.keep();
    }
  }

  private void leavePlace() {
    if (place != null) {
      place.ended();
    }
  }

  private void startAttempt(Connection connection, String token) {
    Attempt attempt = new Attempt(connection, token);
    if (attempts.add(attempt)) {
      attempt.start();
    } else {
      leaveQueue(false);
    }
  }

  /** Sends a second attempt beside a late one. If it cannot yet, the next tick tries again. */
  private void sendCopy(Attempt late) {
    Connection other = routing.connection(late.connection());
    String token = routing.token();
    if (token == null) {
      calls.tokens().logIn((fresh, refused) -> {}, onThrow);
    } else if (other != null && other.isHealthy()) {
      Attempt copy = new Attempt(other, token);
      if (attempts.addCopy(late, copy)) {
        copiedAt = calls.endpoints().clock().now();
        context.run(copy::start);
      }
    }
  }

  private boolean isTicket() {
    return method.equals(WriteMethods.getTicketMethod());
  }

  private void waitIf(boolean accepted) {
    if (!accepted) {
      fail(new RetryLaterException("too many requests are waiting for a connection", failure));
    } else if (calls.permanentOutage() != null) { // began just before this request was added
      calls.endpoints().wakeAll();
    }
  }

  private void loggedIn(String token, Throwable refused) {
    if (refused == null) {
      attempt();
    } else {
      fail(refused instanceof BalsaException known ? known : new NotAllowedException("", refused));
    }
  }

  /** Whether this is a write of which an earlier or concurrent attempt may have been executed. */
  private boolean mayHaveHadEffect() {
    return safety != RetrySafety.READ && attempts.mayHaveHadEffect();
  }

  private void fail(RuntimeException last) {
    if (attempts.end(null)) {
      report(last);
    } else {
      leaveQueue(false);
    }
  }

  private void report(RuntimeException last) {
    RuntimeException reason = mayHaveHadEffect() ? CallFailures.withoutFalsePromise(last) : last;
    // Writes wait for a ticket, perhaps on all threads of the application's executor.
    delivery.fail(reason, isTicket());
    leaveQueue(
        !(reason instanceof UnavailableException || reason instanceof OutcomeUnknownException));
  }

  private void succeed(A response) {
    if (identity != null) {
      identity.succeeded();
      identity.release(); // first, so that the caller's next write finds the slot
    }
    boolean immediate = caller == Thread.currentThread();
    if (immediate && calls.immediateReplies().tryAdd()) {
      delivery.complete(response);
    } else {
      delivery.succeed(response, immediate, inline);
      leaveQueue(true);
    }
  }

  private void settle(Attempt attempt, Status status, Metadata trailers) {
    if (calls.isClosed()) {
      fail(new ClientClosedException("the client was closed", status.asRuntimeException()));
      return;
    }
    Connection connection = attempt.connection();
    RetryDecision decision = classify(attempt, status);
    boolean executed = CallFailures.mayHaveBeenExecuted(request, decision, status, trailers);
    boolean isFinal = !attempt.hasWriteId() || WriteIdentity.isFinal(status);
    if (attempt.hasWriteId()) {
      decision = identity.revise(decision, status, attempts);
    }
    Advice advice = decision.advice();
    boolean logsIn =
        advice == Advice.LOGIN_ERRORS && routing.withToken() && calls.tokens().canLogIn();
    if (logsIn) {
      calls.tokens().refused(attempt.token);
    } else if (decision.blamesServer()) {
      connection.health().doubt();
    }
    boolean last = attempts.remove(attempt, executed);
    if (advice == Advice.FINAL && (isFinal || last)) {
      fail(decision.failure());
    } else if (last) {
      failure = decision.failure();
      failed = connection;
      leavePlace();
      if (logsIn && ++logins <= 2) {
        attempt();
      } else if (advice == Advice.LOGIN_ERRORS) {
        fail(failure);
      } else if (advice == Advice.UNKNOWN && attempt.safety() == RetrySafety.ONCE) {
        fail(CallFailures.unanswered(calls.endpoints(), failure));
      } else {
        again();
      }
    }
  }

  private RetryDecision classify(Attempt attempt, Status status) {
    Connection connection = attempt.connection();
    boolean sent = attempt.mayHaveArrived(status);
    RetryDecision decision = RetryDecision.of(status, sent, connection.name());
    boolean unrouted =
        MemberErrors.isMissingRoute(status) || (isTicket() && WriteTickets.mayBeUnrouted(status));
    return unrouted && sent ? routes().judge(connection, decision.failure()) : decision;
  }

  private synchronized RouteCheck routes() {
    routes = routes == null ? new RouteCheck() : routes;
    return routes;
  }

  private void again() {
    long pauseNanos = routing.pauseNanos(++failures, failure);
    if (pauseNanos == 0) {
      attempt();
    } else {
      calls.pause(Math.min(pauseNanos, Math.max(0, endNanos - calls.nanoTime())), this::attempt);
    }
  }

  /** One attempt on one server. */
  private final class Attempt extends CallAttempt<Q, A> {

    private final String token;

    private Attempt(Connection connection, String token) {
      super(calls, connection, request, identity, endNanos);
      this.token = token;
    }

    private RetrySafety safety() {
      return hasWriteId() ? RetrySafety.REPEATABLE : safety;
    }

    private void start() {
      send(method, routing.headers(connection(), token), safety != RetrySafety.READ);
      if (isPending() && !attempts.isUnderWay(this)) { // ended when there was no call to cancel yet
        abort();
      }
    }

    @Override
    int copies() {
      return attempts.copies();
    }

    @Override
    public long order() {
      return place == null ? 0 : place.number();
    }

    @Override
    public void failOver() {
      if (routing.allowsCopy(connection())
          && attempts.isLatest(this)
          && isStranded(safety().work(), copiedAt)) {
        Recovery.guard(RetryingCall::sendCopy, RetryingCall.this, this, onThrow);
      }
    }

    @Override
    void answered(A response) {
      if (attempts.end(this)) {
        succeed(response);
      } else {
        leaveQueue(true);
      }
    }

    @Override
    void failed(Status status, Metadata trailers) {
      if (attempts.isUnderWay(this)) {
        settle(this, status, trailers);
      }
      if (reply.isDone()) {
        leaveQueue(false);
      }
    }

    @Override
    void aborted(Throwable thrown) {
      RetryingCall.this.aborted(thrown);
    }
  }
}

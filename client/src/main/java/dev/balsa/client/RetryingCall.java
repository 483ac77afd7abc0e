package dev.balsa.client;

import com.google.protobuf.MessageLite;
import dev.balsa.api.DirectCallOption;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.NoEffectTrailer;
import dev.balsa.api.RangeRequest;
import dev.balsa.client.env.Recovery;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A unary request with retries, as far as its {@link RetrySafety} and timeout allow them.
 *
 * @param <Q> the type of the request message
 * @param <A> the type of the response message
 * @param <R> the type of the caller's result
 */
final class RetryingCall<Q, A, R> implements RequestQueue.QueuedRequest {

  private static final Backoff BACKOFF =
      new Backoff(Duration.ofMillis(50), Duration.ofMillis(1_000));

  private final ClientRuntime calls;
  private final MethodDescriptor<Q, A> method;
  private final Q request;
  private final RetrySafety safety;
  private final Function<A, R> result;
  private final Endpoint target;
  private final boolean withToken;
  private final long timeoutNanos;
  private final int depth;

  /** Whether the server may be an embedded member; see {@link DirectCallOption}. */
  private final boolean direct;

  /** For all attempts, on whichever thread. It has the caller's values, but is never cancelled. */
  private final Context context;

  private final Reply<R> reply = new Reply<>();
  private final Consumer<Throwable> onThrow = this::aborted;

  private Consumer<R> onDiscard = made -> {};
  private boolean inline;

  /** Null if the request bypasses the queue or has left it. */
  private RequestQueue queue;

  private boolean finished;

  /** The thread that is in {@link #beginRead}, and so can complete the reply itself; else null. */
  private Thread caller;

  private long endNanos;
  private volatile Attempt current;
  private Endpoint failed;
  private BalsaException failure;
  private boolean outcomeUnknown;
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
    this.result = result;
    this.target = target;
    this.withToken = withToken;
    timeoutNanos = timeout.toNanos();
    direct = calls.settings().channels().isPresent();
    if (direct) {
      reply.direct(calls.immediateReplies());
    }
    if (safety == RetrySafety.READ) {
      reply.readsOnly();
    }
    // Requests of every depth may depend on a login or a check of the client's own.
    depth = !withToken || target != null ? CallbackExecutor.URGENT : CallbackExecutor.depthHere();
    Context callers = withToken ? Context.current() : Context.ROOT;
    context = callers.equals(Context.ROOT) ? callers : callers.fork();
  }

  /**
   * Sets what to do with a result that arrives just when the caller cancels, such as a lease that
   * has to be released.
   */
  RetryingCall<Q, A, R> onDiscard(Consumer<R> action) {
    onDiscard = action;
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
        forgetRequest();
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
    return request instanceof MessageLite message ? message.getSerializedSize() : 0;
  }

  @Override
  public void send(long sinceNanos) {
    endNanos = sinceNanos + timeoutNanos;
    attempt();
  }

  private void prepare() {
    reply.onCancel(
        () -> {
          Attempt attempt = current;
          if (attempt != null) {
            attempt.abort();
          }
        });
  }

  /**
   * Removes the reference from the reply to the request, so that keeping many replies does not keep
   * their requests in memory.
   */
  private void forgetRequest() {
    reply.onCancel(null);
  }

  /** Leaves the queue when the request is complete. */
  private void leaveQueue(boolean answered) {
    RequestQueue left;
    synchronized (this) {
      finished = true;
      left = queue;
      queue = null;
    }
    if (left != null) {
      left.leave(this, answered);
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
    outcomeUnknown |= current != null;
    fail(Reply.failureOf(thrown));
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
      onTimeout();
    } else {
      Endpoint endpoint = target != null ? target : pick();
      String token = withToken ? token() : "";
      if (endpoint == null) {
        waitForConnection(leftNanos);
      } else if (token == null) {
        calls.tokens().logIn(this::loggedIn, onThrow);
      } else {
        new Attempt(endpoint, token).start();
      }
    }
  }

  private String token() {
    return isSerializable() ? calls.tokens().currentOrSuspect() : calls.tokens().current();
  }

  private boolean isSerializable() {
    return request instanceof RangeRequest range && range.getSerializable();
  }

  private Endpoint pick() {
    return safety == RetrySafety.READ
        ? calls.endpoints().pickForReading(failed)
        : calls.endpoints().pick(failed);
  }

  private void waitForConnection(long leftNanos) {
    if (!calls.endpoints().whenReady(leftNanos, this::attempt, this::attempt)) {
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

  private void onTimeout() {
    if (failure == null) {
      ConnectionError reason = calls.endpoints().connectionError();
      fail(
          new UnavailableException(
              "request timed out; no server could be reached: " + reason.text(), reason.cause()));
      return;
    }
    String text = "request timed out; the last attempt: " + withCause(failure.getMessage());
    if (failure instanceof RetryLaterException) {
      fail(new RetryLaterException(text, failure.reason()));
    } else {
      fail(new UnavailableException(text, failure.reason()));
    }
  }

  private String withCause(String message) {
    return calls.endpoints().missingQuorum().map(cause -> message + "; " + cause).orElse(message);
  }

  private void fail(RuntimeException last) {
    RuntimeException reason = withoutFalsePromise(last);
    calls.execute(
        depth,
        reply,
        () -> {
          reply.completeExceptionally(reason);
          forgetRequest();
        });
    leaveQueue(
        !(reason instanceof UnavailableException || reason instanceof OutcomeUnknownException));
  }

  /** Keeps the last failure from promising that a write had no effect if it may have had one. */
  private RuntimeException withoutFalsePromise(RuntimeException last) {
    return outcomeUnknown
            && safety != RetrySafety.READ
            && last instanceof BalsaException known
            && !(last instanceof OutcomeUnknownException || last instanceof ClientClosedException)
        ? new OutcomeUnknownException(known.getMessage(), known.reason())
        : last;
  }

  private void succeed(A response) {
    boolean immediate = caller == Thread.currentThread();
    if (immediate && calls.immediateReplies().tryAdd()) {
      complete(response);
      return;
    }
    Runnable completion =
        () -> {
          if (!reply.isDone()) { // else the caller cancelled while the response waited for a thread
            complete(response);
          }
          forgetRequest();
        };
    if (immediate) {
      calls.immediateReplies().defer(depth, reply, completion);
    } else if (inline) {
      RequestQueue.runDelivery(completion);
    } else if (!reply.handOver(completion)) {
      calls.execute(depth, reply, completion);
    }
    leaveQueue(true);
  }

  private void complete(A response) {
    try {
      R made = result.apply(response);
      if (!reply.complete(made)) {
        onDiscard.accept(made);
      }
    } catch (RuntimeException e) {
      reply.completeExceptionally(e);
    }
  }

  private void settle(Attempt attempt, Status status, Metadata trailers) {
    if (calls.isClosed()) {
      fail(new ClientClosedException("the client was closed", status.asRuntimeException()));
      return;
    }
    RetryDecision decision =
        RetryDecision.of(status, attempt.mayHaveArrived(), attempt.endpoint().name());
    failure = decision.failure();
    failed = attempt.endpoint();
    switch (decision.advice()) {
      case FINAL -> {
        outcomeUnknown |= mayHaveBeenExecuted(status, trailers);
        fail(failure);
      }
      case LOGIN_ERRORS -> logInAgain(attempt.token);
      case FAILOVER_ERRORS -> {
        attempt.endpoint().penalize();
        again();
      }
      case LATER -> again();
      case UNKNOWN -> {
        outcomeUnknown = true;
        attempt.endpoint().penalize();
        if (safety == RetrySafety.ONCE) {
          fail(new OutcomeUnknownException(withCause(failure.getMessage()), failure.reason()));
        } else {
          again();
        }
      }
    }
  }

  /** A lease whose id the client has not learnt does not count: it has no keys, and expires. */
  private boolean mayHaveBeenExecuted(Status refusal, Metadata trailers) {
    return RetryDecision.isResponseError(refusal)
        || (NoEffectTrailer.isMissing(refusal, trailers)
            && !(request instanceof LeaseGrantRequest));
  }

  private void logInAgain(String refused) {
    if (!withToken || !calls.tokens().canLogIn() || ++logins > 2) {
      fail(failure);
    } else {
      calls.tokens().refused(refused);
      attempt();
    }
  }

  /**
   * Whether a member without a leader should reject the request, so that another member gets it. It
   * would otherwise keep the request for seconds and then report an unknown outcome. Only the first
   * attempt asks for that: during an election, the next member keeps the request until it ends.
   */
  private boolean canFailOver() {
    return target == null && calls.endpoints().size() > 1 && !isSerializable();
  }

  /** Retries immediately while there are servers that were not tried yet, then with backoff. */
  private void again() {
    failures++;
    boolean others = target == null && failures < calls.endpoints().size();
    if (others && failure instanceof UnavailableException) {
      attempt();
    } else {
      long leftNanos = Math.max(0, endNanos - calls.nanoTime());
      long pause =
          Math.min(
              leftNanos,
              BACKOFF.nanos(
                  Math.max(1, failures - calls.endpoints().size() + 1),
                  calls.environment().random()));
      calls.pause(pause, this::attempt);
    }
  }

  /** One attempt on one server. */
  private final class Attempt extends CallAttempt<Q, A> {

    private final String token;
    private final RestoreDetector.Position before = calls.restores().position();

    private Attempt(Endpoint endpoint, String token) {
      super(calls, endpoint, endNanos);
      this.token = token;
    }

    private void start() {
      Metadata headers = new Metadata();
      TokenCache.addToken(headers, token);
      if (failures == 0 && canFailOver()) {
        headers.put(SharedWatchStream.REQUIRE_LEADER, "true");
      }
      current = this;
      CallOptions options = direct ? DirectCallOption.OPTIONS : CallOptions.DEFAULT;
      send(method, options, headers, request, safety != RetrySafety.READ);
      if (reply.isCancelled()) { // meanwhile, when there was no call to cancel yet
        abort();
      }
    }

    @Override
    void answered(A response) {
      ResponseFacts facts = ResponseFacts.of(request, response);
      if (facts != null) {
        calls.restores().observe(before, facts);
      }
      succeed(response);
    }

    @Override
    void failed(Status status, Metadata trailers) {
      settle(this, status, trailers);
    }

    @Override
    void aborted(Throwable thrown) {
      RetryingCall.this.aborted(thrown);
    }
  }
}

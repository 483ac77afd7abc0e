package dev.balsa.client;

import com.google.protobuf.BytesValue;
import com.google.protobuf.Empty;
import dev.balsa.api.CallerContext;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.api.WriteMethods;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The services that all requests of a client share: endpoints, timer, callback executor, request
 * queue and auth token.
 */
final class ClientRuntime {

  private final ClientSettings settings;

  /** Null unless the server runs in this JVM. */
  private final LocalChannelFactory local;

  private final ClientTimer timer;
  private final DeadlineMonitor deadlines;
  private final EndpointPool endpoints;
  private final TokenCache tokens;
  private final WriteTickets tickets;
  private final WriteOrder writeOrder = new WriteOrder(this);
  private final RestoreDetector restores;
  private final ImmediateReplies immediateReplies = new ImmediateReplies(this);
  private final RequestQueue requestQueue;
  private final Set<Pause> pauses;

  /** Once is enough, because each waiting callback meets the same failure. */
  private volatile boolean executorFailureLogged;

  private final Executor executor;
  private final CallbackExecutor ownedExecutor;

  ClientRuntime(ClientSettings settings) {
    this.settings = settings;
    local = settings.local().orElse(null);
    pauses = environment().newConcurrentSet();
    restores = new RestoreDetector(this);
    timer = new ClientTimer(environment());
    deadlines = new DeadlineMonitor(timer, environment());
    ownedExecutor = settings.executor().isPresent() ? null : new CallbackExecutor(timer);
    executor = ownedExecutor == null ? settings.executor().get() : ownedExecutor;
    requestQueue = new RequestQueue(settings.refuseWhenBusy(), environment());
    tickets = new WriteTickets(this);
    tokens = new TokenCache(this, settings.user(), settings.password());
    // Any new connection may lead to a restored cluster, while the old ones still look sound.
    endpoints =
        new EndpointPool(
            settings, timer, tokens::current, restores::contactLost, tokens::markSuspect);
    endpoints.supervise(deadlines);
    endpoints.afterEachTick(writeOrder::tick);
  }

  /** Sends a request to any server. */
  <Q, A, R> Reply<R> unary(
      MethodDescriptor<Q, A> method, Q request, RetrySafety safety, Function<A, R> result) {
    return unary(method, request, safety, result, settings.requestTimeout());
  }

  /**
   * Sends a request to any server whose result, such as a lease, has to be released. It bypasses
   * the request queue, because the result's time to live starts now.
   *
   * @param onDiscard receives a result that arrived just when the caller cancelled the request
   */
  <Q, A, R> Reply<R> unary(
      MethodDescriptor<Q, A> method,
      Q request,
      RetrySafety safety,
      Function<A, R> result,
      Consumer<R> onDiscard) {
    Duration timeout = settings.requestTimeout();
    return new RetryingCall<>(this, method, request, safety, result, timeout, null, true)
        .onDiscard(onDiscard)
        .begin();
  }

  /** Sends a request to any server, with its own timeout. */
  <Q, A, R> Reply<R> unary(
      MethodDescriptor<Q, A> method,
      Q request,
      RetrySafety safety,
      Function<A, R> result,
      Duration timeout) {
    return new RetryingCall<>(this, method, request, safety, result, timeout, null, true)
        .begin(requestQueue);
  }

  /**
   * Sends a request to any server, and saves waking a callback thread for its response. Only the
   * client's own callbacks may depend on the reply, and none of them may block.
   */
  <Q, A, R> Reply<R> unaryInline(
      MethodDescriptor<Q, A> method, Q request, RetrySafety safety, Function<A, R> result) {
    Duration timeout = settings.requestTimeout();
    return new RetryingCall<>(this, method, request, safety, result, timeout, null, true)
        .completeInline()
        .begin(requestQueue);
  }

  /** Sends a request to one server, bypassing the request queue. */
  <Q, A, R> Reply<R> unaryAt(
      String endpoint,
      MethodDescriptor<Q, A> method,
      Q request,
      RetrySafety safety,
      Function<A, R> result,
      Duration timeout) {
    Endpoint target = endpoints.named(endpoint);
    if (target == null) {
      throw new IllegalArgumentException(
          "unknown endpoint " + endpoint + "; this client's endpoints are " + endpoints.names());
    }
    return new RetryingCall<>(this, method, request, safety, result, timeout, target, true).begin();
  }

  /** Sends a read of the client's own to one server, bypassing the request queue. */
  <Q, A> Reply<A> internalRead(Endpoint target, MethodDescriptor<Q, A> method, Q request) {
    Duration timeout = settings.requestTimeout();
    return new RetryingCall<>(
            this, method, request, RetrySafety.READ, Function.<A>identity(), timeout, target, true)
        .begin();
  }

  /** Asks one server for a brief status. What depends on the reply must not block. */
  Reply<StatusResponse> status(Endpoint target) {
    StatusRequest.Builder request = StatusRequest.newBuilder();
    WireExtension.BRIEF_STATUS.set(request, 1);
    return Probes.marked(
        () ->
            new RetryingCall<>(
                    this,
                    MaintenanceGrpc.getStatusMethod(),
                    request.build(),
                    RetrySafety.READ,
                    Function.<StatusResponse>identity(),
                    settings.silenceLimit(),
                    target,
                    true)
                .completeInline()
                .begin());
  }

  /** Asks for a ticket for writes. What depends on the reply must not block. */
  Reply<BytesValue> ticket(Duration timeout) {
    return detached(
        () ->
            new RetryingCall<>(
                    this,
                    WriteMethods.getTicketMethod(),
                    Empty.getDefaultInstance(),
                    RetrySafety.READ,
                    Function.<BytesValue>identity(),
                    timeout,
                    null,
                    true)
                .completeInline()
                .begin());
  }

  /** Sends a request without an auth token. */
  <Q, A> Reply<A> anonymous(MethodDescriptor<Q, A> method, Q request) {
    return new RetryingCall<>(
            this,
            method,
            request,
            RetrySafety.READ,
            Function.<A>identity(),
            settings.requestTimeout(),
            null,
            false)
        .begin();
  }

  ClientSettings settings() {
    return settings;
  }

  ClientEnvironment environment() {
    return settings.environment();
  }

  /** Returns the time on the monotonic clock. */
  long nanoTime() {
    return environment().nanoTime();
  }

  ClientTimer timer() {
    return timer;
  }

  DeadlineMonitor deadlines() {
    return deadlines;
  }

  EndpointPool endpoints() {
    return endpoints;
  }

  RestoreDetector restores() {
    return restores;
  }

  ImmediateReplies immediateReplies() {
    return immediateReplies;
  }

  RequestQueue requestQueue() {
    return requestQueue;
  }

  /** This thread's context, with what interceptors add to it. */
  Context callerContext() {
    Context context = Context.current();
    for (ClientInterceptor each : settings.interceptors()) {
      context = each instanceof CallerContext source ? source.capture(context) : context;
    }
    return context;
  }

  WriteTickets tickets() {
    return tickets;
  }

  WriteOrder writeOrder() {
    return writeOrder;
  }

  TokenCache tokens() {
    return tokens;
  }

  /** Runs a task after a delay, or when the client is closed, whichever comes first. */
  void pause(long nanos, Runnable go) {
    Pause pause = new Pause(go);
    pauses.add(pause);
    ClientTimer.Alarm ignored = timer.after(nanos, pause);
    if (isClosed()) {
      pause.run();
    }
  }

  /** A delayed task that runs once, unless it throws and the timer repeats it. */
  private final class Pause implements Runnable {
    private final Runnable go;
    private volatile boolean thrown;

    private Pause(Runnable go) {
      this.go = go;
    }

    @Override
    public void run() {
      if (pauses.remove(this) || thrown) {
        try {
          thrown = false;
          go.run();
        } catch (Throwable e) {
          thrown = true;
          throw e;
        }
      }
    }
  }

  /**
   * Runs a user callback on the callback executor; again if it throws.
   *
   * @param depth {@link CallbackExecutor#depthHere} where the operation began
   * @param reply what the callback completes; may be null
   */
  void execute(int depth, Reply<?> reply, Runnable callback) {
    submit(new CallbackExecutor.Callback(callback, depth, reply));
  }

  private void submit(Runnable delivery) {
    try {
      executor.execute(delivery);
    } catch (RejectedExecutionException closed) {
      // The executor is shut down, but the caller still needs the result.
      delivery.run();
    } catch (RuntimeException | Error e) { // such as a lack of memory or threads
      if (isClosed()) {
        delivery.run();
      } else {

        if (!executorFailureLogged) {
          executorFailureLogged =
              Recovery.log(ClientRuntime.class, "the callback executor failed; will retry", e);
        }
        pause(Recovery.PAUSE_NANOS, () -> submit(delivery));
      }
    }
  }

  /** Begins work that several callers share, outside the gRPC context of the current one. */
  static <T> T detached(Supplier<T> work) {
    Context caller = Context.ROOT.attach();
    try {
      return work.get();
    } finally {
      Context.ROOT.detach(caller);
    }
  }

  /**
   * Returns the exception for requests if the server in this JVM is down for good and no other
   * member can be used; otherwise null.
   */
  UnavailableException permanentOutage() {
    LocalChannelFactory.Outage outage = local == null ? null : local.outage().orElse(null);
    return outage != null && outage.permanent() && outage.fallback().isEmpty()
        ? new UnavailableException(outage.reason(), outage.cause().orElse(null))
        : null;
  }

  /** Whether a read that has failed for this reason may succeed later. */
  boolean isTemporary(Throwable failure) {
    return (failure instanceof UnavailableException || failure instanceof RetryLaterException)
        && permanentOutage() == null;
  }

  boolean isClosed() {
    return endpoints.isClosed();
  }

  void close() {
    endpoints.close();
    writeOrder.wakeAll();
    deadlines.expireAll();
    timer.close();
    pauses.forEach(Pause::run);
    requestQueue.close();
    if (ownedExecutor != null) {
      ownedExecutor.close();
    }
  }
}

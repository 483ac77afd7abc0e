package dev.balsa.client.engine;

import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.client.engine.call.Cancellable;
import dev.balsa.client.engine.call.Dispatcher;
import dev.balsa.client.engine.call.Request;
import dev.balsa.client.engine.call.ResponseListener;
import dev.balsa.client.engine.call.RetrySafety;
import dev.balsa.client.engine.call.TokenCache;
import dev.balsa.client.engine.connection.Endpoint;
import dev.balsa.client.engine.connection.EndpointPool;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.engine.threads.Callbacks;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.engine.threads.Deliveries;
import dev.balsa.client.env.ClientEnvironment;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Creates, connects and closes the parts of a client's engine. Thread-safe. */
public final class Engine implements ClientContext, AutoCloseable {

  private final ClientSettings settings;
  private final ClientTimer timer;
  private final Callbacks callbacks;
  private final RestoreDetector restores;
  private final TokenCache tokens;
  private final EndpointPool endpoints;
  private final Dispatcher dispatcher;
  private volatile boolean closed;

  /** Creates an engine, which connects in the background. */
  public Engine(ClientSettings settings) {
    this.settings = settings;
    timer = new ClientTimer(settings.environment());
    callbacks = new Callbacks(settings, timer);
    restores = new RestoreDetector(timer, this::readAt);
    tokens = new TokenCache(settings, this::fetchUrgently, callbacks);
    try {
      // Any new connection may lead to a restored cluster, while the old ones still look sound.
      endpoints =
          new EndpointPool(
              settings,
              timer,
              tokens::current,
              restores::contactLost,
              tokens::markSuspect,
              restores::answeredBy);
    } catch (RuntimeException e) { // such as for a missing certificate
      timer.close();
      throw e;
    }
    tokens.onLogin(endpoints::identify);
    dispatcher = new Dispatcher(settings, timer, endpoints, tokens, restores);
  }

  /** Returns the part that sends requests. */
  public Dispatcher dispatcher() {
    return dispatcher;
  }

  /** Asks one server for a brief status. What depends on the result must not block. */
  public CompletableFuture<StatusResponse> status(Endpoint target) {
    StatusRequest.Builder message = StatusRequest.newBuilder();
    WireExtension.BRIEF_STATUS.set(message, 1);
    Request<StatusRequest, StatusResponse> request =
        Request.of(
            MaintenanceGrpc.getStatusMethod(),
            message.build(),
            RetrySafety.READ,
            settings.silenceLimit());
    return GrpcCalls.asProbe(() -> fetch(request.at(target), Deliveries::run));
  }

  private <Q, A> CompletableFuture<A> readAt(
      Endpoint target, MethodDescriptor<Q, A> method, Q message) {
    return fetchUrgently(
        Request.of(method, message, RetrySafety.READ, settings.requestTimeout()).at(target));
  }

  /** Completes on the timer, because leases depend on logins, and the executor may be busy. */
  private <Q, A> CompletableFuture<A> fetchUrgently(Request<Q, A> request) {
    return fetch(request, task -> callbacks.pause(0, task));
  }

  private <Q, A> CompletableFuture<A> fetch(Request<Q, A> request, Executor completer) {
    CompletableFuture<A> result = new CompletableFuture<>();
    Cancellable ignored =
        dispatcher.send(
            request,
            new ResponseListener<>() {
              @Override
              public void succeeded(A response, boolean immediate) {
                completer.execute(() -> result.complete(response));
              }

              @Override
              public void failed(RuntimeException failure, boolean mayHaveHadEffect) {
                completer.execute(() -> result.completeExceptionally(failure));
              }
            });
    return result;
  }

  @Override
  public ClientSettings settings() {
    return settings;
  }

  @Override
  public ClientEnvironment environment() {
    return settings.environment();
  }

  @Override
  public long nanoTime() {
    return environment().nanoTime();
  }

  @Override
  public ClientTimer timer() {
    return timer;
  }

  @Override
  public void pause(long nanos, Runnable go) {
    callbacks.pause(nanos, go);
  }

  @Override
  public void execute(CompletableFuture<?> reply, Runnable callback) {
    callbacks.execute(reply, callback);
  }

  @Override
  public void executeOutside(Runnable task) {
    callbacks.executeOutside(task);
  }

  @Override
  public RestoreDetector.Position position() {
    return restores.position();
  }

  @Override
  public Failure permanentOutage() {
    return endpoints.permanentOutage();
  }

  public EndpointPool endpoints() {
    return endpoints;
  }

  public TokenCache tokens() {
    return tokens;
  }

  public RestoreDetector restores() {
    return restores;
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  /** Fails all requests, and ends the connections and threads. */
  @Override
  public void close() {
    closed = true;
    dispatcher.close();
    endpoints.close();
    timer.close();
    callbacks.close();
  }
}

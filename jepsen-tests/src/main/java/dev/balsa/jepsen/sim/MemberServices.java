package dev.balsa.jepsen.sim;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.ApiResponseConverter;
import dev.balsa.jepsen.history.Request;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.calls.CallObservers;
import dev.balsa.server.api.calls.ReplyLoop;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Gives simulated clients access to a member's gRPC services: from the bytes of a request to the
 * bytes of its answer, without a network.
 */
class MemberServices {

  private final Map<String, ServerMethodDefinition<InputStream, InputStream>> methods =
      new HashMap<>();

  private final Attributes withLoop = connection(true);
  private long connections;
  private long calls;

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final Machine machine;
  private final boolean needsToken;

  /** The token that all clients of this process share; null if they have none. */
  private String token;

  @SuppressWarnings("unchecked") // guaranteed by useInputStreamMessages
  MemberServices(Machine machine, Clock clock) {
    this.machine = machine;
    needsToken = machine.world.settings.has(SimFeature.USERS);
    CallObservers observers = new CallObservers(null, machine.world.audit.logOf(machine));
    ApiSettings settings = ApiSettings.DEFAULT.withSlowCallNanos(0);
    for (ServerServiceDefinition service :
        new ApiServices(machine.api(), settings, new Metrics(), clock, observers).services()) {
      for (var method : ServerInterceptors.useInputStreamMessages(service).getMethods()) {
        methods.put(
            method.getMethodDescriptor().getFullMethodName(),
            (ServerMethodDefinition<InputStream, InputStream>) method);
      }
    }
  }

  interface Caller<A> {
    void onResponse(A message);

    void ended(Status status);

    /** Precedes the first response. */
    default void onHeaders(Metadata headers) {}

    /** Precedes {@link #ended}. */
    default void onTrailers(Metadata trailers) {}

    /** Whether the caller can receive more messages. */
    default boolean isReady() {
      return true;
    }
  }

  /** Starts a call; the returned listener receives the client's messages as bytes. */
  <A> ServerCall.Listener<InputStream> call(MethodDescriptor<?, A> method, Caller<A> caller) {
    Metadata headers = new Metadata();
    if (token != null && !method.equals(AuthGrpc.getAuthenticateMethod())) {
      headers.put(TOKEN, token);
    }
    return call(method, headers, caller);
  }

  /** Returns a new connection, whose writes the member keeps in order. */
  Attributes connect() {
    return connection(connections++ % 2 == 0);
  }

  /** Some calls pretend to have an event loop, because their reads take another path. */
  private static Attributes connection(boolean hasLoop) {
    ReplyLoop.Scheduler never =
        (step, afterNanos) -> {
          throw new RejectedExecutionException("no thread to wait on");
        };
    ReplyLoop loop =
        hasLoop ? new ReplyLoop(Runnable::run, () -> true, never) : ReplyLoop.withoutThread(never);
    return Attributes.newBuilder().set(ReplyLoop.ATTRIBUTE, loop).build();
  }

  /** Starts a call with the client's own headers. */
  <A> ServerCall.Listener<InputStream> call(
      MethodDescriptor<?, A> method, Metadata headers, Caller<A> caller) {
    return call(calls++ % 2 == 0 ? Attributes.EMPTY : withLoop, method, headers, caller);
  }

  /** Starts a call on a connection from {@link #connect}. */
  <A> ServerCall.Listener<InputStream> call(
      Attributes attributes, MethodDescriptor<?, A> method, Metadata headers, Caller<A> caller) {
    var served = methods.get(method.getFullMethodName());
    ServerCall<InputStream, InputStream> call =
        new ServerCall<>() {
          @Override
          public void sendMessage(InputStream message) {
            caller.onResponse(method.parseResponse(message));
          }

          @Override
          public void close(Status status, Metadata trailers) {
            caller.onTrailers(trailers);
            caller.ended(status);
          }

          @Override
          public boolean isReady() {
            return caller.isReady();
          }

          @Override
          public void request(int messages) {
            // messages arrive when the client sends them
          }

          @Override
          public void sendHeaders(Metadata headers) {
            caller.onHeaders(headers);
          }

          @Override
          public Attributes getAttributes() {
            return attributes;
          }

          @Override
          public boolean isCancelled() {
            return false;
          }

          @Override
          public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
            return served.getMethodDescriptor();
          }
        };
    return served.getServerCallHandler().startCall(call, headers);
  }

  /** Sends one request. */
  <Q, A> void unary(
      MethodDescriptor<Q, A> method, Q request, Consumer<A> answered, Consumer<Status> failed) {
    ServerCall.Listener<InputStream> member =
        call(
            method,
            new Caller<A>() {
              @Override
              public void onResponse(A message) {
                answered.accept(message);
              }

              @Override
              public void ended(Status status) {
                if (status.getCode() == Status.Code.UNAUTHENTICATED) {
                  forgetToken();
                }
                if (!status.isOk()) {
                  failed.accept(status);
                }
              }
            });
    member.onMessage(method.streamRequest(request));
    member.onHalfClose();
  }

  /** Runs an action as soon as calls carry a token, if they need one. */
  void loggedIn(Runnable action, Consumer<Status> failed) {
    if (!needsToken || token != null) {
      action.run();
      return;
    }
    unary(
        AuthGrpc.getAuthenticateMethod(),
        AuthenticateRequest.newBuilder()
            .setName(SimUsers.NAME)
            .setPassword(SimUsers.PASSWORD)
            .build(),
        response -> {
          token = response.getToken();
          machine.after(0, Kind.CLIENT, action);
        },
        failed);
  }

  void forgetToken() {
    token = null;
  }

  void serve(Request request, SimAnswer response) {
    ApiRequestConverter.Call call = ApiRequestConverter.call(request);
    Consumer<Status> failed = status -> response.failed(String.valueOf(status.getDescription()));
    loggedIn(
        () ->
            unary(
                call.method(),
                call.message(),
                message -> response.reply(ApiResponseConverter.reply(message)),
                failed),
        failed);
  }
}

package dev.balsa.jepsen.sim;

import com.google.protobuf.MessageLite;
import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.ApiResponseConverter;
import dev.balsa.jepsen.history.Request;
import dev.balsa.server.api.ApiServices;
import dev.balsa.server.api.ApiSettings;
import dev.balsa.server.api.ReplyLoop;
import dev.balsa.server.env.Clock;
import dev.balsa.server.metrics.Metrics;
import dev.balsa.server.node.Replica;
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

/**
 * Gives simulated clients access to a member's gRPC services: from the bytes of a request to the
 * bytes of its answer, without a network.
 */
class MemberServices {

  private final Map<String, ServerMethodDefinition<InputStream, InputStream>> methods =
      new HashMap<>();

  /** Every second call pretends to have an event loop, because its reads take another path. */
  private final Attributes withLoop =
      Attributes.newBuilder()
          .set(
              ReplyLoop.ATTRIBUTE,
              new ReplyLoop(
                  Runnable::run,
                  () -> true,
                  (step, afterNanos) -> {
                    throw new RejectedExecutionException("no thread to wait on");
                  }))
          .build();

  private long calls;

  @SuppressWarnings("unchecked") // guaranteed by useInputStreamMessages
  MemberServices(Replica replica, Clock clock) {
    ApiSettings settings = ApiSettings.DEFAULT.withSlowCallNanos(0);
    for (ServerServiceDefinition service :
        new ApiServices(replica, settings, new Metrics(), clock).services()) {
      for (var method : ServerInterceptors.useInputStreamMessages(service).getMethods()) {
        methods.put(
            method.getMethodDescriptor().getFullMethodName(),
            (ServerMethodDefinition<InputStream, InputStream>) method);
      }
    }
  }

  interface Caller<A> {
    void told(A message);

    void ended(Status status);

    /** Whether the caller can receive more messages. */
    default boolean isReady() {
      return true;
    }
  }

  /** Starts a call; the returned listener receives the client's messages as bytes. */
  <A> ServerCall.Listener<InputStream> call(MethodDescriptor<?, A> method, Caller<A> caller) {
    var served = methods.get(method.getFullMethodName());
    Attributes attributes = calls++ % 2 == 0 ? Attributes.EMPTY : withLoop;
    ServerCall<InputStream, InputStream> call =
        new ServerCall<>() {
          @Override
          public void sendMessage(InputStream message) {
            caller.told(method.parseResponse(message));
          }

          @Override
          public void close(Status status, Metadata trailers) {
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
            // headers are not used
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
    return served.getServerCallHandler().startCall(call, new Metadata());
  }

  void serve(Request request, SimAnswer answer) {
    ApiRequestConverter.Call call = ApiRequestConverter.call(request);
    ServerCall.Listener<InputStream> member =
        call(
            call.method(),
            new Caller<MessageLite>() {
              @Override
              public void told(MessageLite message) {
                answer.reply(ApiResponseConverter.reply(message));
              }

              @Override
              public void ended(Status status) {
                if (!status.isOk()) {
                  answer.failed(String.valueOf(status.getDescription()));
                }
              }
            });
    member.onMessage(call.method().streamRequest(call.message()));
    member.onHalfClose();
  }
}

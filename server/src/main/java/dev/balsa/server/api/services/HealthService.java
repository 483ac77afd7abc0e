package dev.balsa.server.api.services;

import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.wire.WireMessage;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * {@code grpc.health.v1.Health} for the server as a whole, which is the service with the empty
 * name.
 */
final class HealthService {

  private final Set<StreamCall> watchers = ConcurrentHashMap.newKeySet();

  /** Guards the order of status changes and of the messages to watchers. */
  private final Object lock = new Object();

  private volatile ServingStatus serving = ServingStatus.NOT_SERVING;

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder.service(HealthGrpc.SERVICE_NAME).unaryOnLearners("Check", this::check).stream(
            MethodType.SERVER_STREAMING, "Watch", this::watch)
        .build();
  }

  /** Sets whether clients are served. */
  void set(boolean serves) {
    synchronized (lock) {
      serving = serves ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
      watchers.forEach(watcher -> watcher.send(response(serving)));
    }
  }

  private void check(byte[] bytes, UnaryCall call) throws IOException {
    if (namesServer(bytes)) {
      call.answer(response(serving));
    } else {
      call.fail(Status.NOT_FOUND.withDescription("unknown service"));
    }
  }

  private ServerCall.Listener<byte[]> watch(StreamCall call) {
    call.onEnd(() -> watchers.remove(call));
    call.request(1);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] message) {
        if (call.take(message)) {
          follow(message, call);
        }
      }

      @Override
      public void onCancel() {
        call.cancelled();
      }
    };
  }

  private void follow(byte[] message, StreamCall call) {
    try {
      boolean isServer = namesServer(message);
      synchronized (lock) {
        if (isServer) {
          watchers.add(call);
        }
        call.send(response(isServer ? serving : ServingStatus.SERVICE_UNKNOWN));
      }
    } catch (IOException e) {
      call.end(StatusMapper.malformed(e));
    }
  }

  private static boolean namesServer(byte[] request) throws IOException {
    return HealthCheckRequest.parseFrom(request).getService().isEmpty();
  }

  private static WireMessage response(ServingStatus status) {
    return WireMessage.of(HealthCheckResponse.newBuilder().setStatus(status).build());
  }
}

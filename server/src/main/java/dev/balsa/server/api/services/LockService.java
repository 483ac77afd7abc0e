package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.LockRequest;
import dev.balsa.api.LockResponse;
import dev.balsa.api.UnlockRequest;
import dev.balsa.api.UnlockResponse;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.ShortageWait;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.calls.WaitingCalls;
import dev.balsa.server.api.recipe.CleanUpRetries;
import dev.balsa.server.api.recipe.GrantedKeys;
import dev.balsa.server.api.recipe.QueueAcquisition;
import dev.balsa.server.api.recipe.ReplicaCalls;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * {@code v3lockpb.Lock}: the owner of the oldest key below a prefix holds the lock. A call waits
 * until it has the lock; a client that disconnects before that loses its place in the queue.
 */
record LockService(
    ApiContext context, WaitingCalls waiting, CleanUpRetries cleanUps, GrantedKeys granted) {

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder
        .service(LockGrpc.SERVICE_NAME)
        .unary("Lock", this::lock)
        .unary("Unlock", this::unlock)
        .build();
  }

  private ReplicaCalls calls(UnaryCall call) {
    return new ReplicaCalls(
        context.memberApi(),
        call.credentials(),
        (error, step) -> ShortageWait.repeats(call, error, step));
  }

  private void lock(byte[] bytes, UnaryCall call) throws IOException {
    LockRequest request = LockRequest.parseFrom(bytes);
    QueueAcquisition acquisition =
        new QueueAcquisition(calls(call), cleanUps, granted, request.getName());
    if (waiting.add(call, acquisition)) {
      CompletableFuture<QueueAcquisition.Place> unused =
          acquisition
              .enter(request.getLease(), () -> ByteString.EMPTY, /* keepsValue= */ true)
              .thenCompose(acquisition::whenFirst)
              .thenCompose(place -> acquisition.verifyExists(place, EtcdError.SESSION_EXPIRED))
              .whenComplete((place, failure) -> locked(call, acquisition, place, failure));
    }
  }

  private void locked(
      UnaryCall call,
      QueueAcquisition acquisition,
      QueueAcquisition.Place place,
      Throwable failure) {
    if (failure != null) {
      if (waiting.done(call)) {
        acquisition.leave();
      }
      call.fail(StatusMapper.ofStep(failure));
    } else if (waiting.done(call)) {
      acquisition.granted();
      call.answer(
          LockResponse.newBuilder()
              .setHeader(context.headers().message(place.revision()))
              .setKey(ByteString.copyFrom(place.key()))
              .build());
    }
  }

  private void unlock(byte[] bytes, UnaryCall call) throws IOException {
    ByteString key = UnlockRequest.parseFrom(bytes).getKey();
    CompletableFuture<Void> unused =
        calls(call)
            .delete(key)
            .thenAccept(
                deleted ->
                    call.answer(
                        UnlockResponse.newBuilder()
                            .setHeader(context.headers().message(deleted.revision()))
                            .build()))
            .exceptionally(
                failure -> {
                  call.fail(StatusMapper.ofStep(failure));
                  return null;
                });
  }
}

package dev.balsa.server.api.transport;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.function.IntFunction;

/**
 * Counts the request of a call that grpc-java serves at its real size. The frames show only the
 * compressed size, which can be a thousandth of it. For the connection's event loop.
 *
 * @param <Q> the type of the request
 */
final class InflatedRequest<Q> extends ServerCall.Listener<Q> {
  private final ServerCall<Q, ?> call;
  private final IntFunction<Status> admission;
  private ServerCall.Listener<Q> handler;

  /**
   * @param admission counts a request of this size; returns the refusal, or null if it has room
   */
  InflatedRequest(
      ServerCall<Q, ?> call, IntFunction<Status> admission, ServerCall.Listener<Q> handler) {
    this.call = call;
    this.admission = admission;
    this.handler = handler;
  }

  @Override
  public void onMessage(Q message) {
    Status refusal = message instanceof byte[] bytes ? admission.apply(bytes.length) : null;
    if (refusal == null) {
      handler.onMessage(message);
    } else {
      refuse(refusal);
    }
  }

  /** The handler never sees the request, so for it the call is cancelled. */
  private void refuse(Status status) {
    if (handler instanceof Refused) {
      return;
    }
    handler.onCancel();
    handler = new Refused<>();
    call.close(status, new Metadata());
  }

  @Override
  public void onHalfClose() {
    handler.onHalfClose();
  }

  @Override
  public void onCancel() {
    handler.onCancel();
  }

  @Override
  public void onComplete() {
    handler.onComplete();
  }

  @Override
  public void onReady() {
    handler.onReady();
  }

  private static final class Refused<Q> extends ServerCall.Listener<Q> {}
}

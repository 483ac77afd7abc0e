package dev.balsa.server.api.calls;

import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.ArrayDeque;
import java.util.Queue;

/** Handles streaming calls from the transport: runs the checks of every call, then the method. */
public record StreamHandler(
    CallPolicy policy,
    CallAuthorizer gate,
    CallMeter meter,
    OpenStreams streams,
    int maxReceiveBytes,
    boolean servedByLearner,
    Method method)
    implements ServerCallHandler<byte[], WireMessage> {

  /** The implementation of one streaming method. */
  @FunctionalInterface
  public interface Method {

    /**
     * Starts serving a call that has passed the general checks.
     *
     * @return the listener for the client's messages; none has been requested yet
     */
    ServerCall.Listener<byte[]> open(StreamCall call);
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(
      ServerCall<byte[], WireMessage> call, Metadata headers) {
    StreamCall stream = new StreamCall(call, headers, meter, maxReceiveBytes);
    EtcdError refusal = policy.check("stream", headers, servedByLearner);
    if (refusal != null) {
      stream.fail(refusal);
      return new ServerCall.Listener<>() {};
    }
    streams.add(stream, CallPolicy.needsLeader(headers));
    if (gate.isAuthDisabled() || !gate.isBehind(stream.credentials())) {
      return open(stream);
    }
    LateListener late = new LateListener(stream);
    gate.afterCatchUp(stream, () -> late.setDelegate(open(stream)));
    return late;
  }

  private ServerCall.Listener<byte[]> open(StreamCall stream) {
    try {
      return method.open(stream);
    } catch (RuntimeException e) {
      stream.end(StatusMapper.of(e));
      return new ServerCall.Listener<>() {};
    }
  }

  /**
   * Stands in for a stream's listener until that one can be created. It gets no messages, because
   * none has been requested; it queues half-close, cancellation and readiness.
   */
  static final class LateListener extends ServerCall.Listener<byte[]> {

    private final StreamCall stream;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private ServerCall.Listener<byte[]> listener;
    private boolean readySignalled;

    LateListener(StreamCall stream) {
      this.stream = stream;
    }

    /** Forwards the queued events and all later ones to the listener. */
    synchronized void setDelegate(ServerCall.Listener<byte[]> created) {
      listener = created;
      waiting.forEach(Runnable::run);
      waiting.clear();
    }

    private synchronized void pass(Runnable event) {
      if (listener == null) {
        waiting.add(event);
      } else {
        event.run();
      }
    }

    @Override
    public void onMessage(byte[] message) {
      pass(() -> listener.onMessage(message));
    }

    @Override
    public void onHalfClose() {
      pass(() -> listener.onHalfClose());
    }

    @Override
    public void onCancel() {
      pass(() -> listener.onCancel());
      stream.cancelled(); // also if no listener has been created
    }

    @Override
    public void onComplete() {
      pass(() -> listener.onComplete());
    }

    @Override
    public synchronized void onReady() {
      if (listener != null) {
        listener.onReady();
      } else if (!readySignalled) {
        readySignalled = true;
        waiting.add(() -> listener.onReady());
      }
    }
  }
}

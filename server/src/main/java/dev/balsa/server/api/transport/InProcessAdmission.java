package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.api.calls.ShortageStatus;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the calls of clients in this JVM among the requests of the {@link MemoryAccount}, all
 * together like those of one connection. Their responses are the application's memory. Thread-safe.
 */
final class InProcessAdmission implements ServerInterceptor {

  /** The objects of a call. */
  private static final int CALL_BYTES = 512;

  /**
   * Never turned away here, so renewals and health checks go on; the member's queues limit them.
   */
  private static final int SMALL_BYTES = 1 << 10;

  private final MemoryAccount.Pool requests;
  private final int maxRequestBytes;
  private final AtomicLong heldBytes = new AtomicLong();

  InProcessAdmission(MemoryAccount memory, int maxRequestBytes) {
    this.maxRequestBytes = maxRequestBytes;
    requests = memory.requests();
  }

  /** A single request always has room. One above the size limit goes on to get that error. */
  boolean hasRoom(int requestBytes) {
    return requestBytes <= SMALL_BYTES
        || requestBytes > maxRequestBytes
        || heldBytes.get() == 0
        || requests.hasRoom(heldBytes.get(), requestBytes);
  }

  void hold(int requestBytes) {
    add((long) CALL_BYTES + requestBytes);
  }

  void release(int requestBytes) {
    add(-((long) CALL_BYTES + requestBytes));
  }

  private void add(long bytes) {
    heldBytes.addAndGet(bytes);
    requests.add(bytes);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    ServerCall.Listener<Q> handler = next.startCall(call, headers);
    // The messages of a stream stay with their client until the handler asks for them.
    return call.getMethodDescriptor().getType().clientSendsOneMessage()
        ? new Counted<>(call, handler)
        : handler;
  }

  /** gRPC calls a listener on one thread at a time. */
  private final class Counted<Q> extends ForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private final ServerCall.Listener<Q> handler;

    /** Negative while nothing is held. */
    private int requestBytes = -1;

    Counted(ServerCall<Q, ?> call, ServerCall.Listener<Q> handler) {
      this.call = call;
      this.handler = new InflatedRequest<>(call, this::admit, handler);
    }

    @Override
    protected ServerCall.Listener<Q> delegate() {
      return handler;
    }

    private Status admit(int bytes) {
      end();
      if (!hasRoom(bytes)) {
        return ShortageStatus.of(call);
      }
      hold(bytes);
      requestBytes = bytes;
      return null;
    }

    private void end() {
      if (requestBytes >= 0) {
        release(requestBytes);
        requestBytes = -1;
      }
    }

    @Override
    public void onComplete() {
      end();
      super.onComplete();
    }

    @Override
    public void onCancel() {
      end();
      super.onCancel();
    }
  }
}

package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.RefusalListener;
import dev.balsa.server.api.wire.PieceSink;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.InternalMetadata;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufInputStream;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A call on the {@link GrpcFastPath}. Requests and the end of the stream arrive on the connection's
 * event loop; responses may come from any thread, as in grpc-java.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
abstract class FastCall<Q, A> extends ServerCall<Q, A> implements PieceSink {

  /** Shorter timeouts are measured from the start of the call, which costs a clock read. */
  private static final long SHORT_TIME_NANOS = 1_000_000;

  private static final Status LATE =
      Status.DEADLINE_EXCEEDED.withDescription(
          "context deadline exceeded"); // the same text as etcd

  protected final FastResponseWriter responses;
  protected final Http2Stream stream;
  private volatile int progress;
  private final ServerMethodDefinition<Q, A> method;
  private final FastRequestHead request;

  /** Null until the handler is called. */
  private Listener<Q> listener;

  /** Null if the client sets no timeout, and until {@link #limitTime} has run. */
  private Deadline deadline;

  /** Whether the handler has closed the call, or the stream has ended. */
  private final AtomicBoolean done = new AtomicBoolean();

  FastCall(
      FastResponseWriter responses,
      Http2Stream stream,
      ServerMethodDefinition<Q, A> method,
      FastRequestHead request) {
    this.responses = responses;
    this.stream = stream;
    this.method = method;
    this.request = request;
    if (request.timeoutNanos() < SHORT_TIME_NANOS) {
      limitTime();
    }
  }

  /**
   * Refuses a call whose deadline passed before the handler was called; false if there is time
   * left.
   */
  boolean isLate() {
    boolean late = deadline != null && deadline.isExpired();
    if (late) {
      refuse(LATE);
    }
    return late;
  }

  FastRequestHead request() {
    return request;
  }

  Http2Stream stream() {
    return stream;
  }

  boolean isDone() {
    return done.get();
  }

  /** The handler's listener; null until the handler was called. */
  Listener<Q> listener() {
    return listener;
  }

  /** Calls the handler. */
  void start() {
    listener = method.getServerCallHandler().startCall(this, request.metadata());
  }

  /** Passes a message to the handler. */
  void deliver(ByteBuf message) {
    listener.onMessage(getMethodDescriptor().parseRequest(new RequestBytes(message)));
  }

  /** Starts the client's timeout, if the call has not ended. */
  void limitTime() {
    if (deadline == null && !done.get() && request.timeoutNanos() >= 0) {
      deadline = Deadline.after(request.timeoutNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /** The client's deadline; null if there is none or the call has ended. */
  Deadline deadline() {
    return done.get() ? null : deadline;
  }

  /** Ends the call because the deadline has passed. */
  void expire(EventExecutor loop) {
    try (Context.CancellableContext late = Context.ROOT.withDeadline(deadline, loop)) {
      late.run(listener::onCancel);
      refuse(LATE);
    }
  }

  /** Aborts a call that cannot continue. */
  void abort(Status status) {
    if (listener != null) {
      listener.onCancel();
    }
    refuse(status);
  }

  /** Lets the handler log a call that is refused before the handler is called. */
  void logRefusal(Status status) {
    if (method.getServerCallHandler() instanceof RefusalListener handler) {
      handler.refused(request.metadata(), getAttributes(), status);
    }
  }

  /** Sends the reason to the client, unless the call has ended already. */
  abstract void refuse(Status status);

  /**
   * Encodes a message as it is sent.
   *
   * @param prefixed whether to add gRPC's prefix
   */
  List<ByteBuf> pack(InputStream message, boolean prefixed) {
    try {
      return responses.pack(message, prefixed);
    } catch (RuntimeException | Error e) { // for example if there is not enough memory for it
      refuse(Status.INTERNAL.withDescription("failed to write response: " + e));
      throw e;
    }
  }

  /** The stream is closed: cancels the call unless its response was complete. */
  void streamClosed() {
    if (listener != null && end()) {
      listener.onCancel();
    }
  }

  /** The response was sent completely, or never will be. */
  void sent() {
    if (listener != null) {
      listener.onComplete();
    }
  }

  /** Ends the call; false if it had ended already. */
  boolean end() {
    return done.compareAndSet(false, true);
  }

  @Override
  public void sendHeaders(Metadata headers) {
    if (InternalMetadata.headerCount(headers) > 0) {
      throw new IllegalArgumentException("custom response headers are not supported: " + headers);
    }
  }

  PieceWriter pieces() {
    return new PieceWriter(responses, stream);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes it
  void progressed() {
    progress++;
  }

  @Override
  public long progress() {
    return progress;
  }

  @Override
  public void reset() {
    pieces().reset();
  }

  @Override
  public boolean isCancelled() {
    return done.get();
  }

  @Override
  public Attributes getAttributes() {
    return responses.attributes();
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return method.getMethodDescriptor();
  }

  /** A message with a known length, which its marshaller needs. */
  private static final class RequestBytes extends ByteBufInputStream implements KnownLength {
    RequestBytes(ByteBuf message) {
      super(message);
    }
  }
}

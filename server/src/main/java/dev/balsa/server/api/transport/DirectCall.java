package dev.balsa.server.api.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.balsa.api.WriteId;
import dev.balsa.server.api.calls.ParsedRequest;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * A unary call from a client in this JVM straight to the method's handler, which checks, counts and
 * logs it like any other. A short read is answered before {@link #halfClose} returns.
 *
 * <p>The handler runs on the caller's thread, with three exceptions. A write may have to wait for
 * its {@linkplain InProcessAdmission turn}. It queues behind calls that wait for the member's
 * thread, so that it does not overtake, say, the creation of a watch. And an interrupted thread
 * would close the files that it reads.
 *
 * <p>The call holds no lock while it calls its client or its handler, so the deadlock that {@link
 * InProcessCalls} describes cannot occur.
 *
 * @param <Q> the type of the request
 * @param <A> the type of the response
 */
final class DirectCall<Q, A> extends ClientCall<Q, A> implements WriteId.Carrier {

  @SuppressWarnings("rawtypes")
  private static final AtomicIntegerFieldUpdater<DirectCall> STATE =
      AtomicIntegerFieldUpdater.newUpdater(DirectCall.class, "state");

  private static final int STARTING = 0;

  /** The call has outlasted {@link #halfClose}, and {@link DirectCalls} knows it. */
  private static final int PENDING = 1;

  private static final int ENDED = 2;

  private final DirectCalls calls;
  private final DirectCalls.Method method;
  private final CallOptions options;
  private final Attributes connection;

  private Listener<A> client;
  private Metadata headers;

  /** Encoded only when it is served, so that a call that waits takes no memory of the member. */
  private MessageLite request;

  /** Null if the request has none. */
  private WriteId writeId;

  /** Null for writes, whose handlers use only the bytes. */
  private Q parsed;

  /** Null until the request is admitted or waits, and for a read that is answered at once. */
  private volatile InProcessAdmission.Turn turn;

  private List<ClientStreamTracer> tracers = List.of();

  /** Null until the handler has the call. */
  private ServerCall.Listener<byte[]> server;

  private volatile int state;

  DirectCall(
      DirectCalls calls, DirectCalls.Method method, CallOptions options, Attributes connection) {
    this.calls = calls;
    this.method = method;
    this.options = options;
    this.connection = connection;
  }

  @Override
  public void carry(WriteId id) {
    writeId = id;
  }

  @Override
  public void start(Listener<A> listener, Metadata requestHeaders) {
    client = listener;
    headers = requestHeaders;
  }

  @Override
  public void request(int messages) {
    // Callers with the direct option always request the one response.
  }

  @Override
  public void sendMessage(Q message) {
    request = (MessageLite) message;
    parsed = method.reads() ? message : null;
  }

  @Override
  public void halfClose() {
    if (state == ENDED) { // cancelled by an interceptor
      return;
    } else if (calls.isDraining()) {
      end(DirectCalls.STOPPED, null);
      return;
    }
    traceSending();
    int requestBytes = request.getSerializedSize() + (writeId == null ? 0 : WriteId.FIELD_BYTES);
    if (method.takesTurns()) {
      own(calls.admission().turn(requestBytes));
    }
    if (method.takesTurns() && !turn.tryTake()) {
      turn.await(this::serve, () -> end(EtcdError.REQUEST_TOO_MANY_REQUESTS.status(), null));
    } else if (!Thread.currentThread().isInterrupted()
        && (method.reads() || calls.thread().isIdle())) {
      serve();
    } else {
      try {
        calls.thread().execute(this::serve);
      } catch (RejectedExecutionException full) {
        end(EtcdError.REQUEST_TOO_MANY_REQUESTS.status(), null);
      }
    }
    if (state == STARTING) {
      if (turn == null) {
        own(calls.admission().count(requestBytes));
      }
      calls.add(this);
      if (!STATE.compareAndSet(this, STARTING, PENDING)) {
        calls.remove(this);
      }
    }
  }

  /** The client learns from its tracer that a write may have arrived and must not be repeated. */
  private void traceSending() {
    if (options.getStreamTracerFactories().isEmpty()) {
      return;
    }
    var info = ClientStreamTracer.StreamInfo.newBuilder().setCallOptions(options).build();
    List<ClientStreamTracer> started = new ArrayList<>(1);
    for (ClientStreamTracer.Factory factory : options.getStreamTracerFactories()) {
      ClientStreamTracer tracer = factory.newClientStreamTracer(info, headers);
      tracer.outboundHeaders();
      started.add(tracer);
    }
    tracers = started;
  }

  private void own(InProcessAdmission.Turn given) {
    turn = given;
    if (state == ENDED) {
      given.end();
    }
  }

  private void serve() {
    if (state == ENDED) {
      return;
    }
    byte[] message = writeId == null ? request.toByteArray() : writeId.encodeWith(request);
    request = null;
    server = method.server().getServerCallHandler().startCall(new ServerSide(), headers);
    server.onMessage(message);
    server.onHalfClose();
  }

  @Override
  public void cancel(String message, Throwable cause) {
    abort(Status.CANCELLED.withDescription(message).withCause(cause));
  }

  /** Ends the call for the client at once, and tells the handler on the member's thread. */
  void abort(Status status) {
    if (end(status, null)) {
      try {
        calls.thread().execute(this::cancelHandler);
      } catch (RejectedExecutionException full) {
        // The handler then ends the call by itself, with a response that is dropped.
      }
    }
  }

  private void cancelHandler() {
    if (server != null) {
      server.onCancel();
    }
  }

  /**
   * @param response null if the call has failed
   * @return false if the call had ended before
   */
  private boolean end(Status status, WireMessage response) {
    return end(status, response, new Metadata());
  }

  private boolean end(Status status, WireMessage response, Metadata trailers) {
    int before = STATE.getAndSet(this, ENDED);
    if (before == ENDED) {
      return false;
    }
    try {
      InProcessAdmission.Turn own = turn;
      if (own != null) {
        own.end();
      }
      Status result = response == null ? status : deliver(response);
      for (int i = 0; i < tracers.size(); i++) {
        tracers.get(i).streamClosed(result);
      }
      if (client != null) {
        client.onClose(result, trailers);
      }
    } finally {
      if (before == PENDING) {
        calls.remove(this);
      }
    }
    return true;
  }

  @SuppressWarnings("unchecked") // the parser is that of the client's method
  private Status deliver(WireMessage response) {
    try {
      A message = (A) calls.toMessage(method, response);
      client.onHeaders(new Metadata());
      client.onMessage(message);
      return Status.OK;
    } catch (InvalidProtocolBufferException | RuntimeException | OutOfMemoryError e) {
      return Status.CANCELLED.withDescription("failed to read the response").withCause(e);
    }
  }

  @Override
  public Attributes getAttributes() {
    return connection;
  }

  /** The call as the handler sees it. */
  private final class ServerSide extends ServerCall<byte[], WireMessage> implements ParsedRequest {

    private WireMessage response;

    @Override
    public Object parsedRequest() {
      return parsed;
    }

    @Override
    public void request(int messages) {
      // The only request is already here.
    }

    @Override
    public void sendHeaders(Metadata responseHeaders) {
      // The services send none.
    }

    @Override
    public void sendMessage(WireMessage message) {
      response = message;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      // A member that has stopped meanwhile may have closed its audit log before this call's line.
      if (calls.isAborted()) {
        end(DirectCalls.STOPPED, null);
      } else {
        end(status, status.isOk() ? response : null, trailers);
      }
    }

    @Override
    public boolean isCancelled() {
      return state == ENDED;
    }

    @Override
    public Attributes getAttributes() {
      return connection;
    }

    @Override
    public MethodDescriptor<byte[], WireMessage> getMethodDescriptor() {
      return method.server().getMethodDescriptor();
    }
  }
}

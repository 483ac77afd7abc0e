package dev.balsa.client.engine.call;

import dev.balsa.api.GrpcError;
import dev.balsa.api.WriteId;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.ConnectionHealth;
import dev.balsa.client.engine.connection.FailoverClock;
import dev.balsa.client.engine.connection.FailoverPolicy;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.connection.WriteIdInterceptor;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.env.Recovery;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One attempt of a call on one connection: the gRPC call, and whether any of it was written. The
 * {@link DispatchCore} creates it, and reads its result when it has ended. Thread-safe.
 *
 * @param <Q> the type of the request message
 * @param <A> the type of the response message
 */
final class Attempt<Q, A> extends ClientCall.Listener<A> implements Consumer<Throwable> {

  static final Status TIMED_OUT = Status.DEADLINE_EXCEEDED.withDescription("request timed out");
  static final String GIVEN_UP = "cancelled by the caller";

  private static final int SENDING = 0;

  /** The connection counts the attempt. */
  private static final int SENT = 1;

  private static final int ENDED = 2;

  final Call<Q, A> call;
  final Connection connection;
  final String token;

  /** Null if it has none. */
  final WriteId writeId;

  /** What the client had seen before the response can have been made. */
  final RestoreDetector.Position before;

  /** On the {@link FailoverClock}. */
  final long sentAt;

  /** The thread that can take the response without the core, while it sends; otherwise null. */
  Thread caller;

  private final Metadata headers;
  private final AtomicInteger state = new AtomicInteger();

  /** Null until the request is sent, because gRPC throws if a cancelled call sends a message. */
  private volatile ClientCall<Q, A> sent;

  /** Null unless the attempt is to be cancelled. */
  private volatile String cancelReason;

  private volatile boolean answering;
  private volatile boolean written;

  /**
   * gRPC reports a message as sent when it takes it, but headers only after it has written them.
   */
  private volatile boolean headersWritten;

  // Written before the attempt is reported as ended.
  private A response;
  private Status status;
  private Metadata trailers;

  Attempt(
      Call<Q, A> call,
      Connection connection,
      Metadata headers,
      String token,
      WriteId writeId,
      RestoreDetector.Position before,
      long sentAt) {
    this.call = call;
    this.connection = connection;
    this.headers = headers;
    this.token = token;
    this.writeId = writeId;
    this.before = before;
    this.sentAt = sentAt;
  }

  /** Sends the request. An embedded member may answer before this returns. */
  void start() {
    if (cancelReason != null) {
      onClose(Status.CANCELLED, new Metadata());
      return;
    }
    ClientCall<Q, A> started = null;
    Context previous = call.context.attach();
    try {
      started = connection.newRequest(call.request.method(), options());
      started.start(this, headers);
      started.request(2);
      started.sendMessage(call.request.message());
      started.halfClose();
      if (state.get() == SENDING) {
        sent = started;
        awaitResponse();
      }
    } catch (Throwable thrown) {
      sent = started;
      if (end()) {
        Recovery.run(this, thrown);
      }
    } finally {
      call.context.detach(previous);
    }
  }

  /** Only for a write does {@link #mayHaveArrived} have to be exact. */
  private CallOptions options() {
    CallOptions options = connection.requestOptions();
    options = writeId == null ? options : options.withOption(WriteIdInterceptor.ID, writeId);
    int maxBytes = call.request.maxResponseBytes();
    options = maxBytes == 0 ? options : options.withMaxInboundMessageSize(maxBytes);
    return call.request.isRead() ? options : options.withStreamTracerFactory(new Tracer());
  }

  private void awaitResponse() {
    connection.requestSent();
    if (!state.compareAndSet(SENDING, SENT)) {
      connection.requestDone();
    } else if (cancelReason != null) {
      GrpcCalls.cancel(sent, cancelReason);
    }
  }

  /** Returns false if the attempt had ended before. */
  private boolean end() {
    int was = state.getAndSet(ENDED);
    if (was == SENT) {
      connection.requestDone();
    }
    return was != ENDED;
  }

  /** Cancels the gRPC call, now or as soon as it has been sent. Never throws. */
  void cancel(String reason) {
    cancelReason = reason;
    if (state.get() == SENT) {
      GrpcCalls.cancel(sent, reason);
    }
  }

  /** Ends the attempt without gRPC. */
  void abandon() {
    written = true;
    onClose(TIMED_OUT, new Metadata());
  }

  /** The handler for {@link Recovery}. */
  @Override
  public void accept(Throwable thrown) {
    GrpcCalls.cancel(sent, "the client failed");
    call.host.aborted(call, thrown);
  }

  /** Null unless the server has responded. */
  A response() {
    return response;
  }

  Status status() {
    return status;
  }

  Metadata trailers() {
    return trailers;
  }

  RetrySafety safety() {
    return writeId != null ? RetrySafety.REPEATABLE : call.request.safety();
  }

  boolean mayHaveArrived(Status end) {
    return call.request.isRead()
        || headersWritten
        || (written && !GrpcError.CHANNEL_CLOSING.is(end));
  }

  /** Tells the connection since when an answer is due. Called by the core. */
  void reportWait() {
    ConnectionHealth health = connection.health();
    int copies = call.attempts.copies();
    long upload = FailoverPolicy.uploadTime(call.bytes, copies, health.leadsToSeveralMembers());
    // The silence may have been this upload, which the same limit would end again and again.
    health.awaits(sentAt + upload, call.metSilence ? 10L * call.bytes : call.bytes);
  }

  /** Whether the policy sends another copy of the request. Called by the core. */
  boolean isStranded() {
    ConnectionHealth health = connection.health();
    // The copy of a read for one address can reach another member through a balancing proxy.
    boolean movable =
        call.request.target() == null || (call.request.isRead() && health.leadsToSeveralMembers());
    long since = Math.max(sentAt, call.copiedAt); // the last copy may have failed
    // Each copy of a login costs a password check, and if two are late, the members are busy.
    boolean patient = answering || (call.request.isLogin() && call.attempts.copies() > 1);
    return movable
        && !call.expired
        && health.strands(safety().work(), since, call.attempts.copies(), patient, call.bytes);
  }

  @Override
  public void onHeaders(Metadata received) {
    answering = true;
    connection.requestLimit().received(received);
  }

  @Override
  public void onMessage(A message) {
    response = message;
  }

  @Override
  public void onClose(Status end, Metadata received) {
    if (!end()) {
      return;
    }
    try {
      status = end;
      trailers = received;
      if (RetryDecision.hasArrived(end)) {
        connection.health().messageArrived();
        connection.requestLimit().received(received); // an error may have no other headers
      }
      if (end.isOk() && response != null) {
        call.host.answered(this);
      } else {
        call.host.failed(this);
      }
    } catch (Throwable thrown) {
      Recovery.run(this, thrown);
    }
  }

  private final class Tracer extends ClientStreamTracer.Factory {
    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata sentHeaders) {
      return new ClientStreamTracer() {
        @Override
        public void outboundHeaders() {
          headersWritten = true;
        }

        @Override
        public void outboundMessageSent(int sequence, long wireBytes, long bytes) {
          written = true;
        }
      };
    }
  }
}

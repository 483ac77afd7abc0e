package dev.balsa.client;

import com.google.protobuf.MessageLite;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WriteId;
import dev.balsa.client.env.Recovery;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One attempt of a unary request on one connection. It enforces the deadline, records whether
 * anything was written, and reports what the response reveals about the member and the cluster.
 *
 * @param <Q> the type of the request message
 * @param <A> the type of the response message
 */
abstract class CallAttempt<Q, A> extends ClientCall.Listener<A>
    implements DeadlineMonitor.Pending, Consumer<Throwable> {

  private static final Status TIMED_OUT =
      Status.DEADLINE_EXCEEDED.withDescription("request timed out");

  /** How long a cancelled call may take to end. It never does if its event loop has died. */
  private static final long CANCEL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int SENDING = 0;

  /** The connection and the deadline monitor know of the attempt. */
  private static final int MONITORED = 1;

  private static final int ENDED = 2;

  private final ClientRuntime calls;
  private final Connection connection;
  private volatile long endNanos;
  private final AtomicInteger state = new AtomicInteger();

  /**
   * Null until the request is sent completely, because gRPC throws if a message is sent on a
   * cancelled call.
   */
  private volatile ClientCall<Q, A> sent;

  private final Q request;
  private final WriteId writeId;

  /** Whether the request is one of the ordinary writes, whose latencies are comparable. */
  private final boolean logged;

  private final long sentAt;
  private final RestoreDetector.Position before;
  private volatile boolean answering;
  private A response;
  private boolean traced;
  private volatile boolean written;

  /**
   * gRPC reports a message as sent when it takes it, but headers only after it has written them.
   */
  private volatile boolean headersWritten;

  private volatile boolean expired;

  /**
   * @param identity null if the request cannot have a write ID
   */
  CallAttempt(
      ClientRuntime calls,
      Connection connection,
      Q request,
      WriteIdentity identity,
      long endNanos) {
    this.request = request;
    sentAt = calls.endpoints().clock().now();
    writeId = identity == null ? null : identity.id();
    logged = identity != null;
    before = writeId == null ? calls.restores().position() : identity.before();
    this.calls = calls;
    this.connection = connection;
    this.endNanos = endNanos;
  }

  /** See {@link CallAttempts#copies}. */
  abstract int copies();

  /** Called when the server has responded. */
  abstract void answered(A response);

  /** Called instead of {@link #answered}. */
  abstract void failed(Status status, Metadata trailers);

  /** Called if sending or one of the other two methods has thrown; perhaps more than once. */
  abstract void aborted(Throwable thrown);

  /**
   * Sends the request. An embedded member may answer before this returns.
   *
   * @param write whether it is a write, for which {@link #mayHaveArrived} has to be exact
   */
  final void send(MethodDescriptor<Q, A> method, Metadata headers, boolean write) {
    traced = write;
    CallOptions options = connection.requestOptions();
    options = writeId == null ? options : options.withOption(WriteIdInterceptor.ID, writeId);
    ClientCall<Q, A> call = null;
    try {
      call =
          connection.newRequest(
              method, write ? options.withStreamTracerFactory(new Tracer()) : options);
      call.start(this, headers);
      call.request(2);
      call.sendMessage(request);
      call.halfClose();
      if (state.get() == SENDING) {
        sent = call;
        monitor();
      }
    } catch (Throwable thrown) {
      sent = call;
      if (end()) {
        Recovery.run(this, thrown);
      }
    }
  }

  /** Returns false if the attempt had ended before. */
  private boolean end() {
    int before = state.getAndSet(ENDED);
    if (before == MONITORED) {
      stopMonitoring();
    }
    return before != ENDED;
  }

  /** The handler for {@link Recovery}. */
  @Override
  public final void accept(Throwable thrown) {
    StreamOpener.cancel(sent, "the client failed");
    aborted(thrown);
  }

  private void monitor() {
    calls.deadlines().add(this);
    connection.requestSent();
    if (connection.requestLimit().isReachedAfterRequest() && calls.tickets().areUnsupported()) {
      connection.drain();
    }
    if (!state.compareAndSet(SENDING, MONITORED)) {
      stopMonitoring();
    } else if (calls.isClosed()) {
      abort();
    }
  }

  private void stopMonitoring() {
    calls.deadlines().remove(this);
    connection.requestDone();
  }

  final void abort() {
    StreamOpener.cancel(sent, "cancelled by the caller");
  }

  final Connection connection() {
    return connection;
  }

  final boolean hasWriteId() {
    return writeId != null;
  }

  final boolean mayHaveArrived(Status status) {
    return !traced || headersWritten || (written && !RetryDecision.isFromClosingChannel(status));
  }

  @Override
  public final long endNanos() {
    return endNanos;
  }

  @Override
  public final void expire() {
    try {
      if (expired) {
        written = true;
        onClose(TIMED_OUT, new Metadata());
        return;
      }
      expired = true;
      sent.cancel("request timed out", null);
      if (state.get() != ENDED) {
        endNanos = calls.nanoTime() + CANCEL_NANOS;
        calls.deadlines().add(this);
      }
    } catch (Throwable thrown) {
      if (end()) {
        Recovery.run(this, thrown);
      }
    }
  }

  @Override
  public final void reportWaits() {
    int bytes = bytesOf(request);
    ConnectionHealth health = connection.health();
    long upload = FailoverPolicy.uploadTime(bytes, copies(), health.leadsToSeveralMembers());
    health.awaits(sentAt + upload, bytes);
  }

  /**
   * Whether the policy sends another copy of the request.
   *
   * @param copiedAt when the last copy was sent, which may have failed since
   */
  final boolean isStranded(FailoverPolicy.Work work, long copiedAt) {
    long since = Math.max(sentAt, copiedAt);
    return !expired
        && connection.health().strands(work, since, copies(), answering, bytesOf(request));
  }

  final boolean isPending() {
    return state.get() != ENDED;
  }

  static int bytesOf(Object request) {
    return request instanceof MessageLite message ? message.getSerializedSize() : 0;
  }

  @Override
  public final void onHeaders(Metadata headers) {
    answering = true;
    connection.requestLimit().received(headers);
  }

  @Override
  public final void onMessage(A message) {
    response = message;
  }

  @Override
  public final void onClose(Status status, Metadata trailers) {
    if (!end()) {
      return;
    }
    try {
      if (RetryDecision.hasArrived(status)) {
        connection.health().messageArrived();
        connection.requestLimit().received(trailers); // an error may have no other headers
      }
      if (status.isOk() && response != null) {
        observe();
        answered(response);
      } else {
        failed(expired && status.getCode() == Status.Code.CANCELLED ? TIMED_OUT : status, trailers);
      }
    } catch (Throwable thrown) {
      Recovery.run(this, thrown);
    }
  }

  private void observe() {
    ConnectionHealth health = connection.health();
    if (logged) {
      calls.endpoints().clock().writeAnswered(sentAt);
    }
    ResponseFacts facts = ResponseFacts.of(request, response);
    if (facts != null) {
      calls.restores().observe(before, facts);
      health.answeredBy(facts.header());
      if (facts.linearizable()) {
        health.proven(sentAt);
      }
    } else if (response instanceof StatusResponse status && status.getLeader() == 0) {
      health.leaderLost();
    }
  }

  private final class Tracer extends ClientStreamTracer.Factory {
    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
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

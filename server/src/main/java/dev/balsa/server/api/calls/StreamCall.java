package dev.balsa.server.api.calls;

import com.google.protobuf.MessageLite;
import dev.balsa.server.api.audit.AuditedCaller;
import dev.balsa.server.api.audit.AuditedRequest;
import dev.balsa.server.api.audit.MethodAudit;
import dev.balsa.server.api.top.UsageMeter;
import dev.balsa.server.api.top.UsageSample;
import dev.balsa.server.api.wire.BatchSink;
import dev.balsa.server.api.wire.MessageBatch;
import dev.balsa.server.api.wire.MessageMarshallers;
import dev.balsa.server.api.wire.PieceSink;
import dev.balsa.server.api.wire.PiecewiseMessage;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.errors.StatusNames;
import dev.balsa.server.platform.tracing.CallTrace;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The server side of one streaming call, callable from any thread, unlike gRPC's own object, which
 * only one thread may use at a time.
 */
public final class StreamCall implements OpenCall {

  private static final byte[] NOTHING = {};

  private final ServerCall<byte[], WireMessage> call;
  private final Metadata headers;

  /** Created on first use, perhaps by two threads at once, with the same result. */
  private volatile Credentials credentials;

  private final CallMeter meter;
  private final long startedNanos;
  private final int maxReceiveBytes;

  /** Null if the call is not traced. */
  private final CallTrace trace;

  /** Null if the transport does not take batches. */
  private final BatchSink batchSink;

  /** Guards the fields below and every use of {@link #call} that changes its state. */
  private final Object lock = new Object();

  private volatile boolean ended;
  private boolean headersSent;

  /** Whether a message is being sent in pieces. */
  private volatile boolean inPieces;

  /** What was sent since that message began, which has to follow it. */
  private final ArrayDeque<Runnable> following = new ArrayDeque<>(0);

  private Runnable onEnd = () -> {};

  /** Null if calls of the method are not in the audit log. */
  private final AuditedCaller caller;

  /** The audit log entry of the client's last message; null if it is not logged. */
  private volatile AuditedRequest audited;

  /** The client's last message, which shows which keys the stream is about. */
  private volatile byte[] lastRequest = NOTHING;

  StreamCall(
      ServerCall<byte[], WireMessage> call,
      Metadata headers,
      CallMeter meter,
      int maxReceiveBytes) {
    this.call = call;
    this.headers = headers;
    this.meter = meter;
    this.startedNanos = meter.started();
    this.trace = meter.trace(headers);
    this.maxReceiveBytes = maxReceiveBytes;
    this.batchSink = call instanceof BatchSink sink ? sink : null;
    this.caller = meter.audit() == null ? null : meter.audit().caller(credentials());
  }

  /** The client's credentials. */
  public Credentials credentials() {
    Credentials read = credentials;
    if (read == null) {
      read = Credentials.of(headers, call.getAttributes());
      credentials = read;
    }
    return read;
  }

  /**
   * Adds an action to run when the call has ended, for whatever reason; runs it at once if it has.
   */
  public void onEnd(Runnable action) {
    boolean late;
    synchronized (lock) {
      late = ended;
      if (!late) {
        Runnable before = onEnd;
        onEnd =
            () -> {
              before.run();
              action.run();
            };
      }
    }
    if (late) {
      action.run();
    }
  }

  /** Requests the client's next messages. */
  public void request(int messages) {
    Throwable thrown = null;
    synchronized (lock) {
      if (!ended) {
        try {
          call.request(messages);
        } catch (RuntimeException e) {
          thrown = e;
        }
      }
    }
    checkReached(thrown);
  }

  /** Whether the call has ended, for whatever reason. */
  public boolean isEnded() {
    return ended;
  }

  /** Whether a message would be sent without being queued. */
  public boolean isReady() {
    return !ended && !inPieces && call.isReady();
  }

  /**
   * Sends the response headers, which tell the client that the call is served, before there is a
   * message.
   */
  public void sendHeaders() {
    Throwable thrown = null;
    synchronized (lock) {
      if (!ended) {
        try {
          sendHeadersLocked();
        } catch (RuntimeException e) {
          thrown = e;
        }
      }
    }
    checkReached(thrown);
  }

  /**
   * Counts a message from the client; false if the call has ended because the message was too large
   * or could not be audited.
   */
  public boolean take(byte[] message) {
    meter.received(message.length);
    if (message.length > maxReceiveBytes) {
      end(StatusMapper.tooLargeToReceive(message.length, maxReceiveBytes));
      return false;
    }
    lastRequest = message.length <= SlowCalls.MAX_KEPT_BYTES ? message : NOTHING;
    count(message.length);
    return meter.audit() == null || log(meter.audit(), message);
  }

  /** Adds a message, in either direction, to the usage statistics. */
  private void count(long bytes) {
    UsageSample sample = meter.sample(lastRequest, meter.now());
    if (sample != null) {
      sample.addBytes(bytes - lastRequest.length);
      sample.ended(credentials(), call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }
  }

  /**
   * Logs the arrival of a message; false if it must be logged but cannot be, and the call has
   * ended.
   */
  private boolean log(MethodAudit audit, byte[] message) {
    AuditedRequest next = audit.request(message, caller, ReplyLoop.clientOf(call.getAttributes()));
    audited = next;
    if (!next.reserve()) {
      end(StatusMapper.NOT_LOGGABLE);
      return false;
    }
    next.ended("OK", null, null, meter.now(), -1);
    return true;
  }

  /** Logs that something requested by the last message was refused, while the stream goes on. */
  public void refused(EtcdError error) {
    logEnd(error.status().getCode(), error.text(), -1);
  }

  private void logEnd(Status.Code code, String error, long nanos) {
    AuditedRequest last = audited;
    if (last != null) {
      String result = StatusNames.of(code);
      last.ended(result, error, null, meter.now(), nanos);
    }
  }

  /** The client's address. */
  public String client() {
    return UsageMeter.textOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
  }

  /** The event loop of the connection. */
  public ReplyLoop loop() {
    return ReplyLoop.of(call.getAttributes());
  }

  StallDetector newStallDetector() {
    return new StallDetector(call);
  }

  /** Whether batches of messages can be sent. */
  public boolean acceptsBatches() {
    return batchSink != null;
  }

  /**
   * Sends several messages at hardly more than the cost of one; drops them if the call has ended.
   *
   * @param batch can be reused by the caller afterwards
   */
  public void send(MessageBatch batch) {
    // A batch that has to wait is copied.
    WireMessage bytes = inPieces ? new WireMessage.Encoded(null, batch.toByteArray()) : batch;
    if (inOrder(() -> batchSink.sendBatch(new MessageMarshallers.ResponseStream(bytes)))) {
      meter.sent(batch.messages(), batch.contentBytes());
      count(batch.contentBytes());
    }
  }

  /** Sends a generated message; drops it if the call has ended. */
  public void send(MessageLite message) {
    send(WireMessage.of(message));
  }

  /** Sends a message; drops it if the call has ended. */
  public void send(WireMessage message) {
    if (message.size() > Integer.MAX_VALUE) {
      end(StatusMapper.tooLargeToSend(message.size()));
      return;
    }
    if (inOrder(() -> call.sendMessage(message))) {
      meter.sent(1, message.size());
      count(message.size());
    }
  }

  /**
   * Sends a message in pieces, and closes it. Until then, the call is not ready, and later messages
   * wait in memory. Not concurrently with another {@code send}.
   *
   * @param whenSent runs when the call may be ready again, also if it has ended
   */
  public void send(PiecewiseResponses shared, PiecewiseMessage message, Runnable whenSent) {
    Pieces pieces = new Pieces(whenSent);
    PiecewiseSender sender =
        new PiecewiseSender(
            shared, call, call instanceof PieceSink ? pieces : null, message, pieces);
    synchronized (lock) {
      if (inPieces) {
        following.add(new Deferred(sender));
        return;
      }
      inPieces = true;
    }
    sender.start();
  }

  private boolean inOrder(Runnable sending) {
    return pass(
        () -> {
          if (inPieces) {
            following.add(sending);
          } else {
            sending.run();
          }
        });
  }

  /** Passes a message to the transport, which copies its bytes; false if the call has ended. */
  private boolean pass(Runnable sending) {
    Throwable thrown;
    synchronized (lock) {
      if (ended) {
        return false;
      }
      try {
        sendHeadersLocked();
        sending.run();
        return true;
      } catch (RuntimeException | OutOfMemoryError e) {
        thrown = e;
      }
    }
    checkReached(thrown);
    return false;
  }

  /** Ends the call if the transport threw. Called without the lock. */
  private void checkReached(Throwable thrown) {
    if (thrown != null) {
      try {
        cancelled(); // first, so that no other thread sends a later message
      } finally {
        synchronized (lock) {
          CallAbort.abort(call, thrown);
        }
      }
    }
  }

  @Override
  public <T> Supplier<T> whileOpen(T step) {
    AtomicReference<T> kept = new AtomicReference<>(step);
    onEnd(() -> kept.set(null));
    return kept::get;
  }

  @Override
  public void fail(EtcdError error) {
    end(error.status());
  }

  /** Ends the call; later messages are dropped. */
  public void end(Status cause) {
    Status status = ShortageStatus.adapt(call, cause);
    Runnable action;
    synchronized (lock) {
      if (ended) {
        return;
      }
      ended = true;
      action = onEnd;
      try {
        if (status.isOk()) {
          sendHeadersLocked();
        }
        call.close(status, new Metadata());
      } catch (RuntimeException e) {
        CallAbort.abort(call, e);
      }
    }
    finish(status.getCode(), action);
  }

  /** The client cancelled the call or disconnected, or the deadline has passed. */
  public void cancelled() {
    Runnable action;
    synchronized (lock) {
      if (ended) {
        return;
      }
      ended = true;
      action = onEnd;
    }
    finish(Status.Code.CANCELLED, action);
  }

  private void sendHeadersLocked() {
    if (!headersSent) {
      headersSent = true;
      call.sendHeaders(new Metadata());
    }
  }

  private void finish(Status.Code code, Runnable action) {
    long nanos = meter.ended(code, startedNanos);
    if (trace != null) {
      trace.ended(code, nanos);
    }
    if (code != Status.Code.OK && code != Status.Code.CANCELLED) {
      logEnd(code, null, nanos);
    }
    action.run();
  }

  /** A message in pieces that waits for another one. */
  private record Deferred(PiecewiseSender sender) implements Runnable {
    @Override
    public void run() {
      sender.start();
    }
  }

  /** Takes the pieces of one message. */
  private final class Pieces implements PiecewiseSender.Target, PieceSink {
    private final Runnable whenSent;

    Pieces(Runnable whenSent) {
      this.whenSent = whenSent;
    }

    @Override
    public boolean begin(long size) {
      meter.sent(1, size);
      count(size);
      return !ended;
    }

    @Override
    public void sendPiece(WireMessage piece, long offset, long size, Runnable sent) {
      if (!pass(() -> ((PieceSink) call).sendPiece(piece, offset, size, sent))) {
        sent.run();
      }
    }

    @Override
    public Runnable expect(PiecewiseMessage message) {
      return ((PieceSink) call).expect(message);
    }

    @Override
    public void reset() {
      ((PieceSink) call).reset();
    }

    @Override
    public void sendWhole(WireMessage message) {
      pass(() -> call.sendMessage(message));
      finish();
    }

    @Override
    public void finish() {
      for (Runnable next = nextFollowing(); next != null; next = nextFollowing()) {
        if (next instanceof Deferred) {
          next.run();
          break;
        }
        pass(next);
      }
      whenSent.run();
    }

    private Runnable nextFollowing() {
      synchronized (lock) {
        inPieces = !following.isEmpty();
        return following.poll();
      }
    }

    @Override
    public void fail(Status status) {
      end(status);
      finish();
    }
  }
}

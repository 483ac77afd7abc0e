package dev.balsa.server.api;

import com.google.protobuf.MessageLite;
import dev.balsa.server.audit.AuditedRequest;
import dev.balsa.server.audit.MethodAudit;
import dev.balsa.server.audit.UsageSample;
import dev.balsa.server.auth.Credentials;
import dev.balsa.server.errors.EtcdError;
import dev.balsa.server.errors.StatusNames;
import dev.balsa.server.node.RequestSource;
import dev.balsa.server.tracing.CallTrace;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The server side of one unary call. The first event that ends it counts (a response, a failure, a
 * cancellation); later ones are dropped.
 */
final class UnaryCall {

  private static final AtomicLongFieldUpdater<UnaryCall> UNREAD_BYTES =
      AtomicLongFieldUpdater.newUpdater(UnaryCall.class, "unreadBytes");

  /** The value of {@link #unreadBytes} when the response is no longer in memory. */
  private static final long OVER = -1;

  private final ServerCall<byte[], WireMessage> call;
  private final Metadata headers;

  /** Created on first use, perhaps by two threads at once, with the same result. */
  private volatile Credentials credentials;

  private final CallMeter meter;
  private final long startedNanos;
  private final Stages stages = new Stages();

  /** Null if the call is not traced. */
  private final CallTrace trace;

  private final AtomicBoolean ended = new AtomicBoolean();

  private final ReplyLoop loop;

  /** The limit of the connection; null if responses are not queued there. */
  private final UnreadResponseLimit unread;

  /**
   * The bytes of this call's response that count towards the limit; {@link #OVER} when they no
   * longer do.
   */
  @SuppressWarnings("UnusedVariable") // read through its updater
  private volatile long unreadBytes;

  /** Both are written before the method is called. */
  private byte[] request;

  private long requestBytes;

  /**
   * The call's entry in the audit log; null if it is not logged, or if {@link #audited()} creates
   * it at the end.
   */
  private AuditedRequest audited;

  /** Measures the cost of the call; null if it is not sampled. */
  private UsageSample sample;

  /** Written before the read is queued. */
  private boolean isLongRead;

  private final AtomicReference<Runnable> onAbandoned = new AtomicReference<>();

  UnaryCall(ServerCall<byte[], WireMessage> call, Metadata headers, CallMeter meter) {
    this.call = call;
    this.headers = headers;
    this.meter = meter;
    this.startedNanos = meter.started();
    this.trace = meter.trace(headers);
    this.loop = ReplyLoop.of(call.getAttributes());
    this.unread = call.getAttributes().get(UnreadResponseLimit.ATTRIBUTE);
  }

  /**
   * Called when the request has arrived; keeps it if it is small, for the log line about a slow
   * call.
   */
  void requestReceived(byte[] message) {
    requestBytes = message.length;
    request = message.length <= SlowCalls.MAX_KEPT_BYTES ? message : null;
    MethodAudit audit = meter.audit();
    if (audit != null && (request == null || audit.isNeededOnArrival(message))) {
      audited = audit.request(message, loop.clientOf(call));
    }
    sample = meter.sample(message, startedNanos);
  }

  /** Writes the call's line in the audit log, if it is logged. */
  private void log(Status.Code code, String error, WireMessage response, long nanos) {
    AuditedRequest logged = audited();
    if (logged != null) {
      Credentials shown = logged.needsCredentials() ? credentials() : Credentials.NONE;
      logged.ended(shown, StatusNames.of(code), error, response, startedNanos + nanos, nanos);
    }
  }

  /**
   * The call's entry in the audit log; null if it is not logged. Most entries are created when they
   * are written, because an object from the call's arrival is no longer in the processor's caches.
   */
  private AuditedRequest audited() {
    MethodAudit audit = meter.audit();
    return audited != null || audit == null || request == null
        ? audited
        : audit.endedRequest(request, loop.clientOf(call));
  }

  /** A thread starts working on the call; returns the start time. */
  long startWork() {
    return sample == null ? 0 : sample.startWork();
  }

  /** The thread that started at this time stops working on the call. */
  void stopWork(long since) {
    if (sample != null) {
      sample.stopWork(since);
    }
  }

  /** Adds the time that the apply thread spent on the call. */
  void applied(long nanos) {
    if (sample != null) {
      sample.addWork(nanos);
    }
  }

  /** Whether the call may be served: false if it must be audited but cannot be. */
  boolean isLoggable() {
    return audited == null || audited.reserve();
  }

  /**
   * Whether the call's command may be proposed; fails the call if its outcome has to be logged, but
   * cannot be.
   */
  boolean isOutcomeLoggable() {
    boolean loggable = audited == null || audited.reserveOutcome();
    if (!loggable) {
      fail(StatusMapper.NOT_LOGGABLE);
    }
    return loggable;
  }

  /**
   * The outcome of the call's command is known.
   *
   * @param late whether {@link #appliedAfterEnd} will log it
   */
  void outcomeKnown(boolean late) {
    if (audited != null) {
      audited.outcomeKnown(late);
    }
  }

  /** Logs that the call's command took effect after the client had cancelled the call. */
  void appliedAfterEnd(WireMessage response) {
    log(Status.Code.OK, null, response, meter.now() - startedNanos);
  }

  /** The connection as the source of writes. */
  RequestSource source() {
    return loop.sourceOf(call);
  }

  /** The client's credentials. */
  Credentials credentials() {
    Credentials read = credentials;
    if (read == null) {
      read = Credentials.of(headers, call.getAttributes());
      credentials = read;
    }
    return read;
  }

  /**
   * Continues on the connection's event loop with the result of another thread. An exception of the
   * step ends the call, because no caller there would handle it.
   */
  void continueOnLoop(Runnable step) {
    loop.run(
        () -> {
          long since = startWork();
          try {
            step.run();
          } catch (RuntimeException e) {
            fail(StatusMapper.of(e));
          } catch (Error e) {
            fail(Status.INTERNAL.withDescription("the server failed: " + e));
            throw e;
          } finally {
            stopWork(since);
          }
        });
  }

  /** The loop of the call's connection. */
  ReplyLoop loop() {
    return loop;
  }

  /** Runs a long read when it is the connection's turn. */
  void readInBackground(LongReads reads, Runnable read) {
    isLongRead = true;
    reads.add(
        source(),
        unread,
        new LongReads.Read(read, () -> fail(EtcdError.REQUEST_TOO_MANY_REQUESTS), this::isEnded));
  }

  /** The node has proposed the call's command to the cluster. */
  void proposed() {
    stages.proposed(meter.now());
  }

  /** The call's command was committed at this time. */
  void committed(long nanos) {
    stages.committed(nanos);
  }

  /** The state that a linearizable read needs is available. */
  void confirmed() {
    stages.confirmed(meter.now());
  }

  /** Whether the call has ended, so that a response would be dropped. */
  boolean isEnded() {
    return ended.get();
  }

  /** Whether the client has so many unread responses that it may not send more requests. */
  boolean isClientBehind() {
    return unread != null && unread.isFull();
  }

  /** Sends a generated message as the response, and ends the call. */
  void answer(MessageLite response) {
    answer(WireMessage.of(response));
  }

  /** Sends the response and ends the call. */
  void answer(WireMessage response) {
    long bytes = response.size();
    if (bytes > Integer.MAX_VALUE) {
      fail(StatusMapper.tooLargeToSend(bytes));
    } else if (!hasRoom(bytes)) {
      fail(StatusMapper.tooMuchUnread(bytes));
    } else if (end(Status.Code.OK, null, response, bytes)) {
      meter.sent(1, bytes);
      send(response);
    }
  }

  private boolean hasRoom(long bytes) {
    if (unread == null || bytes < UnreadResponseLimit.COUNTED_BYTES) {
      return true;
    } else if (!unread.add(bytes)) {
      return false;
    }
    if (!UNREAD_BYTES.compareAndSet(this, 0, bytes)) {
      unread.remove(bytes); // the call was cancelled or has been answered
    }
    return true;
  }

  /** The transport holds no data of this call any more. */
  void completed() {
    if (unread != null) {
      long bytes = UNREAD_BYTES.getAndSet(this, OVER);
      if (bytes > 0) {
        unread.remove(bytes);
      }
    }
  }

  /** Passes the response to the transport. */
  private void send(WireMessage response) {
    try {
      call.sendHeaders(new Metadata());
      call.sendMessage(response);
    } catch (RuntimeException | OutOfMemoryError e) {
      StatusMapper.unreachable(e);
      return;
    }
    close(Status.OK);
  }

  private void close(Status status) {
    try {
      call.close(status, new Metadata());
    } catch (RuntimeException | OutOfMemoryError e) {
      StatusMapper.unreachable(e);
    }
  }

  /** Whether the checks found no fault; otherwise fails the call. */
  boolean isValid(EtcdError fault) {
    if (fault != null) {
      fail(fault);
    }
    return fault == null;
  }

  /** Ends the call with an error. */
  void fail(EtcdError error) {
    fail(error.status(), error.text());
  }

  /** Ends the call with an error. */
  void fail(Status status) {
    fail(status, null);
  }

  /**
   * @param error the text for the audit log; null if the status may contain data of the client
   */
  private void fail(Status status, String error) {
    if (end(status.getCode(), error, null, 0)) {
      close(status);
    }
  }

  /**
   * Sets the action to run if the call is cancelled before its response; runs it at once if it has
   * been cancelled. For calls that wait; called once at most.
   */
  void onAbandoned(Runnable action) {
    if (!onAbandoned.compareAndSet(null, action)) {
      action.run();
    }
  }

  /** The client cancelled the call or disconnected, or the deadline has passed. */
  void cancelled(Status.Code code) {
    if (end(code, null, null, 0)) {
      Runnable action = onAbandoned.getAndSet(UnaryCall::tooLate);
      if (action != null) {
        action.run();
      }
    }
  }

  /** Marks that the call was cancelled before an action was set. */
  private static void tooLate() {}

  private boolean end(Status.Code code, String error, WireMessage response, long responseBytes) {
    if (!ended.compareAndSet(false, true)) {
      return false;
    }
    if (!isLongRead) {
      meter.noteShortRequest();
    }
    long nanos = meter.ended(code, startedNanos);
    if (meter.slow().shouldLog(nanos, startedNanos + nanos)) {
      List<Object> parts = stages.fields(startedNanos, startedNanos + nanos);
      meter.slow().log(call, nanos, parts, request, requestBytes, responseBytes);
    }
    log(code, error, response, nanos);
    if (sample != null) {
      sample.addBytes(responseBytes);
      sample.ended(credentials(), call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }
    if (trace != null) {
      stages.tell(trace, startedNanos, startedNanos + nanos);
      trace.ended(code, nanos);
    }
    return true;
  }

  /**
   * When a unary call reached each stage, to explain slow calls. Written by the threads that serve
   * the call, one after another; 0 means not reached. The last stage ends with the response, and so
   * includes the way back to the connection's event loop.
   */
  static final class Stages {

    private volatile long proposedNanos;
    private volatile long committedNanos;
    private volatile long confirmedNanos;

    /** The node has proposed the command. */
    void proposed(long nanos) {
      proposedNanos = nanos;
    }

    /** A majority has the command on disk. */
    void committed(long nanos) {
      committedNanos = nanos;
    }

    /** A linearizable read knows the index that it needs, and this member has applied it. */
    void confirmed(long nanos) {
      confirmedNanos = nanos;
    }

    /** The duration of each stage, as log fields. */
    List<Object> fields(long startedNanos, long endedNanos) {
      List<Object> fields = new ArrayList<>();
      long last = startedNanos;
      last = add(fields, "queued", last, proposedNanos);
      last = add(fields, "replicated", last, committedNanos);
      if (last == committedNanos && last != 0) {
        add(fields, "applied", last, endedNanos);
      }
      if (confirmedNanos != 0) {
        last = add(fields, "confirmed", startedNanos, confirmedNanos);
        add(fields, "read", last, endedNanos);
      }
      return fields;
    }

    private static long add(List<Object> fields, String name, long from, long to) {
      if (to == 0) {
        return from;
      }
      fields.add(name);
      fields.add(Duration.ofNanos(to - from));
      return to;
    }

    /** Adds the stages to the trace, as events of its span. */
    void tell(CallTrace trace, long startedNanos, long endedNanos) {
      tell(trace, "proposed", startedNanos, proposedNanos);
      tell(trace, "committed", startedNanos, committedNanos);
      if (committedNanos != 0) {
        tell(trace, "applied", startedNanos, endedNanos);
      }
      tell(trace, "confirmed", startedNanos, confirmedNanos);
    }

    private static void tell(CallTrace trace, String stage, long startedNanos, long nanos) {
      if (nanos != 0) {
        trace.reached(stage, nanos - startedNanos);
      }
    }
  }
}

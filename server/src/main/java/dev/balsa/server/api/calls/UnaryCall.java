package dev.balsa.server.api.calls;

import com.google.protobuf.MessageLite;
import dev.balsa.api.NoEffectTrailer;
import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.api.audit.AuditedCaller;
import dev.balsa.server.api.audit.AuditedRequest;
import dev.balsa.server.api.audit.MethodAudit;
import dev.balsa.server.api.top.UsageSample;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.errors.StatusNames;
import dev.balsa.server.platform.tracing.CallTrace;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The server side of one unary call. The first event that ends it counts (a response, a failure, a
 * cancellation); later ones are dropped.
 */
public final class UnaryCall {

  private static final AtomicLongFieldUpdater<UnaryCall> UNREAD_BYTES =
      AtomicLongFieldUpdater.newUpdater(UnaryCall.class, "unreadBytes");

  @SuppressWarnings("UnnecessaryLambda") // has to exist before the heap is full
  private static final BiConsumer<UnaryCall, Throwable> FAIL =
      (call, error) -> call.fail(Status.INTERNAL.withDescription("the server failed: " + error));

  /** The value of {@link #unreadBytes} when the response is no longer in memory. */
  private static final long OVER = -1;

  private final ServerCall<byte[], WireMessage> call;
  private final Metadata headers;

  /** Created on first use, perhaps by two threads at once, with the same result. */
  private volatile Credentials credentials;

  private final CallMeter meter;
  private final long startedNanos;
  private final CallStages stages = new CallStages();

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

  /** The call's entry in the audit log, and its user; null if the method is not logged. */
  private AuditedRequest audited;

  private AuditedCaller caller;

  /** Null unless the call has waited for its client to read responses. */
  private volatile UnreadResponseLimit.Waiter waiter;

  /** Measures the cost of the call; null if it is not sampled. */
  private UsageSample sample;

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
    if (audit != null) {
      caller = audit.caller(credentials());
      audited = audit.request(message, caller, loop.clientOf(call));
    }
    sample = meter.sample(message, startedNanos);
  }

  /** Writes the call's line in the audit log, if it is logged. */
  private void log(Status.Code code, String error, WireMessage response, long nanos) {
    if (audited != null) {
      audited.ended(StatusNames.of(code), error, response, startedNanos + nanos, nanos);
    }
  }

  /** Notes the user for the audit log, whom this member may not have known on arrival. */
  void noteUser() {
    if (caller != null) {
      caller.identify();
    }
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

  /** The request as a client in this JVM has built it; null if it has to be parsed. */
  public Object parsedRequest() {
    return call instanceof ParsedRequest direct ? direct.parsedRequest() : null;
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
   * Continues on the connection's event loop with the result of another thread. An exception of the
   * step ends the call, because no caller there would handle it.
   */
  public void continueOnLoop(Runnable step) {
    loop.run(
        () -> {
          long since = startWork();
          try {
            step.run();
          } catch (RuntimeException e) {
            fail(StatusMapper.of(e));
          } catch (Error e) {
            HeapProbe.handle(FAIL, this, e);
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
    reads.add(
        source(),
        unread,
        new LongReads.Read(read, () -> fail(EtcdError.REQUEST_TOO_MANY_REQUESTS)));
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
  public boolean isEnded() {
    return ended.get();
  }

  /** Whether the client has so many unread responses that its next requests wait. */
  boolean isClientBehind() {
    return unread != null && unread.isFull();
  }

  /** Continues on the connection's event loop when the client has read enough responses. */
  void afterClientCatchesUp(Runnable step) {
    await(0, step);
  }

  /** Runs a step when a response of this size has room, which is then reserved for it. */
  private void await(long responseBytes, Runnable step) {
    UnreadResponseLimit.Waiter next =
        new UnreadResponseLimit.Waiter(
            requestBytes,
            responseBytes,
            () -> {
              own(responseBytes);
              if (!isEnded()) {
                // Room is freed in a callback of the transport, which has to return first.
                loop.runAfterReading(() -> continueOnLoop(step));
              }
            });
    waiter = next;
    if (!unread.await(next)) {
      fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  /** Sends a generated message as the response, and ends the call. */
  public void answer(MessageLite response) {
    try {
      answer(WireMessage.of(response));
    } catch (OutOfMemoryError e) {
      HeapProbe.handle(FAIL, this, e);
    }
  }

  /**
   * Sends the response of a request that has been executed, and ends the call. The request may have
   * had an effect, so no error may look like a refusal.
   */
  public void answer(WireMessage response) {
    long bytes = response.size();
    if (bytes > Integer.MAX_VALUE) {
      drop(response, "it is too large for any client");
    } else if (!isCounted(bytes)) {
      deliver(response, bytes);
    } else if (unread.addExecuted(bytes)) {
      own(bytes);
      deliver(response, bytes);
    } else {
      drop(response, "the client is too far behind in reading responses");
    }
  }

  /**
   * Runs a read, sends its response and ends the call. A response that has no room is discarded, so
   * that it takes no memory, and the read is repeated when there is room.
   *
   * @param read returns the same response each time
   * @param repeat runs the repetition on a suitable thread
   */
  void answerRead(Supplier<WireMessage> read, Consumer<Runnable> repeat) {
    WireMessage response = read.get();
    long bytes = response.size();
    if (bytes > Integer.MAX_VALUE) {
      fail(StatusMapper.tooLargeToSend(bytes));
    } else if (!isCounted(bytes)) {
      deliver(response, bytes);
    } else if (unread.add(bytes)) {
      own(bytes);
      deliver(response, bytes);
    } else {
      await(bytes, () -> repeat.accept(() -> answerInReservedRoom(read)));
    }
  }

  private void answerInReservedRoom(Supplier<WireMessage> read) {
    WireMessage response = read.get();
    deliver(response, response.size());
  }

  private boolean isCounted(long bytes) {
    return unread != null && bytes >= UnreadResponseLimit.COUNTED_BYTES;
  }

  /** Takes over bytes that the limit has counted, until the call is completed. */
  private void own(long bytes) {
    if (!UNREAD_BYTES.compareAndSet(this, 0, bytes)) {
      unread.remove(bytes); // the call was cancelled or has been answered
    }
  }

  private void deliver(WireMessage response, long bytes) {
    if (end(Status.Code.OK, null, response, bytes)) {
      meter.sent(1, bytes);
      send(response);
    }
  }

  /** Ends the call without its response; the audit log has its effect all the same. */
  private void drop(WireMessage response, String reason) {
    Status status = StatusMapper.responseDropped(response.size(), reason);
    if (end(status.getCode(), status.getDescription(), response, 0)) {
      close(status);
    }
  }

  /** The transport holds no data of this call any more. */
  void completed() {
    if (unread != null) {
      UnreadResponseLimit.Waiter waiting = waiter;
      if (waiting != null) {
        unread.cancel(waiting);
      }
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
      CallAbort.abort(call, e);
      return;
    }
    close(Status.OK);
  }

  private void close(Status status) {
    try {
      call.close(status, NoEffectTrailer.trailersFor(status));
    } catch (RuntimeException | OutOfMemoryError e) {
      CallAbort.abort(call, e);
    }
  }

  /** Whether the checks found no fault; otherwise fails the call. */
  public boolean isValid(EtcdError fault) {
    if (fault != null) {
      fail(fault);
    }
    return fault == null;
  }

  /** Ends the call with an error. */
  public void fail(EtcdError error) {
    fail(error.status(), error.text());
  }

  /** Ends the call with an error. */
  public void fail(Status status) {
    fail(status, null);
  }

  /**
   * @param error the text for the audit log; null if the status may contain data of the client
   */
  private void fail(Status status, String error) {
    if (end(status.getCode(), error, null, 0)) {
      completed();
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
    try {
      report(code, error, response, responseBytes);
    } catch (OutOfMemoryError e) { // nothing else can end the call now
      CallAbort.abort(call, e);
      throw e;
    }
    return true;
  }

  private void report(Status.Code code, String error, WireMessage response, long responseBytes) {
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
      stages.report(trace, startedNanos, startedNanos + nanos);
      trace.ended(code, nanos);
    }
  }
}

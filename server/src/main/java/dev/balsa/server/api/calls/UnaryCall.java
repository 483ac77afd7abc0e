package dev.balsa.server.api.calls;

import com.google.protobuf.MessageLite;
import dev.balsa.api.NoEffectTrailer;
import dev.balsa.mvcc.ResultReader;
import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.api.audit.AuditedCaller;
import dev.balsa.server.api.audit.AuditedRequest;
import dev.balsa.server.api.audit.MethodAudit;
import dev.balsa.server.api.top.UsageSample;
import dev.balsa.server.api.wire.PieceSink;
import dev.balsa.server.api.wire.Response;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.errors.StatusNames;
import dev.balsa.server.platform.tracing.CallTrace;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The server side of one unary call. The first event that ends it counts (a response, a failure, a
 * cancellation); later ones are dropped.
 */
public final class UnaryCall implements OpenCall {

  private final ServerCall<byte[], WireMessage> call;
  private final Metadata headers;

  /** Created on first use, perhaps by two threads at once, with the same result. */
  private volatile Credentials credentials;

  private final CallMeter meter;
  private final long quotaBytes;
  private final long startedNanos;
  private final CallStages stages = new CallStages();

  /** Null if the call is not traced. */
  private final CallTrace trace;

  private final AtomicBoolean ended = new AtomicBoolean();

  private final ReplyLoop loop;

  private final ResponseRoom room;

  /** Both are written before the method is called. */
  private byte[] request;

  private long requestBytes;

  /** The call's entry in the audit log, and its user; null if the method is not logged. */
  private AuditedRequest audited;

  private AuditedCaller caller;

  /** Measures the cost of the call; null if it is not sampled. */
  private UsageSample sample;

  private final AtomicReference<Runnable> onAbandoned = new AtomicReference<>();

  /** Null unless the call is a write that has been applied, and whose response is not read yet. */
  private volatile Executed executed;

  /** The step that waits in a queue; null until one does. */
  private volatile AtomicReference<?> queued;

  private int pauses;

  /** What a write holds until its response is read. */
  private record Executed(WireMessage outline, ResultReader reader, AtomicBoolean over) {}

  UnaryCall(
      ServerCall<byte[], WireMessage> call, Metadata headers, CallMeter meter, long quotaBytes) {
    this.quotaBytes = quotaBytes;
    this.call = call;
    this.headers = headers;
    this.meter = meter;
    this.startedNanos = meter.started();
    this.trace = meter.trace(headers);
    this.loop = ReplyLoop.of(call.getAttributes());
    this.room =
        new ResponseRoom(
            call.getAttributes().get(UnreadResponseLimit.ATTRIBUTE),
            call instanceof PieceSink sink && sink.prefersPieces());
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
  private void log(Status.Code code, String error, Response response, long nanos) {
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
  public RequestSource source() {
    return loop.sourceOf(call);
  }

  /** The request as a client in this JVM has built it; null if it has to be parsed. */
  public Object parsedRequest() {
    return call instanceof ParsedRequest direct ? direct.parsedRequest() : null;
  }

  /** The attributes of the client's connection. */
  public Attributes connection() {
    return call.getAttributes();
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
          } finally {
            stopWork(since);
          }
        });
  }

  /** The loop of the call's connection. */
  public ReplyLoop loop() {
    return loop;
  }

  @Override
  public <T> Supplier<T> whileOpen(T step) {
    AtomicReference<T> kept = new AtomicReference<>(step);
    queued = kept;
    if (isEnded()) {
      kept.set(null);
    }
    return kept::get;
  }

  /** Returns the number of the next pause of a {@link ShortageWait}. */
  int countPause() {
    return ++pauses;
  }

  /** Lets go of what {@link #whileOpen} keeps. */
  public void dropStep() {
    AtomicReference<?> waiting = queued;
    if (waiting != null) {
      waiting.set(null);
    }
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
    return unread() != null && unread().isFull();
  }

  /** Continues on the connection's event loop when the client has read enough responses. */
  void afterClientCatchesUp(Runnable step) {
    await(0, step);
  }

  /** Runs a step when a response of this size has room, which is then reserved for it. */
  void await(long responseBytes, Runnable step) {
    Runnable resume =
        () -> {
          if (!isEnded()) {
            // Room is freed in a callback of the transport, which has to return first.
            loop.runAfterReading(() -> continueOnLoop(step));
          }
        };
    room.await(responseBytes, resume);
  }

  /** Sends a generated message as the response, and ends the call. */
  public void answer(MessageLite response) {
    answer(WireMessage.of(response));
  }

  /**
   * Sends the response of a request that has been executed, and ends the call. The request may have
   * had an effect, so no error may look like a refusal.
   */
  public void answer(WireMessage response) {
    long bytes = response.size();
    if (bytes > Integer.MAX_VALUE) {
      drop(response, "it is too large for any client");
    } else if (room.take(bytes, true)) {
      deliver(response);
    } else if (ShortageStatus.of(call).equals(ShortageStatus.TRY_AGAIN)) {
      fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    } else {
      drop(response, "the client is too far behind in reading responses");
    }
  }

  /**
   * The call's write has been applied, and its response has to be read. Closes the reader at the
   * end of the call.
   *
   * @param outline the response without what is read, for the audit log
   */
  void executed(WireMessage outline, ResultReader reader) {
    executed = new Executed(outline, reader, new AtomicBoolean());
    if (isEnded()) {
      finishWrite(false);
    }
  }

  boolean isExecuted() {
    return executed != null;
  }

  private void finishWrite(boolean answered) {
    Executed write = executed;
    if (write != null && !write.over.getAndSet(true)) {
      write.reader.close();
      outcomeKnown(!answered);
      if (!answered) {
        appliedAfterEnd(write.outline);
      }
    }
  }

  /** Counts a response in place of the room that the call has had; false if it has to wait. */
  boolean takeRoom(long bytes) {
    return room.take(bytes, isExecuted());
  }

  void shrinkRoom(long bytes) {
    room.shrink(bytes);
  }

  /** Null if responses are not queued at the connection. */
  UnreadResponseLimit unread() {
    return room.limit();
  }

  ServerCall<byte[], WireMessage> transport() {
    return call;
  }

  void deliver(WireMessage response) {
    if (begin(response, response.size())) {
      send(response);
    }
  }

  /** Ends the call for this member, and sends the headers; false if it has ended before. */
  boolean begin(Response response, long bytes) {
    if (!end(Status.Code.OK, null, response, bytes)) {
      return false;
    }
    meter.sent(1, bytes);
    return pass(() -> call.sendHeaders(new Metadata()));
  }

  /** Ends the call without its response; the audit log has its effect all the same. */
  private void drop(WireMessage response, String reason) {
    Status status = StatusMapper.responseDropped(reason);
    if (end(status.getCode(), status.getDescription(), response, 0)) {
      close(status);
    }
  }

  /** The transport holds no data of this call any more. */
  void completed() {
    room.release();
  }

  /** Passes the response to the transport. */
  void send(WireMessage response) {
    if (pass(() -> call.sendMessage(response))) {
      close(Status.OK);
    }
  }

  void close(Status status) {
    pass(() -> call.close(status, NoEffectTrailer.trailersFor(status, quotaBytes)));
    room.closed(call);
  }

  private boolean pass(Runnable sending) {
    try {
      sending.run();
      return true;
    } catch (RuntimeException | OutOfMemoryError e) {
      CallAbort.abort(call, e);
      return false;
    }
  }

  /** Whether the checks found no fault; otherwise fails the call. */
  public boolean isValid(EtcdError fault) {
    if (fault != null) {
      fail(fault);
    }
    return fault == null;
  }

  @Override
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
  private void fail(Status cause, String error) {
    Status status = failure(cause);
    if (end(status.getCode(), error, null, 0)) {
      completed();
      close(status);
    }
  }

  /** After a write has had its effect, no error may look like a refusal. */
  Status failure(Status cause) {
    return isExecuted()
        ? StatusMapper.responseDropped(cause.getDescription())
        : ShortageStatus.adapt(call, cause);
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

  private boolean end(Status.Code code, String error, Response response, long responseBytes) {
    if (!ended.compareAndSet(false, true)) {
      return false;
    }
    dropStep();
    try {
      report(code, error, response, responseBytes);
    } finally {
      finishWrite(code == Status.Code.OK);
    }
    return true;
  }

  private void report(Status.Code code, String error, Response response, long responseBytes) {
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

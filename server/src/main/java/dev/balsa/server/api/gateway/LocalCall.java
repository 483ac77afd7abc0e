package dev.balsa.server.api.gateway;

import dev.balsa.server.api.calls.BackgroundQueue;
import dev.balsa.server.api.calls.ShortageStatus;
import dev.balsa.server.api.wire.PieceSink;
import dev.balsa.server.api.wire.PiecewiseMessage;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A gRPC call without a transport: the requests come from a list, the responses are converted to
 * JSON.
 *
 * <p>The listener is called only on the reply's executor, one call at a time. The handler may use
 * any thread; what it sends is processed on the executor, in order. A large response is converted
 * to JSON in the background, so that other connections of the executor's thread do not wait for it;
 * meanwhile later steps of the handler are queued.
 */
final class LocalCall<Q, A> extends ServerCall<Q, A> implements GatewayCall, PieceSink {

  private static final Log LOG = Log.of(LocalCall.class);

  /** With this many responses on their way to the connection the handler is asked to wait. */
  private static final int MAX_IN_FLIGHT = 16;

  private final ServerMethodDefinition<Q, A> method;
  private final Routes.Route route;
  private final ArrayDeque<byte[]> messages = new ArrayDeque<>();
  private final BackgroundQueue converters;
  private final GatewayReply reply;
  private final Attributes connection;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicInteger unsentPieces = new AtomicInteger();

  private final StreamBacklog backlog;

  /** The conversion that waits for a thread. */
  private final AtomicReference<Runnable> conversion = new AtomicReference<>();

  /** The fields below are used only on the executor, except for {@link #cancelled}. */
  private ServerCall.Listener<Q> listener;

  private int demand;
  private boolean halfClosed;
  private boolean started;

  /** Whether a response is being converted to JSON in the background, or written in parts. */
  private boolean printing;

  /** Steps of the handler since then: at most {@link #MAX_IN_FLIGHT} responses and the end. */
  private final ArrayDeque<Runnable> afterwards = new ArrayDeque<>();

  /** Converts the message that is sent in pieces; for the thread that sends them. */
  private JsonTranscoder transcoder;

  /** Has measured that message; null for a unary call. */
  private JsonLength length;

  /** Whether the client has received a part of a message, but not all of it. */
  private boolean inMessage;

  /** Whether the client may send further messages. */
  private boolean inputOpen;

  private volatile boolean cancelled;
  private boolean ended;

  /** The timer of the client's timeout; null if there is none. */
  private Future<?> alarm;

  LocalCall(
      ServerMethodDefinition<Q, A> method,
      Routes.Route route,
      BackgroundQueue converters,
      GatewayReply reply) {
    this.method = method;
    this.route = route;
    this.converters = converters;
    this.reply = reply;
    this.connection = reply.connection();
    this.backlog = new StreamBacklog(route, connection, this::writable, this::reset);
  }

  /** Announces that further messages will arrive one by one. To be called before the start. */
  LocalCall<Q, A> withOpenInput() {
    inputOpen = true;
    return this;
  }

  @Override
  public void message(String json) {
    if (ended || !inputOpen) {
      return;
    }
    try {
      messages.addAll(JsonMessages.parseAll(json, route.request(), Gateway.MAX_MESSAGES, false));
    } catch (IllegalArgumentException e) {
      stop(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
      return;
    }
    inputOpen = route.takesMany();
    deliver();
  }

  @Override
  public boolean keepsMessages() {
    return !route.takesMany() || !messages.isEmpty();
  }

  /**
   * Converts a large message from or to JSON in the background; false if that is refused. The task
   * is dropped if the call ends first, because its message then no longer counts towards a limit.
   */
  boolean convert(Runnable task, Runnable ifDropped) {
    conversion.set(task);
    return converters.submit(
        () -> Objects.requireNonNullElse(conversion.getAndSet(null), ifDropped));
  }

  /** Ends the call after a time, unless it has ended by then. To be called on the executor. */
  void limitTime(long nanos) {
    alarm = reply.executor().schedule(this::onDeadline, nanos, TimeUnit.NANOSECONDS);
  }

  private void onDeadline() {
    if (ended) {
      return;
    }
    Status late = Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");
    // The handler learns from the context why the call is cancelled, as with grpc-java.
    try (Context.CancellableContext context =
        Context.ROOT.withDeadlineAfter(0, TimeUnit.NANOSECONDS, reply.executor())) {
      context.run(() -> stop(late));
    }
  }

  private void ended() {
    ended = true;
    backlog.close();
    conversion.set(null);
    if (alarm != null) {
      alarm.cancel(false);
    }
  }

  /** Ends the call from the server's side: after an error of the client, or a timeout. */
  private void stop(Status status) {
    cancelled = true;
    end(status);
    if (listener != null) {
      listener.onCancel();
    }
  }

  /**
   * Ends the call without calling its handler, because the request is invalid. To be called on the
   * executor.
   */
  void refuse(Status status) {
    if (!ended) {
      ended();
      reply.answer(JsonMessages.httpStatus(status.getCode()), JsonMessages.error(status));
    }
  }

  /**
   * Calls the handler, unless the call has ended. To be called on the executor.
   *
   * @param first the messages that the client has sent so far
   */
  void start(Metadata headers, List<byte[]> first) {
    if (ended) {
      return;
    }
    messages.addAll(first);
    backlog.open();
    listener = method.getServerCallHandler().startCall(this, headers);
    listener.onReady();
    deliver();
  }

  @Override
  public void request(int count) {
    execute(
        () -> {
          demand = (int) Math.min(Integer.MAX_VALUE, (long) demand + count);
          deliver();
        });
  }

  /**
   * Passes the requested messages to the handler, then the end of the requests; a stream stays open
   * after that, as in etcd.
   */
  private void deliver() {
    if (listener == null || ended) {
      return;
    }
    while (demand > 0 && !messages.isEmpty() && !ended) {
      demand--;
      listener.onMessage(
          method
              .getMethodDescriptor()
              .getRequestMarshaller()
              .parse(new ByteArrayInputStream(messages.poll())));
    }
    reply.pauseInput(!messages.isEmpty());
    if (messages.isEmpty() && !inputOpen && !halfClosed && !ended) {
      halfClosed = true;
      listener.onHalfClose();
    }
  }

  @Override
  public void sendHeaders(Metadata headers) {
    // There are no headers beyond the status line, which is sent with the first part of the
    // response.
  }

  @Override
  public boolean isReady() {
    return reply.isReady()
        && inFlight.get() < MAX_IN_FLIGHT
        && unsentPieces.get() == 0
        && backlog.hasRoom();
  }

  @Override
  public void sendMessage(A message) {
    Runnable sent = backlog.hold(message instanceof WireMessage wire ? wire.size() : 0);
    inFlight.incrementAndGet();
    inOrder(() -> send(message, sent));
  }

  @Override
  public Runnable expect(PiecewiseMessage message) {
    if (route.answersMany()) {
      length = new JsonLength(route);
      message.showFields(length);
    }
    return backlog.reserve(message.memoryBytes());
  }

  @Override
  public long progress() {
    return backlog.progress();
  }

  @Override
  public void sendPiece(WireMessage piece, long offset, long size, Runnable sent) {
    long lineBytes = length == null ? 0 : length.bytes();
    if (offset == 0) {
      transcoder =
          new JsonTranscoder(route.response().getDescriptorForType(), size, route.answersMany());
    }
    List<byte[]> parts = new ArrayList<>();
    transcoder.convert(piece.toByteArray(), parts);
    Runnable release = backlog.hold(piece.size());
    boolean completes = offset + piece.size() == size;
    unsentPieces.incrementAndGet();
    ArrayDeque<byte[]> unwritten = new ArrayDeque<>(parts);
    inOrder(
        () -> {
          printing = true;
          write(
              unwritten,
              lineBytes,
              completes,
              () -> {
                release.run();
                sent.run();
              });
        });
  }

  /** Writes one part at a time, because the socket needs a copy of each in direct memory. */
  private void write(ArrayDeque<byte[]> parts, long lineBytes, boolean completes, Runnable sent) {
    if (ended || parts.isEmpty()) {
      unsentPieces.decrementAndGet();
      printed(sent);
      writable();
      return;
    }
    if (!inMessage && route.answersMany()) {
      reply.beginLine(lineBytes);
    }
    byte[] part = parts.remove();
    started = true;
    inMessage = !completes || !parts.isEmpty();
    Runnable next = () -> execute(() -> write(parts, lineBytes, completes, sent));
    reply.part(part, !inMessage, route.answersMany(), backlog.writing(next));
  }

  @Override
  public boolean prefersPieces() {
    return true;
  }

  @Override
  public void reset() {
    execute(
        () -> {
          if (!ended) {
            cancelled();
            reply.abort();
          }
        });
  }

  /** Runs a step on the executor. That only logs a failure, and the client would wait for ever. */
  void execute(Runnable step) {
    reply
        .executor()
        .execute(
            () -> {
              boolean done = false;
              try {
                step.run();
                done = true;
              } finally {
                if (!done) {
                  reply.abort();
                  cancelled();
                }
              }
            });
  }

  private void inOrder(Runnable step) {
    execute(
        () -> {
          if (printing) {
            afterwards.add(step);
          } else {
            step.run();
          }
        });
  }

  private void send(A message, Runnable sent) {
    InputStream in = method.getMethodDescriptor().getResponseMarshaller().stream(message);
    if (ended || ResponsePrinter.sizeOf(in) <= Gateway.LARGE_BYTES) {
      send(ended ? "" : new ResponsePrinter(route).print(in));
      sent.run();
      return;
    }
    printing = true;
    // The steps that wait behind a dropped conversion have to run, to release their messages.
    if (!convert(() -> printInBackground(in, sent), () -> execute(() -> printed(sent)))) {
      printing = false;
      sent.run();
      stop(ShortageStatus.of(this));
    }
  }

  /** The call goes on when the JSON is written, so the message counts as unread until then. */
  private void printInBackground(InputStream in, Runnable sent) {
    Runnable next;
    try {
      ArrayDeque<byte[]> parts = new ResponsePrinter(route).parts(in);
      next =
          () -> {
            unsentPieces.incrementAndGet();
            inFlight.decrementAndGet();
            write(parts, JsonLength.of(parts), true, sent);
          };
    } catch (RuntimeException e) { // the client waits for the end
      LOG.error("failed to encode response as JSON", e);
      Status failed = Status.INTERNAL.withDescription("failed to encode response as JSON: " + e);
      sent.run();
      next = () -> printed(() -> stop(failed));
    }
    execute(next);
  }

  private void printed(Runnable step) {
    printing = false;
    step.run();
    while (!printing && !afterwards.isEmpty()) {
      afterwards.poll().run();
    }
  }

  private void send(String json) {
    boolean wasFull = inFlight.getAndDecrement() >= MAX_IN_FLIGHT;
    if (ended) {
      return;
    }
    if (route.answersMany()) {
      started = true;
      reply.line(200, json);
      if (wasFull) {
        writable();
      }
    } else {
      ended();
      reply.answer(200, json);
      listener.onComplete();
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    inOrder(() -> end(status));
  }

  private void end(Status status) {
    if (ended) {
      return;
    }
    ended();
    if (inMessage) {
      reply.abort();
    } else if (started && !route.answersMany()) {
      reply.end();
    } else if (route.answersMany() && (started || status.isOk())) {
      if (!status.isOk()) {
        reply.line(200, JsonMessages.errorLine(status));
      }
      reply.end();
    } else if (route.answersMany()) {
      reply.line(JsonMessages.httpStatus(status.getCode()), JsonMessages.errorLine(status));
      reply.end();
    } else {
      reply.answer(JsonMessages.httpStatus(status.getCode()), JsonMessages.error(status));
    }
    if (listener != null) {
      listener.onComplete();
    }
  }

  @Override
  public void writable() {
    if (!ended && listener != null) {
      listener.onReady();
    }
  }

  @Override
  public void cancelled() {
    cancelled = true;
    if (!ended) {
      ended();
      if (listener != null) {
        listener.onCancel();
      }
    }
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public Attributes getAttributes() {
    return connection;
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return method.getMethodDescriptor();
  }
}

package dev.balsa.jepsen.apps;

import com.google.protobuf.MessageLite;
import dev.balsa.api.DirectCallOption;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.jepsen.sim.MemberProcess;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A gRPC call on a simulated connection, with flow control, deadline and cancellation. */
final class SimCall<Q, A> extends ClientCall<Q, A> {

  private final Application application;
  private final SimChannel channel;

  /** Null until the channel is connected. */
  private SimConnection connection;

  /** What the client has sent before that. */
  private final List<Runnable> unsent = new ArrayList<>();

  private final List<ClientStreamTracer> tracers = new ArrayList<>();
  private final MethodDescriptor<Q, A> method;
  private final CallOptions options;
  private final ArrayDeque<A> received = new ArrayDeque<>();

  /** When the requests without a response were sent, for each lease. Only accessed by key. */
  private final Map<Long, ArrayDeque<Long>> sentNanos = new HashMap<>();

  private Listener<A> listener;
  private Metadata headers;
  private Metadata trailers = new Metadata();
  private Q request;
  private int responses;
  private long demand;

  /** How the call ends, once the received messages are delivered; null until that is known. */
  private Status status;

  private boolean cancelled;
  private boolean closed;
  private Runnable cancelDeadline = () -> {};

  /** Whether an embedded member serves the call on the caller's thread just now. */
  private boolean inline;

  // The server's side. The hop is null without a proxy.
  private boolean accepted;
  private ProxyHop hop;
  private GrpcProxyStream translation;
  private MemberProcess.ServedCall<Q> served;
  private boolean over;

  SimCall(
      Application application,
      SimChannel channel,
      MethodDescriptor<Q, A> method,
      CallOptions options) {
    this.application = application;
    this.channel = channel;
    this.method = method;
    this.options = options;
  }

  private boolean isUnary() {
    return method.getType().clientSendsOneMessage();
  }

  @Override
  public void start(Listener<A> listener, Metadata headers) {
    this.listener = listener;
    this.headers = headers;
    var info = ClientStreamTracer.StreamInfo.newBuilder().setCallOptions(options).build();
    for (ClientStreamTracer.Factory factory : options.getStreamTracerFactories()) {
      tracers.add(factory.newClientStreamTracer(info, headers));
    }
    if (options.getDeadline() != null) {
      long nanos = options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS);
      cancelDeadline = application.eventLoop.after(nanos, () -> abort(Status.DEADLINE_EXCEEDED));
    }
    channel.assign(this);
    if (!isUnary()) {
      whenConnected(() -> begin(this::open));
    }
  }

  /** Puts the call on a connection; null if the channel has failed to connect. */
  void attach(SimConnection to) {
    if (to == null || to.isClosed()) {
      abort(Status.UNAVAILABLE.withDescription("connection refused"));
    } else if (status == null) {
      connection = to;
      connection.add(this);
      unsent.forEach(Runnable::run);
    }
  }

  private void whenConnected(Runnable send) {
    if (connection == null) {
      unsent.add(send);
    } else {
      send.run();
    }
  }

  /** Sends the headers, which the server may refuse. */
  private void begin(Runnable arrival) {
    tracers.forEach(ClientStreamTracer::outboundHeaders);
    connection.request(
        () -> {
          accepted = connection.accept();
          ProxyModel proxy = connection.route.proxy;
          if (accepted && proxy != null && !proxy.routes(method)) {
            toClient(0, () -> status = proxy.missingRoute(method));
            return;
          } else if (accepted && proxy != null) {
            hop = new ProxyHop(application.run, connection.route, this::endAtProxy);
            translation =
                proxy.translates() ? new GrpcProxyStream(application.run, connection.route) : null;
          }
          forward(arrival);
        });
  }

  private void send(Runnable event) {
    whenConnected(() -> connection.request(() -> forward(() -> atMember(event))));
  }

  /** Passes on to the member what has reached the other end of the connection. */
  private void forward(Runnable arrival) {
    if (hop != null) {
      hop.toMember(arrival);
    } else if (accepted) {
      arrival.run();
    }
  }

  private void endAtProxy(Status reason) {
    toClient(0, () -> status = reason);
    cancelAtMember();
  }

  boolean isOf(MethodDescriptor<?, ?> other) {
    return method.getFullMethodName().equals(other.getFullMethodName());
  }

  boolean isAccepted() {
    return accepted;
  }

  /** Lets a proxy notice the end of the member's process. */
  void watchMember() {
    if (hop != null) {
      hop.watchMember();
    }
  }

  @Override
  public void sendMessage(Q message) {
    if (cancelled) {
      throw new IllegalStateException("call was cancelled");
    }
    application.process.allocate("a message");
    sentNanos
        .computeIfAbsent(leaseOf(message), any -> new ArrayDeque<>())
        .add(application.run.now());
    if (isUnary()) {
      request = message;
      if (status != null) { // the connection had ended before the call began
        application.attempts.failed(request);
      }
    } else if (status == null) {
      send(() -> deliverToMember(message));
    }
  }

  private void deliverToMember(Q message) {
    if (translation == null) {
      served.onMessage(message);
    } else {
      translation.request(message, served::onMessage);
    }
  }

  /** Returns 0 unless the message is a renewal or its answer. */
  private static long leaseOf(Object message) {
    return message instanceof LeaseKeepAliveRequest asked
        ? asked.getID()
        : message instanceof LeaseKeepAliveResponse renewed ? renewed.getID() : 0;
  }

  @Override
  public void halfClose() {
    if (cancelled) {
      throw new IllegalStateException("call was cancelled");
    } else if (status != null || application.process.hasEnded()) {
      return;
    } else if (!isUnary()) {
      send(() -> served.onHalfClose());
    } else {
      whenConnected(this::sendRequest);
    }
  }

  private void sendRequest() {
    application.attempts.sent(request, connection);
    if (connection.route.local
        && DirectCallOption.isSet(options)
        && connection.member.isRunning()) {
      tracers.forEach(ClientStreamTracer::outboundHeaders);
      accepted = true;
      inline = true;
      serve();
      inline = false;
      deliver();
    } else {
      if (application.losesRequest.test(request)) {
        connection.reset();
      }
      begin(this::serve);
      tracers.forEach(tracer -> tracer.outboundMessageSent(0, sizeOf(request), sizeOf(request)));
    }
  }

  private static int sizeOf(Object message) {
    return message instanceof MessageLite proto ? proto.getSerializedSize() : 0;
  }

  private void open() {
    MemberProcess member = hop == null ? connection.member : hop.member;
    served =
        member.call(
            hop == null ? connection.atMember() : member.connect(),
            method,
            headers,
            this::sendHeaders,
            this::translate,
            this::sendTrailers);
  }

  private void translate(A response) {
    if (translation == null || isUnary()) {
      sendResponse(response);
    } else {
      translation.response(response, this::sendResponse);
    }
  }

  private void sendHeaders(Metadata sent) {
    respond(
        0,
        () -> {
          tracers.forEach(tracer -> tracer.inboundHeaders(sent));
          listener.onHeaders(sent);
        });
  }

  private void sendResponse(A response) {
    int size = sizeOf(response);
    for (int offset = 0; offset <= size; offset += Downlink.PACKET_BYTES) {
      int bytes = Math.min(Downlink.PACKET_BYTES, size - offset);
      boolean first = offset == 0;
      respond(
          bytes,
          () -> {
            if (first) {
              tracers.forEach(tracer -> tracer.inboundMessage(responses));
              responses++;
            }
            tracers.forEach(tracer -> tracer.inboundWireSize(bytes));
            if (bytes < Downlink.PACKET_BYTES) {
              receive(response);
            }
          });
    }
  }

  private void sendTrailers(Status ended, Metadata sent) {
    over = true;
    if (!ended.isOk()) {
      application.attempts.failed(request);
    }
    respond(
        0,
        () -> {
          tracers.forEach(tracer -> tracer.inboundTrailers(sent));
          trailers = translation == null ? sent : new Metadata();
          status = connection.route.local ? ended : ended.withCause(null);
          status = translation == null ? status : GrpcProxyStream.status(method, status);
        });
    if (hop != null) {
      hop.toProxy(hop::end);
    }
  }

  private void receive(A response) {
    ArrayDeque<Long> unanswered = sentNanos.get(leaseOf(response));
    if (unanswered != null && !unanswered.isEmpty()) {
      application.claims.answered(response, unanswered.remove());
    }
    received.add(response);
  }

  private void serve() {
    open();
    atMember(() -> served.onMessage(request));
    atMember(() -> served.onHalfClose());
  }

  private void atMember(Runnable event) {
    if (served != null && !over) {
      event.run();
    }
  }

  private void respond(int bytes, Runnable arrival) {
    if (inline) {
      arrival.run();
    } else if (hop != null) {
      hop.toProxy(() -> toClient(bytes, arrival));
    } else {
      toClient(bytes, arrival);
    }
  }

  private void toClient(int bytes, Runnable arrival) {
    connection.respond(
        bytes,
        () -> {
          if (status == null) {
            arrival.run();
            deliver();
          }
        });
  }

  @Override
  public void request(int messages) {
    demand += messages;
    if (!received.isEmpty()) {
      application.eventLoop.execute(this::deliver);
    }
  }

  private void deliver() {
    while (demand > 0 && !received.isEmpty()) {
      demand--;
      try {
        listener.onMessage(received.remove());
      } catch (RuntimeException | Error thrown) {
        application.run.uncaught(application.process, thrown);
        abort(Status.CANCELLED.withDescription("Failed to read message.").withCause(thrown));
      }
    }
    if (status != null && received.isEmpty() && !closed) {
      closed = true;
      cancelDeadline.run();
      if (connection != null) {
        connection.remove(this);
      }
      tracers.forEach(tracer -> tracer.streamClosed(status));
      listener.onClose(status, trailers);
    }
  }

  @Override
  public void cancel(String message, Throwable cause) {
    cancelled = true;
    if (listener != null) {
      abort(Status.CANCELLED.withDescription(message).withCause(cause));
    }
  }

  /** Ends the call at the client, and tells the member. */
  void abort(Status reason) {
    if (closed || (status != null && received.isEmpty())) {
      return;
    }
    application.attempts.failed(request);
    status = reason;
    received.clear();
    application.eventLoop.execute(this::deliver);
    if (connection != null) {
      connection.toServer(this::cancelAtMember);
    }
  }

  private void cancelAtMember() {
    if (hop != null) {
      hop.end();
    }
    forward(
        () -> {
          atMember(() -> served.onCancel());
          over = true;
        });
  }
}

package dev.balsa.jepsen.apps;

import dev.balsa.api.DirectCallOption;
import dev.balsa.jepsen.sim.MemberProcess;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/** A gRPC call on a simulated connection, with flow control, deadline and cancellation. */
final class SimCall<Q, A> extends ClientCall<Q, A> {

  private final Application application;

  /** Null if the channel was not connected. */
  private final SimConnection connection;

  private final MethodDescriptor<Q, A> method;
  private final CallOptions options;
  private final ArrayDeque<A> received = new ArrayDeque<>();

  /** When the requests without a response were sent; leases answer each one, in order. */
  private final ArrayDeque<Long> sentNanos = new ArrayDeque<>();

  private Listener<A> listener;
  private Metadata headers;
  private Q request;
  private long demand;

  /** How the call ends, once the received messages are delivered; null until that is known. */
  private Status status;

  private boolean cancelled;
  private boolean closed;
  private Runnable cancelDeadline = () -> {};

  /** Whether an embedded member serves the call on the caller's thread just now. */
  private boolean inline;

  // The member's side.
  private MemberProcess.ServedCall<Q> served;
  private boolean over;

  SimCall(
      Application application,
      SimConnection connection,
      MethodDescriptor<Q, A> method,
      CallOptions options) {
    this.application = application;
    this.connection = connection;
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
    if (connection == null || connection.isClosed()) {
      abort(Status.UNAVAILABLE.withDescription("connection refused"));
      return;
    }
    connection.add(this);
    if (options.getDeadline() != null) {
      long nanos = options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS);
      cancelDeadline = application.eventLoop.after(nanos, () -> abort(Status.DEADLINE_EXCEEDED));
    }
    if (!isUnary()) {
      connection.request(this::open);
    }
  }

  @Override
  public void sendMessage(Q message) {
    if (cancelled) {
      throw new IllegalStateException("call was cancelled");
    }
    application.process.allocate("a message");
    sentNanos.add(application.run.now());
    if (isUnary()) {
      request = message;
    } else if (status == null) {
      connection.request(() -> atMember(() -> served.onMessage(message)));
    }
  }

  @Override
  public void halfClose() {
    if (cancelled) {
      throw new IllegalStateException("call was cancelled");
    } else if (status != null || application.process.hasEnded()) {
      return;
    } else if (!isUnary()) {
      connection.request(() -> atMember(() -> served.onHalfClose()));
      return;
    }
    var info = ClientStreamTracer.StreamInfo.newBuilder().setCallOptions(options).build();
    for (ClientStreamTracer.Factory tracers : options.getStreamTracerFactories()) {
      tracers.newClientStreamTracer(info, headers).outboundHeaders();
    }
    if (connection.route.local
        && DirectCallOption.isSet(options)
        && connection.member.isRunning()) {
      inline = true;
      serve();
      inline = false;
      deliver();
    } else {
      connection.request(this::serve);
    }
  }

  private void open() {
    served =
        connection.member.call(
            method,
            headers,
            response -> respond(() -> receive(response)),
            ended -> {
              over = true;
              respond(() -> status = ended);
            });
  }

  private void receive(A response) {
    if (!sentNanos.isEmpty()) {
      application.claims.answered(response, sentNanos.remove());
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

  private void respond(Runnable arrival) {
    if (inline) {
      arrival.run();
      return;
    }
    connection.respond(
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
      listener.onClose(status, new Metadata());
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
    status = reason;
    received.clear();
    application.eventLoop.execute(this::deliver);
    if (connection != null) {
      connection.toMember(
          () -> {
            atMember(() -> served.onCancel());
            over = true;
          });
    }
  }
}

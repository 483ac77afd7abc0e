package dev.balsa.server.cluster.peer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Passes the calls of one channel on only when it has a connection, and fails them itself, as gRPC
 * would, if there is none to be had. A tracing agent in the host application records every call
 * that gets past this interceptor, and a member tries a stopped peer several times a second.
 */
final class ConnectGate implements ClientInterceptor {

  private final ScheduledExecutorService loop;
  private final AtomicLong sockets = new AtomicLong();
  private volatile ManagedChannel channel;

  /** The number of the newest socket that has ended. Only the loop uses it. */
  private long newestEnded;

  /** Why that socket reached no member; null if only gRPC knows why it has ended. */
  private volatile Throwable notConnected;

  /**
   * @param loop the one thread that serves the channel's sockets
   */
  ConnectGate(ScheduledExecutorService loop) {
    this.loop = loop;
  }

  /** Builds the channel, whose sockets must have the {@link #observer}. */
  ManagedChannel build(NettyChannelBuilder builder) {
    channel = builder.intercept(this).build();
    return channel;
  }

  /** Returns the handler for a new socket. Only a call would learn from gRPC why it has failed. */
  ConnectObserver observer(boolean secure) {
    long socket = sockets.incrementAndGet();
    return new ConnectObserver(secure, cause -> ended(socket, cause));
  }

  /** A member that stops refuses new sockets before it closes the old one. */
  private void ended(long socket, Throwable cause) {
    if (socket > newestEnded) {
      newestEnded = socket;
      notConnected = cause;
    }
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return options.isWaitForReady() || channel.getState(false) == ConnectivityState.READY
        ? next.newCall(method, options)
        : new HeldCall<>(method, options, next);
  }

  /** A call that waits for the outcome of the channel's attempt to connect. */
  private final class HeldCall<Q, A> extends ClientCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private final Channel next;
    private final Context context = Context.current();

    /** Null until the real call has caught up with the steps. */
    private volatile ClientCall<Q, A> real;

    // Guarded by this.
    private final Queue<Consumer<ClientCall<Q, A>>> steps = new ArrayDeque<>();
    private Listener<A> listener;
    private Future<?> timeout;
    private boolean released;
    private boolean failed;

    HeldCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      this.method = method;
      this.options = options;
      this.next = next;
    }

    @Override
    public void start(Listener<A> responses, Metadata headers) {
      synchronized (this) {
        listener = responses;
      }
      forward(call -> call.start(responses, headers));
      onLoop(
          () -> {
            setTimeout(options.getDeadline());
            awaitConnection();
          });
    }

    private synchronized void setTimeout(Deadline deadline) {
      if (deadline != null && !failed) {
        Status late = Status.DEADLINE_EXCEEDED.withDescription("timed out while connecting");
        timeout = deadline.runOnExpiration(() -> fail(late), loop);
      }
    }

    /** On the loop, no callback of the real call can come while it catches up. */
    private void onLoop(Runnable step) {
      try {
        loop.execute(step);
      } catch (RejectedExecutionException ended) {
        fail(Status.UNAVAILABLE.withDescription("this member is stopping"));
      }
    }

    private void awaitConnection() {
      if (hasFailed()) {
        return;
      }
      ConnectivityState state = channel.getState(true);
      Throwable cause = notConnected;
      if (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
        channel.notifyWhenStateChanged(state, () -> onLoop(this::awaitConnection));
      } else if (state == ConnectivityState.SHUTDOWN) {
        fail(Status.UNAVAILABLE.withDescription("the connection was closed"));
      } else if (state == ConnectivityState.TRANSIENT_FAILURE && cause != null) {
        fail(Status.UNAVAILABLE.withDescription("cannot connect").withCause(cause));
      } else { // also after a failed TLS handshake, whose reason only gRPC knows
        context.run(this::release);
      }
    }

    private synchronized boolean hasFailed() {
      return failed;
    }

    private void release() {
      synchronized (this) {
        if (failed) {
          return;
        }
        released = true;
        cancelTimeout();
      }
      ClientCall<Q, A> call = next.newCall(method, options);
      for (var step = nextStep(call); step != null; step = nextStep(call)) {
        step.accept(call);
      }
    }

    private synchronized Consumer<ClientCall<Q, A>> nextStep(ClientCall<Q, A> call) {
      if (steps.isEmpty()) {
        real = call;
      }
      return steps.poll();
    }

    /** Ends the call, unless the real one has taken over. */
    private void fail(Status status) {
      Listener<A> responses;
      synchronized (this) {
        if (released || failed) {
          return;
        }
        failed = true;
        steps.clear();
        cancelTimeout();
        responses = listener;
      }
      if (responses != null) {
        Executor executor = options.getExecutor() == null ? Runnable::run : options.getExecutor();
        executor.execute(() -> responses.onClose(status, new Metadata()));
      }
    }

    private void cancelTimeout() {
      if (timeout != null) {
        timeout.cancel(false);
      }
    }

    private void forward(Consumer<ClientCall<Q, A>> step) {
      if (real == null) {
        synchronized (this) {
          if (real == null) {
            if (!failed) {
              steps.add(step);
            }
            return;
          }
        }
      }
      step.accept(real);
    }

    @Override
    public void request(int messages) {
      forward(call -> call.request(messages));
    }

    @Override
    public void sendMessage(Q message) {
      ClientCall<Q, A> open = real;
      if (open != null) {
        open.sendMessage(message); // every Raft message, so without an allocation
      } else {
        forward(call -> call.sendMessage(message));
      }
    }

    @Override
    public void halfClose() {
      forward(ClientCall::halfClose);
    }

    @Override
    public void cancel(String message, Throwable cause) {
      fail(Status.CANCELLED.withDescription(message).withCause(cause));
      forward(call -> call.cancel(message, cause));
    }

    @Override
    public boolean isReady() {
      ClientCall<Q, A> open = real;
      return open != null && open.isReady();
    }
  }
}

package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.api.WatchRequest;
import dev.balsa.client.env.SystemEnvironment;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The environment of a client that has no threads of its own: time stands still, and an {@link
 * InlineServer} answers on the calling thread.
 */
final class InlineEnvironment extends SystemEnvironment {

  private final InlineServer server;

  /** The timer's tasks without a delay; null once the client is set up. */
  private Queue<Runnable> setup = new ArrayDeque<>();

  private InlineEnvironment(InlineServer server) {
    this.server = server;
  }

  static BalsaClient connect(InlineServer server) {
    BalsaClient.Builder builder =
        BalsaClient.builder().endpoints("127.0.0.1:1").executor(Runnable::run);
    InlineEnvironment environment = new InlineEnvironment(server);
    environment.applyTo(builder);
    BalsaClient client = builder.build();
    // The first write needs the timer to learn that the server has no write IDs.
    client.leases().revoke(-1).seen();
    while (!environment.setup.isEmpty()) {
      environment.setup.remove().run();
    }
    environment.setup = null;
    return client;
  }

  @Override
  public long nanoTime() {
    return 0;
  }

  @Override
  public long wallMillis() {
    return 0;
  }

  @Override
  public Random random() {
    return new Random(1);
  }

  @Override
  public <T> Set<T> newConcurrentSet() {
    return new CopyOnWriteArraySet<>();
  }

  /** The model checker lets every timeout pass at once. */
  @Override
  public void join(Thread thread, long nanos) throws InterruptedException {
    thread.join();
  }

  @Override
  public Scheduler newScheduler() {
    return new Scheduler() {
      @Override
      public Runnable after(long nanos, Runnable task) {
        if (nanos == 0 && setup != null) {
          setup.add(task);
        }
        return () -> {};
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public ManagedChannel openChannel(String endpoint, Supplier<ManagedChannel> configured) {
    return new InlineChannel();
  }

  private void deliverEvents() {
    for (Runnable next = server.nextDelivery(false);
        next != null;
        next = server.nextDelivery(true)) {
      next.run();
    }
  }

  private final class InlineCall<Q, A> extends ClientCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    private Listener<A> listener;
    private Q request;

    private InlineCall(MethodDescriptor<Q, A> method) {
      this.method = method;
    }

    @Override
    public void start(Listener<A> responses, Metadata headers) {
      listener = responses;
    }

    @Override
    public void sendMessage(Q message) {
      request = message;
      if (message instanceof WatchRequest watch) {
        server.watch(watch, this::respond);
        deliverEvents();
      }
    }

    @Override
    public void halfClose() {
      if (method.getFullMethodName().startsWith("balsa.")) {
        listener.onClose(
            Status.UNIMPLEMENTED.withDescription("unknown service balsa.Writes"), new Metadata());
        return;
      }
      Object response = server.answer(request);
      deliverEvents();
      if (response != null) {
        respond(response);
      }
      listener.onClose(
          response == null
              ? Status.NOT_FOUND.withDescription(ServerError.LEASE_NOT_FOUND.text())
              : Status.OK,
          new Metadata());
    }

    @SuppressWarnings("unchecked") // the server answers each request with its type of response
    private void respond(Object response) {
      listener.onMessage((A) response);
    }

    @Override
    public void request(int messages) {}

    @Override
    public void cancel(String message, Throwable cause) {}
  }

  private final class InlineChannel extends ManagedChannel {
    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      for (ClientStreamTracer.Factory each : options.getStreamTracerFactories()) {
        each.newClientStreamTracer(null, null).outboundHeaders(); // every request arrives
      }
      return new InlineCall<>(method);
    }

    @Override
    public ConnectivityState getState(boolean connect) {
      return ConnectivityState.READY;
    }

    @Override
    public void notifyWhenStateChanged(ConnectivityState source, Runnable callback) {}

    @Override
    public String authority() {
      return "inline";
    }

    @Override
    public ManagedChannel shutdown() {
      return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
      return this;
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return true;
    }
  }
}

package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.FairSemaphore;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Context;
import io.grpc.Drainable;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the calls of clients in this JVM among the requests of the {@link MemoryAccount}, and lets
 * their writes take turns, in order. As with the {@link LargeRequests} of a port, a request stays
 * with its client until its turn, so a burst waits and takes a bounded part of the member's memory.
 * Responses are the application's memory. Thread-safe.
 */
final class InProcessAdmission implements ServerInterceptor {

  /** The objects of a call. */
  private static final int CALL_BYTES = 512;

  /** Half of the writes that a member can have in progress. */
  private static final int MAX_TURNS = 8_192;

  /** Their requests may be large, and their turns end within the timeout of a request. */
  private static final Set<String> WRITES = Set.of("Put", "Txn", "DeleteRange");

  private static final MethodDescriptor.Marshaller<InputStream> UNREAD =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
          return message;
        }

        @Override
        public InputStream parse(InputStream message) {
          return message;
        }
      };

  private final MemoryAccount.Pool requests;
  private final Executor thread;
  private final FairSemaphore turns;

  /** The writes that wait for their turn or for the thread, which no other write may overtake. */
  private final AtomicInteger queued = new AtomicInteger();

  /**
   * @param thread runs the handlers of in-process calls
   */
  InProcessAdmission(MemoryAccount memory, Executor thread) {
    this.requests = memory.requests();
    this.thread = thread;
    this.turns = new FairSemaphore(memory.plan().pendingWriteBytes() / 2);
  }

  static boolean takesTurns(MethodDescriptor<?, ?> method) {
    return WRITES.contains(method.getBareMethodName());
  }

  /** The turn of a write, which it has not taken yet. */
  Turn turn(int requestBytes) {
    long bytes = (long) CALL_BYTES + requestBytes;
    return new Turn(bytes, turns.permit(Math.max(bytes, turns.capacity() / MAX_TURNS)));
  }

  /** Counts a call that does not wait. */
  Turn count(int requestBytes) {
    Turn turn = new Turn((long) CALL_BYTES + requestBytes, null);
    turn.begin();
    return turn;
  }

  /** The time in which a request counts as the member's memory. */
  final class Turn {
    private final long bytes;

    /** Null if the call does not wait. */
    private final FairSemaphore.Permit permit;

    // Guarded by this.
    private boolean waits;
    private boolean counted;
    private boolean ended;

    private Turn(long bytes, FairSemaphore.Permit permit) {
      this.bytes = bytes;
      this.permit = permit;
    }

    /** Begins the turn, unless it has to be awaited. */
    boolean tryTake() {
      return queued.get() == 0 && permit.tryAcquire() && begin();
    }

    /**
     * Serves the write on the member's thread when it has its turn.
     *
     * @param refuse runs instead if that thread has too many steps waiting
     */
    void await(Runnable serve, Runnable refuse) {
      synchronized (this) {
        waits = !ended;
        queued.addAndGet(waits ? 1 : 0);
      }
      permit.acquire(
          () -> {
            try {
              thread.execute(() -> serveQueued(serve));
            } catch (RejectedExecutionException full) {
              refuse.run();
            }
          });
    }

    private void serveQueued(Runnable serve) {
      try {
        if (begin()) {
          serve.run();
        }
      } finally {
        dequeue();
      }
    }

    private synchronized void dequeue() {
      queued.addAndGet(waits ? -1 : 0);
      waits = false;
    }

    /** Returns false if the call has ended. */
    private synchronized boolean begin() {
      counted = !ended;
      requests.add(counted ? bytes : 0);
      return counted;
    }

    /** Ends the turn, or the wait for it. Idempotent. */
    void end() {
      synchronized (this) {
        requests.add(counted ? -bytes : 0);
        counted = false;
        ended = true;
        dequeue();
      }
      if (permit != null) {
        permit.release();
      }
    }
  }

  /** A service whose requests pass this admission before they are read. */
  ServerServiceDefinition guard(ServerServiceDefinition service) {
    return ServerInterceptors.intercept(
        ServerInterceptors.useMarshalledMessages(service, UNREAD), this);
  }

  @Override
  @SuppressWarnings("unchecked") // the messages of a guarded service are streams
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    ServerCall.Listener<Q> handler = next.startCall(call, headers);
    // The messages of a stream stay with their client until the handler asks for them.
    return call.getMethodDescriptor().getType().clientSendsOneMessage()
        ? (ServerCall.Listener<Q>) new Admitted(call, (ServerCall.Listener<InputStream>) handler)
        : handler;
  }

  /** The listener of a call with one request. For the member's thread. */
  private final class Admitted extends SimpleForwardingServerCallListener<InputStream> {
    private final ServerCall<?, ?> call;

    /** Null until the request has arrived. */
    private Turn turn;

    /** The request of a write that has not had its turn; otherwise null. */
    private InputStream unread;

    Admitted(ServerCall<?, ?> call, ServerCall.Listener<InputStream> handler) {
      super(handler);
      this.call = call;
    }

    @Override
    public void onMessage(InputStream message) {
      try {
        if (turn == null && takesTurns(call.getMethodDescriptor())) {
          unread = keep(message);
          turn = turn(unread.available());
          return;
        }
        turn = turn == null ? count(message.available()) : turn;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      passRequest(); // if there is one, the handler refuses the second
      super.onMessage(message);
    }

    /**
     * Protobuf's stream only refers to the client's message. Any other may be unreadable once gRPC
     * has closed it.
     */
    private static InputStream keep(InputStream message) throws IOException {
      return message instanceof Drainable && message instanceof KnownLength
          ? message
          : new ByteArrayInputStream(message.readAllBytes());
    }

    @Override
    public void onHalfClose() {
      if (unread == null || turn.tryTake()) {
        serve();
      } else {
        turn.await(
            Context.current().wrap(this::serve),
            () -> call.close(EtcdError.REQUEST_TOO_MANY_REQUESTS.status(), new Metadata()));
      }
    }

    private void serve() {
      passRequest();
      super.onHalfClose();
    }

    private void passRequest() {
      InputStream request = unread;
      unread = null;
      if (request != null) {
        super.onMessage(request);
      }
    }

    @Override
    public void onComplete() {
      end();
      super.onComplete();
    }

    @Override
    public void onCancel() {
      end();
      super.onCancel();
    }

    private void end() {
      if (turn != null) {
        turn.end();
      }
    }
  }
}

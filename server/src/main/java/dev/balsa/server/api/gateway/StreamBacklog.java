package dev.balsa.server.api.gateway;

import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.server.api.calls.SocketProgress;
import dev.balsa.server.api.calls.UnsentMessages;
import io.grpc.Attributes;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The large messages that a call of the gateway has not sent yet. Those of a stream count among the
 * {@link UnsentMessages}, so it pauses as a gRPC stream does. Thread-safe.
 */
final class StreamBacklog implements UnsentMessages.Stream {
  /** A message stays in the heap beside its JSON, which is a third longer, and has field names. */
  private static final int HEAP_BYTES_PER_BYTE = 3;

  /** Null if the call never pauses. */
  private final UnsentMessages ofConnection;

  private final SocketProgress socket;
  private final Runnable resume;
  private final Runnable reset;
  private final AtomicInteger messages = new AtomicInteger();

  /** Counts the beginnings and ends of writes, so it is odd while a part waits for the client. */
  private final AtomicLong progress = new AtomicLong();

  private volatile long progressAtSearch;

  StreamBacklog(Routes.Route route, Attributes connection, Runnable resume, Runnable reset) {
    // A unary call counts its own response. Renewals are small, and must not wait for events.
    boolean pauses = route.answersMany() && !(route.response() instanceof LeaseKeepAliveResponse);
    this.ofConnection = pauses ? connection.get(UnsentMessages.ATTRIBUTE) : null;
    this.socket = SocketProgress.of(connection);
    this.resume = resume;
    this.reset = reset;
  }

  void open() {
    if (ofConnection != null) {
      ofConnection.opened(this);
    }
  }

  void close() {
    if (ofConnection != null) {
      ofConnection.closed(this);
    }
  }

  /** Whether the call may send another message; otherwise it is resumed later. */
  boolean hasRoom() {
    return ofConnection == null || (messages.get() == 0 && ofConnection.hasRoom(this));
  }

  /** Counts a message or a piece if it is large; the result is to be run when it has left. */
  Runnable hold(long messageBytes) {
    return messageBytes <= Gateway.LARGE_BYTES
        ? () -> {}
        : reserve(HEAP_BYTES_PER_BYTE * messageBytes);
  }

  /** Counts memory until the result is run. */
  Runnable reserve(long bytes) {
    if (ofConnection == null) {
      return () -> {};
    }
    messages.incrementAndGet();
    ofConnection.add(bytes);
    return () -> {
      ofConnection.add(-bytes);
      messages.decrementAndGet();
    };
  }

  /** A part is being written; the result is to be run when the socket has taken it. */
  Runnable writing(Runnable next) {
    progress.incrementAndGet();
    return () -> {
      progress.incrementAndGet();
      next.run();
    };
  }

  long progress() {
    return progress.get();
  }

  @Override
  public void resume() {
    resume.run();
  }

  @Override
  public void resetIfStalled() {
    boolean draining = socket.isDraining(UnsentMessages.STALL_NANOS);
    long now = progress.get();
    if (!draining && now % 2 == 1 && now == progressAtSearch) {
      reset.run();
    }
    progressAtSearch = now;
  }
}

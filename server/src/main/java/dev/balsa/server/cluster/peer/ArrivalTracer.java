package dev.balsa.server.cluster.peer;

import dev.balsa.server.platform.env.Clock;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;

/**
 * Reports that bytes of a call are arriving, also in the middle of a message. On a narrow link, the
 * sender's pings wait behind its data, so only the receiver can tell it that the link works. For
 * the call's event loop.
 */
final class ArrivalTracer extends ServerStreamTracer {
  /** Well below the shortest time for which a sender of entries or a snapshot accepts silence. */
  private static final long INTERVAL_NANOS = 2_000_000_000L;

  private static final Context.Key<ArrivalTracer> CURRENT = Context.key("balsa-arrivals");

  private final Clock clock;
  private long reportedNanos;

  /** Null if the call has no use for reports. */
  private Runnable listener;

  private ArrivalTracer(Clock clock) {
    this.clock = clock;
  }

  static Factory factory(Clock clock) {
    return new Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new ArrivalTracer(clock);
      }
    };
  }

  /** Runs the listener every few seconds while the call that is starting receives bytes. */
  static void listen(Runnable listener) {
    ArrivalTracer tracer = CURRENT.get();
    tracer.listener = listener;
    tracer.reportedNanos = tracer.clock.nanoTime();
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(CURRENT, this);
  }

  @Override
  public void inboundWireSize(long bytes) {
    if (listener != null && clock.nanoTime() - reportedNanos >= INTERVAL_NANOS) {
      reportedNanos = clock.nanoTime();
      listener.run();
    }
  }
}

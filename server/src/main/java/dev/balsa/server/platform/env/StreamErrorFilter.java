package dev.balsa.server.platform.env;

import dev.balsa.server.platform.logging.Log;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Lowers gRPC's messages about broken streams and connections to Balsa's debug level. gRPC logs a
 * stack trace for each call and connection of a client that has disconnected, or of a peer that was
 * paused.
 *
 * <p>The application's own gRPC servers share the loggers. So the filter acts only on Balsa's event
 * loops, and goes with the last of them.
 */
final class StreamErrorFilter implements Filter {

  private static final Log LOG = Log.of(StreamErrorFilter.class);

  private static final String PACKAGE = "io.grpc.netty.shaded.io.grpc.netty.";

  private static final List<Logger> GRPC =
      List.of(
          Logger.getLogger(PACKAGE + "NettyServerHandler"),
          Logger.getLogger(PACKAGE + "NettyServerTransport.connections"));

  private static final List<String> BROKEN = List.of("Stream Error", "Transport failed");

  private final Filter previous;
  private final Set<Thread> loops = ConcurrentHashMap.newKeySet();

  private StreamErrorFilter(Filter previous) {
    this.previous = previous;
  }

  /** Filters what a thread logs, until it calls {@link #leave}. */
  static void enter(Thread loop) {
    for (Logger each : GRPC) {
      synchronized (each) {
        var filter =
            each.getFilter() instanceof StreamErrorFilter own
                ? own
                : new StreamErrorFilter(each.getFilter());
        filter.loops.add(loop);
        each.setFilter(filter);
      }
    }
  }

  static void leave() {
    for (Logger each : GRPC) {
      synchronized (each) {
        if (each.getFilter() instanceof StreamErrorFilter own
            && own.loops.remove(Thread.currentThread())
            && own.loops.isEmpty()) {
          each.setFilter(own.previous);
        }
      }
    }
  }

  @Override
  public boolean isLoggable(LogRecord record) {
    if (loops.contains(Thread.currentThread())
        && BROKEN.contains(String.valueOf(record.getMessage()))) {
      LOG.debug("a stream or connection has failed", record.getThrown());
      return false;
    }
    return previous == null || previous.isLoggable(record);
  }
}

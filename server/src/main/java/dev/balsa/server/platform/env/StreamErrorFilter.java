package dev.balsa.server.platform.env;

import dev.balsa.server.platform.logging.Log;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Lowers gRPC's warnings about broken streams to Balsa's debug level. gRPC logs a stack trace for
 * each call of a client that has disconnected, or of a peer that was paused.
 *
 * <p>The application's own gRPC servers share the logger. So the filter acts only on Balsa's event
 * loops, and goes with the last of them.
 */
final class StreamErrorFilter implements Filter {

  private static final Log LOG = Log.of(StreamErrorFilter.class);

  private static final Logger GRPC =
      Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");

  private final Filter previous = GRPC.getFilter();
  private final Set<Thread> loops = ConcurrentHashMap.newKeySet();

  private StreamErrorFilter() {}

  /** Filters what a thread logs, until it calls {@link #leave}. */
  static void enter(Thread loop) {
    synchronized (GRPC) {
      var filter =
          GRPC.getFilter() instanceof StreamErrorFilter own ? own : new StreamErrorFilter();
      filter.loops.add(loop);
      GRPC.setFilter(filter);
    }
  }

  static void leave() {
    synchronized (GRPC) {
      if (GRPC.getFilter() instanceof StreamErrorFilter own
          && own.loops.remove(Thread.currentThread())
          && own.loops.isEmpty()) {
        GRPC.setFilter(own.previous);
      }
    }
  }

  @Override
  public boolean isLoggable(LogRecord record) {
    if ("Stream Error".equals(record.getMessage()) && loops.contains(Thread.currentThread())) {
      LOG.debug("a stream has failed", record.getThrown());
      return false;
    }
    return previous == null || previous.isLoggable(record);
  }
}

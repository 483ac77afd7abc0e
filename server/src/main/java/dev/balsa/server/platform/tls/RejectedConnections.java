package dev.balsa.server.platform.tls;

import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Logs the connections that a port rejects, with etcd's messages. Clients keep retrying, so each
 * reason is logged once an hour for each address. Remembers the last {@value #MAX_REMEMBERED}.
 * Thread-safe.
 */
public final class RejectedConnections {

  static final int MAX_REMEMBERED = 1_000;
  static final long SILENT_MINUTES = 60;

  private static final Log LOG = Log.of(RejectedConnections.class);

  /** An address and a reason. */
  private record Told(Object address, String reason) {}

  private final String endpoint;

  /** What was logged recently, with the task that removes it; oldest first. Guarded by itself. */
  private final Map<Told, Future<?>> logged = new LinkedHashMap<>();

  /**
   * @param endpoint the users of the port: {@code client} or {@code peer}
   */
  public RejectedConnections(String endpoint) {
    this.endpoint = endpoint;
  }

  /** Logs a rejected connection, unless the same was logged recently. */
  public void log(ChannelHandlerContext connection, String reason) {
    SocketAddress from = connection.channel().remoteAddress();
    InetSocketAddress inet = from instanceof InetSocketAddress address ? address : null;
    Told rejection = new Told(inet == null ? "socket" : inet.getAddress(), reason);
    if (!remember(rejection, connection.executor())) {
      return;
    }
    LOG.warn(
        "rejected connection on " + endpoint + " endpoint",
        "remote-addr",
        inet == null ? String.valueOf(from) : NetUtil.toSocketAddressString(inet),
        "error",
        reason);
  }

  private boolean remember(Told rejection, ScheduledExecutorService loop) {
    synchronized (logged) {
      if (logged.containsKey(rejection)) {
        return false;
      }
      logged.put(
          rejection, loop.schedule(() -> forget(rejection), SILENT_MINUTES, TimeUnit.MINUTES));
      if (logged.size() > MAX_REMEMBERED) {
        Iterator<Future<?>> oldest = logged.values().iterator();
        oldest.next().cancel(false);
        oldest.remove();
      }
      return true;
    }
  }

  private void forget(Told old) {
    synchronized (logged) {
      logged.remove(old);
    }
  }
}

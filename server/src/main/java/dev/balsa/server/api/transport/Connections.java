package dev.balsa.server.api.transport;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.tls.RejectedConnections;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Limits the number of open client connections, so that the member always has file descriptors left
 * for its files. Thread-safe.
 */
final class Connections {

  private static final Log LOG = Log.of(Connections.class);

  /** File descriptors reserved for the member's own files; the same number as in etcd. */
  static final long RESERVED_DESCRIPTORS = 150;

  /**
   * This many are allowed on every system; only beyond that the system's limit is read, which is
   * slow.
   */
  private static final int ALWAYS_FINE = 256;

  private final RejectedConnections rejected = new RejectedConnections("client");
  private final AtomicInteger open = new AtomicInteger();
  private final LongSupplier descriptors;

  /** Read when it first matters. */
  private volatile long limit;

  private volatile boolean warned;

  Connections() {
    this(Connections::descriptorsOfThisProcess);
  }

  /**
   * For tests with other limits.
   *
   * @param descriptors how many files the process may have open
   */
  Connections(LongSupplier descriptors) {
    this.descriptors = descriptors;
  }

  /**
   * Counts a new connection; false if it has to be closed at once. {@link #release} must follow in
   * both cases.
   */
  boolean admit() {
    int now = open.incrementAndGet();
    if (now <= ALWAYS_FINE || now <= limit()) {
      return true;
    }
    if (!warned) {
      warned = true;
      LOG.warn("too many connections; rejecting new ones until others close", "limit", limit());
    }
    return false;
  }

  /** The log of connections that use a protocol which their port does not serve. */
  RejectedConnections rejected() {
    return rejected;
  }

  void release() {
    if (open.decrementAndGet() <= ALWAYS_FINE) {
      warned = false;
    }
  }

  private long limit() {
    if (limit == 0) {
      limit = Math.max(ALWAYS_FINE, descriptors.getAsLong() - RESERVED_DESCRIPTORS);
    }
    return limit;
  }

  private static long descriptorsOfThisProcess() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : Integer.MAX_VALUE;
  }
}

package dev.balsa.server.platform.env;

import dev.balsa.mvcc.backend.OpenFileLimit;
import dev.balsa.mvcc.backend.RocksConfig;
import dev.balsa.server.platform.logging.Log;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Limits the open connections of a port, so that the member always has file descriptors left for
 * its files. It counts the descriptors of the whole process, because other ports, other members and
 * an embedding application draw on the same limit. Thread-safe.
 */
public final class ConnectionLimit {

  /** The most connections of a peer port: far more than members need. */
  public static final int MAX_OF_PEERS = 512;

  private static final Log LOG = Log.of(ConnectionLimit.class);

  /** Kept for the log, snapshots, backups, and the connections that every port always admits. */
  private static final long RESERVED = 200;

  /** Always admitted, so that members and probes get through while clients have taken the rest. */
  private static final int MIN_OF_CLIENTS = 16;

  private static final int MIN_OF_PEERS = 64;

  /** Until it counts again, a port takes only this part of the spare descriptors. */
  private static final int SHARE = 4;

  /** Counting takes time in proportion to the open descriptors, so a count is used for a while. */
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long VALID_WITHOUT_ROOM_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int min;
  private final int max;
  private final LongUnaryOperator spareDescriptors;
  private final LongSupplier nanoTime;

  private int open;
  private long allowed;
  private boolean hadRoom = true;
  private long countedNanos;

  /** The open connections at the last warning; 0 once half of them have closed. */
  private volatile int warnedAt;

  /**
   * @param spareDescriptors gets the connections of this port, and returns how many more the
   *     process can afford; negative if it has too many
   */
  ConnectionLimit(int min, int max, LongUnaryOperator spareDescriptors, LongSupplier nanoTime) {
    this.min = min;
    this.max = max;
    this.spareDescriptors = spareDescriptors;
    this.nanoTime = nanoTime;
  }

  /** Returns the limit of a port for clients or for monitoring. */
  public static ConnectionLimit forClients(int max) {
    return ofThisProcess(MIN_OF_CLIENTS, max);
  }

  /** Returns the limit of a peer port. */
  public static ConnectionLimit forPeers() {
    return ofThisProcess(MIN_OF_PEERS, MAX_OF_PEERS);
  }

  /**
   * Returns the limit of a peer port with TLS before its handshakes. It has no maximum, because
   * callers without a certificate could otherwise take all places of the members.
   */
  public static ConnectionLimit forPeerHandshakes() {
    return ofThisProcess(MIN_OF_PEERS, Integer.MAX_VALUE);
  }

  private static ConnectionLimit ofThisProcess(int min, int max) {
    return new ConnectionLimit(
        min, max, ConnectionLimit::spareInThisProcess, SystemEnvironment.SYSTEM_CLOCK::nanoTime);
  }

  /**
   * Counts a new connection; false if it has to be closed at once. {@link #release} must follow in
   * both cases.
   */
  public boolean admit() {
    if (count()) {
      return true;
    }
    if (warnedAt == 0) {
      int admitted = open() - 1;
      warnedAt = admitted;
      LOG.warn(
          "too many connections; rejecting new ones until others close",
          "limit",
          admitted,
          "advice",
          "find the client that leaks them, or raise the limit of open files (ulimit -n) or the heap");
    }
    return false;
  }

  private synchronized boolean count() {
    open++;
    if (open <= min || open > max) {
      return open <= min;
    }
    long nowNanos = nanoTime.getAsLong();
    long ageNanos = nowNanos - countedNanos;
    if (hadRoom ? open > allowed || ageNanos > VALID_NANOS : ageNanos > VALID_WITHOUT_ROOM_NANOS) {
      long spare = spareDescriptors.applyAsLong(open);
      hadRoom = spare > 0;
      allowed = open + (hadRoom ? spare / SHARE : spare);
      countedNanos = nowNanos;
    }
    return open <= allowed;
  }

  /** Notes that a connection has closed. */
  public synchronized void release() {
    open--;
    if (open <= warnedAt / 2) {
      warnedAt = 0;
    }
  }

  /** The number of open connections. */
  public synchronized int open() {
    return open;
  }

  /** The descriptors that remain if the storage engine opens as many more files as it may. */
  static long spare(long limit, long used) {
    return limit - used - RESERVED - OpenFileLimit.allow(RocksConfig.DEFAULT.maxOpenFiles(), limit);
  }

  private static long spareInThisProcess(long connections) {
    long limit = FileDescriptors.limit();
    try {
      return limit <= 0 ? Integer.MAX_VALUE : spare(limit, FileDescriptors.used());
    } catch (InternalError cannotCount) { // without /proc, or without a descriptor to read it
      return spare(limit, connections + RESERVED);
    }
  }
}

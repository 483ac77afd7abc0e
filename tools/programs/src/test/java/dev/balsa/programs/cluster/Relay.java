package dev.balsa.programs.cluster;

import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * A TCP proxy on loopback that injects network faults. It stands in for a balancer, a NAT, a
 * firewall or a bad link. Thread-safe.
 */
public final class Relay implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 << 10;

  /** A slow link passes smaller pieces, so that it is never silent for long. */
  private static final int SLOW_LINK_BYTES = 8 << 10;

  private final ServerSocket listener;
  private final ExecutorService threads = Executors.newCachedThreadPool(Relay::daemon);
  private final IntSupplier targetPort;
  private final Link link = new Link();
  private final Direction requests = new Direction();
  private final Direction responses = new Direction();
  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private volatile long openingNanos;
  private volatile long bytesPerSecond;
  private long busyUntilNanos = System.nanoTime();

  private record Connection(
      Socket client, Socket server, Link own, long opensAtNanos, AtomicLong passedBytes) {}

  /** The faults of one direction, on every connection. */
  private static final class Direction {
    volatile boolean discards;
    volatile long nanosPerByte;
  }

  /** Starts a relay to this port. It listens on a free port, and at first passes everything on. */
  public Relay(int targetPort) {
    this(() -> targetPort);
  }

  /** The same with a port that is chosen for each new connection. */
  public Relay(IntSupplier targetPort) {
    this.targetPort = targetPort;
    try {
      listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    threads.execute(this::acceptAll);
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "relay");
    thread.setDaemon(true);
    return thread;
  }

  public int port() {
    return listener.getLocalPort();
  }

  public String endpoint() {
    return "127.0.0.1:" + port();
  }

  /** The number of connections so far. */
  public int connections() {
    return connections.size();
  }

  /** The number of connections that have not ended. */
  public long openConnections() {
    return connections.stream().filter(each -> !each.client().isClosed()).count();
  }

  /** Resets the existing connections, and accepts new ones. */
  public void drop() {
    connections.forEach(Relay::reset);
  }

  /**
   * Resets all connections, also new ones. The relay keeps its port, so that no server takes it.
   */
  public void cut() {
    link.set(Link.Mode.CUT, 0);
    drop();
  }

  /** Silently stops all traffic, also on new connections. No byte is lost. */
  public void hold() {
    link.set(Link.Mode.HELD, 0);
  }

  /** Delays the traffic in each direction. */
  public void delay(int millis) {
    link.set(Link.Mode.OPEN, millis);
  }

  /** Keeps connections open, and discards the bytes of both directions. */
  public void swallow() {
    requests.discards = true;
    dropResponses();
  }

  /** Passes requests on, and discards the responses. */
  public void dropResponses() {
    responses.discards = true;
  }

  /**
   * Ends {@link #cut}, {@link #hold}, {@link #delay}, {@link #swallow} and {@link #dropResponses}.
   * Bytes that were held arrive late, as when TCP repeats lost packets.
   */
  public void restore() {
    requests.discards = false;
    responses.discards = false;
    link.set(Link.Mode.OPEN, 0);
  }

  /** Silently stops the traffic of one connection for good; they are numbered from 0. */
  public void forget(int connection) {
    connections.get(connection).own().set(Link.Mode.HELD, 0);
  }

  /** Waits until a connection has passed so many bytes, and forgets those that have not. */
  public void forgetAllBelow(long bytes) {
    Predicate<Connection> busy = each -> each.passedBytes().get() >= bytes;
    Eventually.until("a busy connection", () -> connections.stream().anyMatch(busy));
    connections.stream().filter(busy.negate()).forEach(each -> each.own().set(Link.Mode.HELD, 0));
  }

  /** Forgets all existing connections, like a firewall that has restarted. */
  public void forgetConnections() {
    connections.forEach(connection -> connection.own().set(Link.Mode.HELD, 0));
  }

  /** Holds the traffic of each new connection for this long. */
  public void delayOpening(Duration time) {
    openingNanos = time.toNanos();
  }

  /** Sets the bandwidth that all connections share. */
  public void limit(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Sets the bandwidth for the requests of each connection. */
  public void throttleRequests(long bytesPerSecond) {
    requests.nanosPerByte = TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
  }

  /** Sets the bandwidth for the responses of each connection. */
  public void throttleResponses(long bytesPerSecond) {
    responses.nanosPerByte = TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
  }

  private void acceptAll() {
    try {
      while (true) {
        Socket client = listener.accept();
        Connection connection =
            new Connection(
                client,
                new Socket(),
                new Link(),
                System.nanoTime() + openingNanos,
                new AtomicLong());
        connections.add(connection); // before the check, so that no cut misses it
        if (link.mode() == Link.Mode.CUT) {
          reset(connection);
        } else {
          connect(connection);
        }
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void connect(Connection connection) {
    Socket client = connection.client();
    Socket server = connection.server();
    try {
      server.connect(new InetSocketAddress(listener.getInetAddress(), targetPort.getAsInt()));
      threads.execute(() -> relay(connection, client, server, requests));
      threads.execute(() -> relay(connection, server, client, responses));
    } catch (IOException | RejectedExecutionException serverOrRelayIsGone) {
      reset(connection);
    }
  }

  private void relay(Connection connection, Socket from, Socket to, Direction direction) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      // Delays the opening.
      TimeUnit.NANOSECONDS.sleep(connection.opensAtNanos() - System.nanoTime());
      byte[] buffer = new byte[BUFFER_BYTES];
      while (true) {
        int most = bytesPerSecond == 0 ? BUFFER_BYTES : SLOW_LINK_BYTES;
        int read = from.getInputStream().read(buffer, 0, most);
        long delayNanos = TimeUnit.MILLISECONDS.toNanos(link.awaitFlow());
        connection.own().awaitFlow();
        if (read < 0) {
          return;
        }
        // Adds the latency, and limits the bandwidth.
        TimeUnit.NANOSECONDS.sleep(delayNanos + reserve(read) + read * direction.nanosPerByte);
        if (!direction.discards && link.mode() != Link.Mode.CUT) {
          to.getOutputStream().write(buffer, 0, read);
          connection.passedBytes().addAndGet(read);
        }
      }
    } catch (IOException | InterruptedException ended) {
      // one side or the relay has closed, and both sockets follow
    }
  }

  /** Returns the time until these bytes have passed the link. */
  private synchronized long reserve(int bytes) {
    if (bytesPerSecond == 0) {
      return 0;
    }
    long now = System.nanoTime();
    long nanos =
        Math.max(0, busyUntilNanos - now) + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    busyUntilNanos = now + nanos;
    return nanos;
  }

  private static void reset(Connection connection) {
    try (Socket client = connection.client();
        Socket server = connection.server()) {
      client.setSoLinger(true, 0);
      server.setSoLinger(true, 0);
    } catch (IOException alreadyClosed) {
      // the connection had ended before
    }
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      cut();
      threads.shutdownNow();
    }
  }
}

package dev.balsa.server.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy in front of a server that can break connections, drop all bytes, or delay them like a
 * network that loses packets.
 */
public final class Proxy implements AutoCloseable {

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int BACKLOG = 50;
  private static final long POLL_NANOS = 1_000_000;

  private final int port;
  private final int target;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final Set<Socket> forgotten = ConcurrentHashMap.newKeySet();
  private final AtomicInteger accepted = new AtomicInteger();
  private final ServerSocket listener;
  private volatile boolean cut;
  private volatile boolean swallowsRequests;
  private volatile boolean dropsResponses;
  private volatile boolean holds;
  private volatile long openingNanos;
  private volatile long nanosPerResponseByte;
  private volatile long nanosPerRequestByte;

  /** Listens, and passes everything on at first. */
  public Proxy(int target) {
    this.target = target;
    try {
      listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    port = listener.getLocalPort();
    daemon(this::accept);
  }

  /** Where it listens, on the loopback interface. */
  public int port() {
    return port;
  }

  String endpoint() {
    return "127.0.0.1:" + port;
  }

  /** How often somebody connected. */
  int connections() {
    return accepted.get();
  }

  /** Passes everything on again, what was held back first. */
  public void restore() {
    holds = false;
    swallowsRequests = false;
    dropsResponses = false;
    cut = false;
  }

  /**
   * Resets every connection, those to come too. The port stays ours, so that nobody else gets it.
   */
  public void cut() {
    cut = true;
    drop();
  }

  /** Closes every connection; new ones are accepted. */
  public void drop() {
    open.forEach(
        socket -> {
          try {
            socket.setSoLinger(true, 0);
          } catch (IOException gone) {
            // It is closed next in any case.
          }
          close(socket);
          open.remove(socket);
        });
  }

  /** Keeps connections open and passes nothing on, in either direction. */
  void swallow() {
    swallowsRequests = true;
    dropsResponses = true;
  }

  /** Passes nothing on over the existing connections, like a firewall that has restarted. */
  void forgetConnections() {
    forgotten.addAll(open);
  }

  /** Passes requests on and keeps the answers to itself. */
  public void dropResponses() {
    dropsResponses = true;
  }

  /** Keeps connections open, and what comes over them until it is restored. */
  public void hold() {
    holds = true;
  }

  /** From now on a new connection takes so long until anything comes through. */
  public void delayOpening(Duration by) {
    openingNanos = by.toNanos();
  }

  /** Limits the rate of requests on each connection. */
  void throttle(long bytesPerSecond) {
    nanosPerRequestByte = 1_000_000_000L / bytesPerSecond;
  }

  /** Limits the rate of responses on each connection. */
  void throttleResponses(long bytesPerSecond) {
    nanosPerResponseByte = 1_000_000_000L / bytesPerSecond;
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        accepted.incrementAndGet();
        Socket server = new Socket();
        open.add(client);
        open.add(server);
        if (!cut) {
          server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
          daemon(() -> pump(client, server, true));
          daemon(() -> pump(server, client, false));
        }
      } catch (IOException refused) {
        // Either the listener was closed, or the server is away: whoever connected is told.
        drop();
      }
      if (cut) {
        drop();
      }
    }
  }

  private void pump(Socket from, Socket to, boolean requests) {
    byte[] buffer = new byte[BUFFER_BYTES];
    long opensAtNanos = System.nanoTime() + openingNanos;
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        while (holds || System.nanoTime() - opensAtNanos < 0) {
          // Holds the bytes back, for as long as the test wants.
          LockSupport.parkNanos(POLL_NANOS);
        }
        // Limits the bandwidth.
        LockSupport.parkNanos(read * (requests ? nanosPerRequestByte : nanosPerResponseByte));
        if (!(requests ? swallowsRequests : dropsResponses) && !forgotten.contains(from)) {
          out.write(buffer, 0, read);
        }
      }
    } catch (IOException broken) {
      // Both sides are closed on the way out.
    }
    open.remove(from);
    open.remove(to);
  }

  private static void daemon(Runnable task) {
    Thread thread = new Thread(task, "proxy");
    thread.setDaemon(true);
    thread.start();
  }

  private static void close(AutoCloseable closed) {
    try {
      closed.close();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    close(listener);
    holds = false;
    cut();
  }
}

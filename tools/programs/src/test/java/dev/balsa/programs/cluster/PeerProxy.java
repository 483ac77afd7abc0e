package dev.balsa.programs.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A proxy in front of a member's peer port, at the address that the member advertises: all traffic
 * between it and the other members passes through. A connection belongs to two links, one per
 * direction.
 *
 * <pre>
 *    m1 --connects-->  proxy of m3  --connects-->  m3
 *       ==== m1 -> m3 ====================>           what m1 sends waits for link m1 -> m3
 *       <=================== m3 -> m1 =====           what m3 answers waits for link m3 -> m1
 * </pre>
 */
final class PeerProxy implements AutoCloseable {
  interface Callers {
    /** The member that owns the source port of a connection to a proxy; empty if there is none. */
    OptionalInt find(int sourcePort, int proxyPort) throws IOException;
  }

  private static final int BACKLOG = 64;

  private final int target;
  private final int targetPort;
  private final Links links;
  private final Callers callers;
  private final ServerSocket serverSocket;

  /** The open connections, each with both sockets. */
  private final Map<Connection, Boolean> connections = new ConcurrentHashMap<>();

  private volatile boolean closed;

  private record Connection(int from, Socket caller, Socket called) {
    void close() {
      closeQuietly(caller);
      closeQuietly(called);
    }
  }

  PeerProxy(int target, int proxyPort, int targetPort, Links links, Callers callers)
      throws IOException {
    this.target = target;
    this.targetPort = targetPort;
    this.links = links;
    this.callers = callers;
    serverSocket = new ServerSocket(proxyPort, BACKLOG, InetAddress.getLoopbackAddress());
    start("proxy-" + target, this::acceptAll);
  }

  private static void start(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  private void acceptAll() {
    while (!closed) {
      try {
        Socket caller = serverSocket.accept();
        start("proxy-" + target + "-opening", () -> open(caller));
      } catch (IOException e) {
        if (!closed) {
          throw new IllegalStateException("the proxy of member " + target + " ended", e);
        }
      }
    }
  }

  private void open(Socket caller) {
    try {
      OptionalInt from = callers.find(caller.getPort(), serverSocket.getLocalPort());
      if (from.isEmpty() || links.isCut(from.getAsInt(), target)) {
        caller.setSoLinger(true, 0); // a reset, as from a closed port
        caller.close();
        return;
      }
      Socket called = new Socket(InetAddress.getLoopbackAddress(), targetPort);
      caller.setTcpNoDelay(true);
      called.setTcpNoDelay(true);
      Connection connection = new Connection(from.getAsInt(), caller, called);
      connections.put(connection, true);
      String name = "link-" + connection.from() + "-" + target;
      start(name, () -> pump(connection, caller, called, links.link(connection.from(), target)));
      pump(connection, called, caller, links.link(target, connection.from()));
    } catch (IOException e) {
      closeQuietly(caller); // the member is down: its peer sees a broken connection
    }
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new IllegalStateException("failed to close a socket", e);
    }
  }

  private void pump(Connection connection, Socket from, Socket to, Link link) {
    byte[] buffer = new byte[DelayLine.CAPACITY_BYTES];
    try (DelayLine line = new DelayLine(link, to.getOutputStream(), connection::close)) {
      for (int read = from.getInputStream().read(buffer);
          read >= 0;
          read = from.getInputStream().read(buffer)) {
        line.send(buffer, read);
      }
    } catch (IOException e) {
      // one side has closed; the other follows
    } catch (InterruptedException e) {
      throw new IllegalStateException("links are never interrupted", e);
    } finally {
      connections.remove(connection);
      connection.close();
    }
  }

  /** Breaks the connections between the target and a member, in both directions. */
  void breakConnections(int member) {
    for (Connection connection : connections.keySet()) {
      if (connection.from() == member) {
        connection.close();
      }
    }
  }

  @Override
  public void close() throws IOException {
    closed = true;
    serverSocket.close();
    connections.keySet().forEach(Connection::close);
  }
}

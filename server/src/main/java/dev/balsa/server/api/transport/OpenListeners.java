package dev.balsa.server.api.transport;

import io.grpc.Server;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;

/** The open listeners of one gRPC server. */
record OpenListeners(Server server, List<Listener> listeners) {

  /** Their addresses, in their order, with the actual ports. */
  List<SocketAddress> addresses() {
    if (listeners.get(0).isUnix()) {
      return listeners.stream().map(Listener::address).toList();
    }
    // gRPC returns its sockets in no particular order.
    List<InetSocketAddress> open = new ArrayList<>();
    server.getListenSockets().forEach(socket -> open.add((InetSocketAddress) socket));
    List<SocketAddress> ordered = new ArrayList<>();
    for (Listener listener : listeners) {
      InetSocketAddress requested = (InetSocketAddress) listener.address();
      InetSocketAddress found =
          open.stream().filter(socket -> serves(socket, requested)).findFirst().orElse(open.get(0));
      open.remove(found);
      ordered.add(found);
    }
    return ordered;
  }

  private static boolean serves(InetSocketAddress socket, InetSocketAddress requested) {
    boolean samePort = requested.getPort() == 0 || socket.getPort() == requested.getPort();
    boolean everywhere =
        socket.getAddress().isAnyLocalAddress() && requested.getAddress().isAnyLocalAddress();
    return samePort && (everywhere || socket.getAddress().equals(requested.getAddress()));
  }
}

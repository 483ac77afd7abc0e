package dev.balsa.server.bootstrap;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** The interfaces, routes and name resolver of a machine. */
interface HostNetwork {

  /** An address of a network interface that is up. */
  record InterfaceAddress(String interfaceName, InetAddress address, boolean hasDefaultRoute) {}

  List<InterfaceAddress> addresses() throws IOException;

  /** Whether a socket of this machine can have the address. */
  boolean isLocal(InetAddress address) throws IOException;

  boolean isFree(InetSocketAddress address);

  /** The local address from which a remote one is reached; empty if there is no route. */
  Optional<InetAddress> sourceFor(InetSocketAddress remote);

  /** The addresses of a host; empty if its name does not resolve. */
  List<InetAddress> resolve(String host);

  /** All names of an address. */
  List<String> reverseLookup(InetAddress address);

  /** The name of this machine; empty if it is unknown. */
  Optional<String> hostName();
}

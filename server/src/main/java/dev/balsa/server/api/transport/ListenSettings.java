package dev.balsa.server.api.transport;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.tls.TlsServer;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;

/**
 * The settings of the client port.
 *
 * @param listeners the addresses to listen on
 * @param tls for listeners with TLS; null if there are none
 * @param config keepalive times, limits of connections and access rules for HTTP
 */
public record ListenSettings(List<Listener> listeners, TlsServer tls, BalsaConfig config) {

  public ListenSettings {
    listeners = List.copyOf(listeners);
    if (listeners.isEmpty()) {
      throw new IllegalArgumentException("no address to listen on");
    }
  }

  /** etcd's defaults on these addresses, without TLS. */
  public static ListenSettings on(InetSocketAddress... addresses) {
    List<Listener> listeners = Arrays.stream(addresses).map(Listener::plain).toList();
    return new ListenSettings(listeners, null, BalsaConfig.defaults());
  }
}

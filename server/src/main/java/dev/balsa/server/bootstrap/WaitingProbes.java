package dev.balsa.server.bootstrap;

import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.transport.HttpPort;
import dev.balsa.server.api.transport.Listener;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.platform.env.ChannelTypes;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.platform.tls.TlsServer;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Answers health checks on the ports of a member that waits for its cluster, so that a supervisor
 * does not take it for a dead one, and an operator can ask what it waits for.
 */
final class WaitingProbes implements AutoCloseable {

  private final List<Listener> listeners = new ArrayList<>();
  private final TlsServer tls;
  private final BalsaConfig config;
  private final HttpPages pages;

  /** Null while the addresses are free. */
  private HttpPort port;

  private volatile Supplier<String> waitingFor = () -> "";

  WaitingProbes(BalsaConfig config, MemberPlatform platform, TlsServer tls, Metrics metrics)
      throws IOException {
    this.tls = tls;
    this.config = config;
    this.pages = HttpPages.whileWaiting(this::reason, platform.environment(), metrics);
    if (platform.listens()) {
      listeners.addAll(ListenAddresses.forClients(config));
      listeners.addAll(ListenAddresses.forHttp(config));
      if (JoinSettings.isOn(config)) { // any other member opens its monitoring port before it waits
        listeners.addAll(ListenAddresses.forMonitoring(config));
      }
    }
  }

  /** Answers with this reason from now on, and opens the ports unless they are open. */
  void answer(Supplier<String> reason) throws IOException {
    waitingFor = reason;
    if (port == null && !listeners.isEmpty()) {
      try {
        port = HttpPort.forMonitoring(listeners, tls, config, pages);
      } catch (IOException e) {
        throw ListenAddresses.cannotListen(suspect(), e);
      }
    }
  }

  /** TCP addresses have been tried before, socket files have not. */
  private SocketAddress suspect() {
    List<SocketAddress> addresses = listeners.stream().map(Listener::address).toList();
    return addresses.stream().filter(ChannelTypes::isFile).findFirst().orElse(addresses.get(0));
  }

  /** Returns what the member waits for; empty if it does not wait. Any thread. */
  String reason() {
    return waitingFor.get();
  }

  /** Frees the addresses for the real ports. Idempotent. */
  @Override
  public void close() {
    if (port != null) {
      port.close();
      port = null;
    }
    waitingFor = () -> "";
  }
}

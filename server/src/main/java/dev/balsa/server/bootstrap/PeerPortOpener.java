package dev.balsa.server.bootstrap;

import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.cluster.join.JoinConfig;
import dev.balsa.server.cluster.peer.PeerPort;
import dev.balsa.server.cluster.peer.PeerTiming;
import dev.balsa.server.cluster.peer.PeerTls;
import dev.balsa.server.cluster.peer.PeerTransport;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.etcdcompat.peer.EtcdLink;
import dev.balsa.server.etcdcompat.peer.EtcdPort;
import dev.balsa.server.etcdcompat.peer.SwitchingLink;
import dev.balsa.server.etcdcompat.peer.VersionProbe;
import dev.balsa.server.member.NodeConfig;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.health.HandshakeProbe;
import dev.balsa.server.platform.env.ChannelTypes;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.platform.tls.SecretTls;
import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Opens the member's peer port: at the start if the initial configuration names several members. A
 * single member needs the port only when an operator adds another one, so there it may open late or
 * fail to open: several single members on one machine often share the default address.
 */
final class PeerPortOpener implements AutoCloseable {

  private static final Log LOG = Log.of(PeerPortOpener.class);

  private final BalsaConfig config;
  private final Environment environment;
  private final PeerTransport transport;
  private final EtcdLink etcd;
  private final PeerTls tls;
  private final int electionTicks;

  /** Whether the cluster has etcd members and therefore uses etcd's peer protocol. */
  private volatile boolean usesEtcdProtocol;

  private PeerPort port;
  private EtcdPort etcdPort;
  private boolean closed;

  /**
   * @param node provides the timeouts
   * @throws IOException if a TLS file cannot be used
   */
  PeerPortOpener(
      BalsaConfig config,
      NodeConfig node,
      Environment environment,
      Metrics metrics,
      Optional<SecretTls> secret)
      throws IOException {
    this.config = config;
    this.environment = environment;
    PeerTiming timing =
        PeerTiming.of(node.tickNanos(), node.electionTicks(), node.requestTimeoutNanos());
    this.tls = TlsConfigFactory.forPeers(config, environment.clock(), secret);
    this.transport =
        new PeerTransport(
            metrics.network, environment, timing, this::openThen, tls, config.apiVersion());
    transport.prove(SecretSetup.proofs(secret), JoinConfig.isClosed(config));
    List<String> urls = config.initialAdvertisePeerUrls().stream().map(URI::toString).toList();
    this.etcd = new EtcdLink(environment, timing, tls, urls, transport::loops);
    this.electionTicks = node.electionTicks();
  }

  PeerTls tls() {
    return tls;
  }

  HandshakeProbe handshakeProbe() {
    return new VersionProbe(transport::loops, environment, tls.serverName());
  }

  /**
   * Returns the connection to the other members, in the protocol that the cluster uses; the
   * member's log and store say which one.
   *
   * @param joined the members of the cluster that this one joins, if it does
   */
  PeerLink.Network network(List<MemberInfo> joined) {
    return self -> {
      if (!self.etcdMode().isOn()) {
        etcd.close();
        return transport.join(self, joined);
      }
      ExposureCheck.requireProtectionWithEtcd(config);
      LOG.info(
          "speaks etcd's peer protocol",
          "etcd-release",
          self.etcdMode().release(),
          "reported-version",
          self.version());
      switchToEtcdProtocol();
      etcd.join(self, joined);
      return new SwitchingLink(
          etcd, transport, self, electionTicks, then -> environment.execute(() -> reopen(then)));
    };
  }

  /** A member that asked the others before its start has opened the port for Balsa's protocol. */
  private synchronized void switchToEtcdProtocol() {
    usesEtcdProtocol = true;
    if (port != null) {
      port.close();
      port = null;
    }
  }

  /** Replaces the port for etcd's protocol with one for Balsa's. Its connections stay open. */
  private synchronized void reopen(Runnable then) {
    if (closed) {
      return;
    }
    usesEtcdProtocol = false;
    if (etcdPort != null) {
      etcdPort.close();
      etcdPort = null;
      try {
        open();
      } catch (IOException e) {
        LOG.error("other members cannot reach this one", e);
      }
    }
    then.run();
  }

  /** Returns the connection to etcd members. */
  EtcdLink etcd() {
    return etcd;
  }

  /** Closes the connections of a member that did not finish its start. */
  void closeConnections() {
    CloseSteps.runAll(etcd::close, transport::close);
  }

  /** Returns the transport for connections to and from Balsa members. */
  PeerTransport transport() {
    return transport;
  }

  /**
   * Opens the port, unless it is open or this object is closed.
   *
   * @throws IOException if an address cannot be listened on
   */
  synchronized void open() throws IOException {
    if (port != null || etcdPort != null || closed) {
      return;
    }
    List<SocketAddress> addresses = ListenAddresses.forPeers(config);
    List<InetSocketAddress> open;
    try {
      List<SocketAddress> plain = ListenAddresses.forPeers(config, false);
      List<SocketAddress> secure = ListenAddresses.forPeers(config, true);
      if (usesEtcdProtocol) {
        etcdPort = EtcdPort.open(plain, secure, etcd);
        open = etcdPort.addresses();
      } else {
        port = PeerPort.open(plain, secure, transport);
        open = port.addresses();
      }
    } catch (IOException e) {
      throw ListenAddresses.cannotListen(addresses.get(0), e);
    }
    List<SocketAddress> all = new ArrayList<>(open);
    addresses.stream().filter(ChannelTypes::isFile).forEach(all::add);
    for (SocketAddress address : all) {
      LOG.info("ready to serve other members", "address", ListenAddresses.format(address));
    }
  }

  /** Opens the port in the background and reports whether it is open. */
  private void openThen(Consumer<Boolean> whenDone) {
    boolean taken =
        environment.execute(
            () -> {
              boolean open = false;
              try {
                open();
                open = true;
              } catch (IOException e) {
                LOG.error("other members cannot reach this one", e);
              }
              whenDone.accept(open);
            });
    if (!taken) {
      LOG.error("other members cannot reach this one: it is overloaded");
      whenDone.accept(false);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    CloseSteps.runAll(
        CloseSteps.ifStarted(port, PeerPort::close),
        CloseSteps.ifStarted(etcdPort, EtcdPort::close));
  }
}

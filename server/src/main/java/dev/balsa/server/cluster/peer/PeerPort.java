package dev.balsa.server.cluster.peer;

import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.platform.env.ChannelTypes;
import dev.balsa.server.platform.env.ConnectionLimit;
import dev.balsa.server.platform.env.GrpcPorts;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.env.PortSockets;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.tls.HandshakeHandler;
import dev.balsa.server.platform.tls.TlsServer;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.local.LocalAddress;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The server for other members, with its listening sockets. Thread-safe. */
public final class PeerPort implements AutoCloseable {

  /** Far above the largest message, which has at most 1 MiB of entries, or one larger entry. */
  private static final int MAX_MESSAGE_BYTES = 512 << 20;

  private static final long FORCE_MILLIS = 300;

  /** Time for other members to read the ends of their streams, before a write of theirs fails. */
  static final long HANG_UP_MILLIS = 100;

  /** Interval of keep-alive pings, which detect connections that the other side has abandoned. */
  private static final long KEEP_ALIVE_SECONDS = 10;

  private static final long KEEP_ALIVE_TIMEOUT_SECONDS = 5;

  /** Complete before the port is published to other threads. */
  private final List<Server> servers;

  /** For each server, what ends its message streams on their event loop. */
  private final List<Runnable> streamEnds = new ArrayList<>();

  private final List<SocketAddress> requested;
  private final PortSockets sockets;

  private PeerPort(List<Server> servers, List<SocketAddress> requested, PortSockets sockets) {
    this.servers = servers;
    this.requested = requested;
    this.sockets = sockets;
  }

  /**
   * Listens on all addresses.
   *
   * @param secure addresses that use TLS, with the certificates given to {@link PeerTransport}
   * @throws IOException if one of the addresses cannot be listened on; none is open then
   */
  public static PeerPort open(
      List<? extends SocketAddress> plain,
      List<? extends SocketAddress> secure,
      PeerTransport transport)
      throws IOException {
    List<SocketAddress> requested = new ArrayList<>(plain);
    requested.addAll(secure);
    SocketFiles.clear(requested);
    PeerPort port = new PeerPort(new ArrayList<>(), requested, transport.loops().newPort());
    try {
      port.serve(plain, transport, null);
      port.serve(secure, transport, transport.tls().server());
      port.serve(List.of(transport.inProcessAddress()), transport, null);
    } catch (IOException | RuntimeException | Error e) {
      HeapProbe.awaitRoomAfter(e);
      CloseSteps.closeAfter(e, port);
      throw e;
    }
    return port;
  }

  /** Starts one server, which has either TCP or Unix domain sockets. */
  private void serve(
      List<? extends SocketAddress> addresses, PeerTransport transport, TlsServer tls)
      throws IOException {
    for (List<? extends SocketAddress> sameKind :
        addresses.stream().collect(Collectors.partitioningBy(ChannelTypes::isFile)).values()) {
      if (!sameKind.isEmpty()) {
        servers.add(sockets.start(builder(sameKind, transport, tls).build()));
      }
    }
  }

  private NettyServerBuilder builder(
      List<? extends SocketAddress> addresses, PeerTransport transport, TlsServer tls) {
    PeerEventLoops loops = transport.loops();
    boolean inProcess = addresses.get(0) instanceof LocalAddress;
    EventLoopGroup loop = inProcess ? loops.inProcess() : loops.messages();
    PeerService service = new PeerService(transport);
    Runnable end =
        () -> {
          service.endStreams();
          var unused = loop.schedule(sockets::hangUp, HANG_UP_MILLIS, TimeUnit.MILLISECONDS);
        };
    streamEnds.add(() -> loop.execute(end));
    return GrpcPorts.listen(addresses, loop, sockets)
        .protocolNegotiator(
            new Negotiator(transport, tls, inProcess ? Optional.empty() : transport.tls().secret()))
        .directExecutor()
        .addStreamTracerFactory(ArrivalTracer.factory(transport.environment().clock()))
        .maxInboundMessageSize(MAX_MESSAGE_BYTES)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveTime(1, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true)
        .addService(
            ServerInterceptors.intercept(
                service.definition(), new PeerHandshake.PeerAuthInterceptor(transport)));
  }

  /** The bound TCP addresses, with the ports that the system chose; without Unix domain sockets. */
  public List<InetSocketAddress> addresses() {
    return servers.stream()
        .flatMap(server -> server.getListenSockets().stream())
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /** Ends all streams of other members; they keep trying to reconnect. */
  @Override
  public void close() {
    sockets.close(
        () -> CloseSteps.runAll(this::endStreams, () -> servers.forEach(Server::shutdownNow)));
    awaitServers();
    SocketFiles.remove(requested);
  }

  /** Stops listening first, so that no stream is opened again only to be cut off. */
  private void endStreams() {
    servers.forEach(Server::shutdown);
    try {
      streamEnds.forEach(Runnable::run);
    } catch (RejectedExecutionException loopHasEnded) {
      return; // its sockets are closed
    }
    awaitServers();
  }

  private void awaitServers() {
    try {
      for (Server server : servers) {
        server.awaitTermination(FORCE_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Authenticates connections to the peer port: with TLS, only those with a valid certificate are
   * accepted. The check runs in the background, because the thread of the connections also runs
   * consensus.
   */
  static final class Negotiator implements InternalProtocolNegotiator.ProtocolNegotiator {

    private final InternalProtocolNegotiator.ProtocolNegotiator grpc =
        InternalProtocolNegotiators.serverPlaintext();

    private final PeerTransport transport;

    private final ConnectionLimit connections = ConnectionLimit.forPeers();
    private final ConnectionLimit handshakes = ConnectionLimit.forPeerHandshakes();

    /** Null without TLS. */
    private final TlsServer tls;

    private final Optional<PeerEncryption> secret;

    Negotiator(PeerTransport transport, TlsServer tls, Optional<PeerEncryption> secret) {
      this.secret = secret;
      this.transport = transport;
      this.tls = tls;
    }

    @Override
    public AsciiString scheme() {
      return tls == null ? grpc.scheme() : AsciiString.of("https");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpcHandler) {
      PeerSniffer sniffer = sniffer(grpcHandler);
      if (tls != null) {
        return new HandshakeAdmission(handshakes, handshake(tls, sniffer));
      } else if (secret.isEmpty()) {
        return sniffer;
      }
      return new HandshakeAdmission(
          handshakes,
          new TlsSniffer(
              secret.get(), () -> handshake(secret.get().server(), sniffer), () -> sniffer));
    }

    private HandshakeHandler handshake(TlsServer with, PeerSniffer sniffer) {
      return new HandshakeHandler(
          with, this::inBackground, (ctx, session, event) -> sniffer, null, true);
    }

    private PeerSniffer sniffer(GrpcHttp2ConnectionHandler grpcHandler) {
      Optional<Consumer<Channel>> untilRemoval = secret.map(PeerEncryption::untilRemoval);
      return new PeerSniffer(
          transport,
          connections,
          connection -> {
            untilRemoval.ifPresent(track -> track.accept(connection));
            return grpc.newHandler(grpcHandler);
          });
    }

    private void inBackground(Runnable task) {
      if (!transport.environment().execute(task)) {
        task.run(); // the executor is full, so the check runs here
      }
    }

    @Override
    public void close() {
      grpc.close();
    }
  }
}

package dev.balsa.client.engine.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.balsa.api.FrameLogs;
import dev.balsa.api.GrpcProviders;
import dev.balsa.api.GrpcVersions;
import dev.balsa.api.NettyDefaults;
import dev.balsa.api.SocketFileAddress;
import dev.balsa.client.dns.FreshDns;
import dev.balsa.client.dns.HostPort;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.tls.OddServers;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainSocketChannel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Builds the gRPC channels to a client's endpoints. */
public final class ChannelBuilder implements AutoCloseable {

  private static final Consumer<Throwable> NOT_ENDED =
      Recovery.logging(ChannelBuilder.class, "failed to end the client's event loops");

  /**
   * HTTP/2 receive window of a stream, large enough that a large response does not wait for window
   * updates.
   */
  private static final int FLOW_CONTROL_WINDOW_BYTES = 4 << 20;

  private static final long NEVER_IDLE_DAYS = 1_000;

  /** The authority for Unix domain sockets. */
  private static final String SOCKET_AUTHORITY = "localhost";

  private final ClientSettings settings;
  private final boolean otherTransport;
  private final OddServers oddServers = new OddServers();
  private final FreshDns names = new FreshDns();
  private final ClientSockets sockets;

  /** Null until the first channel needs them, because they hold file descriptors. */
  @GuardedBy("this")
  private ClientEventLoops eventLoops;

  @GuardedBy("this")
  private boolean closed;

  public ChannelBuilder(ClientSettings settings) {
    this.settings = settings;
    sockets = new ClientSockets(settings.environment());
    NettyDefaults.apply();
    GrpcProviders.registerMissing();
    otherTransport = GrpcCompatibility.needOtherTransport();
    GrpcVersions.warnOfOtherTransports();
    if (GrpcVersions.transportDiffers()) {
      GrpcCompatibility.warnOfConflict();
    }
  }

  /**
   * Returns a channel that has not connected yet. gRPC's own retries are disabled, because only the
   * client knows which requests may be sent twice. Callbacks run on the event loop, which hands
   * them over to other threads.
   *
   * @param remote whether to bypass the channel factory of a server in this JVM
   * @param firstAddress with which of a host name's addresses to begin
   */
  public ManagedChannel open(String endpoint, boolean remote, int firstAddress) {
    return settings
        .environment()
        .openChannel(endpoint, () -> build(endpoint, remote, firstAddress));
  }

  private ManagedChannel build(String endpoint, boolean remote, int firstAddress) {
    return builder(endpoint, remote, firstAddress)
        .directExecutor()
        .disableRetry()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .idleTimeout(NEVER_IDLE_DAYS, TimeUnit.DAYS)
        .build();
  }

  private ManagedChannelBuilder<?> builder(String endpoint, boolean remote, int firstAddress) {
    if (!remote
        && settings.channels().isPresent()
        && settings.local().map(local -> local.handles(endpoint)).orElse(true)) {
      return settings.channels().get().apply(endpoint);
    }
    Address given = Address.parse(endpoint);
    Address address = settings.tls().isMandatory() ? given.withTlsOverTcp() : given;
    boolean foreign = otherTransport && !address.isSocket();
    ChannelCredentials credentials =
        address.secure()
            ? settings.tls().read(foreign ? Optional.empty() : Optional.of(oddServers))
            : InsecureChannelCredentials.create();
    ManagedChannelBuilder<?> builder =
        foreign
            ? GrpcCompatibility.otherTransport(address, credentials)
            : netty(address, credentials, firstAddress)
                .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
                .withOption(
                    ChannelOption.CONNECT_TIMEOUT_MILLIS,
                    (int) settings.connectTimeout().toMillis());
    settings.authority().ifPresent(builder::overrideAuthority);
    return builder;
  }

  private NettyChannelBuilder netty(
      Address address, ChannelCredentials credentials, int firstAddress) {
    if (!address.isSocket()) {
      String target = new HostPort(address.host(), address.port()).target();
      Consumer<Channel> prepare = address.secure() ? oddServers::observe : plain -> {};
      ChannelFactory<Channel> socket = () -> sockets.create(prepare);
      return names
          .startingAt(firstAddress)
          .into(eventLoops().into(NettyChannelBuilder.forTarget(target, credentials), socket));
    }
    if (!Epoll.isAvailable()) {
      throw new UnsupportedOperationException(
          "Unix domain sockets are not supported on this platform: " + address,
          Epoll.unavailabilityCause());
    }
    // Not through gRPC's registry of transports, from which a fat jar may have lost this one.
    var socket = SocketFileAddress.ofEndpoint(address.socket());
    // A path cannot be the host name in a certificate. gRPC sets SO_KEEPALIVE, which only TCP has.
    return eventLoops()
        .into(
            NettyChannelBuilder.forAddress(socket, credentials),
            () -> FrameLogs.silenceOutgoing(new EpollDomainSocketChannel()))
        .overrideAuthority(SOCKET_AUTHORITY)
        .withOption(ChannelOption.SO_KEEPALIVE, null);
  }

  private synchronized ClientEventLoops eventLoops() {
    if (eventLoops == null) {
      eventLoops = new ClientEventLoops();
    }
    return eventLoops;
  }

  /** Drops the event loops if one has died; then all channels have to be replaced. */
  public synchronized boolean dropBrokenEventLoops() {
    sockets.closeLeftovers();
    if (closed || eventLoops == null || !eventLoops.isBroken()) {
      return false;
    }
    ClientEventLoops broken = eventLoops;
    eventLoops = null;
    Recovery.guard(ClientEventLoops::abandon, broken, NOT_ENDED);
    return true;
  }

  /** Ends the event loops. The channels should be closed already. */
  @Override
  public void close() {
    ClientEventLoops last;
    synchronized (this) {
      closed = true;
      last = eventLoops;
    }
    if (last != null) {
      last.close();
      sockets.closeLeftovers();
    }
  }
}

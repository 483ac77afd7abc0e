package dev.balsa.server.cluster.discovery;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.server.platform.env.NettyEventLoops;
import dev.balsa.server.platform.env.PortSockets;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** A blocking client of the registry's servers, for use by one thread. */
final class RegistryClient implements AutoCloseable {

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final RegistryConfig config;
  private final List<ManagedChannel> servers = new ArrayList<>();

  /** gRPC's shared loops take no custom sockets, which keep the password out of debug logs. */
  private final EventLoopGroup loop = NettyEventLoops.group(1, "balsa-discovery");

  private final PortSockets sockets = new PortSockets();

  /** Index of the server that answered last. */
  private int current;

  /** The authentication token; null before the first login, and after any error. */
  private String token;

  RegistryClient(RegistryConfig config) {
    this.config = config;
    config.endpoints().forEach(endpoint -> servers.add(channel(endpoint)));
  }

  private ManagedChannel channel(String endpoint) {
    int scheme = endpoint.indexOf("://");
    boolean secure = scheme < 0 ? config.secure() : endpoint.startsWith("https://");
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget("dns:///" + endpoint.substring(scheme < 0 ? 0 : scheme + 3))
            .eventLoopGroup(loop)
            .channelFactory(sockets.calling(new InetSocketAddress(0), socket -> {}))
            .directExecutor()
            .proxyDetector(address -> null)
            .withOption(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                Math.toIntExact(config.dialTimeout().toMillis()))
            .keepAliveTime(config.keepAliveTime().toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(config.keepAliveTimeout().toMillis(), TimeUnit.MILLISECONDS);
    return secure
        ? builder.sslContext(config.tls().context()).build()
        : builder.usePlaintext().build();
  }

  /** Reads a key, or a range of keys if the request has an end. */
  RangeResponse range(RangeRequest request) {
    return call(
        channel ->
            KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(timeoutNanos(), TimeUnit.NANOSECONDS)
                .range(request));
  }

  void put(String key, String value) {
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build();
    call(
        channel ->
            KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(timeoutNanos(), TimeUnit.NANOSECONDS)
                .put(request));
  }

  private long timeoutNanos() {
    return config.requestTimeout().toNanos();
  }

  /** Tries the servers one after another, beginning with the one that answered last. */
  private <T> T call(Function<Channel, T> request) {
    StatusRuntimeException last = Status.UNAVAILABLE.asRuntimeException();
    for (int i = 0; i < servers.size(); i++) {
      try {
        return request.apply(authenticatedChannel());
      } catch (StatusRuntimeException e) {
        last = e;
        token = null;
        current = (current + 1) % servers.size();
      }
    }
    throw last;
  }

  /** Returns a channel to the current server, with the user's token if there is a user. */
  private Channel authenticatedChannel() {
    Channel server = servers.get(current);
    if (config.user().isEmpty()) {
      return server;
    }
    if (token == null) {
      token = logIn(server);
    }
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(TOKEN, token);
    }
    return ClientInterceptors.intercept(server, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** Returns the token; empty if authentication is disabled there. */
  private String logIn(Channel server) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder()
            .setName(config.user())
            .setPassword(config.password())
            .build();
    try {
      return AuthGrpc.newBlockingStub(server)
          .withDeadlineAfter(timeoutNanos(), TimeUnit.NANOSECONDS)
          .authenticate(request)
          .getToken();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
        return "";
      }
      throw e;
    }
  }

  /**
   * Returns when a range may have changed, or when the time is over.
   *
   * @param revision from which on changes count
   * @return false if the watch failed
   */
  boolean awaitChange(WatchCreateRequest range, long revision, long millis)
      throws InterruptedException {
    CountDownLatch changed = new CountDownLatch(1);
    AtomicBoolean failed = new AtomicBoolean();
    StreamObserver<WatchRequest> watch;
    try {
      watch = WatchGrpc.newStub(authenticatedChannel()).watch(new Listener(changed, failed));
    } catch (StatusRuntimeException e) {
      token = null;
      return false;
    }
    watch.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(range.toBuilder().setStartRevision(revision))
            .build());
    boolean signalled = changed.await(millis, TimeUnit.MILLISECONDS);
    watch.onError(Status.CANCELLED.asRuntimeException());
    return !(signalled && failed.get());
  }

  private record Listener(CountDownLatch changed, AtomicBoolean failed)
      implements StreamObserver<WatchResponse> {

    @Override
    public void onNext(WatchResponse response) {
      if (response.getEventsCount() > 0) {
        changed.countDown();
      } else if (response.getCanceled()) {
        onCompleted();
      }
    }

    @Override
    public void onError(Throwable cause) {
      onCompleted();
    }

    @Override
    public void onCompleted() {
      if (changed.getCount() > 0) {
        failed.set(true);
      }
      changed.countDown();
    }
  }

  @Override
  public void close() {
    servers.forEach(ManagedChannel::shutdownNow);
    NettyEventLoops.awaitEnd(
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS), sockets::closeLeftovers);
  }
}

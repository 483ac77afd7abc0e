package dev.balsa.tools.bench.wire;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The event loops of the load generator and their connections. Thread-safe. */
public final class Network implements AutoCloseable {
  private static final int MAX_CONNECT_SECONDS = 20;
  private static final int MAX_RECONNECT_SECONDS = 60;
  private static final int RECONNECT_MILLIS = 100;
  private static final int MAX_CLOSE_SECONDS = 5;

  private final boolean epoll = Epoll.isAvailable();
  private final EventLoopGroup loops;
  private final Optional<Login> login;

  /**
   * Starts the threads.
   *
   * @param threads number of threads; connections are assigned to them in rotation
   * @param login empty for servers without TLS and users
   */
  public Network(int threads, Optional<Login> login) {
    this.login = login;
    loops =
        new MultiThreadIoEventLoopGroup(
            threads,
            new DefaultThreadFactory("bench", true),
            epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  }

  /**
   * Opens a connection to {@code host:port} and waits for the server's SETTINGS.
   *
   * @throws IOException if it cannot be reached, with the endpoint in the message
   */
  public Connection connect(String endpoint) throws IOException, InterruptedException {
    try {
      return open(endpoint, loops).get(MAX_CONNECT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(endpoint + ": " + e.getCause().getMessage(), e);
    } catch (TimeoutException e) {
      throw new IOException(endpoint + " does not answer as a gRPC server", e);
    }
  }

  private CompletableFuture<Connection> open(String endpoint, EventLoopGroup group) {
    int colon = endpoint.lastIndexOf(':');
    String host = endpoint.substring(0, colon);
    int port = Integer.parseInt(endpoint.substring(colon + 1));
    Connection connection = new Connection(endpoint, login.map(Login::token));
    var unused =
        new Bootstrap()
            .group(group)
            .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
            .option(ChannelOption.TCP_NODELAY, true)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    login
                        .map(it -> it.tls().newHandler(channel.alloc(), host, port))
                        .ifPresent(channel.pipeline()::addLast);
                    channel.pipeline().addLast(connection);
                  }
                })
            .connect(host, port)
            .addListener(
                connected -> {
                  if (!connected.isSuccess()) {
                    connection.ready().completeExceptionally(connected.cause());
                  }
                });
    return connection.ready();
  }

  /**
   * Replaces a lost connection by a new one to the same server on the same event loop. Tries for a
   * minute, because the server may be restarting.
   */
  public CompletableFuture<Connection> reconnect(Connection lost) {
    CompletableFuture<Connection> replaced = new CompletableFuture<>();
    reconnect(lost, MAX_RECONNECT_SECONDS * 1_000 / RECONNECT_MILLIS, replaced);
    return replaced;
  }

  private void reconnect(Connection lost, int attempts, CompletableFuture<Connection> replaced) {
    var unused =
        open(lost.authority, lost.loop())
            .whenComplete(
                (fresh, failure) -> {
                  if (failure == null) {
                    replaced.complete(fresh);
                  } else if (attempts == 0) {
                    replaced.completeExceptionally(failure);
                  } else {
                    var unusedRetry =
                        lost.loop()
                            .schedule(
                                () -> reconnect(lost, attempts - 1, replaced),
                                RECONNECT_MILLIS,
                                TimeUnit.MILLISECONDS);
                  }
                });
  }

  /** Stops the threads, which closes all connections. */
  @Override
  public void close() {
    loops
        .shutdownGracefully(0, 1, TimeUnit.SECONDS)
        .awaitUninterruptibly(MAX_CLOSE_SECONDS, TimeUnit.SECONDS);
  }
}

package dev.balsa.server.cluster.peer;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.local.LocalAddress;
import io.grpc.netty.shaded.io.netty.channel.local.LocalServerChannel;
import java.net.SocketAddress;
import java.util.ArrayDeque;

/**
 * Connections that another member has opened so that this one can call it, used when its address
 * cannot be dialled because of a firewall or a wrong URL. {@link ReverseOffers} is the other end.
 *
 * <p>This member's gRPC channel connects to an address inside this JVM, from which the bytes are
 * relayed over a stream that the other member keeps ready. All calls between members therefore work
 * over it.
 *
 * <p>etcd's peer protocol has no such connections. So while the cluster has etcd members, a member
 * cannot send a snapshot to one that it cannot dial.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
final class ReverseConnections implements AutoCloseable {

  /** Maximum number of unused streams; the other side normally keeps two ready. */
  private static final int MAX_SPARE = 8;

  private final PeerEventLoops loops;
  private final int connectMillis;

  /** Streams not used by a connection yet. */
  private final ArrayDeque<ByteRelay> spare = new ArrayDeque<>();

  /** The server channel for connections inside this JVM; null until the first stream is offered. */
  private Channel localServer;

  private boolean closed;

  ReverseConnections(PeerEventLoops loops, int connectMillis) {
    this.loops = loops;
    this.connectMillis = connectMillis;
  }

  /** Adds a stream that the other member keeps ready. */
  synchronized void offered(ByteRelay relay) {
    spare.removeIf(ByteRelay::isDone);
    if (closed || spare.size() >= MAX_SPARE) {
      relay.end();
      return;
    }
    spare.add(relay);
    if (localServer == null) {
      localServer = listen();
    }
  }

  private Channel listen() {
    return new ServerBootstrap()
        .group(loops.inProcess())
        .channel(LocalServerChannel.class)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                ByteRelay relay = next();
                if (relay == null) {
                  channel.close();
                } else {
                  channel.pipeline().addLast(relay);
                }
              }
            })
        .bind(LocalAddress.ANY)
        .channel();
  }

  private synchronized ByteRelay next() {
    spare.removeIf(ByteRelay::isDone);
    return spare.poll();
  }

  /** Whether a connection can be opened now. */
  synchronized boolean isAvailable() {
    spare.removeIf(ByteRelay::isDone);
    return !closed && !spare.isEmpty() && localServer.localAddress() != null;
  }

  /**
   * Creates a channel to the other member, which connects on first use; null if no stream was ever
   * offered.
   */
  synchronized ManagedChannel open() {
    SocketAddress address = localServer == null ? null : localServer.localAddress();
    return closed || address == null ? null : loops.openInProcess(address, connectMillis);
  }

  @Override
  public void close() {
    ByteRelay[] unused;
    synchronized (this) {
      closed = true;
      unused = spare.toArray(ByteRelay[]::new);
      spare.clear();
      if (localServer != null) {
        localServer.close();
      }
    }
    for (ByteRelay relay : unused) {
      relay.end();
    }
  }
}

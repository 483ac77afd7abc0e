package dev.balsa.server.etcdcompat.peer;

import dev.balsa.mvcc.MvccException;
import dev.balsa.raft.Message;
import dev.balsa.server.cluster.peer.SerialBackgroundWork;
import dev.balsa.server.etcdcompat.takeover.EtcdMemberTree;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.store.StoreLocation;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends a snapshot of this member's store to a lagging member: {@code length | message | bbolt
 * file}, in one request. The file is generated in the background as fast as the receiver takes it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
final class EtcdSnapshotSender extends SimpleChannelInboundHandler<HttpObject> {

  private static final int PART_BYTES = 256 << 10;
  private static final Log LOG = Log.of(EtcdSnapshotSender.class);

  private final EtcdLink link;
  private final URI url;
  private final Message message;
  private final StoreLocation.Outgoing snapshot;
  private final SerialBackgroundWork work;
  private final AtomicBoolean done = new AtomicBoolean();
  private volatile Channel channel;

  /** Whether the whole snapshot was written; background thread only. */
  private boolean written;

  private EtcdSnapshotSender(
      EtcdLink link, URI url, Message message, StoreLocation.Outgoing snapshot) {
    this.link = link;
    this.url = url;
    this.message = message;
    this.snapshot = snapshot;
    this.work =
        new SerialBackgroundWork(
            link.environment(), this::write, failure -> end(failure.toString()));
  }

  /** Starts the transfer; its result is reported to the link's host. Connections' thread. */
  static void begin(
      EtcdLink link, EtcdPeer peer, Message message, StoreLocation.Outgoing snapshot) {
    EtcdSnapshotSender sender = new EtcdSnapshotSender(link, peer.url(), message, snapshot);
    link.dialer().dial(peer.url(), sender, cause -> sender.end(String.valueOf(cause.getMessage())));
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    HttpRequest request =
        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/raft/snapshot");
    request.headers().set(HttpHeaderNames.HOST, url.getRawAuthority());
    request.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_OCTET_STREAM);
    request.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    link.self().writeTo(request.headers());
    byte[] offer = RaftMessageCodec.write(message, EtcdMemberTree.write(snapshot.cluster()));
    ByteBuf head = Unpooled.buffer(Long.BYTES + offer.length);
    head.writeLong(offer.length).writeBytes(offer);
    ctx.write(request);
    ctx.writeAndFlush(new DefaultHttpContent(head));
    channel = ctx.channel();
    resume();
  }

  private void resume() {
    if (!work.wake()) {
      end("this member is overloaded");
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable()) {
      resume();
    }
  }

  /** Writes as much as the connection takes. Background thread. */
  private void write() {
    try {
      while (!written && !done.get() && channel.isWritable()) {
        byte[] part = snapshot.next(PART_BYTES);
        written = part == null;
        channel.writeAndFlush(
            written
                ? LastHttpContent.EMPTY_LAST_CONTENT
                : new DefaultHttpContent(Unpooled.wrappedBuffer(part)));
      }
    } catch (IOException | MvccException e) {
      end(String.valueOf(e.getMessage()));
    }
    if (done.get()) {
      snapshot.close();
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
    if (part instanceof HttpResponse response) {
      boolean taken = response.status().equals(HttpResponseStatus.NO_CONTENT);
      end(taken ? null : response.status().toString());
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    end("connection lost");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    end(cause.toString());
  }

  /**
   * Ends the transfer.
   *
   * @param reason the reason of the failure; null if the snapshot has arrived
   */
  private void end(String reason) {
    if (!done.compareAndSet(false, true)) {
      return;
    }
    String to = Long.toHexString(message.to());
    if (reason == null) {
      LOG.info("sent snapshot", "to", to, "index", message.snapshot().index());
    } else {
      LOG.warn("failed to send snapshot", "to", to, "error", reason);
    }
    if (channel != null) {
      channel.close();
    }
    if (!work.wake()) { // the background work closes the snapshot, because only it may use it
      snapshot.close();
    }
    link.host().snapshotEnded(message.to(), reason == null);
  }
}

package dev.balsa.server.etcdcompat.peer;

import dev.balsa.raft.Message;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.tls.HandshakeErrors;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ConnectTimeoutException;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutException;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutHandler;
import java.net.ConnectException;
import java.net.URI;
import java.util.concurrent.TimeUnit;

/**
 * One of the two streams on which this member receives another member's messages: the endless
 * response to its own GET request. Reopened as long as both are members. Used on the connections'
 * thread only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
final class IncomingStream {

  /** Delay before the next attempt, as in etcd. */
  private static final long BACKOFF_MILLIS = 100;

  /**
   * Maximum delay after streams that ended early. Another process with a copy of this member's data
   * may be requesting them too, and each new stream ends the previous one.
   */
  private static final long MAX_BACKOFF_MILLIS = 6_400;

  /** Silence after which the stream is closed, as in etcd. Keep-alives arrive every 1.7 s. */
  private static final long READ_TIMEOUT_SECONDS = 5;

  private static final Log LOG = Log.of(IncomingStream.class);

  private final EtcdPeer peer;
  private final StreamKind kind;
  private Channel channel;
  private boolean closed;

  /** Whether the last attempt was successful. Of consecutive failures only the first is logged. */
  private boolean isReceiving;

  private String lastError = "";

  private long openedNanos;
  private long backoffMillis = BACKOFF_MILLIS;

  /** Whether the last stream ended, but not because of silence. */
  private boolean broken;

  IncomingStream(EtcdPeer peer, StreamKind kind) {
    this.peer = peer;
    this.kind = kind;
  }

  /** Whether messages are being received. */
  boolean isReceiving() {
    return isReceiving;
  }

  void open() {
    if (!closed) {
      URI url = peer.url();
      peer.dialer().dial(url, new Listener(), this::notConnected);
    }
  }

  /**
   * If a stream breaks and the next connection is refused at once, the process has ended. Followers
   * of a leader need not wait for the election timeout then.
   */
  private void notConnected(Throwable cause) {
    if (broken
        && cause instanceof ConnectException
        && !(cause instanceof ConnectTimeoutException)) {
      peer.gone();
    }
    broken = false;
    ended(String.valueOf(cause.getMessage()));
  }

  private void ended(String reason) {
    boolean wasReceiving = isReceiving;
    isReceiving = false;
    channel = null;
    if (closed) {
      return;
    }
    if (wasReceiving || !reason.equals(lastError)) {
      lastError = reason;
      LOG.info(
          "lost stream from peer",
          "remote-peer-id",
          Long.toHexString(peer.id()),
          "stream",
          kind.path(),
          "error",
          reason);
    }
    boolean wasBrief =
        wasReceiving
            && peer.nanoTime() - openedNanos < TimeUnit.SECONDS.toNanos(READ_TIMEOUT_SECONDS);
    backoffMillis = wasBrief ? Math.min(MAX_BACKOFF_MILLIS, 2 * backoffMillis) : BACKOFF_MILLIS;
    if (broken && !wasBrief) {
      open();
      return;
    }
    peer.tryNextUrl();
    peer.later(this::open, backoffMillis);
  }

  void close() {
    closed = true;
    isReceiving = false;
    if (channel != null) {
      channel.close();
    }
  }

  /** Requests the stream, and passes its messages on. */
  private final class Listener extends SimpleChannelInboundHandler<HttpObject> {
    private String end = "stream ended";
    private boolean accepted;
    private boolean silent;

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      channel = ctx.channel();
      if (closed) {
        ctx.close();
        return;
      }
      URI url = peer.url();
      PeerIdentityHeaders self = peer.self();
      FullHttpRequest request =
          new DefaultFullHttpRequest(
              HttpVersion.HTTP_1_1,
              HttpMethod.GET,
              kind.path() + "/" + Long.toHexString(self.memberId()));
      request.headers().set(HttpHeaderNames.HOST, url.getRawAuthority());
      self.writeTo(request.headers());
      PeerIdentityHeaders.setTargetMember(peer.id(), request.headers());
      ctx.pipeline().addFirst(new ReadTimeoutHandler(READ_TIMEOUT_SECONDS, TimeUnit.SECONDS));
      ctx.writeAndFlush(request);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
      if (part instanceof HttpResponse response) {
        accepted = response.status().equals(HttpResponseStatus.OK);
        if (!accepted) {
          end = response.status().toString();
          peer.refused(response);
          ctx.close();
          return;
        }
        StreamFrames frames = kind.frames(peer.self().memberId(), peer.id());
        ctx.pipeline().addLast(new StreamFrames.Reader(frames), new MessageHandler());
        isReceiving = true;
        openedNanos = peer.nanoTime();
        peer.updateConnected();
        lastError = "";
        LOG.info(
            "established stream from peer",
            "remote-peer-id",
            Long.toHexString(peer.id()),
            "stream",
            kind.path());
      }
      if (accepted && part instanceof HttpContent content) {
        ctx.fireChannelRead(content.content().retain());
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      silent = cause instanceof ReadTimeoutException;
      end = HandshakeErrors.textOf(cause);
      ctx.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      broken = accepted && !silent;
      ended(end);
    }
  }

  private final class MessageHandler extends SimpleChannelInboundHandler<Message> {
    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Message message) {
      peer.receive(message);
    }
  }
}

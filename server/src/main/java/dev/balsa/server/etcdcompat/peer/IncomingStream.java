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
  private static final long PAUSE_MILLIS = 100;

  /**
   * Maximum delay after streams that ended early. Another process with a copy of this member's data
   * may be requesting them too, and each new stream ends the previous one.
   */
  private static final long MAX_PAUSE_MILLIS = 6_400;

  /** Silence after which the stream is closed, as in etcd. Keep-alives arrive every 1.7 s. */
  private static final long SILENCE_SECONDS = 5;

  private static final Log LOG = Log.of(IncomingStream.class);

  private final EtcdPeer peer;
  private final StreamKind kind;
  private Channel channel;
  private boolean closed;

  /** Whether the last attempt was successful. Of consecutive failures only the first is logged. */
  private boolean hears;

  private String lastRefusal = "";

  private long openedNanos;
  private long pauseMillis = PAUSE_MILLIS;

  /** Whether the last stream ended, but not because of silence. */
  private boolean broke;

  IncomingStream(EtcdPeer peer, StreamKind kind) {
    this.peer = peer;
    this.kind = kind;
  }

  /** Whether messages are being received. */
  boolean hears() {
    return hears;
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
    if (broke && cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException)) {
      peer.gone();
    }
    broke = false;
    ended(String.valueOf(cause.getMessage()));
  }

  private void ended(String why) {
    boolean heard = hears;
    hears = false;
    channel = null;
    if (closed) {
      return;
    }
    if (heard || !why.equals(lastRefusal)) {
      lastRefusal = why;
      LOG.info(
          "does not hear a member",
          "remote-peer-id",
          Long.toHexString(peer.id()),
          "stream",
          kind.path(),
          "error",
          why);
    }
    boolean wasBrief =
        heard && peer.nanoTime() - openedNanos < TimeUnit.SECONDS.toNanos(SILENCE_SECONDS);
    pauseMillis = wasBrief ? Math.min(MAX_PAUSE_MILLIS, 2 * pauseMillis) : PAUSE_MILLIS;
    if (broke && !wasBrief) {
      open();
      return;
    }
    peer.tryNextUrl();
    peer.later(this::open, pauseMillis);
  }

  void close() {
    closed = true;
    hears = false;
    if (channel != null) {
      channel.close();
    }
  }

  /** Requests the stream, and passes its messages on. */
  private final class Listener extends SimpleChannelInboundHandler<HttpObject> {
    private String end = "the stream has ended";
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
      ctx.pipeline().addFirst(new ReadTimeoutHandler(SILENCE_SECONDS, TimeUnit.SECONDS));
      ctx.writeAndFlush(request);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
      if (part instanceof HttpResponse answer) {
        accepted = answer.status().equals(HttpResponseStatus.OK);
        if (!accepted) {
          end = answer.status().toString();
          peer.refused(answer);
          ctx.close();
          return;
        }
        StreamFrames frames = kind.frames(peer.self().memberId(), peer.id());
        ctx.pipeline().addLast(new StreamFrames.Reader(frames), new Ear());
        hears = true;
        openedNanos = peer.nanoTime();
        peer.look();
        lastRefusal = "";
        LOG.info(
            "hears a member", "remote-peer-id", Long.toHexString(peer.id()), "stream", kind.path());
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
      broke = accepted && !silent;
      ended(end);
    }
  }

  private final class Ear extends SimpleChannelInboundHandler<Message> {
    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Message message) {
      peer.heard(message);
    }
  }
}

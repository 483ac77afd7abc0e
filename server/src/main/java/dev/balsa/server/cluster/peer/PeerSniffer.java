package dev.balsa.server.cluster.peer;

import dev.balsa.api.FrameLogs;
import dev.balsa.server.platform.env.ConnectionLimit;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Distinguishes members, which speak HTTP/2, from HTTP/1.1 clients by the first bytes of a
 * connection (RFC 9113, section 3.4), without consuming them.
 *
 * <p>Connections that do not come from members are limited in time and number, so that they cannot
 * use up the file descriptors that the member needs.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
final class PeerSniffer extends ByteToMessageDecoder {

  /**
   * Time limit for a connection to complete the handshake of a member, or to send its request and
   * get the answer.
   */
  static final long DETECTION_TIMEOUT_MILLIS = 10_000;

  private static final byte[] PREFACE = "PRI ".getBytes(StandardCharsets.US_ASCII);
  private static final int MAX_LINE_BYTES = 8 << 10;
  private static final int MAX_HEADER_BYTES = 16 << 10;

  /** Requests for the pages need no body. */
  private static final int MAX_BODY_BYTES = 4 << 10;

  private final PeerTransport transport;
  private final Function<Channel, ChannelHandler> grpc;

  private final ConnectionLimit connections;
  private Future<?> deadline;

  /** The event that gRPC's handlers wait for; it arrives before the protocol is known. */
  private Object negotiationEvent;

  /**
   * @param connections all open connections of the port
   */
  PeerSniffer(
      PeerTransport transport,
      ConnectionLimit connections,
      Function<Channel, ChannelHandler> grpc) {
    this.transport = transport;
    this.connections = connections;
    this.grpc = grpc;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    Channel channel = ctx.channel();
    // Independent of this handler, which is removed before a page is answered.
    deadline =
        ctx.executor()
            .schedule(() -> channel.close(), DETECTION_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    channel
        .closeFuture()
        .addListener(
            closed -> {
              connections.release();
              deadline.cancel(false);
            });
    if (!connections.admit()) {
      ctx.close();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (negotiationEvent == null) {
      negotiationEvent = event;
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    int start = in.readerIndex();
    int length = Math.min(in.readableBytes(), PREFACE.length);
    for (int i = 0; i < length; i++) {
      if (in.getByte(start + i) != PREFACE[i]) {
        becomePages(ctx, in);
        return;
      }
    }
    if (length == PREFACE.length) {
      deadline.cancel(false);
      ctx.pipeline().addAfter(ctx.name(), null, grpc.apply(ctx.channel()));
      ctx.fireUserEventTriggered(negotiationEvent);
      FrameLogs.silence(ctx.pipeline());
      ctx.pipeline().remove(this);
    }
  }

  private void becomePages(ChannelHandlerContext ctx, ByteBuf in) {
    byte first = in.getByte(in.readerIndex());
    if (first < 'A' || first > 'Z') {
      ctx.close(); // not an HTTP method: garbage, or TLS on a port without TLS
      return;
    }
    ChannelPipeline pipeline = ctx.pipeline();
    while (pipeline.last() != this) {
      pipeline.removeLast(); // gRPC's buffer, which would wait for an HTTP/2 handshake
    }
    pipeline.addLast(
        new HttpServerCodec(MAX_LINE_BYTES, MAX_HEADER_BYTES, MAX_LINE_BYTES),
        new HttpObjectAggregator(MAX_BODY_BYTES),
        new PeerPages(transport));
    pipeline.remove(this);
  }
}

package dev.balsa.server.api.transport;

import dev.balsa.server.platform.tls.HandshakeErrors;
import dev.balsa.server.platform.tls.HandshakeHandler;
import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Detects the protocol of a connection from its first bytes, without consuming them, and replaces
 * itself with the handlers of that protocol.
 *
 * <p>HTTP/2 begins with a fixed preface and a SETTINGS frame (RFC 9113, section 3.4):
 *
 * <pre>
 *   "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" | length (3) | type 4 | flags | stream (4) | settings
 * </pre>
 *
 * gRPC's handlers are only created when all of it has arrived, so that a client that sends it
 * slowly or partly occupies little memory; it has 10 seconds.
 *
 * <p>TLS begins with a handshake record (RFC 8446, section 5.1): 22, version, length. After the
 * handshake a second sniffer looks at the decrypted bytes.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class PortSniffer extends ByteToMessageDecoder {

  static final long DETECTION_TIMEOUT_MILLIS = 10_000;

  private static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final int FRAME_HEADER_BYTES = 9;
  private static final int MAX_SETTINGS_BYTES = 4096;

  private static final int TLS_HANDSHAKE = 22;

  /** Creates gRPC's handler for a connection, when the result of the handshake is known. */
  @FunctionalInterface
  interface GrpcHandlers {
    /**
     * Creates the handler.
     *
     * @param known the attributes of all calls of the connection
     */
    ChannelHandler create(
        Channel channel, ConnectionSecurity security, Attributes known, ConnectionMemory memory);
  }

  private final PortRules rules;
  private final GrpcHandlers grpcHandlers;
  private final ConnectionSecurity security;

  /** The event that gRPC's handlers wait for; it arrives before the protocol is known. */
  private Object negotiationEvent;

  private Future<?> deadline;

  private PortSniffer(PortRules rules, GrpcHandlers grpcHandlers, ConnectionSecurity security) {
    this.rules = rules;
    this.grpcHandlers = grpcHandlers;
    this.security = security;
  }

  /** The sniffer of a new connection. */
  static PortSniffer first(PortRules rules, GrpcHandlers grpcHandlers) {
    return new PortSniffer(rules, grpcHandlers, ConnectionSecurity.NONE);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    deadline =
        ctx.executor().schedule(() -> ctx.close(), DETECTION_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    if (!security.isSecure()) {
      ctx.channel().closeFuture().addListener(closed -> rules.connections().release());
      if (!rules.connections().admit()) {
        ctx.close();
      }
    }
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext ctx) {
    deadline.cancel(false);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    // The first event, before any protocol handler is in place, starts the negotiation.
    if (negotiationEvent == null) {
      negotiationEvent = event;
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    int start = in.readerIndex();
    if (!security.isSecure() && in.getByte(start) == TLS_HANDSHAKE) {
      becomeTls(ctx, in);
      return;
    }
    int length = Math.min(in.readableBytes(), PREFACE.length);
    for (int i = 0; i < length; i++) {
      if (in.getByte(start + i) != PREFACE[i]) {
        becomeHttp(ctx, in);
        return;
      }
    }
    if (length == PREFACE.length && hasFirstFrame(in, start + PREFACE.length)) {
      if (!isAllowed(ctx)) {
        log(ctx, HandshakeErrors.NO_TLS);
        refuse(ctx, in, WrongProtocolReply.ofPlainHttp2(rules.tls()));
      } else if (rules.grpc()) {
        becomeGrpc(ctx);
      } else if (rules.http() != null && rules.http().pages().isWaiting()) {
        // Without a reply, gRPC clients take the member for unavailable and try another one.
        refuse(ctx, in, Unpooled.EMPTY_BUFFER);
      } else {
        refuse(ctx, in, WrongProtocolReply.ofHttp2());
      }
    }
  }

  /** gRPC closes the connection without a word about the cause. */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof OutOfMemoryError) {
      log(ctx, cause.toString());
    }
    ctx.fireExceptionCaught(cause);
  }

  private void log(ChannelHandlerContext ctx, String reason) {
    rules.connections().rejected().log(ctx, reason);
  }

  private boolean isAllowed(ChannelHandlerContext ctx) {
    return security.isSecure() || rules.plain().test(ctx.channel().localAddress());
  }

  private static void refuse(ChannelHandlerContext ctx, ByteBuf in, ByteBuf response) {
    in.skipBytes(in.readableBytes());
    ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  private static boolean hasFirstFrame(ByteBuf in, int frame) {
    int readable = in.writerIndex() - frame;
    if (readable < FRAME_HEADER_BYTES) {
      return false;
    }
    int body = in.getUnsignedMedium(frame);
    return body > MAX_SETTINGS_BYTES || readable >= FRAME_HEADER_BYTES + body;
  }

  private void becomeTls(ChannelHandlerContext ctx, ByteBuf in) {
    if (rules.tls() == null) {
      log(ctx, "client sent a TLS handshake to a port without TLS");
      refuse(ctx, in, WrongProtocolReply.ofTls());
      return;
    }
    ctx.pipeline()
        .addAfter(
            ctx.name(),
            null,
            new HandshakeHandler(
                rules.tls(),
                Runnable::run, // client addresses are not checked, so nothing blocks on DNS
                (gate, session, event) ->
                    new PortSniffer(
                        rules, grpcHandlers, ConnectionSecurity.of(rules.tls(), session)),
                negotiationEvent,
                rules.grpc()));
    ctx.pipeline().remove(this);
  }

  private void becomeGrpc(ChannelHandlerContext ctx) {
    ctx.channel().config().setAllocator(new FrameAllocator(ctx.alloc(), rules.spares()));
    security.prepareHttp(rules, ctx.channel());
    Attributes known = security.attributes(rules, ctx.channel());
    ConnectionMemory memory = new ConnectionMemory(rules.connections(), security.caller());
    ctx.pipeline()
        .addAfter(ctx.name(), null, grpcHandlers.create(ctx.channel(), security, known, memory));
    ctx.pipeline().addAfter(ctx.name(), null, new HeaderBlockAdmission(memory, PREFACE.length));
    ctx.pipeline().addAfter(ctx.name(), null, new FrameGatherer());
    ctx.fireUserEventTriggered(ConnectionSecurity.attach(known, negotiationEvent));
    ctx.pipeline().remove(this);
  }

  /** Lower case, too: a client that sends {@code post} is told that the method is unknown. */
  private static boolean isLetter(byte octet) {
    return (octet >= 'A' && octet <= 'Z') || (octet >= 'a' && octet <= 'z');
  }

  private void becomeHttp(ChannelHandlerContext ctx, ByteBuf in) {
    if (!isLetter(in.getByte(in.readerIndex()))) {
      log(ctx, isAllowed(ctx) ? "client speaks neither HTTP nor gRPC" : HandshakeErrors.NO_TLS);
      ctx.close(); // no HTTP method starts like this; probably random bytes
      return;
    }
    if (!isAllowed(ctx) && !rules.servesPlainProbes(ctx.channel().localAddress())) {
      log(ctx, HandshakeErrors.NO_TLS);
      refuse(ctx, in, WrongProtocolReply.ofPlainHttp(rules.tls()));
      return;
    }
    if (rules.http() == null) {
      refuse(ctx, in, WrongProtocolReply.ofHttp());
      return;
    }
    Http1Settings http =
        isAllowed(ctx)
            ? rules.http()
            : rules.http().onlyMonitoring(WrongProtocolReply.toPlain(rules.tls()));
    ChannelPipeline pipeline = ctx.pipeline();
    while (pipeline.last() != this) {
      pipeline.removeLast(); // gRPC's buffer, which waits for a handshake that will not happen
    }
    security.prepareHttp(rules, ctx.channel());
    HttpTimeouts timeouts = new HttpTimeouts(new TcpProgress(ctx.channel()));
    HttpAdmission admission =
        new HttpAdmission(
            new ConnectionMemory(rules.connections(), security.caller()), ctx.channel(), timeouts);
    pipeline.addLast(
        timeouts,
        admission,
        HttpCodecFactory.create(),
        new RequestAggregator(http.maxBodyBytes(), admission),
        new HttpConnection(http, timeouts, admission, security));
    pipeline.remove(this);
  }
}

package dev.balsa.server.api.transport;

import dev.balsa.server.api.gateway.Gateway;
import dev.balsa.server.api.gateway.GatewayCall;
import dev.balsa.server.api.gateway.GatewayReply;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;

/**
 * One call of the gateway over WebSocket: each text or binary frame from the client is a request
 * message, each response message is sent as a text frame. For the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class WebSocketConversation extends SimpleChannelInboundHandler<WebSocketFrame>
    implements GatewayReply {

  private static final Log LOG = Log.of(WebSocketConversation.class);

  private final ChannelHandlerContext connection;
  private final Attributes attributes;
  private final HttpAdmission admission;
  private GatewayCall call;

  /** Whether a message has begun and is not complete. */
  private boolean inMessage;

  WebSocketConversation(
      ChannelHandlerContext connection, Attributes attributes, HttpAdmission admission) {
    this.admission = admission;
    this.connection = connection;
    this.attributes = attributes;
  }

  /** Starts the call, after the handshake. */
  void start(Gateway gateway, String path, Map<String, String> headers) {
    call = gateway.openStream(path, headers, this);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, WebSocketFrame frame) {
    if (frame instanceof PingWebSocketFrame || frame instanceof PongWebSocketFrame) {
      admission.controlFrameArrived(frame.content().readableBytes());
    } else {
      admission.requestArrived();
    }
    if (frame instanceof TextWebSocketFrame text) {
      pass(ctx, text.text());
    } else if (frame instanceof BinaryWebSocketFrame binary) {
      String text = Http1Settings.textOf(binary.content());
      if (text == null) {
        closeWith(WebSocketCloseStatus.INVALID_PAYLOAD_DATA);
      } else {
        pass(ctx, text);
      }
    } else if (frame instanceof PingWebSocketFrame ping) {
      if (isReady()) {
        ctx.writeAndFlush(new PongWebSocketFrame(ping.content().retain()));
      }
    } else if (!(frame instanceof PongWebSocketFrame)) {
      closeWith(
          frame instanceof CloseWebSocketFrame
              ? WebSocketCloseStatus.NORMAL_CLOSURE
              : WebSocketCloseStatus.INVALID_MESSAGE_TYPE);
    }
  }

  private void pass(ChannelHandlerContext ctx, String message) {
    if (call == null) {
      return;
    }
    if (!call.keepsMessages()) {
      admission.releaseEarlier();
    }
    if (admission.admit(ctx, message.length())) {
      call.message(message);
    }
    if (call != null && !call.keepsMessages()) {
      admission.served();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof HttpAdmission.Refused refused) {
      closeWith(
          new WebSocketCloseStatus(
              WebSocketCloseStatus.TRY_AGAIN_LATER.code(), refused.error().text()));
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  public ScheduledExecutorService executor() {
    return connection.executor();
  }

  @Override
  public Attributes connection() {
    return attributes;
  }

  @Override
  public boolean isReady() {
    return connection.channel().isWritable();
  }

  @Override
  public void pauseInput(boolean paused) {
    admission.pause(paused);
  }

  @Override
  public void answer(int httpStatus, String json) {
    line(httpStatus, json);
    end();
  }

  @Override
  public void line(int httpStatus, String json) {
    connection.channel().writeAndFlush(new TextWebSocketFrame(json));
  }

  @Override
  public void part(byte[] json, boolean last, boolean isLine, Runnable sent) {
    ByteBuf text = Unpooled.wrappedBuffer(json);
    WebSocketFrame frame =
        inMessage
            ? new ContinuationWebSocketFrame(last, 0, text)
            : new TextWebSocketFrame(last, 0, text);
    inMessage = !last;
    connection.channel().writeAndFlush(frame).addListener(written -> sent.run());
  }

  @Override
  public void abort() {
    connection.pipeline().firstContext().close(); // a close frame would wait for the client
  }

  @Override
  public void end() {
    closeWith(WebSocketCloseStatus.NORMAL_CLOSURE);
  }

  private void closeWith(WebSocketCloseStatus status) {
    connection
        .channel()
        .writeAndFlush(new CloseWebSocketFrame(status))
        .addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (call != null && ctx.channel().isWritable()) {
      call.writable();
    }
    ctx.fireChannelWritabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (call != null) {
      call.cancelled();
      call = null;
    }
    ctx.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LOG.debug("a WebSocket connection failed", cause);
    ctx.close();
  }
}

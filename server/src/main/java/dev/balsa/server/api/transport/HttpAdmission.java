package dev.balsa.server.api.transport;

import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;

/**
 * Counts an HTTP/1.1 request or a WebSocket message in the {@link ConnectionMemory}, from its first
 * byte until it is served. It stands before the decoders, which report the end of each request. For
 * the connection's event loop.
 */
final class HttpAdmission extends ChannelDuplexHandler {
  /** The event for the handlers behind this one when a request has no room. */
  record Refused(EtcdError error) {}

  /** The header of a masked control frame (RFC 6455, section 5.2). */
  private static final int CONTROL_HEADER_BYTES = 6;

  private final ConnectionMemory memory;
  private long arrivedBytes;
  private long heldBytes;

  /** The complete requests that have not been served. */
  private long waitingBytes;

  /** What follows is dropped. Closing at once would keep the client from reading the reason. */
  private boolean refused;

  private final Channel channel;
  private final HttpTimeouts timeouts;
  private final LargeRequests large;

  /** The turn of the latest large request; null if there has been none. */
  private LargeRequests.Turn turn;

  /** The largest WebSocket message; 0 while the connection speaks HTTP. */
  private int maxMessageBytes;

  /** Whether the WebSocket message that is arriving has asked for a turn. */
  private boolean hasAsked;

  /** Whether WebSocket messages wait for their handler, so that further ones stay in the socket. */
  private boolean paused;

  HttpAdmission(ConnectionMemory memory, Channel channel, HttpTimeouts timeouts) {
    this.memory = memory;
    this.timeouts = timeouts;
    this.channel = channel;
    this.large = new LargeRequests(memory, channel);
  }

  /** Leaves a large body in the socket until it has its turn. */
  void expect(long bodyBytes) {
    if (bodyBytes > RequestWindows.USUAL_BYTES && channel.config().isAutoRead()) {
      endTurn();
      channel.config().setAutoRead(false);
      if (maxMessageBytes == 0) {
        timeouts.requestPaused();
      }
      turn = large.await(bodyBytes - arrivedBytes, this::resume);
    }
  }

  /** WebSocket messages follow. They have no timeouts, and their lengths are not announced. */
  void upgraded(int maxBytes) {
    maxMessageBytes = maxBytes;
  }

  /** Whether so much of a request has arrived that the rest should wait for its turn. */
  boolean isRequestLarge() {
    return arrivedBytes > RequestWindows.USUAL_BYTES;
  }

  private void resume() {
    if (maxMessageBytes == 0) {
      timeouts.requestResumed();
    }
    channel.config().setAutoRead(!paused);
  }

  /** Stops reading WebSocket messages, or goes on. */
  void pause(boolean pause) {
    if (paused != pause) {
      paused = pause;
      channel.config().setAutoRead(!pause && (turn == null || !turn.isWaiting()));
    }
  }

  /** The decoders ask for more as long as their request is incomplete. */
  @Override
  public void read(ChannelHandlerContext ctx) {
    if ((!paused && (turn == null || !turn.isWaiting())) || channel.config().isAutoRead()) {
      ctx.read();
    }
  }

  private void endTurn() {
    if (turn != null) {
      turn.end();
    }
  }

  /** Checks the credentials of a request whose headers have arrived. */
  void identify(HttpHeaders headers) {
    memory.identify(
        Credentials.tokenOf(
            headers.get("grpc-metadata-token"), headers.get(HttpHeaderNames.AUTHORIZATION)));
  }

  /** A request is complete. */
  void requestArrived() {
    if (turn != null) {
      turn.allArrived();
    }
    if (hasAsked && turn.isWaiting()) { // TLS had read the rest already
      resume();
      endTurn();
    }
    hasAsked = false;
    memory.release(heldBytes);
    heldBytes = 0;
    arrivedBytes = 0;
  }

  /** Counts a complete request until {@link #served}; refuses it if it has no room. */
  boolean admit(ChannelHandlerContext ctx, int bytes) {
    if (refused) {
      return false;
    } else if (!memory.tryHold(bytes)) {
      refuse(ctx);
      return false;
    }
    waitingBytes += bytes;
    return true;
  }

  /** No complete request is in memory any more. */
  void served() {
    endTurn();
    releaseEarlier();
  }

  /** Only the request that has just arrived is in memory, and keeps its turn. */
  void releaseEarlier() {
    memory.release(waitingBytes);
    waitingBytes = 0;
  }

  private void refuse(ChannelHandlerContext ctx) {
    refused = true;
    if (turn != null && turn.isWaiting()) {
      resume();
    }
    endTurn();
    ctx.pipeline().context(this).fireUserEventTriggered(new Refused(memory.refusal()));
  }

  /** A WebSocket ping or pong is complete; it may stand between the fragments of a message. */
  void controlFrameArrived(int payloadBytes) {
    arrivedBytes = Math.max(0, arrivedBytes - CONTROL_HEADER_BYTES - payloadBytes);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf read = (ByteBuf) message;
    try {
      if (refused) {
        return;
      }
      arrivedBytes += read.readableBytes();
      if (turn != null) {
        turn.arrived(read.readableBytes());
      }
      ctx.fireChannelRead(Unpooled.copiedBuffer(read)); // the decoders would keep direct memory
    } finally {
      read.release();
    }
    if (refused || arrivedBytes <= heldBytes || ctx.isRemoved()) {
      return;
    }
    if (memory.tryHold(arrivedBytes - heldBytes)) {
      heldBytes = arrivedBytes;
      if (maxMessageBytes > 0 && !hasAsked && isRequestLarge() && channel.config().isAutoRead()) {
        expect(maxMessageBytes);
        hasAsked = true;
      }
    } else {
      refuse(ctx);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    requestArrived();
    served();
  }
}

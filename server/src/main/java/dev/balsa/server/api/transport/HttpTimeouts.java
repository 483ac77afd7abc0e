package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.SocketProgress;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes an HTTP connection on which a request has stalled, or that is idle for too long. There is
 * no timeout while a request is being served, or while its response is leaving.
 *
 * <p>It also delays the closing of the connection until the response to the current request is
 * sent: grpc-java's server closes all its connections when it starts to stop, and does not know
 * about HTTP requests.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class HttpTimeouts extends ChannelDuplexHandler {

  /** For the next {@link #PROGRESS_BYTES} of a request, or for its end. */
  static final long REQUEST_MILLIS = 30_000;

  /** Less than a packet. With single bytes, a client could hold its memory for years. */
  private static final int PROGRESS_BYTES = 512;

  /** Between two requests. */
  static final long IDLE_MILLIS = 120_000;

  private final SocketProgress socket;
  private Future<?> timer;

  /** What has arrived since the timer was started. */
  private int arrivedBytes;

  private boolean idle;

  /** Whether a request has arrived whose response was not written yet. */
  private boolean serving;

  /** The promise of a delayed close; null if there is none. */
  private ChannelPromise closing;

  private ChannelHandlerContext own;

  HttpTimeouts(SocketProgress socket) {
    this.socket = socket;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    own = ctx;
    // The first bytes of the first request have already arrived.
    start(ctx, REQUEST_MILLIS);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    stop();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    stop();
    if (closing != null) {
      closing.trySuccess();
    }
    ctx.fireChannelInactive();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (timer != null && message instanceof ByteBuf bytes) {
      arrivedBytes += bytes.readableBytes();
    }
    if (idle || arrivedBytes >= PROGRESS_BYTES) {
      idle = false;
      start(ctx, REQUEST_MILLIS);
    }
    ctx.fireChannelRead(message);
  }

  /**
   * Passes bytes on. The only other messages at this end of the pipeline are the commands of
   * grpc-java's server to close its connections, when it is forced to stop.
   */
  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf) {
      ctx.write(message, promise);
    } else {
      ctx.close(promise);
    }
  }

  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    if (!serving) {
      ctx.close(promise);
    } else if (closing == null) {
      closing = promise;
    } else {
      closing.addListener(closed -> promise.trySuccess());
    }
  }

  /** From now on the connection may be closed at any time. */
  void mayClose() {
    serving = false;
  }

  /** The server leaves a request in the socket, for which its client is not to blame. */
  void requestPaused() {
    stop();
  }

  void requestResumed() {
    if (!serving) {
      start(own, REQUEST_MILLIS);
    }
  }

  /** A complete request has arrived. */
  void requestArrived() {
    idle = false;
    serving = true;
    stop();
  }

  /** All requests that arrived have been answered. */
  void answered(ChannelHandlerContext ctx) {
    idle = true;
    serving = false;
    start(ctx, IDLE_MILLIS);
    if (closing != null) {
      own.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> own.close());
    }
  }

  private void start(ChannelHandlerContext ctx, long millis) {
    stop();
    timer = ctx.executor().schedule(() -> expire(ctx, millis), millis, TimeUnit.MILLISECONDS);
  }

  private void expire(ChannelHandlerContext ctx, long millis) {
    if (socket.isDraining(TimeUnit.MILLISECONDS.toNanos(millis))) {
      start(ctx, millis);
    } else {
      ctx.close();
    }
  }

  private void stop() {
    arrivedBytes = 0;
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }
}

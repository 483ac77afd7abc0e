package dev.balsa.server.api.transport;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;

/**
 * Slows down a client that opens calls and cancels them unanswered at a very high rate ("rapid
 * reset"): such calls cost work, and the limit of concurrent streams does not count them. For the
 * rest of the interval nothing is read from that connection. It is never closed, because clients
 * with short deadlines cancel calls too, and other callers may share their connection.
 *
 * <p>Answered calls are not counted, however they ended: etcd's Go client resets the stream of each
 * {@code KeepAliveOnce}. Streams that the client provokes the server to reset count like those that
 * it resets itself. For the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the task cannot fail
final class FrameFloodLimit extends Http2ConnectionAdapter {

  /** How many calls may be cancelled unanswered in one interval. */
  static final int MAX_CANCELLED = 2_000;

  static final long WINDOW_MILLIS = 100;

  private final Channel channel;
  private int resets;
  private boolean windowStarted;

  FrameFloodLimit(Channel channel) {
    this.channel = channel;
  }

  @Override
  public void onStreamClosed(Http2Stream stream) {
    if (stream.isHeadersSent() || !channel.isActive()) {
      return;
    }
    if (!windowStarted) {
      windowStarted = true;
      channel.eventLoop().schedule(this::nextWindow, WINDOW_MILLIS, TimeUnit.MILLISECONDS);
    }
    if (++resets == MAX_CANCELLED) {
      channel.config().setAutoRead(false);
    }
  }

  private void nextWindow() {
    windowStarted = false;
    if (resets >= MAX_CANCELLED) {
      channel.config().setAutoRead(true);
    }
    resets = 0;
  }
}

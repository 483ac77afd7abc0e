package dev.balsa.server.etcdcompat.peer;

import dev.balsa.raft.Message;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.timeout.WriteTimeoutHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One of the two streams on which another member receives this one's messages: an endless HTTP
 * response. Used on the connections' thread only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
final class OutgoingStream {

  /** Interval of keep-alives, as in etcd. */
  private static final long KEEP_ALIVE_MILLIS = 1_667;

  private static final long WRITE_TIMEOUT_SECONDS = 5;

  private final Channel channel;
  private final StreamFrames frames;
  private final Future<?> heartbeat;

  /**
   * @param channel the channel on which the response has started
   */
  OutgoingStream(Channel channel, StreamFrames frames) {
    this.channel = channel;
    this.frames = frames;
    channel.pipeline().addFirst(new WriteTimeoutHandler(WRITE_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    this.heartbeat =
        channel
            .eventLoop()
            .scheduleAtFixedRate(
                this::alive, KEEP_ALIVE_MILLIS, KEEP_ALIVE_MILLIS, TimeUnit.MILLISECONDS);
    channel.closeFuture().addListener(closed -> heartbeat.cancel(false));
  }

  private void alive() {
    ByteBuf out = channel.alloc().buffer();
    frames.writeAlive(out);
    channel.writeAndFlush(new DefaultHttpContent(out));
  }

  boolean isOpen() {
    return channel.isActive();
  }

  /** Sends a message; false if it was dropped, because the other side reads too slowly. */
  boolean send(Message message) {
    if (!channel.isWritable()) {
      return false;
    }
    ByteBuf out = channel.alloc().buffer();
    frames.write(message, out);
    channel.writeAndFlush(new DefaultHttpContent(out));
    return true;
  }

  void close() {
    channel.close();
  }
}

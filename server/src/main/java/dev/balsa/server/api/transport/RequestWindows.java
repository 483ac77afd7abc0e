package dev.balsa.server.api.transport;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2LocalFlowController;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The HTTP/2 flow-control windows for a connection's requests. A request that exceeds its stream's
 * window gets a larger one when it has its turn among the {@link LargeRequests}. While memory is
 * scarce the windows are small, so that thousands can wait. For the connection's event loop.
 *
 * <p>A proxy such as HAProxy 2.6 stops reading its client's whole connection at the first frame of
 * a stream that has to wait. That shows as silence of the requests that have their turn. The
 * waiting ones then get one more window: at once if there is room for all that is missing, and
 * otherwise after a long silence, at the risk that some are turned away.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class RequestWindows {
  /** What a client may send of a request at once: HTTP/2's default, with which etcd starts, too. */
  static final int USUAL_BYTES = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

  private static final int SCARCE_BYTES = 2 << 10;

  /** The window of the connection, and of a request that has its turn. */
  private static final int OPEN_BYTES = 4 << 20;

  private static final int CHECK_MILLIS = 10;

  /** Longer than a round trip, and shorter than the silence that ends a turn. */
  private static final int LONG_SILENCE_CHECKS = 40;

  /** Well below the shortest time for which gRPC's clients wait for the answer to their ping. */
  private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** That of grpc-java's keep-alive; it would warn of any other acknowledgement. */
  private static final long PING_PAYLOAD = 0xDEADL;

  private final GrpcHttp2ConnectionHandler handler;
  private final Http2LocalFlowController windows;
  private final ConnectionMemory memory;
  private final LargeRequests large;
  private final Map<Http2Stream, LargeRequests.Turn> turns = new LinkedHashMap<>();

  /** Whether the client has acknowledged the latest settings. */
  private boolean settled;

  /** Whether {@link #checkSilence} is scheduled. */
  private boolean checking;

  /** Whether {@link #ping} is scheduled. */
  private boolean pinging;

  /** How often it has run since the last frame of a request that has its turn. */
  private int silentChecks;

  RequestWindows(GrpcHttp2ConnectionHandler handler, ConnectionMemory memory, Channel channel) {
    this.handler = handler;
    this.windows = handler.connection().local().flowController();
    this.memory = memory;
    this.large = new LargeRequests(memory, channel);
  }

  void openConnection() throws Http2Exception {
    resize(handler.connection().connectionStream(), OPEN_BYTES);
  }

  /**
   * A frame has arrived.
   *
   * @param missingBytes what is still to come of a single request; 0 if that is unknown
   */
  void arrived(ChannelHandlerContext ctx, Http2Stream stream, int frameBytes, long missingBytes)
      throws Http2Exception {
    LargeRequests.Turn turn = turns.isEmpty() ? null : turns.get(stream);
    if (turn != null && !turn.isWaiting()) {
      silentChecks = 0;
    }
    if (turn != null && missingBytes <= 0) {
      turn.allArrived();
    } else if (turn != null) {
      turn.arrived(frameBytes);
      pingLater(ctx);
    } else if (missingBytes > 0 && missingBytes > windows.windowSize(stream)) {
      resize(stream, 0);
      turns.put(stream, large.await(missingBytes, () -> open(ctx, stream)));
      checkLater(ctx);
    }
    if (windows.initialWindowSize() != SCARCE_BYTES) {
      if (frameBytes > SCARCE_BYTES && memory.isScarce()) {
        announce(ctx, SCARCE_BYTES);
      }
    } else if (turns.isEmpty() && !memory.isScarce()) {
      announce(ctx, USUAL_BYTES);
    }
  }

  private void pingLater(ChannelHandlerContext ctx) {
    if (!pinging) {
      pinging = true;
      new ConnectionTasks(ctx.channel()).schedule(() -> ping(ctx), PING_NANOS);
    }
  }

  /**
   * Shows a client that its upload makes progress. On a narrow link its own pings wait behind the
   * data, and a window this large needs no updates, so it would take the connection for dead.
   */
  private void ping(ChannelHandlerContext ctx) {
    pinging = false;
    if (ctx.channel().isWritable()
        && turns.values().stream().anyMatch(turn -> turn.missingBytes() > 0)) {
      handler.encoder().writePing(ctx, false, PING_PAYLOAD, ctx.newPromise());
      handler.flush(ctx);
    }
  }

  private void checkLater(ChannelHandlerContext ctx) {
    if (!checking && turns.size() > 1) {
      checking = true;
      new ConnectionTasks(ctx.channel())
          .schedule(() -> checkSilence(ctx), TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
    }
  }

  private void checkSilence(ChannelHandlerContext ctx) {
    checking = false;
    long awaitedBytes = 0;
    long waitingBytes = 0;
    for (LargeRequests.Turn turn : turns.values()) {
      waitingBytes += turn.isWaiting() ? turn.missingBytes() : 0;
      awaitedBytes += turn.isWaiting() ? 0 : turn.missingBytes();
    }
    if (waitingBytes == 0) {
      return;
    }
    silentChecks = awaitedBytes == 0 ? 0 : silentChecks + 1;
    if (silentChecks > 1
        && (memory.hasRoom(awaitedBytes + waitingBytes)
            || silentChecks % LONG_SILENCE_CHECKS == 0)) {
      refillWaiting(ctx);
    }
    checkLater(ctx);
  }

  /** Fills each window once. That of a client which sends nothing stays as it is. */
  private void refillWaiting(ChannelHandlerContext ctx) {
    try {
      for (var each : List.copyOf(turns.entrySet())) {
        if (each.getValue().isWaiting()) {
          resize(each.getKey(), USUAL_BYTES);
          resize(each.getKey(), 0);
        }
      }
      handler.flush(ctx);
    } catch (Http2Exception e) {
      handler.onError(ctx, true, e);
    }
  }

  private void open(ChannelHandlerContext ctx, Http2Stream stream) {
    try {
      resize(stream, OPEN_BYTES);
      handler.flush(ctx);
    } catch (Http2Exception e) {
      handler.onError(ctx, true, e);
    }
  }

  /** Sets the size to which Netty refills a window. */
  private void resize(Http2Stream stream, int bytes) throws Http2Exception {
    windows.incrementWindowSize(stream, bytes - windows.initialWindowSize(stream));
  }

  private void announce(ChannelHandlerContext ctx, int bytes) {
    if (settled) {
      settled = false;
      handler
          .encoder()
          .writeSettings(ctx, new Http2Settings().initialWindowSize(bytes), ctx.newPromise());
    }
  }

  /** Netty has changed all windows, but does not refill those that are used up now. */
  void settingsAcknowledged() throws Http2Exception {
    if (settled) {
      return;
    }
    settled = true;
    handler
        .connection()
        .forEachActiveStream(
            stream -> {
              LargeRequests.Turn turn = turns.get(stream);
              resize(
                  stream, turn != null && turn.isWaiting() ? 0 : windows.initialWindowSize(stream));
              return true;
            });
  }

  void closed(Http2Stream stream) {
    LargeRequests.Turn turn = turns.isEmpty() ? null : turns.remove(stream);
    if (turn != null) {
      turn.end();
    }
  }
}

package dev.balsa.server.api.transport;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListener;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.util.AsciiString;

/**
 * Resets the streams of requests that lack a method, a scheme or a path (RFC 9113, section 8.3.1).
 * {@link GrpcFastPath} passes such requests on to the listeners behind it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class MalformedRequestFilter extends Http2FrameListenerDecorator {

  /** The path of an OPTIONS request for the whole server. */
  private static final AsciiString ALL = AsciiString.cached("*");

  private final GrpcHttp2ConnectionHandler connection;

  private MalformedRequestFilter(
      GrpcHttp2ConnectionHandler connection, Http2FrameListener listener) {
    super(listener);
    this.connection = connection;
  }

  /** Adds the filter in front of the present frame listeners. */
  static void attach(GrpcHttp2ConnectionHandler connection) {
    Http2FrameListener listener = connection.decoder().frameListener();
    connection.decoder().frameListener(new MalformedRequestFilter(connection, listener));
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int streamId,
      Http2Headers headers,
      int streamDependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean end)
      throws Http2Exception {
    boolean trailers = connection.connection().stream(streamId).isTrailersReceived();
    if (trailers || isWellFormed(headers)) {
      super.onHeadersRead(
          ctx, streamId, headers, streamDependency, weight, exclusive, padding, end);
    } else {
      connection.resetStream(ctx, streamId, Http2Error.PROTOCOL_ERROR.code(), ctx.newPromise());
      connection.flush(ctx);
    }
  }

  private static boolean isWellFormed(Http2Headers headers) {
    return headers.method() != null
        && headers.scheme() != null
        && headers.path() != null
        && isPath(headers.path());
  }

  private static boolean isPath(CharSequence path) {
    return !path.isEmpty() && (path.charAt(0) == '/' || ALL.contentEquals(path));
  }
}

package dev.balsa.api;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DecoratingHttp2FrameWriter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameLogger;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2InboundFrameLogger;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2OutboundFrameLogger;
import io.grpc.netty.shaded.io.netty.handler.logging.LogLevel;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLogger;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;

/**
 * Keeps the frames of Balsa's connections out of the application's log. At the level DEBUG, which
 * is Logback's default, gRPC logs each frame with its values, passwords and tokens. For Balsa's own
 * packages.
 *
 * <p>gRPC has no option for that, and the logger's level belongs to the application, whose own
 * connections share it. So this replaces the frame logger of a single connection by reflection.
 */
public final class FrameLogs {

  private static final Http2FrameLogger SILENT =
      new Http2FrameLogger(LogLevel.TRACE) {
        @Override
        public boolean isEnabled() {
          return false;
        }
      };

  private FrameLogs() {}

  /** Silences a connection if it has gRPC's handler by now, and returns whether it has. */
  public static boolean silence(ChannelPipeline connection) {
    GrpcHttp2ConnectionHandler http2 = connection.get(GrpcHttp2ConnectionHandler.class);
    if (http2 != null) {
      silence(http2);
    }
    return http2 != null;
  }

  /** Silences a connection whose handler has not been used yet. */
  public static void silence(GrpcHttp2ConnectionHandler http2) {
    try {
      Object reader =
          field(DefaultHttp2ConnectionDecoder.class, "frameReader").get(http2.decoder());
      field(Http2InboundFrameLogger.class, "logger").set(reader, SILENT);
      Object writer = http2.encoder().frameWriter();
      while (writer instanceof DecoratingHttp2FrameWriter) {
        writer = field(DecoratingHttp2FrameWriter.class, "delegate").get(writer);
      }
      field(Http2OutboundFrameLogger.class, "logger").set(writer, SILENT);
    } catch (ReflectiveOperationException
        | IllegalArgumentException
        | InaccessibleObjectException e) {
      InternalLogger frames = InternalLoggerFactory.getInstance(http2.getClass());
      if (frames.isDebugEnabled()) {
        frames.warn(
            "this log gets Balsa's values and passwords: set the logger io.grpc to INFO", e);
      }
    }
  }

  /** Silences an outgoing connection that no event loop has yet, and returns it. */
  public static Channel silenceOutgoing(Channel connection) {
    connection.pipeline().addFirst(new FirstRead());
    return connection;
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** gRPC begins no call before it has read the server's settings. */
  private static final class FirstRead extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      ctx.fireChannelRead(message); // may complete a handshake, which adds gRPC's handler
      if (!ctx.isRemoved() && silence(ctx.pipeline())) {
        ctx.pipeline().remove(this);
      }
    }
  }
}

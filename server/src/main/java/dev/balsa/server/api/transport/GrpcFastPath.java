package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.StatusMapper;
import io.grpc.Attributes;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Handles gRPC calls directly on HTTP/2 frames, bypassing grpc-java's transport. What grpc-java
 * does for every call (queues, contexts, tracers, executors, promises) takes longer than most
 * handlers.
 *
 * <pre>
 *   unary calls         the headers are kept; when the request arrives complete, in one frame, the
 *                       handler is called: {@link FastUnaryCall}
 *   streaming calls     the handler is called at once: {@link FastStreamCall}
 *   all unusual calls   grpc-java gets the headers that were kept, and all that follows
 * </pre>
 *
 * <p>It is the first listener for a connection's frames. For the connection's event loop.
 */
final class GrpcFastPath extends Http2FrameListenerDecorator {

  /** gRPC's prefix of a message: a compression flag and the length. */
  static final int PREFIX_BYTES = 5;

  private static final short DEFAULT_WEIGHT = 16;

  private final GrpcHttp2ConnectionHandler connection;
  private final FastMethodRegistry methods;
  private final Attributes known;
  private final Http2Connection.PropertyKey key;

  /** Leads from a stream to its {@link ResettableCall}. */
  private final Http2Connection.PropertyKey handedOver;

  /** Created with the first call. */
  private FastResponseWriter responses;

  /** Runs when the first deadline of the open calls passes; null if no call has one. */
  private Future<?> alarm;

  /** The deadline of {@link #alarm}. */
  private Deadline watched;

  private GrpcFastPath(
      GrpcHttp2ConnectionHandler connection, FastMethodRegistry methods, Attributes known) {
    super(connection.decoder().frameListener());
    this.connection = connection;
    this.methods = methods;
    this.known = known;
    this.key = connection.connection().newKey();
    this.handedOver = connection.connection().newKey();
  }

  /**
   * Enables the fast path on a new connection.
   *
   * @param methods the methods that it serves; null for none
   * @param known the attributes of all calls of the connection
   */
  static void open(
      GrpcHttp2ConnectionHandler connection, FastMethodRegistry methods, Attributes known) {
    if (methods != null) {
      GrpcFastPath fastPath = new GrpcFastPath(connection, methods, known);
      connection.decoder().frameListener(fastPath);
      connection.connection().addListener(fastPath.new Ends());
    }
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
    Http2Stream stream = connection.connection().stream(streamId);
    FastCall<?, ?> known = stream.getProperty(key);
    if (known instanceof FastStreamCall<?, ?> open) {
      open.arrived(Unpooled.EMPTY_BUFFER, end); // trailers, which have no meaning in gRPC requests
      return;
    } else if (known != null && known.isDone()) {
      return; // it was refused before the whole request had arrived
    }
    passOn(ctx, stream);
    if (end || known != null) {
      super.onHeadersRead(
          ctx, streamId, headers, streamDependency, weight, exclusive, padding, end);
    } else if (!take(ctx, stream, headers)) {
      handOver(ctx, stream, headers);
    }
  }

  private boolean take(ChannelHandlerContext ctx, Http2Stream stream, Http2Headers headers) {
    ServerMethodDefinition<?, ?> method = methods.at(headers.path());
    FastRequestHead request =
        method == null ? null : FastRequestHead.of(headers, methods.metadata());
    if (request == null) {
      return false;
    }
    Status error = request.error();
    if (error != null || method.getMethodDescriptor().getType() == MethodType.UNARY) {
      FastUnaryCall<?, ?> call = new FastUnaryCall<>(responses(ctx), stream, method, request);
      stream.setProperty(key, call);
      if (error != null) {
        call.refuse(error);
      }
      return true;
    }
    FastStreamCall<?, ?> call = new FastStreamCall<>(responses(ctx), stream, method, request);
    stream.setProperty(key, call);
    call.open();
    watch(ctx, call.deadline());
    return true;
  }

  private FastResponseWriter responses(ChannelHandlerContext ctx) {
    if (responses == null) {
      responses =
          new FastResponseWriter(connection, ctx, attributes(ctx), methods.maxRequestBytes());
    }
    return responses;
  }

  private Attributes attributes(ChannelHandlerContext ctx) {
    return known.toBuilder()
        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ctx.channel().remoteAddress())
        .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ctx.channel().localAddress())
        .build();
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean end)
      throws Http2Exception {
    Http2Stream stream = connection.connection().stream(streamId);
    FastCall<?, ?> call = stream.getProperty(key);
    if (call instanceof FastUnaryCall<?, ?> && (call.isDone() || isTooLarge(data))) {
      if (!call.isDone()) {
        call.refuse(StatusMapper.tooLargeToReceive(lengthOf(data), methods.maxRequestBytes()));
      }
      return data.readableBytes() + padding; // dropped, like the data that follows
    }
    if (!(call instanceof FastStreamCall<?, ?>) && !(end && isOneMessage(data))) {
      passOn(ctx, stream);
      call = null;
    }
    if (call == null) {
      return super.onDataRead(ctx, streamId, data, padding, end);
    }
    responses.reading(true);
    try {
      if (call instanceof FastStreamCall<?, ?> open) {
        open.arrived(data, end);
        return padding; // the rest is returned when the handler takes it
      }
      int consumed = data.readableBytes() + padding;
      ((FastUnaryCall<?, ?>) call).serve(data.skipBytes(PREFIX_BYTES));
      watch(ctx, call.deadline());
      return consumed;
    } finally {
      responses.reading(false);
    }
  }

  /** Whether this is the start of a message that is too large. */
  private boolean isTooLarge(ByteBuf data) {
    return data.readableBytes() >= PREFIX_BYTES && lengthOf(data) > methods.maxRequestBytes();
  }

  private static long lengthOf(ByteBuf message) {
    return message.getUnsignedInt(message.readerIndex() + 1);
  }

  private static boolean isOneMessage(ByteBuf data) {
    int start = data.readerIndex();
    return data.readableBytes() >= PREFIX_BYTES
        && data.getByte(start) == 0
        && data.getInt(start + 1) == data.readableBytes() - PREFIX_BYTES;
  }

  /** Hands a stream over to grpc-java, with the headers if they were kept. */
  private void passOn(ChannelHandlerContext ctx, Http2Stream stream) throws Http2Exception {
    FastCall<?, ?> kept = stream.removeProperty(key);
    if (kept != null) {
      handOver(ctx, stream, kept.request().headers());
    }
  }

  private void handOver(ChannelHandlerContext ctx, Http2Stream stream, Http2Headers headers)
      throws Http2Exception {
    GrpcJavaCall.Handover handover = known.get(GrpcJavaCall.Handover.ATTRIBUTE);
    handover.current = new PieceWriter(responses(ctx), stream);
    try {
      super.onHeadersRead(ctx, stream.id(), headers, 0, DEFAULT_WEIGHT, false, 0, false);
      stream.setProperty(handedOver, handover.started);
    } finally {
      handover.current = null;
      handover.started = null;
    }
  }

  /** A client that widens the window of a response is reading it, however that was written. */
  @Override
  public void onWindowUpdateRead(ChannelHandlerContext ctx, int streamId, int increment)
      throws Http2Exception {
    Http2Stream stream = connection.connection().stream(streamId);
    if (stream.<Object>getProperty(key) instanceof FastUnaryCall<?, ?> call) {
      call.progressed();
    } else if (stream.<Object>getProperty(handedOver) instanceof ResettableCall<?, ?> call) {
      call.progressed();
    }
    super.onWindowUpdateRead(ctx, streamId, increment);
  }

  /**
   * grpc-java refuses clients that ping again and again without receiving anything. It does not see
   * most responses, so it gets only the pings that no response precedes; Go's client sends one
   * after each response.
   */
  @Override
  public void onPingRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
    if (responses == null || !responses.pinged()) {
      super.onPingRead(ctx, data);
    }
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
      throws Http2Exception {
    if (responses != null) {
      responses.settingsChanged();
    }
    super.onSettingsRead(ctx, settings);
  }

  /** Schedules the check of a deadline; null for none. */
  private void watch(ChannelHandlerContext ctx, Deadline deadline) {
    if (deadline == null || (alarm != null && !deadline.isBefore(watched))) {
      return; // the earlier check looks at all calls
    } else if (alarm != null) {
      alarm.cancel(false);
    }
    watched = deadline;
    long nanos = deadline.timeRemaining(TimeUnit.NANOSECONDS);
    alarm = ctx.executor().schedule(() -> expireCalls(ctx), nanos, TimeUnit.NANOSECONDS);
  }

  private Void expireCalls(ChannelHandlerContext ctx) throws Http2Exception {
    alarm = null;
    List<FastCall<?, ?>> calls = new ArrayList<>();
    connection
        .connection()
        .forEachActiveStream(
            stream -> {
              FastCall<?, ?> call = stream.getProperty(key);
              return call == null || call.deadline() == null || calls.add(call);
            });
    for (FastCall<?, ?> call : calls) {
      Deadline deadline = call.deadline(); // null if the call was answered meanwhile
      if (deadline != null && deadline.isExpired()) {
        call.expire(ctx.executor());
      } else {
        watch(ctx, deadline);
      }
    }
    return null;
  }

  /** Notifies calls whose stream was closed, by the client or with the connection. */
  private final class Ends extends Http2ConnectionAdapter {
    @Override
    public void onStreamClosed(Http2Stream stream) {
      FastCall<?, ?> call = stream.getProperty(key);
      if (call != null) {
        call.streamClosed();
      }
    }
  }
}

package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.ShortageStatus;
import dev.balsa.server.api.gateway.JsonMessages;
import dev.balsa.server.api.pages.PageResponse;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Counts every HTTP/2 stream, and what has arrived of its request, in the {@link ConnectionMemory},
 * and refuses a stream that has no room. It is the first listener for a connection's frames, so it
 * covers all methods and pages, and a refused request has no effect. For the connection's event
 * loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class StreamAdmission extends Http2FrameListenerDecorator {
  /** The objects of a stream and its call, without the headers. */
  private static final int STREAM_BYTES = 1_500;

  /** Each message of an anonymous stream gets a refusal, which its client may leave unread. */
  private static final int REFUSAL_BYTES_PER_BYTE = 8;

  /** The response of a page that is made for each request, and may stay unread. */
  private static final int METRICS_BYTES = 128 << 10;

  /** What is expected to follow of a body without a length, once it has turned out large. */
  private static final int UNANNOUNCED_BYTES = 2 << 20;

  private static final AsciiString METRICS = AsciiString.cached("/metrics");
  private static final AsciiString TOKEN = AsciiString.cached("token");
  private static final AsciiString HTTP_TOKEN = AsciiString.cached("grpc-metadata-token");
  private static final AsciiString WATCH = AsciiString.cached("/etcdserverpb.Watch/Watch");
  private static final AsciiString KEEP_ALIVE =
      AsciiString.cached("/etcdserverpb.Lease/LeaseKeepAlive");
  private static final AsciiString LOG_IN = AsciiString.cached("/etcdserverpb.Auth/Authenticate");
  private static final AsciiString HTTP_LOG_IN = AsciiString.cached("/v3/auth/authenticate");

  /** Renewals, and what clients and supervisors call to see whether a member is healthy. */
  private static final List<AsciiString> VITAL =
      List.of(
          KEEP_ALIVE,
          AsciiString.cached("/v3/lease/keepalive"),
          AsciiString.cached("/etcdserverpb.Maintenance/Status"),
          AsciiString.cached("/grpc.health.v1.Health/Check"),
          AsciiString.cached("/health"),
          AsciiString.cached("/livez"),
          AsciiString.cached("/readyz"));

  private final GrpcHttp2ConnectionHandler handler;
  private final Http2Connection connection;
  private final ConnectionMemory memory;
  private final Http2Connection.PropertyKey key;

  private final ConnectionMemory unverified;
  private final ConnectionMemory reserve;
  private final RequestWindows windows;

  private StreamAdmission(
      GrpcHttp2ConnectionHandler handler, ConnectionMemory memory, Channel channel) {
    super(handler.decoder().frameListener());
    this.handler = handler;
    this.connection = handler.connection();
    this.memory = memory;
    this.unverified = memory.unverified();
    this.reserve = memory.reserve();
    this.windows = new RequestWindows(handler, memory, channel);
    this.key = connection.newKey();
  }

  /** Adds the admission in front of the present frame listeners. */
  static StreamAdmission attach(
      GrpcHttp2ConnectionHandler handler, ConnectionMemory memory, Channel channel) {
    StreamAdmission admission = new StreamAdmission(handler, memory, channel);
    handler.decoder().frameListener(admission);
    handler.connection().addListener(admission.new Ends());
    return admission;
  }

  /** Counts a request at its size after decompression; returns the refusal if it has no room. */
  Status holdRequest(Http2Stream stream, int bytes) {
    Held held = stream.getProperty(key);
    if (held == null || bytes <= held.requestBytes) {
      return null;
    } else if (!held.memory.tryHold(bytes - held.requestBytes)) {
      return refusalOf(held.headers);
    }
    held.requestBytes = bytes;
    return null;
  }

  /**
   * A call with a stale token gets the error that makes its client log in and repeat it. A watch
   * would end for good with that error; its client learns of the token from an admitted one.
   */
  private Status refusalOf(Http2Headers request) {
    String path = String.valueOf(request.path());
    EtcdError error = memory.refusal(tokenOf(request));
    return error == EtcdError.REQUEST_TOO_MANY_REQUESTS
            || isLogIn(request)
            || WATCH.contentEquals(path)
        ? ShortageStatus.of(path)
        : error.status();
  }

  private static boolean isLogIn(Http2Headers request) {
    return LOG_IN.contentEquals(request.path()) || HTTP_LOG_IN.contentEquals(request.path());
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
      throws Http2Exception {
    super.onSettingsRead(ctx, settings);
    windows.openConnection();
  }

  @Override
  public void onSettingsAckRead(ChannelHandlerContext ctx) throws Http2Exception {
    super.onSettingsAckRead(ctx);
    windows.settingsAcknowledged();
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
    Http2Stream stream = connection.stream(streamId);
    if (stream.getProperty(key) == null) {
      if (memory.isAnonymous()) {
        memory.identify(tokenOf(headers));
      }
      // The first stream is exempt, so that other connections cannot keep a scrape out.
      boolean metrics =
          connection.numActiveStreams() > 1
              && headers.path() instanceof AsciiString path
              && path.startsWith(METRICS);
      Held held = hold(headers, STREAM_BYTES + (metrics ? METRICS_BYTES : 0));
      if (held == null) {
        refuse(ctx, stream, headers);
        return;
      }
      stream.setProperty(key, held);
    }
    super.onHeadersRead(ctx, streamId, headers, streamDependency, weight, exclusive, padding, end);
  }

  /** Counts a new stream; returns null if it has no room. */
  private Held hold(Http2Headers headers, long ownBytes) {
    long bytes = ownBytes;
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      bytes += header.getKey().length() + header.getValue().length();
    }
    boolean anonymous = memory.isAnonymous();
    if (!anonymous && isVital(headers.path()) && reserve.tryHold(bytes)) {
      return new Held(reserve, headers, bytes);
    }
    ConnectionMemory holder =
        isLogIn(headers) || (anonymous && memory.mayBeValid()) ? unverified : memory;
    return holder.tryHold(bytes) ? new Held(holder, headers, bytes) : null;
  }

  private static boolean isVital(CharSequence path) {
    for (int i = 0; i < VITAL.size(); i++) {
      if (VITAL.get(i).contentEquals(path)) {
        return true;
      }
    }
    return false;
  }

  private static String tokenOf(Http2Headers headers) {
    CharSequence token = headers.get(Http2Pages.isGrpc(headers) ? TOKEN : HTTP_TOKEN);
    return Credentials.tokenOf(
        Objects.toString(token, null),
        Objects.toString(headers.get(HttpHeaderNames.AUTHORIZATION), null));
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean end)
      throws Http2Exception {
    Http2Stream stream = connection.stream(streamId);
    Held held = stream.getProperty(key);
    int frameBytes = data.readableBytes();
    if (held == null) {
      return frameBytes + padding;
    }
    long bytes;
    long missingBytes = 0;
    if (held.takesManyMessages && memory.isAnonymous()) {
      memory.identify(tokenOf(held.headers)); // this member may have caught up with it
    }
    if (held.takesManyMessages && memory.isAnonymous()) {
      bytes = held.requestBytes + (long) REFUSAL_BYTES_PER_BYTE * frameBytes;
      held.skipMessages(data);
    } else if (held.takesManyMessages) {
      // Messages that the handler has not asked for yet are withheld from the window.
      int withheld = connection.local().flowController().unconsumedBytes(stream);
      bytes = Math.max(held.skipMessages(data), withheld - frameBytes - padding);
    } else {
      bytes = held.requestBytes + frameBytes; // a call may keep its request until it is answered
      missingBytes = end ? 0 : held.announcedBytes(data) - bytes;
    }
    if (bytes < held.requestBytes) {
      held.memory.release(held.requestBytes - bytes);
    } else if (bytes > held.requestBytes && !held.memory.tryHold(bytes - held.requestBytes)) {
      refuse(ctx, stream, held.headers);
      super.onRstStreamRead(ctx, streamId, Http2Error.CANCEL.code()); // to drop what has arrived
      return frameBytes + padding;
    }
    held.requestBytes = bytes;
    windows.arrived(ctx, stream, frameBytes, missingBytes);
    return super.onDataRead(ctx, streamId, data, padding, end);
  }

  private void refuse(ChannelHandlerContext ctx, Http2Stream stream, Http2Headers request) {
    release(stream);
    if (stream.isHeadersSent()) {
      reset(ctx, stream, Http2Error.INTERNAL_ERROR); // the code after which clients resume
      return;
    }
    Status status = refusalOf(request);
    Http2Headers response = new DefaultHttp2Headers();
    if (Http2Pages.isGrpc(request)) {
      response
          .status("200")
          .set(HttpHeaderNames.CONTENT_TYPE, "application/grpc")
          .setInt("grpc-status", status.getCode().value())
          .set("grpc-message", status.getDescription());
      handler.encoder().writeHeaders(ctx, stream.id(), response, 0, true, ctx.newPromise());
    } else {
      response
          .status(Integer.toString(JsonMessages.httpStatus(status.getCode())))
          .set(HttpHeaderNames.CONTENT_TYPE, PageResponse.JSON);
      ByteBuf json = Unpooled.copiedBuffer(JsonMessages.error(status), StandardCharsets.UTF_8);
      handler.encoder().writeHeaders(ctx, stream.id(), response, 0, false, ctx.newPromise());
      handler.encoder().writeData(ctx, stream.id(), json, 0, true, ctx.newPromise());
      handler.flush(ctx); // the reset drops what has not left
    }
    reset(ctx, stream, Http2Error.NO_ERROR); // asks the client to stop sending (RFC 9113, 8.1)
  }

  private void reset(ChannelHandlerContext ctx, Http2Stream stream, Http2Error code) {
    handler.resetStream(ctx, stream.id(), code.code(), ctx.newPromise());
  }

  private void release(Http2Stream stream) {
    windows.closed(stream);
    Held held = stream.removeProperty(key);
    if (held != null) {
      held.memory.release(held.streamBytes + held.requestBytes);
    }
  }

  /** What one stream holds. */
  private static final class Held {
    final ConnectionMemory memory;
    final Http2Headers headers;
    final long streamBytes;
    final boolean takesManyMessages;
    long requestBytes;

    /** The bytes that have arrived of the current message, with its prefix. */
    private long arrived;

    /** The length in that prefix. */
    private long length;

    Held(ConnectionMemory memory, Http2Headers headers, long streamBytes) {
      this.memory = memory;
      this.headers = headers;
      this.streamBytes = streamBytes;
      takesManyMessages =
          WATCH.contentEquals(headers.path()) || KEEP_ALIVE.contentEquals(headers.path());
    }

    /** Follows a single request through a frame, and returns its size; 0 if that is unknown. */
    long announcedBytes(ByteBuf frame) {
      if (Http2Pages.isGrpc(headers)) {
        return skipMessages(frame) < GrpcFastPath.PREFIX_BYTES
            ? 0
            : GrpcFastPath.PREFIX_BYTES + length;
      }
      CharSequence size = headers.get(HttpHeaderNames.CONTENT_LENGTH); // Netty has checked it
      if (size != null) {
        return Long.parseLong(size.toString());
      }
      long bytes = requestBytes + frame.readableBytes();
      return bytes < RequestWindows.USUAL_BYTES / 4 ? 0 : bytes + UNANNOUNCED_BYTES;
    }

    /** Follows the messages through a frame, and returns the bytes of the unfinished one. */
    long skipMessages(ByteBuf frame) {
      int at = frame.readerIndex();
      while (at < frame.writerIndex()) {
        int step = 1;
        if (arrived >= GrpcFastPath.PREFIX_BYTES) {
          step =
              (int)
                  Math.min(frame.writerIndex() - at, GrpcFastPath.PREFIX_BYTES + length - arrived);
        } else if (arrived > 0) {
          length = length << Byte.SIZE | frame.getUnsignedByte(at);
        }
        at += step;
        arrived += step;
        if (arrived == GrpcFastPath.PREFIX_BYTES + length) {
          arrived = 0;
          length = 0;
        }
      }
      return arrived;
    }
  }

  private final class Ends extends Http2ConnectionAdapter {
    @Override
    public void onStreamClosed(Http2Stream stream) {
      release(stream);
    }
  }
}

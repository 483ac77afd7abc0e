package dev.balsa.server.api.transport;

import io.grpc.Attributes;
import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Flags;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameTypes;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.io.InputStream;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Writes the responses of one connection's calls on the {@link GrpcFastPath}. For the event loop,
 * unless a method says otherwise.
 *
 * <pre>
 *   HEADERS  :status 200, content-type application/grpc
 *   DATA     the message
 *   HEADERS  grpc-status 0, END_STREAM
 * </pre>
 *
 * A small response is written in one go into the buffer that the connection gathers for its socket.
 * Larger ones, and those to clients that are slow to read, take Netty's normal HTTP/2 path.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class FastResponseWriter {

  private static final AsciiString OK = AsciiString.cached("200");
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");
  private static final Http2Headers HEAD =
      ReadOnlyHttp2Headers.serverHeaders(false, OK, HttpHeaderNames.CONTENT_TYPE, GRPC);
  private static final Http2Headers END =
      ReadOnlyHttp2Headers.trailers(
          false, AsciiString.cached("grpc-status"), AsciiString.cached("0"));

  /**
   * {@link #HEAD} and {@link #END}, encoded without HPACK's table (RFC 7541, section 6.2.2): so
   * they are the same bytes for every response, whatever other headers the connection carries.
   */
  private static final byte[] HEAD_BLOCK = latin("\u0088\u000f\u0010\u0010application/grpc");

  private static final byte[] END_BLOCK = latin("\u0000\u000bgrpc-status\u00010");

  private static final int FRAME_HEADER_BYTES = 9;

  /** What a small response adds to its message. */
  private static final int HEADS_BYTES =
      3 * FRAME_HEADER_BYTES + HEAD_BLOCK.length + END_BLOCK.length;

  private static final int MAX_SMALL_BYTES = FrameGatherer.ROOM_BYTES - HEADS_BYTES;

  private final GrpcHttp2ConnectionHandler connection;
  private final Http2ConnectionEncoder encoder;
  private final Http2RemoteFlowController window;
  private final Http2Stream all;
  private final ChannelHandlerContext ctx;
  private final FrameGatherer gatherer;
  private final Attributes attributes;
  private final long maxRequestBytes;
  private final ConnectionTasks tasks;
  private final TurnQueue turns;

  /** Whether frames are being read: what is written now is flushed afterwards. */
  private boolean reading;

  private boolean flushScheduled;

  /**
   * Whether the next headers must go through Netty's encoder, because HPACK announces there how it
   * follows the client's new settings. Only the headers that begin a response count: trailers may
   * wait behind data for the client's window, and are encoded after those of other streams.
   */
  private boolean newSettings = true;

  /** Whether grpc-java has to see a response because it has counted a ping. */
  private boolean pinged;

  /** Whether anything of a response was written since the client's last ping. */
  private boolean answered;

  /**
   * @param attributes the attributes of every call of the connection
   * @param maxRequestBytes the maximum size of a client's message
   */
  FastResponseWriter(
      GrpcHttp2ConnectionHandler connection,
      ChannelHandlerContext ctx,
      Attributes attributes,
      long maxRequestBytes) {
    this.connection = connection;
    this.encoder = connection.encoder();
    this.window = encoder.flowController();
    this.all = connection.connection().connectionStream();
    this.ctx = ctx;
    this.gatherer = ctx.pipeline().get(FrameGatherer.class);
    this.attributes = attributes;
    this.maxRequestBytes = maxRequestBytes;
    this.tasks = new ConnectionTasks(ctx.channel());
    this.turns =
        new TurnQueue(
            step -> ctx.executor().schedule(() -> tasks.run(step), 0, TimeUnit.NANOSECONDS));
    ctx.channel().closeFuture().addListener(closed -> turns.close());
  }

  Attributes attributes() {
    return attributes;
  }

  long maxRequestBytes() {
    return maxRequestBytes;
  }

  void reading(boolean now) {
    reading = now;
  }

  /** The client has changed its settings. */
  void settingsChanged() {
    newSettings = true;
  }

  /**
   * The client sends a ping.
   *
   * @return whether it has received something since the last one
   */
  boolean pinged() {
    boolean wasAnswered = answered;
    answered = false;
    pinged |= !wasAnswered;
    return wasAnswered;
  }

  /**
   * Encodes a message as it is sent. Any thread.
   *
   * @param prefixed whether to add gRPC's prefix
   */
  List<ByteBuf> pack(InputStream message, boolean prefixed) {
    return MessageChunks.of(message, prefixed, ctx.alloc());
  }

  boolean isLoop() {
    return ctx.executor().inEventLoop();
  }

  /** Runs a task on the event loop soon; if the loop has ended, only releases the buffers. */
  boolean execute(List<ByteBuf> chunks, Runnable task) {
    try {
      tasks.execute(task);
      return true;
    } catch (RejectedExecutionException e) { // the connection is closed
      chunks.forEach(ByteBuf::release);
      return false;
    }
  }

  void failed(Http2Exception cause) {
    connection.onError(ctx, true, cause);
  }

  /** Returns bytes to the client's flow-control window. */
  void consumeBytes(Http2Stream stream, int bytes) throws Http2Exception {
    if (connection.connection().local().flowController().consumeBytes(stream, bytes)) {
      flushSoon();
    }
  }

  /** Sends the single response of a call, or its error. Any thread. */
  void send(FastUnaryCall<?, ?> call, List<ByteBuf> message, Status status, Metadata trailers) {
    if (isLoop()) {
      write(call, message, status, trailers);
    } else if (!execute(message, () -> write(call, message, status, trailers))) {
      call.sent();
    }
  }

  private void write(
      FastUnaryCall<?, ?> call, List<ByteBuf> message, Status status, Metadata trailers) {
    Http2Stream stream = call.stream();
    answered = true;
    if (call.endPieces()) {
      end(call, true, status, trailers);
      return;
    }
    if (isOpen(stream)
        && !newSettings
        && !isClosing()
        && isPlain(status, trailers)
        && hasRoom(stream, message)) {
      writeAll(stream, message.get(0));
      call.sent();
      flushSoon();
      return;
    }
    if (!message.isEmpty()) {
      begin(stream);
      if (LargeResponse.isLarge(message)) {
        Runnable end = () -> end(call, true, status, trailers);
        turns.add(
            new LargeResponse(
                turns,
                message,
                chunk -> writeChunk(stream, chunk).addListener(written -> call.progressed()),
                end));
        return;
      }
      write(stream, message, () -> {});
    }
    end(call, !message.isEmpty(), status, trailers);
  }

  private Future<?> writeChunk(Http2Stream stream, ByteBuf chunk) {
    if (!isOpen(stream)) {
      chunk.release();
      return ctx.newFailedFuture(new ClosedChannelException());
    }
    flushSoon();
    return encoder.writeData(ctx, stream.id(), chunk, 0, false, ctx.newPromise());
  }

  /**
   * Whether Netty closes the connection with its last stream. It waits only for responses that went
   * through its encoder, so {@link #writeAll} would lose the last one.
   */
  private boolean isClosing() {
    return connection.connection().goAwaySent();
  }

  private static boolean isPlain(Status status, Metadata trailers) {
    return status.isOk() && InternalMetadata.headerCount(trailers) == 0;
  }

  static boolean isOpen(Http2Stream stream) {
    return stream.state() == Http2Stream.State.OPEN
        || stream.state() == Http2Stream.State.HALF_CLOSED_REMOTE;
  }

  /** Whether a message can be written at once, because nothing is queued before it. */
  private boolean hasRoom(Http2Stream stream, List<ByteBuf> message) {
    if (pinged || message.size() != 1) {
      return false;
    }
    int bytes = message.get(0).readableBytes();
    return bytes <= MAX_SMALL_BYTES
        && bytes <= window.windowSize(stream)
        && bytes <= window.windowSize(all)
        && !window.hasFlowControlled(stream)
        && ctx.channel().isWritable();
  }

  private void writeAll(Http2Stream stream, ByteBuf message) {
    int bytes = message.readableBytes();
    try {
      ByteBuf out = gatherer.room(bytes + HEADS_BYTES);
      writeFrame(out, HEAD_BLOCK, Http2Flags.END_HEADERS, stream);
      writeFrameHeader(out, bytes, Http2FrameTypes.DATA, 0, stream);
      out.writeBytes(message);
      writeFrame(out, END_BLOCK, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, stream);
      window.incrementWindowSize(all, -bytes);
      stream.headersSent(false);
      connection.closeStreamLocal(stream, ctx.newSucceededFuture());
    } catch (Http2Exception e) {
      failed(e);
    } finally {
      message.release();
    }
  }

  /** Starts a response. For the event loop, as all methods below. */
  void begin(Http2Stream stream) {
    if (isOpen(stream)) {
      answered = true;
      pinged = false;
      newSettings = false;
      encoder.writeHeaders(ctx, stream.id(), HEAD, 0, false, ctx.newPromise());
      flushSoon();
    }
  }

  /**
   * Writes a message of a response.
   *
   * @param left runs when the message was sent, or never will be
   */
  void write(Http2Stream stream, List<ByteBuf> message, Runnable left) {
    answered = true;
    if (!isOpen(stream)) {
      message.forEach(ByteBuf::release);
      left.run();
    } else if (hasRoom(stream, message)) {
      writeData(stream, message.get(0));
      left.run();
      flushSoon();
    } else {
      pinged = false;
      ChannelPromise last = ctx.newPromise();
      last.addListener(written -> left.run());
      for (int i = 0; i < message.size(); i++) {
        ChannelPromise written = i == message.size() - 1 ? last : ctx.newPromise();
        encoder.writeData(ctx, stream.id(), message.get(i), 0, false, written);
      }
      flushSoon();
    }
  }

  private void writeData(Http2Stream stream, ByteBuf message) {
    int bytes = message.readableBytes();
    try {
      ByteBuf out = gatherer.room(bytes + FRAME_HEADER_BYTES);
      writeFrameHeader(out, bytes, Http2FrameTypes.DATA, 0, stream);
      out.writeBytes(message);
      window.incrementWindowSize(all, -bytes);
      window.incrementWindowSize(stream, -bytes);
    } catch (Http2Exception e) {
      failed(e);
    } finally {
      message.release();
    }
  }

  /** Ends a response at once, and drops what is not sent yet. */
  void reset(Http2Stream stream) {
    if (stream.state() != Http2Stream.State.CLOSED) {
      connection.resetStream(ctx, stream.id(), Http2Error.INTERNAL_ERROR.code(), ctx.newPromise());
      flushSoon();
    }
  }

  /**
   * Ends a response.
   *
   * @param started whether the response was started; otherwise the client gets only this
   */
  void end(FastCall<?, ?> call, boolean started, Status status, Metadata trailers) {
    if (!isOpen(call.stream())) {
      call.sent();
      return;
    }
    Http2Headers end =
        started && isPlain(status, trailers) ? END : endOf(status, trailers, !started);
    ChannelPromise last = ctx.newPromise();
    last.addListener(written -> call.sent());
    encoder.writeHeaders(ctx, call.stream().id(), end, 0, true, last);
    flushSoon();
  }

  private static void writeFrame(ByteBuf out, byte[] headers, int flags, Http2Stream stream) {
    writeFrameHeader(out, headers.length, Http2FrameTypes.HEADERS, flags, stream);
    out.writeBytes(headers);
  }

  /** Writes 24 bits of length, 8 of type, 8 of flags and 32 of the stream's id. */
  private static void writeFrameHeader(
      ByteBuf out, int bytes, int type, int flags, Http2Stream stream) {
    out.writeInt(bytes << 8 | type).writeByte(flags).writeInt(stream.id());
  }

  private static byte[] latin(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /**
   * The trailers of a response.
   *
   * @param alone whether they are the whole response
   */
  private static Http2Headers endOf(Status status, Metadata trailers, boolean alone) {
    trailers.put(InternalStatus.CODE_KEY, status);
    if (status.getDescription() != null) {
      trailers.put(InternalStatus.MESSAGE_KEY, status.getDescription());
    }
    Http2Headers end = new DefaultHttp2Headers(false);
    if (alone) {
      end.status(OK).set(HttpHeaderNames.CONTENT_TYPE, GRPC);
    }
    byte[][] fields = InternalMetadata.serialize(trailers);
    for (int i = 0; i < fields.length; i += 2) {
      end.add(new AsciiString(fields[i], false), new AsciiString(fields[i + 1], false));
    }
    return end;
  }

  /** Flushes soon, together with what other calls write until then. */
  private void flushSoon() {
    if (!reading && !flushScheduled) {
      ctx.executor()
          .execute(
              () -> {
                flushScheduled = false;
                connection.flush(ctx);
              });
      flushScheduled = true; // last, or a lack of memory would end all flushes
    }
  }
}

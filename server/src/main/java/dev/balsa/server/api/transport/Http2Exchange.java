package dev.balsa.server.api.transport;

import dev.balsa.server.api.gateway.GatewayCall;
import dev.balsa.server.api.gateway.GatewayReply;
import dev.balsa.server.api.pages.HttpQuery;
import dev.balsa.server.api.pages.HttpRequestIn;
import dev.balsa.server.api.pages.PageResponse;
import io.grpc.Attributes;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A request over HTTP/2 that is not gRPC, and its response. For the connection's event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class Http2Exchange implements GatewayReply {

  private final GrpcHttp2ConnectionHandler connection;
  private final ChannelHandlerContext ctx;
  private final int streamId;
  private final HttpQuery query;
  private final HttpHeaders headers = new DefaultHttpHeaders();
  private final Consumer<Http2Exchange> onEnd;
  private ByteArrayOutputStream body = new ByteArrayOutputStream(0);
  private int bodyBytes;
  private HttpRequestIn request;
  private GatewayCall call;

  /**
   * Unsent bytes of this response above which it is not ready. The connection's total is not used,
   * because the end of other responses would not notify this one.
   */
  private static final int MAX_UNREAD_BYTES = 64 << 10;

  /** Bytes written to the connection but not sent yet. */
  private final AtomicInteger unreadBytes = new AtomicInteger();

  private boolean started;
  private boolean done;

  /**
   * @param onEnd called once, when the whole response was sent
   */
  Http2Exchange(
      GrpcHttp2ConnectionHandler connection,
      ChannelHandlerContext ctx,
      int streamId,
      HttpQuery query,
      Http2Headers sent,
      Consumer<Http2Exchange> onEnd) {
    this.connection = connection;
    this.ctx = ctx;
    this.streamId = streamId;
    this.query = query;
    this.onEnd = onEnd;
    for (Map.Entry<CharSequence, CharSequence> header : sent) {
      String name = header.getKey().toString();
      if (!name.startsWith(":")) {
        headers.add(name, header.getValue());
      } else if (name.equals(":authority")) {
        headers.set(HttpHeaderNames.HOST, header.getValue());
      }
    }
  }

  int streamId() {
    return streamId;
  }

  /** The bytes of the body that have arrived. */
  int heldBytes() {
    return bodyBytes;
  }

  void take(ByteBuf data) {
    byte[] bytes = new byte[data.readableBytes()];
    data.getBytes(data.readerIndex(), bytes);
    body.writeBytes(bytes);
    bodyBytes += bytes.length;
  }

  /** Serves the complete request. */
  void serve(Http1Settings http, ConnectionSecurity security) {
    request =
        new HttpRequestIn(
            query,
            headers,
            Http1Settings.textOf(Unpooled.wrappedBuffer(body.toByteArray())),
            true,
            false,
            security.isSecure(),
            http.policy().allowedOrigin(headers.get(HttpHeaderNames.ORIGIN)),
            security.httpAttributes(http, ctx.channel()));
    body = new ByteArrayOutputStream(0); // the request counts once, so it is kept once
    PageResponse atOnce = http.answerAtOnce(request, security);
    if (atOnce != null) {
      request = atOnce.isError() ? request.ungranted() : request;
      write(atOnce);
    } else if (http.gateway() != null && http.ownsPath(query.path())) {
      Map<String, String> lowered = new HashMap<>();
      headers.forEach(
          entry -> lowered.put(entry.getKey().toLowerCase(Locale.ROOT), entry.getValue()));
      String json = request.body();
      request = request.withoutBody();
      call = http.gateway().open(query.method(), query.path(), lowered, json, this);
    } else {
      http.servePage(
          request,
          () -> ctx.executor().execute(this::abort),
          (answer, sent) -> ctx.executor().execute(() -> write(answer, sent)));
    }
  }

  private void write(PageResponse answer) {
    write(answer, () -> {});
  }

  private void write(PageResponse answer, Runnable sent) {
    request = answer.headers().isEmpty() ? request : request.ungranted();
    Http2Headers head = head(answer.status(), answer.contentType());
    answer.headers().forEach((name, value) -> head.set(name.toLowerCase(Locale.ROOT), value));
    head.setInt(HttpHeaderNames.CONTENT_LENGTH, answer.content().length);
    if (answer.allow() != null) {
      head.set(HttpHeaderNames.ALLOW, answer.allow());
    }
    if (query.method().equals("HEAD")) {
      writeHeadAlone(head);
      sent.run();
    } else {
      writeHead(head);
      data(answer.content(), true, sent);
    }
  }

  private void writeHeadAlone(Http2Headers head) {
    done = true;
    if (isOpen()) {
      ChannelPromise written = ctx.newPromise();
      written.addListener(sent -> onEnd.accept(this));
      connection.encoder().writeHeaders(ctx, streamId, head, 0, true, written);
      connection.flush(ctx);
    } else {
      onEnd.accept(this);
    }
  }

  private Http2Headers head(int status, String contentType) {
    HttpHeaders granted = new DefaultHttpHeaders();
    request.grantOrigin(granted);
    Http2Headers head = new DefaultHttp2Headers().status(Integer.toString(status));
    head.set(HttpHeaderNames.CONTENT_TYPE, contentType);
    granted.forEach(entry -> head.set(entry.getKey().toLowerCase(Locale.ROOT), entry.getValue()));
    return head;
  }

  private void writeHead(Http2Headers head) {
    if (!done && isOpen()) {
      started = true;
      connection.encoder().writeHeaders(ctx, streamId, head, 0, false, ctx.newPromise());
    }
  }

  private void data(byte[] bytes, boolean last) {
    data(bytes, last, () -> {});
  }

  private void data(byte[] bytes, boolean last, Runnable whenSent) {
    if (done || !isOpen()) {
      whenSent.run();
    }
    if (done) {
      return;
    }
    done = last;
    if (isOpen()) {
      ChannelPromise written = ctx.newPromise();
      unreadBytes.addAndGet(bytes.length);
      written.addListener(sent -> left(bytes.length, last));
      written.addListener(sent -> whenSent.run());
      connection
          .encoder()
          .writeData(ctx, streamId, Unpooled.wrappedBuffer(bytes), 0, last, written);
      connection.flush(ctx); // not ctx.flush(), which would leave the bytes in flow control
    } else if (last) {
      onEnd.accept(this);
    }
  }

  /** Bytes were sent, or never will be. */
  private void left(int bytes, boolean last) {
    unreadBytes.addAndGet(-bytes);
    if (last) {
      onEnd.accept(this);
    } else {
      writable();
    }
  }

  private boolean isOpen() {
    return ctx.channel().isActive() && stream() != null;
  }

  private Http2Stream stream() {
    return connection.connection().stream(streamId);
  }

  @Override
  public ScheduledExecutorService executor() {
    return ctx.executor();
  }

  @Override
  public Attributes connection() {
    return request.connection();
  }

  @Override
  public boolean isReady() {
    return unreadBytes.get() < MAX_UNREAD_BYTES;
  }

  @Override
  public void answer(int httpStatus, String json) {
    write(
        new PageResponse(
            httpStatus, PageResponse.JSON, json.getBytes(StandardCharsets.UTF_8), null));
  }

  @Override
  public void line(int httpStatus, String json) {
    begin(httpStatus);
    data((json + "\n").getBytes(StandardCharsets.UTF_8), false);
  }

  @Override
  public void part(byte[] json, boolean last, boolean isLine, Runnable sent) {
    begin(200);
    byte[] bytes = json;
    if (last && isLine) {
      bytes = Arrays.copyOf(json, json.length + 1);
      bytes[json.length] = '\n';
    }
    data(bytes, false, sent);
  }

  @Override
  public void abort() {
    done = true;
    if (isOpen()) {
      connection.resetStream(ctx, streamId, Http2Error.INTERNAL_ERROR.code(), ctx.newPromise());
      connection.flush(ctx);
    }
    onEnd.accept(this);
  }

  private void begin(int httpStatus) {
    if (!started) {
      writeHead(head(httpStatus, PageResponse.JSON));
    }
  }

  @Override
  public void end() {
    begin(200);
    data(new byte[0], true);
  }

  /** Tells the call that more can be written, if that is so. */
  private void writable() {
    if (call != null && !done && isReady()) {
      call.writable();
    }
  }

  /** The client reset the stream or disconnected. */
  void cancelled() {
    done = true;
    if (call != null) {
      call.cancelled();
    }
  }
}

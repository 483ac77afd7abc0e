package dev.balsa.server.api.transport;

import dev.balsa.server.api.gateway.Gateway;
import dev.balsa.server.api.gateway.GatewayCall;
import dev.balsa.server.api.gateway.GatewayReply;
import dev.balsa.server.api.pages.HttpRequestIn;
import dev.balsa.server.api.pages.PageResponse;
import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A request to the gateway over HTTP/1.1 and its response. For the connection's event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class GatewayExchange implements GatewayReply {

  private final ChannelHandlerContext ctx;
  private final HttpRequestIn request;
  private final BiConsumer<PageResponse, HttpRequestIn> whole;
  private final Consumer<HttpRequestIn> streamed;
  private boolean started;

  /** The size line of a chunk whose first part is next; otherwise empty. */
  private String chunkHead = "";

  private GatewayCall call;

  /**
   * @param whole receives the response if it is a single one
   * @param streamed called when a response of many lines is complete
   */
  GatewayExchange(
      ChannelHandlerContext ctx,
      HttpRequestIn request,
      BiConsumer<PageResponse, HttpRequestIn> whole,
      Consumer<HttpRequestIn> streamed) {
    this.ctx = ctx;
    this.request = request;
    this.whole = whole;
    this.streamed = streamed;
  }

  void start(Gateway gateway, String body) {
    Map<String, String> headers = new HashMap<>();
    request
        .headers()
        .forEach(entry -> headers.put(entry.getKey().toLowerCase(Locale.ROOT), entry.getValue()));
    call = gateway.open(request.query().method(), request.query().path(), headers, body, this);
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
    return ctx.channel().isWritable();
  }

  @Override
  public void answer(int httpStatus, String json) {
    whole.accept(
        new PageResponse(
            httpStatus, PageResponse.JSON, json.getBytes(StandardCharsets.UTF_8), null),
        request);
  }

  @Override
  public void line(int httpStatus, String json) {
    begin(httpStatus);
    byte[] line = (json + "\n").getBytes(StandardCharsets.UTF_8);
    ctx.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(line)));
  }

  @Override
  public void beginLine(long jsonBytes) {
    chunkHead = Long.toHexString(jsonBytes + 1) + "\r\n";
  }

  /**
   * A line is one chunk, as in etcd, because clients such as etcd3gw parse each chunk alone.
   * Netty's encoder would make a chunk of each part, so the parts of a line bypass it.
   */
  @Override
  public void part(byte[] json, boolean last, boolean isLine, Runnable sent) {
    begin(200);
    ChannelHandlerContext encoder = ctx.pipeline().context(HttpServerCodec.class); // null if closed
    ChannelFuture written;
    if (isLine && !request.http10() && encoder != null) {
      byte[] head = ascii(chunkHead);
      chunkHead = "";
      written =
          encoder.writeAndFlush(Unpooled.wrappedBuffer(head, json, ascii(last ? "\n\r\n" : "")));
    } else {
      written =
          ctx.writeAndFlush(
              new DefaultHttpContent(
                  Unpooled.wrappedBuffer(json, ascii(last && isLine ? "\n" : ""))));
    }
    written.addListener(done -> sent.run());
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void abort() {
    ctx.pipeline()
        .firstContext()
        .close(); // past the handler that waits for the end of the response
  }

  private void begin(int httpStatus) {
    if (started) {
      return;
    }
    started = true;
    HttpResponse head =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(httpStatus));
    head.headers().set(HttpHeaderNames.CONTENT_TYPE, PageResponse.JSON);
    head.headers().set("x-accel-buffering", "no"); // else nginx holds back the events of a watch
    if (request.http10()) { // the end of the connection marks the end of the response
      head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    } else {
      head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    }
    request.grantOrigin(head.headers());
    ctx.write(head);
  }

  @Override
  public void end() {
    begin(200);
    ChannelFuture written = ctx.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    streamed.accept(request);
    if (!request.keepAlive() || request.http10()) {
      written.addListener(ChannelFutureListener.CLOSE);
    }
  }

  void writable() {
    if (call != null) {
      call.writable();
    }
  }

  void cancelled() {
    if (call != null) {
      call.cancelled();
    }
  }
}

package dev.balsa.server.etcdcompat.peer;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends single HTTP requests to other members. Each uses its own connection, because there are few.
 * Used on the connections' thread only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
record PeerHttpClient(PeerDialer dialer) {

  private static final int MAX_RESPONSE_BYTES = 16 << 20;

  /**
   * A request.
   *
   * @param from identifies this member
   * @param to the id of the member that the request is meant for; 0 for any
   * @param contentType empty where there is no content
   * @param token the token of the client for which the request is sent; empty for none
   */
  record OutboundRequest(
      HttpMethod method,
      String path,
      PeerIdentityHeaders from,
      long to,
      String contentType,
      byte[] content,
      long timeoutMillis,
      String token) {

    /** A GET request without content. */
    static OutboundRequest get(String path, PeerIdentityHeaders from, long timeoutMillis) {
      return new OutboundRequest(HttpMethod.GET, path, from, 0, "", new byte[0], timeoutMillis, "");
    }
  }

  /** A response. */
  record Response(int status, HttpHeaders headers, byte[] content) {
    boolean isOk() {
      return status == 200;
    }

    String text() {
      return new String(content, StandardCharsets.UTF_8);
    }
  }

  /**
   * Callback for the result: exactly one of the methods is called, once, on the connections'
   * thread.
   */
  interface ResponseHandler {
    void onResponse(Response response);

    /**
     * The request failed without a response.
     *
     * @param sent whether the request may have reached the other member
     */
    void failed(Throwable cause, boolean sent);
  }

  void send(URI url, OutboundRequest request, ResponseHandler handler) {
    dialer.dial(url, new Exchange(url, request, handler), cause -> handler.failed(cause, false));
  }

  /** Sends a request and passes the response on; null if there is none. */
  void send(URI url, OutboundRequest request, Consumer<Response> whenDone) {
    send(
        url,
        request,
        new ResponseHandler() {
          @Override
          public void onResponse(Response response) {
            whenDone.accept(response);
          }

          @Override
          public void failed(Throwable cause, boolean sent) {
            whenDone.accept(null);
          }
        });
  }

  private static final class Exchange extends SimpleChannelInboundHandler<FullHttpResponse> {
    private final URI url;
    private final OutboundRequest request;
    private final ResponseHandler handler;
    private boolean done;

    private Exchange(URI url, OutboundRequest request, ResponseHandler handler) {
      this.url = url;
      this.request = request;
      this.handler = handler;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      FullHttpRequest http =
          new DefaultFullHttpRequest(
              HttpVersion.HTTP_1_1,
              request.method(),
              request.path(),
              Unpooled.wrappedBuffer(request.content()));
      HttpHeaders headers = http.headers();
      headers.set(HttpHeaderNames.HOST, url.getRawAuthority());
      headers.set(HttpHeaderNames.CONNECTION, "close");
      request.from().writeTo(headers);
      if (request.to() != 0) {
        PeerIdentityHeaders.setTargetMember(request.to(), headers);
      }
      if (!request.token().isEmpty()) {
        headers.set(HttpHeaderNames.AUTHORIZATION, request.token());
      }
      if (!request.contentType().isEmpty()) {
        headers.set(HttpHeaderNames.CONTENT_TYPE, request.contentType());
      }
      if (request.content().length > 0 || request.method().equals(HttpMethod.POST)) {
        headers.setInt(HttpHeaderNames.CONTENT_LENGTH, request.content().length);
      }
      Channel channel = ctx.channel();
      channel
          .pipeline()
          .addFirst(new ReadTimeoutHandler(request.timeoutMillis(), TimeUnit.MILLISECONDS))
          .addBefore(ctx.name(), null, new HttpObjectAggregator(MAX_RESPONSE_BYTES));
      channel.writeAndFlush(http);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpResponse received) {
      if (!done) {
        done = true;
        byte[] content = ByteBufUtil.getBytes(received.content());
        handler.onResponse(new Response(received.status().code(), received.headers(), content));
      }
      ctx.close();
    }

    private void fail(Throwable cause) {
      if (!done) {
        done = true;
        handler.failed(cause, true);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      fail(cause);
      ctx.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      fail(new IOException("connection closed without a response"));
    }
  }
}

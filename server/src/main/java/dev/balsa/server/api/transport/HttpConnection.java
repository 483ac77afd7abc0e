package dev.balsa.server.api.transport;

import dev.balsa.server.api.gateway.JsonMessages;
import dev.balsa.server.api.pages.HttpQuery;
import dev.balsa.server.api.pages.HttpRequestIn;
import dev.balsa.server.api.pages.PageResponse;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Attributes;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * One HTTP/1.1 connection: requests are answered one after another, in order. While one is being
 * answered nothing more is read; requests that arrived with it are queued, up to a limit.
 *
 * <p>A response of the gateway may take hours. Meanwhile the connection is still read, to notice a
 * disconnect; a client that sends its next request before the end is disconnected.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {

  private static final Log LOG = Log.of(HttpConnection.class);
  private static final int MAX_WAITING = 16;

  private final Http1Settings http;
  private final HttpTimeouts timeouts;
  private final HttpAdmission admission;
  private final ConnectionSecurity security;
  private final Queue<HttpRequestIn> waiting = new ArrayDeque<>();
  private boolean answering;

  /** The gateway request in progress; null if there is none. */
  private GatewayExchange exchange;

  HttpConnection(
      Http1Settings http,
      HttpTimeouts timeouts,
      HttpAdmission admission,
      ConnectionSecurity security) {
    this.admission = admission;
    this.http = http;
    this.timeouts = timeouts;
    this.security = security;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest message) {
    timeouts.requestArrived();
    HttpQuery query = queryOf(message);
    if (query == null) {
      HttpRequestIn unreadable =
          new HttpRequestIn(null, message.headers(), "", false, false, security.isSecure(), null);
      send(ctx, PageResponse.error(400, "400 Bad Request"), unreadable);
    } else if (waiting.size() == MAX_WAITING || exchange != null) {
      forceClose(ctx);
    } else if (mayUpgrade(query, message)) {
      new WebSocketUpgrade(http, timeouts, security).accept(ctx, message, query.path());
    } else if (!admission.admit(ctx, message.content().readableBytes())) {
      timeouts.answered(ctx);
    } else {
      waiting.add(requestOf(query, message, security.httpAttributes(http, ctx.channel())));
      answerNext(ctx);
    }
  }

  /** Whether to upgrade a request to WebSocket. One that is refused gets an ordinary response. */
  private boolean mayUpgrade(HttpQuery query, FullHttpRequest message) {
    return http.gateway() != null
        && !answering
        && waiting.isEmpty()
        && http.ownsPath(query.path())
        && WebSocketUpgrade.isRequested(message)
        && http.refusal(requestOf(query, message, Attributes.EMPTY)) == null;
  }

  /** The request line; null if it is not valid. */
  private static HttpQuery queryOf(FullHttpRequest request) {
    if (!request.decoderResult().isSuccess()) {
      return null;
    }
    try {
      String accept = request.headers().get(HttpHeaderNames.ACCEPT, "");
      return HttpQuery.of(request.method().name(), request.uri(), accept);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private HttpRequestIn requestOf(HttpQuery query, FullHttpRequest message, Attributes connection) {
    HttpHeaders headers = message.headers();
    return new HttpRequestIn(
        query,
        headers.copy(),
        Http1Settings.textOf(message.content()),
        HttpUtil.isKeepAlive(message),
        message.protocolVersion().equals(HttpVersion.HTTP_1_0),
        security.isSecure(),
        http.policy().allowedOrigin(headers.get(HttpHeaderNames.ORIGIN)),
        connection);
  }

  /** The client has to read earlier responses first, or they would pile up here. */
  private void answerNext(ChannelHandlerContext ctx) {
    if (answering || (!waiting.isEmpty() && !ctx.channel().isWritable())) {
      if (!answering) {
        timeouts.mayClose();
        ctx.channel().config().setAutoRead(false);
      }
      return;
    }
    HttpRequestIn next = waiting.poll();
    if (next == null) {
      admission.served();
      ctx.channel().config().setAutoRead(true);
      timeouts.answered(ctx);
      return;
    }
    answering = true;
    timeouts.requestArrived();
    PageResponse atOnce = http.answerAtOnce(next, security);
    if (atOnce != null) {
      finish(ctx, atOnce, atOnce.isError() ? next.ungranted() : next);
    } else if (http.gateway() != null && http.ownsPath(next.query().path())) {
      ctx.channel().config().setAutoRead(true);
      exchange =
          new GatewayExchange(
              ctx,
              next.withoutBody(),
              (answer, request) -> finish(ctx, answer, request),
              done -> ended(ctx, done));
      exchange.start(http.gateway(), next.body());
    } else {
      ctx.channel().config().setAutoRead(false);
      http.servePage(
          next,
          () -> ctx.executor().execute(() -> forceClose(ctx)),
          (answer, sent) ->
              ctx.executor()
                  .execute(() -> finish(ctx, answer, next).addListener(written -> sent.run())));
    }
  }

  private ChannelFuture finish(
      ChannelHandlerContext ctx, PageResponse answer, HttpRequestIn request) {
    ChannelFuture written = send(ctx, answer, request);
    if (request.keepAlive() && ctx.channel().isActive()) {
      ended(ctx);
    }
    return written;
  }

  private void ended(ChannelHandlerContext ctx, HttpRequestIn request) {
    if (request.keepAlive() && !request.http10()) {
      ended(ctx);
    } else {
      timeouts.mayClose();
    }
  }

  private void ended(ChannelHandlerContext ctx) {
    answering = false;
    exchange = null;
    answerNext(ctx);
  }

  private static FullHttpResponse responseOf(PageResponse answer) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(answer.status()),
            Unpooled.wrappedBuffer(answer.content()));
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, answer.contentType());
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, answer.content().length);
    if (answer.contentType().startsWith("text/plain; charset")) {
      response.headers().set("X-Content-Type-Options", "nosniff");
    }
    if (answer.allow() != null) {
      response.headers().set(HttpHeaderNames.ALLOW, answer.allow());
    }
    answer.headers().forEach(response.headers()::set);
    return response;
  }

  private ChannelFuture send(
      ChannelHandlerContext ctx, PageResponse answer, HttpRequestIn request) {
    FullHttpResponse response = responseOf(answer);
    if (answer.headers().isEmpty()) {
      request.grantOrigin(response.headers());
    }
    if (request.keepAlive()) {
      if (request.http10()) {
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
      }
      return ctx.writeAndFlush(response);
    } else {
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      timeouts.mayClose();
      return ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (exchange != null && ctx.channel().isWritable()) {
      exchange.writable();
    } else if (!waiting.isEmpty()) {
      answerNext(ctx);
    }
    ctx.fireChannelWritabilityChanged();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (!(event instanceof HttpAdmission.Refused refused)) {
      ctx.fireUserEventTriggered(event);
    } else if (answering || !waiting.isEmpty()) {
      forceClose(ctx); // the client would take the refusal for the response to an earlier request
    } else {
      Status status = refused.error().status();
      byte[] json = JsonMessages.error(status).getBytes(StandardCharsets.UTF_8);
      FullHttpResponse response =
          responseOf(
              new PageResponse(
                  JsonMessages.httpStatus(status.getCode()), PageResponse.JSON, json, null));
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      ctx.writeAndFlush(response);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (exchange != null) {
      exchange.cancelled();
      exchange = null;
    }
    ctx.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LOG.debug("an HTTP connection failed", cause);
    forceClose(ctx);
  }

  private void forceClose(ChannelHandlerContext ctx) {
    timeouts.mayClose();
    ctx.close();
  }
}

package dev.balsa.server.api.transport;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Upgrades an HTTP/1.1 connection to WebSocket (RFC 6455).
 *
 * <p>A web page cannot set the Authorization header of a WebSocket, so the token may also be sent
 * as {@code Sec-WebSocket-Protocol: Bearer, TOKEN}, as with etcd's gateway.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class WebSocketUpgrade {

  private static final String BEARER = "Bearer";

  private final Http1Settings http;
  private final HttpTimeouts timeouts;
  private final ConnectionSecurity security;

  WebSocketUpgrade(Http1Settings http, HttpTimeouts timeouts, ConnectionSecurity security) {
    this.http = http;
    this.timeouts = timeouts;
    this.security = security;
  }

  /** Whether a request asks for an upgrade to WebSocket. */
  static boolean isRequested(FullHttpRequest request) {
    HttpHeaders headers = request.headers();
    return headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
        && headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
  }

  /**
   * Accepts the upgrade and removes the connection's HTTP handler.
   *
   * @param from the context of the HTTP handler
   */
  void accept(ChannelHandlerContext from, FullHttpRequest request, String path) {
    Map<String, String> headers = new HashMap<>();
    request
        .headers()
        .forEach(each -> headers.put(each.getKey().toLowerCase(Locale.ROOT), each.getValue()));
    String protocols = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL.toString());
    boolean token = protocols != null && protocols.startsWith(BEARER + ",");
    if (token) {
      headers.put("authorization", BEARER + " " + protocols.substring(BEARER.length() + 1).strip());
    }
    WebSocketServerHandshaker handshaker =
        new WebSocketServerHandshakerFactory(
                path, token ? BEARER : null, false, http.maxBodyBytes())
            .newHandshaker(request);
    if (handshaker == null) {
      WebSocketServerHandshakerFactory.sendUnsupportedVersionResponse(from.channel());
      timeouts.answered(from);
      return;
    }
    HttpAdmission admission = from.pipeline().get(HttpAdmission.class);
    if (token) {
      admission.identify(
          request
              .headers()
              .copy()
              .set(HttpHeaderNames.AUTHORIZATION, headers.get("authorization")));
    }
    admission.upgraded(http.maxBodyBytes());
    handshaker.handshake(from.channel(), request);
    WebSocketConversation conversation =
        new WebSocketConversation(from, security.httpAttributes(http, from.channel()), admission);
    from.pipeline().addLast(new WebSocketFrameAggregator(http.maxBodyBytes()), conversation);
    from.pipeline().remove(timeouts);
    conversation.start(http.gateway(), path, headers);
    from.pipeline().remove(from.name());
  }
}

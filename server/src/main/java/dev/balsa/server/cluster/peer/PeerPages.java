package dev.balsa.server.cluster.peer;

import dev.balsa.server.member.PeerHost;
import dev.balsa.server.platform.http.Browsers;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberJson;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;

/**
 * Serves the HTTP/1.1 pages of etcd's peer port: the member list and the versions. Balsa members
 * use gRPC for everything else that etcd members exchange there. Each connection gets one answer.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
final class PeerPages extends SimpleChannelInboundHandler<FullHttpRequest> {

  private static final String JSON = "application/json";
  private static final String TEXT = "text/plain; charset=utf-8";

  private final PeerTransport transport;

  PeerPages(PeerTransport transport) {
    this.transport = transport;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
    boolean proven =
        transport.tls().server() == null && ctx.pipeline().get(SslHandler.class) != null;
    FullHttpResponse response = transport.isClosed() && !proven ? needsSecret() : answer(request);
    ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  /** Never 403: an etcd member would take that for its removal, and stop. */
  static FullHttpResponse needsSecret() {
    return page(HttpResponseStatus.UNAUTHORIZED, TEXT, ClusterLookup.NEEDS_SECRET);
  }

  private FullHttpResponse answer(FullHttpRequest request) {
    if (!request.decoderResult().isSuccess()) {
      return page(HttpResponseStatus.BAD_REQUEST, TEXT, "400 Bad Request\n");
    }
    if (Browsers.sent(request.method().name(), request.headers())) {
      return page(HttpResponseStatus.BAD_REQUEST, TEXT, Browsers.PEER_PORT + "\n");
    }
    String path = new QueryStringDecoder(request.uri()).rawPath();
    PeerHost host = transport.host();
    boolean isKnown = path.equals("/members") || path.equals("/version");
    if (!isKnown && host != null && host.etcdMode().beganWithEtcd()) {
      // The caller has missed the finish of the move. It would take 404 for a missing lease.
      FullHttpResponse finished =
          page(HttpResponseStatus.UPGRADE_REQUIRED, TEXT, "the move from etcd is finished\n");
      finished.headers().set("X-Etcd-Cluster-ID", Long.toHexString(host.clusterId()));
      return finished;
    } else if (!isKnown) {
      return page(HttpResponseStatus.NOT_FOUND, TEXT, "404 page not found\n");
    } else if (!request.method().equals(HttpMethod.GET)) {
      FullHttpResponse refused =
          page(HttpResponseStatus.METHOD_NOT_ALLOWED, TEXT, "Method Not Allowed\n");
      refused.headers().set(HttpHeaderNames.ALLOW, "GET");
      return refused;
    } else if (host == null) {
      return page(HttpResponseStatus.SERVICE_UNAVAILABLE, TEXT, "this member is starting\n");
    } else if (path.equals("/version")) {
      ClusterSnapshot now = host.cluster();
      return page(
          HttpResponseStatus.OK,
          JSON,
          ClusterSnapshot.versions(transport.release(), now.version(), now.downgrade()));
    }
    FullHttpResponse members =
        page(HttpResponseStatus.OK, JSON, MemberJson.page(host.cluster().members()));
    members.headers().set("X-Etcd-Cluster-ID", Long.toHexString(host.clusterId()));
    return members;
  }

  private static FullHttpResponse page(HttpResponseStatus status, String type, String text) {
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(content));
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, content.length);
    response.headers().set(HttpHeaderNames.CONNECTION, "close");
    return response;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close(); // malformed requests get no answer
  }
}

package dev.balsa.server.etcdcompat.peer;

import dev.balsa.raft.Message;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.platform.http.Browsers;
import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Handles the HTTP requests of one connection to the peer port. A request for a stream is the last
 * one on its connection.
 *
 * <p>The status of a rejection matters: etcd takes some of them as its own removal from the
 * cluster, stops, and asks the operator to delete its data.
 *
 * <pre>
 *   404   stream: the caller is unknown and does not name its URLs
 *   410   stream: the caller was removed
 *   403   message: the caller was removed. Never used for anything else
 *   412   the request is meant for another cluster or member
 * </pre>
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
final class PeerRequestHandler extends SimpleChannelInboundHandler<HttpObject> {

  private static final Log LOG = Log.of(PeerRequestHandler.class);
  private static final String TEXT = "text/plain; charset=utf-8";

  private static final String MESSAGE = "/raft";
  private static final String SNAPSHOT = "/raft/snapshot";

  private final EtcdLink link;
  private HttpRequest request;
  private String path;

  /** Whether the request was rejected before it was complete. */
  private boolean refused;

  /** Receives a store snapshot; null if the request has none. */
  private EtcdSnapshotReceiver snapshotReceiver;

  /** The request's content so far. */
  private ByteBuf content = Unpooled.EMPTY_BUFFER;

  PeerRequestHandler(EtcdLink link) {
    this.link = link;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) throws IOException {
    if (part.decoderResult().isFailure()) {
      ctx.close(); // malformed requests get no response
      return;
    }
    if (part instanceof HttpRequest head) {
      request = head;
      path = new QueryStringDecoder(head.uri()).path();
      content = ctx.alloc().buffer();
      snapshotReceiver = null;
      PeerHttpPages.Page refusal = refusal();
      refused = refusal != null;
      if (refused) {
        releaseContent();
        reply(ctx, refusal);
      } else if (path.equals(SNAPSHOT)) {
        snapshotReceiver = snapshotReceiver(ctx);
      }
    }
    if (refused) {
      return; // the rest of a rejected request is ignored
    }
    if (snapshotReceiver != null) {
      receiveSnapshot(ctx, part);
      return;
    }
    if (part instanceof HttpContent more) {
      long bytes = content.readableBytes() + (long) more.content().readableBytes();
      if (bytes > (path.equals(MESSAGE) ? StreamFrames.MAX_BYTES : PeerHttpPages.MAX_BODY_BYTES)) {
        refused = true;
        releaseContent();
        reply(ctx, HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, TEXT, "request body too large\n");
        return;
      }
      content.writeBytes(more.content());
    }
    if (part instanceof LastHttpContent) {
      byte[] whole = ByteBufUtil.getBytes(content);
      releaseContent();
      serve(ctx, whole);
    }
  }

  /** The response if the request is rejected before its content has arrived; null if it is not. */
  private PeerHttpPages.Page refusal() {
    if (Browsers.sent(request.method().name(), request.headers())) {
      return PeerHttpPages.Page.error(HttpResponseStatus.BAD_REQUEST, Browsers.PEER_PORT);
    }
    boolean isStream = StreamKind.of(path) != null;
    boolean isConsensus = isStream || path.equals(MESSAGE) || path.equals(SNAPSHOT);
    HttpMethod allowed = isStream ? HttpMethod.GET : HttpMethod.POST;
    if (isConsensus && !request.method().equals(allowed)) {
      return PeerHttpPages.Page.notAllowed(allowed);
    }
    PeerHost host = link.host();
    PeerIdentityHeaders caller;
    try {
      caller = PeerIdentityHeaders.of(request.headers());
      if (isConsensus && !PeerIdentityHeaders.isCompatible(request.headers(), host.version())) {
        return PeerHttpPages.Page.error(
            HttpResponseStatus.PRECONDITION_FAILED, "incompatible version");
      }
    } catch (IllegalArgumentException e) {
      return PeerHttpPages.Page.error(HttpResponseStatus.BAD_REQUEST, "malformed header");
    }
    boolean clusterIdOmitted = path.equals("/members/hashkv") && caller.clusterId() == 0;
    boolean isOfCluster = isConsensus || path.equals("/members/hashkv");
    if (isOfCluster && !clusterIdOmitted && caller.clusterId() != host.clusterId()) {
      return PeerHttpPages.Page.error(
          HttpResponseStatus.PRECONDITION_FAILED, "cluster ID mismatch");
    }
    return null;
  }

  private EtcdSnapshotReceiver snapshotReceiver(ChannelHandlerContext ctx) {
    return new EtcdSnapshotReceiver(
        link.host(),
        link.environment(),
        on -> ctx.channel().config().setAutoRead(on),
        reason -> ctx.executor().execute(() -> snapshotEnded(ctx, reason)));
  }

  private void receiveSnapshot(ChannelHandlerContext ctx, HttpObject part) {
    try {
      if (part instanceof HttpContent more && more.content().isReadable()) {
        snapshotReceiver.arrived(more.content());
      }
      if (part instanceof LastHttpContent) {
        snapshotReceiver.ended();
      }
    } catch (IOException e) {
      snapshotReceiver = null;
      refused = true;
      String reason = "failed to decode raft message (" + e.getMessage() + ")";
      LOG.warn("failed to receive snapshot from leader", "error", reason);
      reply(ctx, HttpResponseStatus.BAD_REQUEST, TEXT, reason + "\n");
    }
  }

  private void snapshotEnded(ChannelHandlerContext ctx, String reason) {
    snapshotReceiver = null;
    if (reason == null) {
      reply(ctx, HttpResponseStatus.NO_CONTENT, TEXT, "");
    } else {
      LOG.warn("failed to receive snapshot from leader", "error", reason);
      reply(ctx, HttpResponseStatus.INTERNAL_SERVER_ERROR, TEXT, reason + "\n");
      ctx.close();
    }
  }

  private void releaseContent() {
    content.release();
    content = Unpooled.EMPTY_BUFFER;
  }

  private void serve(ChannelHandlerContext ctx, byte[] body) {
    PeerHost host = link.host();
    PeerIdentityHeaders caller = PeerIdentityHeaders.of(request.headers());
    StreamKind kind = StreamKind.of(path);
    if (kind != null) {
      stream(ctx, kind, caller, host);
    } else if (path.equals(MESSAGE)) {
      message(ctx, body, caller, host);
    } else {
      new PeerHttpPages(link, page -> ctx.executor().execute(() -> reply(ctx, page)))
          .serve(request.method(), path, body);
    }
  }

  /** Starts the endless response to a request for a stream. */
  private void stream(
      ChannelHandlerContext ctx, StreamKind kind, PeerIdentityHeaders caller, PeerHost host) {
    if (host.cluster().removed().contains(caller.memberId())) {
      reply(ctx, HttpResponseStatus.GONE, TEXT, "removed member\n");
      return;
    }
    if (PeerIdentityHeaders.targetMember(request.headers()) != host.memberId()) {
      reply(ctx, HttpResponseStatus.PRECONDITION_FAILED, TEXT, "to field mismatch\n");
      return;
    }
    EtcdPeer peer = link.caller(caller);
    if (peer == null) {
      reply(ctx, HttpResponseStatus.NOT_FOUND, TEXT, "error sender not found\n");
      return;
    }
    HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    link.self().writeToResponse(head.headers());
    head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    ctx.writeAndFlush(head);
    peer.attachStream(kind, ctx.channel());
  }

  /** Handles a message sent without a stream. */
  private void message(
      ChannelHandlerContext ctx, byte[] body, PeerIdentityHeaders caller, PeerHost host) {
    Message message;
    try {
      message = RaftMessageCodec.read(body);
    } catch (IOException e) {
      reply(ctx, HttpResponseStatus.BAD_REQUEST, TEXT, "error unmarshalling raft message\n");
      return;
    }
    if (host.cluster().removed().contains(caller.memberId())) {
      reply(
          ctx, HttpResponseStatus.FORBIDDEN, TEXT, "cannot process message from removed member\n");
    } else if (message != null && message.to() != host.memberId()) {
      reply(ctx, HttpResponseStatus.PRECONDITION_FAILED, TEXT, "to field mismatch\n");
    } else {
      link.caller(caller); // adds a new member with the URLs in its headers
      if (message != null) {
        boolean unused = host.receive(message); // dropped if the queue is full
      }
      reply(ctx, HttpResponseStatus.NO_CONTENT, TEXT, "");
    }
  }

  private void reply(ChannelHandlerContext ctx, PeerHttpPages.Page page) {
    reply(ctx, page.status(), page.type(), page.content(), page.allow());
  }

  private void reply(
      ChannelHandlerContext ctx, HttpResponseStatus status, String type, String text) {
    reply(ctx, status, type, text.getBytes(StandardCharsets.UTF_8), "");
  }

  private void reply(
      ChannelHandlerContext ctx,
      HttpResponseStatus status,
      String type,
      byte[] bytes,
      String allow) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(bytes));
    HttpHeaders headers = response.headers();
    link.self().writeToResponse(headers);
    if (!allow.isEmpty()) {
      headers.set(HttpHeaderNames.ALLOW, allow);
    }
    if (!status.equals(HttpResponseStatus.NO_CONTENT)) {
      headers.set(HttpHeaderNames.CONTENT_TYPE, type);
      headers.setInt(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
    }
    ctx.writeAndFlush(response);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (snapshotReceiver != null) {
      snapshotReceiver.broke();
    }
    releaseContent();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }
}

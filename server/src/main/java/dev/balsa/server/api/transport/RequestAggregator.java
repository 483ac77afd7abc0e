package dev.balsa.server.api.transport;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;

/**
 * Combines the parts of an HTTP/1.1 request. When it refuses a request with an {@code Expect}
 * header, it closes the connection, as etcd does: the client may send the body or omit it, so the
 * server cannot know where the next request begins.
 */
final class RequestAggregator extends HttpObjectAggregator {

  private final HttpAdmission admission;
  private boolean refused;

  /** Whether the body has no announced length, and has been small so far. */
  private boolean mayNeedTurn;

  RequestAggregator(int maxBodyBytes, HttpAdmission admission) {
    super(maxBodyBytes, true);
    this.admission = admission;
  }

  /** Discards what follows a refused request; Netty would read its body as requests. */
  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
    if (refused) {
      ReferenceCountUtil.release(message);
      return;
    }
    if (message instanceof HttpMessage head) {
      admission.identify(head.headers());
      long bodyBytes = head.decoderResult().isSuccess() ? HttpUtil.getContentLength(head, 0L) : 0;
      admission.expect(bodyBytes <= maxContentLength() ? bodyBytes : 0);
      mayNeedTurn = HttpUtil.isTransferEncodingChunked(head);
    }
    if (message instanceof LastHttpContent) {
      admission.requestArrived();
    } else if (mayNeedTurn && admission.isRequestLarge()) {
      mayNeedTurn = false;
      admission.expect(maxContentLength());
    }
    super.channelRead(ctx, message);
  }

  @Override
  protected Object newContinueResponse(HttpMessage start, int maxBytes, ChannelPipeline pipeline) {
    Object response = super.newContinueResponse(start, maxBytes, pipeline);
    if (!closeAfterContinueResponse(response)) {
      return response;
    }
    refused = true;
    FullHttpResponse refusal = ((FullHttpResponse) response).replace(Unpooled.EMPTY_BUFFER);
    refusal.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    return refusal;
  }
}

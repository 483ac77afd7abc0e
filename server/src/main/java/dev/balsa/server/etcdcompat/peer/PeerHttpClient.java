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

  private static final int MAX_ANSWER_BYTES = 16 << 20;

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
      long patienceMillis,
      String token) {

    /** A GET request without content. */
    static OutboundRequest get(String path, PeerIdentityHeaders from, long patienceMillis) {
      return new OutboundRequest(
          HttpMethod.GET, path, from, 0, "", new byte[0], patienceMillis, "");
    }
  }

  /** A response. */
  record Answer(int status, HttpHeaders headers, byte[] content) {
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
    void answered(Answer answer);

    /**
     * The request failed without a response.
     *
     * @param left whether the request may have reached the other member
     */
    void failed(Throwable cause, boolean left);
  }

  void ask(URI url, OutboundRequest question, ResponseHandler asker) {
    dialer.dial(url, new Conversation(url, question, asker), cause -> asker.failed(cause, false));
  }

  /** Sends a request and passes the response on; null if there is none. */
  void ask(URI url, OutboundRequest question, Consumer<Answer> whenDone) {
    ask(
        url,
        question,
        new ResponseHandler() {
          @Override
          public void answered(Answer answer) {
            whenDone.accept(answer);
          }

          @Override
          public void failed(Throwable cause, boolean left) {
            whenDone.accept(null);
          }
        });
  }

  private static final class Conversation extends SimpleChannelInboundHandler<FullHttpResponse> {
    private final URI url;
    private final OutboundRequest question;
    private final ResponseHandler asker;
    private boolean over;

    private Conversation(URI url, OutboundRequest question, ResponseHandler asker) {
      this.url = url;
      this.question = question;
      this.asker = asker;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      FullHttpRequest request =
          new DefaultFullHttpRequest(
              HttpVersion.HTTP_1_1,
              question.method(),
              question.path(),
              Unpooled.wrappedBuffer(question.content()));
      HttpHeaders headers = request.headers();
      headers.set(HttpHeaderNames.HOST, url.getRawAuthority());
      headers.set(HttpHeaderNames.CONNECTION, "close");
      question.from().writeTo(headers);
      if (question.to() != 0) {
        PeerIdentityHeaders.setTargetMember(question.to(), headers);
      }
      if (!question.token().isEmpty()) {
        headers.set(HttpHeaderNames.AUTHORIZATION, question.token());
      }
      if (!question.contentType().isEmpty()) {
        headers.set(HttpHeaderNames.CONTENT_TYPE, question.contentType());
      }
      if (question.content().length > 0 || question.method().equals(HttpMethod.POST)) {
        headers.setInt(HttpHeaderNames.CONTENT_LENGTH, question.content().length);
      }
      Channel channel = ctx.channel();
      channel
          .pipeline()
          .addFirst(new ReadTimeoutHandler(question.patienceMillis(), TimeUnit.MILLISECONDS))
          .addBefore(ctx.name(), null, new HttpObjectAggregator(MAX_ANSWER_BYTES));
      channel.writeAndFlush(request);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpResponse response) {
      if (!over) {
        over = true;
        byte[] content = ByteBufUtil.getBytes(response.content());
        asker.answered(new Answer(response.status().code(), response.headers(), content));
      }
      ctx.close();
    }

    private void fail(Throwable cause) {
      if (!over) {
        over = true;
        asker.failed(cause, true);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      fail(cause);
      ctx.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      fail(new IOException("the connection ended without an answer"));
    }
  }
}

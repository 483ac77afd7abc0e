package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.SocketProgress;
import dev.balsa.server.api.calls.UnreadResponseLimit;
import dev.balsa.server.api.console.Console;
import dev.balsa.server.api.gateway.Gateway;
import dev.balsa.server.api.gateway.JsonMessages;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.pages.HttpRequestIn;
import dev.balsa.server.api.pages.PageResponse;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;

/**
 * The handlers and limits for HTTP requests that are not gRPC.
 *
 * @param gateway null if it is disabled
 * @param maxBodyBytes the largest body of a request
 * @param unread the unread responses of all clients; each HTTP request counts as a connection
 * @param exceptMonitoring the response to all requests but probes and metrics; null to serve them
 */
record Http1Settings(
    HttpPages pages,
    Gateway gateway,
    HttpPolicy policy,
    int maxBodyBytes,
    UnreadResponseLimit.Total unread,
    PageResponse exceptMonitoring) {

  /**
   * Converts the size limit of a request to JSON: base64 adds a third, and a transaction of many
   * small operations has more field names than values.
   */
  private static final int BODY_FACTOR = 4;

  /** Probes and scrapes have at most a small body. */
  static final int MAX_PROBE_BODY_BYTES = 64 << 10;

  /** What the decoder puts in the place of bytes that are not UTF-8. */
  private static final char REPLACEMENT = '\ufffd';

  /** The gateway calls the services itself, so a client certificate cannot identify the caller. */
  private static final String NAME_IGNORED =
      "CommonName of client sending a request against gateway will be ignored and not used as"
          + " expected";

  /** The pages, and the gateway if it is enabled. */
  static Http1Settings of(HttpPolicy policy, ApiServices api, HttpPages pages) {
    return new Http1Settings(
        pages,
        policy.gateway() ? new Gateway(api) : null,
        policy,
        bodyLimit(api.settings().maxReceiveBytes()),
        api.memory().unread(),
        null);
  }

  /** Returns a copy that serves only probes and metrics, and refuses the rest with this reason. */
  Http1Settings onlyMonitoring(String reason) {
    return new Http1Settings(
        pages, null, policy, MAX_PROBE_BODY_BYTES, unread, PageResponse.error(400, reason));
  }

  private static int bodyLimit(int maxReceiveBytes) {
    return (int) Math.min(Integer.MAX_VALUE, (long) BODY_FACTOR * maxReceiveBytes);
  }

  /** A body as text; null if it is not UTF-8. */
  static String textOf(ByteBuf body) {
    String text = body.toString(StandardCharsets.UTF_8);
    boolean suspicious = text.indexOf(REPLACEMENT) >= 0;
    return suspicious && !ByteBufUtil.isText(body, StandardCharsets.UTF_8) ? null : text;
  }

  /**
   * Serves a page, or a call of the console, whose large response is refused if it has no room.
   *
   * @param abort ends the response of a stalled client; any thread
   * @param write called once, on any thread; runs its task when the response has left
   */
  void servePage(HttpRequestIn request, Runnable abort, BiConsumer<PageResponse, Runnable> write) {
    UnreadResponseLimit limit = new UnreadResponseLimit(unread);
    pages.serve(
        request,
        answer -> {
          int bytes = answer.content().length;
          if (bytes <= UnreadResponseLimit.GUARANTEED_BYTES
              || !request.query().path().startsWith(Console.CALLS)) {
            write.accept(answer, () -> {});
          } else if (limit.add(bytes)) {
            Runnable unwatch = limit.watch(() -> 0, SocketProgress.of(request.connection()), abort);
            write.accept(
                answer,
                () -> {
                  unwatch.run();
                  limit.remove(bytes);
                });
          } else {
            String json = JsonMessages.error(EtcdError.REQUEST_TOO_MANY_REQUESTS.status());
            write.accept(
                new PageResponse(
                    429, PageResponse.JSON, json.getBytes(StandardCharsets.UTF_8), null),
                () -> {});
          }
        });
  }

  boolean ownsPath(String path) {
    return Gateway.owns(path);
  }

  /**
   * The response to a request that needs no pages or services.
   *
   * @return null if the request needs them
   */
  PageResponse answerAtOnce(HttpRequestIn request, ConnectionSecurity security) {
    PageResponse refusal = refusal(request);
    if (refusal != null) {
      return refusal;
    }
    if (request.body() == null) {
      return ownsPath(request.query().path())
          ? new PageResponse(
              400, PageResponse.JSON, Gateway.NOT_TEXT.getBytes(StandardCharsets.UTF_8), null)
          : PageResponse.error(400, "the request's body is not UTF-8");
    }
    if (security.namesCaller()
        && gateway != null
        && ownsPath(request.query().path())
        && pages.authEnabled()) {
      return PageResponse.error(400, NAME_IGNORED);
    }
    if (request.query().method().equals("OPTIONS")) {
      return PageResponse.ok(PageResponse.PLAIN_TEXT, "");
    }
    if (!request.query().redirect().isEmpty()) {
      return PageResponse.redirect(request.query().method(), request.query().redirect());
    }
    return null;
  }

  /** The response to a request that its sender may not make, also as a WebSocket; else null. */
  PageResponse refusal(HttpRequestIn request) {
    if (exceptMonitoring != null && !HttpPages.isForMonitoring(request.query().path())) {
      return exceptMonitoring;
    }
    PageResponse refusal = policy.refusal(request.query(), request.headers(), request.secure());
    if (refusal == null && ownsPath(request.query().path()) && pages.isForbiddenChange(request)) {
      return PageResponse.error(403, "this server's console is read-only: --balsa-console");
    }
    return refusal;
  }
}

package dev.balsa.server.platform.http;

import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;

/** Tells the requests of browsers from those of other programs. */
public final class Browsers {

  /** The header that says how the page that sent a request relates to the server. */
  public static final String FETCH_SITE = "sec-fetch-site";

  /** The header that tells a navigation from a page's own request. */
  public static final String FETCH_MODE = "sec-fetch-mode";

  /** What a peer port answers to a browser. */
  public static final String PEER_PORT = "this port is for members; open a client URL";

  private Browsers() {}

  /**
   * Whether a browser has sent a request.
   *
   * <p>Browsers add {@code Origin} to every request but a plain GET or HEAD, and {@code
   * Sec-Fetch-*} only with TLS or at the loopback address. The remaining requests are known by
   * {@code User-Agent}, which a page can replace in some browsers, or by {@code Accept-Language},
   * which it cannot remove. Some programs also send a language, so it does not count for a POST, or
   * with a {@code Sec-Fetch-Mode} and no {@code Sec-Fetch-Site}, as from Node.js.
   */
  public static boolean sent(String method, HttpHeaders headers) {
    return headers.contains(HttpHeaderNames.ORIGIN)
        || headers.contains(FETCH_SITE)
        || headers.get(HttpHeaderNames.USER_AGENT, "").contains("Gecko") // or "like Gecko"
        || (headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE)
            && !method.equals("POST")
            && !headers.contains(FETCH_MODE));
  }
}

package dev.balsa.server.api.transport;

import dev.balsa.server.platform.tls.TlsServer;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/**
 * Error replies to clients that use the wrong protocol for a port, in the protocol of the client.
 */
final class WrongProtocolReply {

  private static final int GOAWAY = 7;

  /** RFC 9113, section 7: the transport does not meet the requirements. */
  private static final int INADEQUATE_SECURITY = 0xc;

  private static final int HTTP_1_1_REQUIRED = 0xd;

  private static final byte[] EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};
  private static final String TO_PLAIN = "Client sent an HTTP request to an HTTPS server.";
  private static final String NO_SECRET =
      " Give the client the cluster's join secret, such as in ETCDCTL_SECRET, or a certificate from"
          + " it; for a browser, run balsactl console. Only an http:// URL in --listen-client-urls"
          + " serves clients without it.";
  private static final String TO_TLS = "Client sent a TLS handshake to an HTTP server.";
  private static final String NO_HTTP2 = "This port serves HTTP/1.1 only.";
  private static final String NO_HTTP = "This port serves gRPC only.";

  private WrongProtocolReply() {}

  /** For HTTP/1 on a TLS port. */
  static ByteBuf ofPlainHttp(TlsServer tls) {
    return http(toPlain(tls));
  }

  /**
   * For TLS on a port without TLS; clients show the first bytes in their error message, which are
   * HTTP.
   */
  static ByteBuf ofTls() {
    return http(TO_TLS);
  }

  /** For HTTP/1 on a port that serves only gRPC. */
  static ByteBuf ofHttp() {
    return http(NO_HTTP);
  }

  /** For HTTP/2 without TLS on a TLS port. */
  static ByteBuf ofPlainHttp2(TlsServer tls) {
    return http2(INADEQUATE_SECURITY, toPlain(tls));
  }

  /** For HTTP/2 on a port that does not serve it. */
  static ByteBuf ofHttp2() {
    return http2(HTTP_1_1_REQUIRED, NO_HTTP2);
  }

  /** Returns what a client without TLS is told. */
  static String toPlain(TlsServer tls) {
    return tls != null && tls.config().isOfSecret() ? TO_PLAIN + NO_SECRET : TO_PLAIN;
  }

  /** An empty SETTINGS frame, and a GOAWAY frame with the reason. */
  private static ByteBuf http2(int code, String text) {
    byte[] words = text.getBytes(StandardCharsets.US_ASCII);
    return Unpooled.buffer()
        .writeBytes(EMPTY_SETTINGS)
        .writeMedium(8 + words.length)
        .writeByte(GOAWAY)
        .writeByte(0)
        .writeInt(0)
        .writeInt(0)
        .writeInt(code)
        .writeBytes(words);
  }

  private static ByteBuf http(String words) {
    return Unpooled.copiedBuffer(
        "HTTP/1.0 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\n"
            + "Connection: close\r\n\r\n"
            + words
            + "\n",
        StandardCharsets.US_ASCII);
  }
}

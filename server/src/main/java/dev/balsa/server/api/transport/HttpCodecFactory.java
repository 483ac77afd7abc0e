package dev.balsa.server.api.transport;

import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;

/**
 * Creates the HTTP/1.1 codec of a connection. It accepts lines without a carriage return, as etcd
 * does, because scripts send them.
 */
final class HttpCodecFactory {

  private static final int MAX_LINE_BYTES = 8 << 10;
  private static final int MAX_HEADER_BYTES = 16 << 10;
  private static final int MAX_CHUNK_BYTES = 16 << 10;

  private HttpCodecFactory() {}

  static HttpServerCodec create() {
    try {
      return Lenient.create();
    } catch (LinkageError olderNetty) {
      // An application may use a gRPC version with an older Netty, which lacks this setting and
      // accepts such lines anyway.
      return new HttpServerCodec(MAX_LINE_BYTES, MAX_HEADER_BYTES, MAX_CHUNK_BYTES);
    }
  }

  /** A separate class, so that the newer Netty is needed only when it is used. */
  private static final class Lenient {

    static HttpServerCodec create() {
      return new HttpServerCodec(
          new HttpDecoderConfig()
              .setMaxInitialLineLength(MAX_LINE_BYTES)
              .setMaxHeaderSize(MAX_HEADER_BYTES)
              .setMaxChunkSize(MAX_CHUNK_BYTES)
              .setStrictLineParsing(false));
    }
  }
}

package dev.balsa.tools.bench.wire;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the status in trailers, with a cache: the peer uses no header table, so equal bytes mean
 * an equal status.
 */
final class Trailers {
  private static final int MAX_REMEMBERED = 64;

  private record Known(ByteBuf block, Status status) {}

  private final List<Known> known = new ArrayList<>();

  Status read(ByteBuf in, int offset, int length) throws Http2Exception {
    for (Known one : known) {
      if (one.block().capacity() == length
          && ByteBufUtil.equals(one.block(), 0, in, offset, length)) {
        return one.status();
      }
    }
    Status status = decode(in.slice(offset, length));
    if (known.size() < MAX_REMEMBERED) {
      known.add(new Known(Unpooled.copiedBuffer(in.slice(offset, length)), status));
    }
    return status;
  }

  private Status decode(ByteBuf block) throws Http2Exception {
    // Uses a new decoder, because the connection's would have missed the blocks that were skipped.
    Http2Headers headers = new DefaultHttp2HeadersDecoder(false).decodeHeaders(1, block);
    CharSequence code = headers.get("grpc-status");
    if (code == null) {
      return new Status(Status.INTERNAL, "no grpc-status; HTTP status " + headers.get(":status"));
    }
    CharSequence message = headers.get("grpc-message");
    return new Status(
        Integer.parseInt(code.toString()), message == null ? "" : unescape(message.toString()));
  }

  private static String unescape(String message) {
    return URLDecoder.decode(message.replace("+", "%2B"), StandardCharsets.UTF_8);
  }
}

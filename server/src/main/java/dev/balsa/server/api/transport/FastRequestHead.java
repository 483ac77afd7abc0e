package dev.balsa.server.api.transport;

import dev.balsa.server.api.wire.GrpcTimeout;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The headers of a request on the {@link GrpcFastPath}.
 *
 * @param headers the original headers, for grpc-java if the rest of the request is unusual
 * @param metadata the metadata that services read
 * @param timeoutNanos the client's timeout; {@value #NO_TIMEOUT} for none
 */
record FastRequestHead(Http2Headers headers, Metadata metadata, long timeoutNanos) {

  static final long NO_TIMEOUT = -1;
  private static final long MALFORMED = -2;

  private static final AsciiString POST = AsciiString.cached("POST");
  private static final AsciiString TYPE = HttpHeaderNames.CONTENT_TYPE;
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");
  private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
  private static final AsciiString IDENTITY = AsciiString.cached("identity");
  private static final AsciiString GZIP = AsciiString.cached("gzip");
  private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");

  private static final String BINARY = "-bin";

  /**
   * Parses the headers; null if the request is not gRPC, or grpc-java has to refuse it. No stream
   * may be left to grpc-java, where its unsent messages would not be counted.
   *
   * @param metadataNames the names of the metadata that services read; null for all
   */
  static FastRequestHead of(Http2Headers headers, AsciiString[] metadataNames) {
    CharSequence type = headers.get(TYPE);
    CharSequence encoding = headers.get(ENCODING);
    if (!POST.contentEquals(headers.method())
        || headers.scheme() == null
        || !(GRPC.contentEquals(type) || hasSubtype(type))
        || (encoding != null
            && !IDENTITY.contentEquals(encoding)
            && !GZIP.contentEquals(encoding))) {
      return null;
    }
    CharSequence timeout = headers.get(TIMEOUT);
    long nanos = timeout == null ? NO_TIMEOUT : nanosOf(timeout);
    return new FastRequestHead(headers, metadataOf(headers, metadataNames), nanos);
  }

  /** Such as {@code application/grpc+proto}. */
  private static boolean hasSubtype(CharSequence type) {
    return type instanceof AsciiString text
        && text.length() > GRPC.length()
        && text.startsWith(GRPC)
        && "+;".indexOf(text.charAt(GRPC.length())) >= 0;
  }

  /** Whether the client may compress its messages. */
  boolean isGzip() {
    return GZIP.contentEquals(headers.get(ENCODING));
  }

  private static long nanosOf(CharSequence timeout) {
    long nanos = GrpcTimeout.nanosOf(timeout);
    return nanos < 0 ? MALFORMED : nanos;
  }

  /** Why the request has to be refused; null if it is valid. */
  Status error() {
    return timeoutNanos == MALFORMED
        ? Status.INTERNAL.withDescription("malformed grpc-timeout: " + headers.get(TIMEOUT))
        : null;
  }

  private static Metadata metadataOf(Http2Headers headers, AsciiString[] metadataNames) {
    if (metadataNames == null) {
      return allOf(headers);
    }
    List<byte[]> fields = null;
    for (AsciiString name : metadataNames) {
      if (headers.get(name) != null) {
        fields = fields == null ? new ArrayList<>() : fields;
        for (CharSequence value :
            headers.getAll(name)) { // the last of several values counts, as in gRPC
          fields.add(name.array());
          fields.add(((AsciiString) value).toByteArray());
        }
      }
    }
    return fields == null
        ? new Metadata()
        : InternalMetadata.newMetadata(fields.toArray(new byte[0][]));
  }

  /** Without binary values, which nothing reads. */
  private static Metadata allOf(Http2Headers headers) {
    byte[][] fields = new byte[2 * headers.size()][];
    int count = 0;
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      String name = header.getKey().toString();
      if (name.endsWith(BINARY)) {
        continue;
      }
      fields[2 * count] = name.getBytes(StandardCharsets.US_ASCII);
      fields[2 * count + 1] = ((AsciiString) header.getValue()).toByteArray();
      count++;
    }
    return InternalMetadata.newMetadata(count, fields);
  }
}

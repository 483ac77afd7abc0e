package dev.balsa.tools.bench.wire;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes the headers of requests with HPACK (RFC 7541) as a regular client does: the first request
 * to a path adds its headers to the peer's table, later ones are only indexes.
 */
final class RequestHeaders {
  private static final int STATIC_ENTRIES = 61;
  private static final int POST = 0x83;
  private static final int HTTP = 0x86;
  private static final int HTTPS = 0x87;
  private static final int INDEXED = 0x80;
  private static final int WITH_INDEXING = 0x40;
  private static final int AUTHORITY_NAME = 1;
  private static final int PATH_NAME = 4;
  private static final int CONTENT_TYPE_NAME = 31;
  private static final String AUTHORITY = ":authority";
  private static final String CONTENT_TYPE = "content-type";
  private static final String TE = "te";
  private static final String TOKEN = "token";
  private static final int MAX_SHORT = 127;
  private static final int MIN_TABLE_BYTES = 2_048;

  private final byte[] authority;
  private final Optional<String> token;
  private final int scheme;
  private final Map<String, Integer> insertedAs = new LinkedHashMap<>();
  private final Map<String, byte[]> blocks = new LinkedHashMap<>();
  private int inserted;
  private String lastPath = "";
  private byte[] lastBlock = {};

  /** Requests with a token are sent over TLS. */
  RequestHeaders(String authority, Optional<String> token) {
    this.authority = bytes(authority);
    this.token = token;
    this.scheme = token.isPresent() ? HTTPS : HTTP;
  }

  /** Refuses a peer whose header table is too small for these requests. */
  static void requireTable(int bytes) {
    if (bytes < MIN_TABLE_BYTES) {
      throw new IllegalStateException(
          "the server's header table is too small: " + bytes + " bytes");
    }
  }

  /** Writes the HEADERS frame of a request without END_STREAM. */
  void write(ByteBuf out, String path, int stream) {
    int start = out.writerIndex();
    HttpFrames.header(out, 0, HttpFrames.HEADERS, HttpFrames.END_HEADERS, stream);
    if (insertedAs.containsKey(path)) {
      out.writeBytes(block(path));
      if (token.isPresent()) {
        out.writeByte(entry(TOKEN));
      }
    } else {
      insert(out, path);
    }
    out.setMedium(start, out.writerIndex() - start - HttpFrames.FRAME_HEADER_BYTES);
  }

  @SuppressWarnings("ReferenceEquality") // nearly always the same constant; equal strings work, too
  private byte[] block(String path) {
    if (path != lastPath) {
      lastPath = path;
      lastBlock = blocks.computeIfAbsent(path, this::indexed);
    }
    return lastBlock;
  }

  /** The header block for a known path: all entries are in the peer's table. */
  private byte[] indexed(String path) {
    return new byte[] {
      (byte) POST, (byte) scheme, entry(AUTHORITY), entry(path), entry(CONTENT_TYPE), entry(TE)
    };
  }

  private byte entry(String header) {
    return (byte) (INDEXED | (STATIC_ENTRIES + inserted - insertedAs.get(header)));
  }

  /**
   * Encodes the first request to a path, which adds entries to the peer's table. Each one shifts
   * the earlier entries by one.
   */
  private void insert(ByteBuf out, String path) {
    out.writeByte(POST).writeByte(scheme);
    header(out, AUTHORITY, AUTHORITY_NAME, authority);
    header(out, path, PATH_NAME, bytes(path));
    header(out, CONTENT_TYPE, CONTENT_TYPE_NAME, bytes("application/grpc"));
    header(out, TE, 0, bytes(TE), bytes("trailers"));
    token.ifPresent(it -> header(out, TOKEN, 0, bytes(TOKEN), bytes(it)));
    blocks.clear();
    lastPath = "";
  }

  private void header(ByteBuf out, String header, int staticName, byte[]... texts) {
    if (insertedAs.containsKey(header)) {
      out.writeByte(entry(header));
      return;
    }
    out.writeByte(WITH_INDEXING | staticName);
    for (byte[] text : texts) {
      if (text.length >= MAX_SHORT) {
        throw new IllegalArgumentException("a header of " + text.length + " bytes");
      }
      out.writeByte(text.length);
      out.writeBytes(text);
    }
    insertedAs.put(header, inserted++);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}

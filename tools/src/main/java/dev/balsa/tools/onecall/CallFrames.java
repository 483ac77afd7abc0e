package dev.balsa.tools.onecall;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The HTTP/2 frames of a call: RFC 9113 and, for the headers, RFC 7541. */
final class CallFrames {

  static final int HEADER_BYTES = 9;

  /** The prefix of a gRPC message: a compression flag and the length. */
  static final int PREFIX_BYTES = 5;

  /** The maximum payload of a frame unless the peer allows more. */
  static final int MAX_PAYLOAD_BYTES = 16_384;

  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int SETTINGS = 4;
  static final int PING = 6;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;

  static final int ACK = 1;
  static final int END_STREAM = 1;
  static final int END_HEADERS = 4;
  static final int PADDED = 8;
  static final int PRIORITY = 32;

  /** The ID of the only stream. */
  static final int CALL = 1;

  private static final int HEADER_TABLE_SIZE = 1;
  private static final int ENABLE_PUSH = 2;
  private static final int INITIAL_WINDOW_SIZE = 4;
  private static final int SETTINGS_BYTES = 18;
  private static final int WINDOW_BYTES = Integer.MAX_VALUE;
  private static final int INITIAL_WINDOW_BYTES = 65_535;
  private static final byte[] PREFACE = octets("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

  /** Strings up to this length have a length field of one byte. */
  private static final int MAX_TEXT_LENGTH = 126;

  private static final int OVERHEAD_BYTES = 512;

  private CallFrames() {}

  /** All bytes to send for a call; empty if headers or message do not fit into a single frame. */
  static byte[] request(String authority, String method, byte[] message) {
    int length = PREFIX_BYTES + message.length;
    if (length > MAX_PAYLOAD_BYTES
        || authority.length() > MAX_TEXT_LENGTH
        || method.length() >= MAX_TEXT_LENGTH) {
      return new byte[0];
    }
    ByteBuffer out = ByteBuffer.allocate(length + OVERHEAD_BYTES).put(PREFACE);
    header(out, SETTINGS_BYTES, SETTINGS, 0, 0);
    // No header table: each block can be decoded without the earlier ones.
    out.putShort((short) HEADER_TABLE_SIZE).putInt(0);
    out.putShort((short) ENABLE_PUSH).putInt(0);
    out.putShort((short) INITIAL_WINDOW_SIZE).putInt(WINDOW_BYTES);
    header(out, Integer.BYTES, WINDOW_UPDATE, 0, 0);
    out.putInt(WINDOW_BYTES - INITIAL_WINDOW_BYTES);
    int start = out.position();
    header(out, 0, HEADERS, END_HEADERS, CALL);
    // HPACK's static table contains POST and http with their values, and the names of the next
    // three.
    out.put((byte) 0x83).put((byte) 0x86);
    text(out.put((byte) 4), "/" + method);
    text(out.put((byte) 1), authority);
    text(out.put((byte) 15).put((byte) (31 - 15)), "application/grpc");
    text(text(out.put((byte) 0), "te"), "trailers");
    out.putInt(start, (out.position() - start - HEADER_BYTES) << 8 | HEADERS);
    header(out, length, DATA, END_STREAM, CALL);
    out.put((byte) 0).putInt(message.length).put(message);
    return Arrays.copyOf(out.array(), out.position());
  }

  static byte[] frame(int type, int flags, byte[] payload) {
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + payload.length);
    header(out, payload.length, type, flags, 0);
    return out.put(payload).array();
  }

  private static void header(ByteBuffer out, int length, int type, int flags, int stream) {
    out.putInt(length << 8 | type).put((byte) flags).putInt(stream);
  }

  private static ByteBuffer text(ByteBuffer out, String text) {
    return out.put((byte) text.length()).put(octets(text));
  }

  private static byte[] octets(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}

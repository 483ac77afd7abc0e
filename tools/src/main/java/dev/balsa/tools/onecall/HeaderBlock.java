package dev.balsa.tools.onecall;

import java.util.Arrays;

/**
 * The trailers of a call, encoded with HPACK (RFC 7541) for a peer without a header table. Only
 * finds the gRPC status, plain or Huffman-coded.
 */
final class HeaderBlock {

  private static final byte[] STATUS = {'g', 'r', 'p', 'c', '-', 's', 't', 'a', 't', 'u', 's'};

  /** The same, Huffman-coded. */
  private static final byte[] STATUS_SHORT = {
    (byte) 0x9a, (byte) 0xca, (byte) 0xc8, (byte) 0xb2, 0x12, 0x34, (byte) 0xda, (byte) 0x8f
  };

  private static final byte[] OK = {'0'};
  private static final byte[] OK_SHORT = {0x07};

  private final byte[] block;
  private final int end;
  private int at;

  HeaderBlock(byte[] block, int from, int end) {
    this.block = block;
    this.at = from;
    this.end = end;
  }

  /**
   * Whether the gRPC status is 0.
   *
   * @throws IllegalStateException if there is none. gRPC requires one, so to repeat the request
   *     would only hide a fault of the server or of this class
   */
  boolean isStatusOk() {
    while (at < end) {
      int first = block[at] & 0xff;
      if ((first & 0x80) != 0) {
        number(0x7f);
      } else if ((first & 0xe0) == 0x20) {
        number(0x1f);
      } else {
        int name = number((first & 0x40) == 0 ? 0x0f : 0x3f);
        boolean status = name == 0 && isText(STATUS, STATUS_SHORT);
        boolean ok = isText(OK, OK_SHORT);
        if (status) {
          return ok;
        }
      }
    }
    throw new IllegalStateException("the server's answer has no gRPC status");
  }

  private boolean isText(byte[] plain, byte[] code) {
    boolean coded = (block[at] & 0x80) != 0;
    int length = number(0x7f);
    int from = at;
    at += length;
    byte[] expected = coded ? code : plain;
    return Arrays.equals(block, from, at, expected, 0, expected.length);
  }

  private int number(int mask) {
    int number = block[at++] & mask;
    if (number == mask) {
      int shift = 0;
      int next;
      do {
        next = block[at++] & 0xff;
        number += (next & 0x7f) << shift;
        shift += 7;
      } while ((next & 0x80) != 0);
    }
    return number;
  }
}

package dev.balsa.server.api.audit;

import java.nio.charset.StandardCharsets;

/** Finds UTF-8 characters in arbitrary bytes. */
final class Utf8 {

  private Utf8() {}

  /** Length of the character at this position; 0 if the bytes are not valid UTF-8. */
  static int sizeAt(byte[] in, int at, int end) {
    int first = in[at] & 0xff;
    if (first < 0x80) {
      return 1;
    }
    int size = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
    if (first < 0xc2 || first > 0xf4 || at + size > end) {
      return 0;
    }
    for (int i = 1; i < size; i++) {
      if ((in[at + i] & 0xc0) != 0x80) {
        return 0;
      }
    }
    int codePoint = codePoint(in, at, size);
    boolean shortest = codePoint >= (size == 2 ? 0x80 : size == 3 ? 0x800 : 0x10000);
    boolean surrogate = codePoint >= 0xd800 && codePoint <= 0xdfff;
    return shortest && !surrogate && codePoint <= Character.MAX_CODE_POINT ? size : 0;
  }

  static int codePoint(byte[] in, int at, int size) {
    int value = size == 1 ? in[at] : in[at] & (0xff >> (size + 1));
    for (int i = 1; i < size; i++) {
      value = (value << 6) | (in[at + i] & 0x3f);
    }
    return value;
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}

package dev.balsa.server.api.audit;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Copies text, eight characters at a time. */
final class PlainText {

  private static final VarHandle EIGHT =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** A one in each byte; multiplied with a character, it is that character eight times. */
  private static final long ONES = 0x0101010101010101L;

  private static final long HIGH_BITS = ONES << 7;

  private PlainText() {}

  /**
   * Copies the part of a text that JSON needs no escapes for, which ends before the first control
   * character, quote, backslash or non-ASCII character.
   *
   * @param out has room for the whole text
   * @return the end of that part in {@code in}
   */
  static int copyPlain(byte[] in, int offset, int end, byte[] out, int outOffset) {
    int at = offset;
    int to = outOffset;
    while (at + Long.BYTES <= end) {
      long eight = (long) EIGHT.get(in, at);
      if (!arePlain(eight)) {
        break;
      }
      EIGHT.set(out, to, eight);
      at += Long.BYTES;
      to += Long.BYTES;
    }
    while (at < end && isPlain(in[at])) {
      out[to++] = in[at++];
    }
    return at;
  }

  /**
   * Copies a few dozen bytes, for which this is faster than {@link System#arraycopy}. Source and
   * target must not overlap.
   */
  static void copy(byte[] in, int offset, int count, byte[] out, int outOffset) {
    int last = count - Long.BYTES;
    if (last < 0) {
      for (int i = 0; i < count; i++) {
        out[outOffset + i] = in[offset + i];
      }
      return;
    }
    for (int i = 0; i < last; i += Long.BYTES) {
      EIGHT.set(out, outOffset + i, (long) EIGHT.get(in, offset + i));
    }
    EIGHT.set(out, outOffset + last, (long) EIGHT.get(in, offset + last));
  }

  /** Each of the subtractions sets the high bit of a byte that is too small. */
  private static boolean arePlain(long eight) {
    long special =
        eight
            | (eight - ONES * ' ')
            | ((eight ^ (ONES * '"')) - ONES)
            | ((eight ^ (ONES * '\\')) - ONES)
            | ((eight ^ (ONES * 0x7f)) - ONES);
    return (special & HIGH_BITS) == 0;
  }

  private static boolean isPlain(byte octet) {
    return octet >= ' ' && octet != '"' && octet != '\\' && octet != 0x7f;
  }
}

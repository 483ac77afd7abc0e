package dev.balsa.server.state.history;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.balsa.api.WireExtension;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The time in the data of a log entry: seconds since 1970 by the leader's clock, in a field after
 * all others of the request. Older releases skip the unknown field.
 */
public final class EntryTime {

  private static final int TAG =
      WireExtension.ENTRY_TIME.number() << 3 | WireFormat.WIRETYPE_FIXED32;
  private static final byte TAG_FIRST = (byte) ((TAG & 0x7f) | 0x80);
  private static final byte TAG_SECOND = (byte) (TAG >>> 7);

  /** The size of the field. */
  static final int BYTES = 2 + Integer.BYTES;

  private EntryTime() {}

  /**
   * Appends a time to the data of a client's request; if there are several, the last one counts.
   */
  static byte[] with(byte[] data, long second) {
    byte[] timed = Arrays.copyOf(data, data.length + BYTES);
    timed[data.length] = TAG_FIRST;
    timed[data.length + 1] = TAG_SECOND;
    seconds(timed).putInt((int) second);
    return timed;
  }

  /** The time in the data of an entry, in seconds since 1970; 0 if there is none. */
  public static long of(byte[] data) {
    int at = data.length - BYTES;
    if (at < 0 || data[at] != TAG_FIRST || data[at + 1] != TAG_SECOND) {
      return 0;
    }
    return isField(data, at) ? Integer.toUnsignedLong(seconds(data).getInt()) : 0;
  }

  private static ByteBuffer seconds(byte[] data) {
    return ByteBuffer.wrap(data, data.length - Integer.BYTES, Integer.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Whether a field begins there; otherwise the bytes of a value only look like one. */
  private static boolean isField(byte[] data, int at) {
    CodedInputStream in = CodedInputStream.newInstance(data);
    try {
      while (in.getTotalBytesRead() < at) {
        if (!in.skipField(in.readTag())) {
          return false;
        }
      }
      return in.getTotalBytesRead() == at;
    } catch (IOException e) {
      return false; // not a request: the apply thread reports the error
    }
  }
}

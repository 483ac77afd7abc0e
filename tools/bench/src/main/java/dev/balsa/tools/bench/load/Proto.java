package dev.balsa.tools.bench.load;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Finds fields in the bytes of a protobuf message without allocating objects. It may process
 * hundreds of thousands of messages per second, and the processor time it uses is missing to the
 * server on the same machine. So the bytes are copied once into a reused array.
 */
final class Proto {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final int VARINT = 0;
  private static final int BYTES = 2;
  private static final int FIRST_SIZE_BYTES = 1 << 10;

  private byte[] bytes = new byte[FIRST_SIZE_BYTES];
  private int end;

  /** Position of the next field of the message itself. */
  private int next;

  /** Position of the next byte to read. */
  private int at;

  /** The number of the current field; {@link #number} is its value if that is numeric. */
  private int field;

  private long number;

  /** Start and end of the value if it is length-delimited. */
  private int valueAt;

  private int valueEnd;

  Proto enter(ByteBuf in, int offset, int length) {
    if (length > bytes.length) {
      bytes = new byte[Integer.highestOneBit(length) << 1];
    }
    in.getBytes(offset, bytes, 0, length);
    next = 0;
    end = length;
    valueAt = 0;
    valueEnd = length;
    return this;
  }

  /** Advances to the next field of the message; returns its number, 0 at the end. */
  int next() {
    if (next >= end) {
      return 0;
    }
    at = next;
    readField();
    next = at;
    return field;
  }

  /**
   * Advances to the first field with this number inside the current field's message, or inside the
   * one that was just entered; false if there is none.
   */
  boolean inside(int wanted) {
    int limit = valueEnd;
    at = valueAt;
    while (at < limit) {
      readField();
      if (field == wanted) {
        return true;
      }
    }
    return false;
  }

  private void readField() {
    int tag = (int) varint();
    field = tag >>> 3;
    switch (tag & 7) {
      case BYTES -> {
        int length = (int) varint();
        valueAt = at;
        at += length;
        valueEnd = at;
      }
      case VARINT -> number = varint();
      default -> throw new IllegalStateException("unexpected protobuf wire type in a response");
    }
  }

  private long varint() {
    long value = bytes[at++];
    if (value >= 0) {
      return value;
    }
    value &= 0x7f;
    for (int shift = 7; ; shift += 7) {
      byte b = bytes[at++];
      value |= (long) (b & 0x7f) << shift;
      if (b >= 0) {
        return value;
      }
    }
  }

  long number() {
    return number;
  }

  /** The first eight bytes of a length-delimited field as a number; 0 if there are fewer. */
  long firstBytes() {
    return valueEnd - valueAt >= Long.BYTES ? (long) LONGS.get(bytes, valueAt) : 0;
  }
}

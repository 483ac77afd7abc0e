package dev.balsa.client;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Numbers as offsets from a base, in as many bytes as the largest offset needs. The neighbours in
 * an index are close to each other, so that is usually far fewer than eight. It does not know how
 * many numbers it has. Immutable.
 */
final class PackedLongs {

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Shared by all nodes that have no numbers. */
  private static final PackedLongs ZEROS = new PackedLongs(0, 0, 0);

  private final long base;
  private final int width;

  /** Padded, so that each offset is the low end of eight bytes. */
  private final byte[] offsets;

  private PackedLongs(long base, int width, int count) {
    this.base = base;
    this.width = width;
    offsets = new byte[Math.multiplyExact(width, count) + Long.BYTES];
  }

  static PackedLongs repeating(long number) {
    return number == 0 ? ZEROS : new PackedLongs(number, 0, 0);
  }

  static PackedLongs of(long[] numbers) {
    long least = Arrays.stream(numbers).min().orElse(0);
    long most = Arrays.stream(numbers).max().orElse(0);
    if (least == most) {
      return repeating(least);
    }
    int bits = Long.SIZE - Long.numberOfLeadingZeros(most - least); // the difference is unsigned
    PackedLongs packed = new PackedLongs(least, Math.ceilDiv(bits, Byte.SIZE), numbers.length);
    packed.overwriteFrom(0, numbers);
    return packed;
  }

  private void overwriteFrom(int index, long[] numbers) {
    for (int i = 0; i < numbers.length; i++) {
      LONGS.set(offsets, (index + i) * width, numbers[i] - base);
    }
  }

  private long mask() {
    return width == Long.BYTES ? -1 : (1L << (width * Byte.SIZE)) - 1;
  }

  long get(int index) {
    return base + ((long) LONGS.get(offsets, index * width) & mask());
  }

  /** As {@link Items#range}. */
  PackedLongs range(int from, int to) {
    long[] numbers = new long[to - from];
    Arrays.setAll(numbers, i -> get(from + i));
    return of(numbers);
  }

  /** As {@link Items#splice}; {@code count} is how many numbers this has. */
  PackedLongs splice(int count, int index, int removed, long[] added) {
    int rest = index + removed;
    int end = index + added.length;
    if (!hasRoomFor(added)) {
      long[] all = new long[count - rest + end];
      Arrays.setAll(
          all, i -> i < index ? get(i) : i < end ? added[i - index] : get(i - end + rest));
      return of(all);
    } else if (width == 0) {
      return this;
    }
    PackedLongs copy = new PackedLongs(base, width, count - rest + end);
    System.arraycopy(offsets, 0, copy.offsets, 0, index * width);
    copy.overwriteFrom(index, added);
    System.arraycopy(offsets, rest * width, copy.offsets, end * width, (count - rest) * width);
    return copy;
  }

  private boolean hasRoomFor(long[] numbers) {
    for (long each : numbers) {
      if (((each - base) & ~mask()) != 0) {
        return false;
      }
    }
    return true;
  }
}

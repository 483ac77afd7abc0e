package dev.balsa.mvcc.backend;

import java.util.Arrays;

/**
 * Records to be written atomically, in the order they were added; a later record of the same key
 * wins. Not thread-safe.
 *
 * <p>The records are encoded in the format of RocksDB's write batches, so that a whole batch needs
 * one native call, however many records it has:
 *
 * <pre>
 *   0        8      12
 *   +--------+-------+-------------------------------------------------+
 *   | seq 0  | count |  records                                        |
 *   | 8 B LE | 4 B LE|                                                 |
 *   +--------+-------+-------------------------------------------------+
 *   put in KEY        05 01 varint(klen) key varint(vlen) value          (column family 1)
 *   delete in KEY     04 01 varint(klen) key
 *   range in KEY      0e 01 varint(klen) from varint(klen) to
 *   put elsewhere     01 varint(klen+1) space key varint(vlen) value     (column family 0, one byte names the space)
 *   delete elsewhere  00 varint(klen+1) space key
 * </pre>
 */
public final class Batch {

  static final int HEADER_BYTES = 12;
  private static final int COUNT_OFFSET = 8;

  private static final byte DELETION = 0x0;
  private static final byte VALUE = 0x1;
  private static final byte FAMILY_DELETION = 0x4;
  private static final byte FAMILY_VALUE = 0x5;
  private static final byte FAMILY_RANGE_DELETION = 0xe;

  /** The column family of the history; all other spaces are in family 0. */
  static final int KEY_FAMILY = 1;

  private static final int SHRINK_ABOVE_BYTES = 1 << 20;

  private byte[] bytes = new byte[4096];
  private int length = HEADER_BYTES;
  private int count;
  private int historyRecords;
  private long contentBytes;
  private int ranges;
  private long versionsInRanges;

  /** Receives the records of a batch. */
  interface Handler {
    void put(Space space, byte[] key, byte[] value);

    /** Receives a put whose value is a part of an array that may be used only during the call. */
    default void put(Space space, byte[] key, byte[] source, int from, int length) {
      put(space, key, Arrays.copyOfRange(source, from, from + length));
    }

    void delete(Space space, byte[] key);

    void deleteVersions(byte[] from, byte[] to);
  }

  /** Adds a put, which replaces the value of {@code key}. The arrays are copied. */
  public void put(Space space, byte[] key, byte[] value) {
    int at = reserveValue(space, key, value.length);
    System.arraycopy(value, 0, bytes, at, value.length);
  }

  /**
   * Adds a put without its value, which the caller must write into {@link #bytes()} before it adds
   * another record.
   *
   * @return where the value starts
   */
  int reserveValue(Space space, byte[] key, int valueLength) {
    reserve(key.length + valueLength + 16);
    if (space == Space.KEY) {
      bytes[length++] = FAMILY_VALUE;
      bytes[length++] = KEY_FAMILY;
      putVarint(key.length);
    } else {
      bytes[length++] = VALUE;
      putVarint(key.length + 1);
      bytes[length++] = (byte) space.number();
    }
    putRaw(key);
    putVarint(valueLength);
    length += valueLength;
    count++;
    account(space, (long) key.length + valueLength);
    return length - valueLength;
  }

  /** The array with the records, until another record is added. */
  byte[] bytes() {
    return bytes;
  }

  /** Adds a deletion of {@code key}, which need not exist. */
  public void delete(Space space, byte[] key) {
    reserve(key.length + 16);
    if (space == Space.KEY) {
      bytes[length++] = FAMILY_DELETION;
      bytes[length++] = KEY_FAMILY;
      putVarint(key.length);
    } else {
      bytes[length++] = DELETION;
      putVarint(key.length + 1);
      bytes[length++] = (byte) space.number();
    }
    putRaw(key);
    count++;
    account(space, key.length);
  }

  /**
   * Adds a deletion of the records of {@link Space#KEY} with {@code from <= key < to}.
   *
   * @param versions how many there are; an encrypted store takes any further one for lost
   */
  public void deleteVersions(byte[] from, byte[] to, long versions) {
    reserve(from.length + to.length + 16);
    bytes[length++] = FAMILY_RANGE_DELETION;
    bytes[length++] = KEY_FAMILY;
    putVarint(from.length);
    putRaw(from);
    putVarint(to.length);
    putRaw(to);
    count++;
    ranges++;
    versionsInRanges += versions;
    account(Space.KEY, (long) from.length + to.length);
  }

  /** Number of range deletions. */
  int ranges() {
    return ranges;
  }

  /** The sum of the numbers given to {@link #deleteVersions}, which are not encoded. */
  long versionsInRanges() {
    return versionsInRanges;
  }

  /** Records of {@link Space#META} overwrite those of the previous batch, so they do not count. */
  private void account(Space space, long recordBytes) {
    if (space == Space.KEY) {
      historyRecords++;
    }
    if (space != Space.META) {
      contentBytes += recordBytes;
    }
  }

  /** Number of records of the history, including deletions. */
  int historyRecords() {
    return historyRecords;
  }

  /** Bytes of keys and values, except those of {@link Space#META}. */
  long contentBytes() {
    return contentBytes;
  }

  /** Number of records. */
  public int count() {
    return count;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /** Size of the encoded batch in bytes. */
  public int sizeBytes() {
    return length;
  }

  /** Removes all records, for reuse. */
  public void clear() {
    length = HEADER_BYTES;
    count = 0;
    historyRecords = 0;
    contentBytes = 0;
    ranges = 0;
    versionsInRanges = 0;
    if (bytes.length > SHRINK_ABOVE_BYTES) {
      bytes = new byte[4096];
    }
  }

  /** A copy of the batch in RocksDB's format. */
  byte[] encoded() {
    return encoded(0);
  }

  /** As {@link #encoded()}, with the sequence number of the first record, as in a log file. */
  byte[] encoded(long sequence) {
    for (int i = 0; i < COUNT_OFFSET; i++) {
      bytes[i] = (byte) (sequence >>> (8 * i));
    }
    for (int i = 0; i < 4; i++) {
      bytes[COUNT_OFFSET + i] = (byte) (count >>> (8 * i));
    }
    return Arrays.copyOf(bytes, length);
  }

  /** Reads a batch in RocksDB's format. */
  static Batch decode(byte[] encoded) {
    Batch stored = new Batch();
    stored.bytes = encoded;
    for (int i = 0; i < Integer.BYTES; i++) {
      stored.count |= (encoded[COUNT_OFFSET + i] & 0xff) << (8 * i);
    }
    Batch batch = new Batch();
    stored.forEach(
        new Handler() {
          @Override
          public void put(Space space, byte[] key, byte[] value) {
            batch.put(space, key, value);
          }

          @Override
          public void delete(Space space, byte[] key) {
            batch.delete(space, key);
          }

          @Override
          public void deleteVersions(byte[] from, byte[] to) {
            batch.deleteVersions(from, to, 0);
          }
        });
    return batch;
  }

  /** Calls the handler for each record in the order they were added. */
  void forEach(Handler handler) {
    Reader reader = new Reader();
    for (int i = 0; i < count; i++) {
      reader.next(handler);
    }
  }

  private void reserve(int more) {
    if (bytes.length - length < more) {
      long doubled = Math.min(bytes.length * 2L, Integer.MAX_VALUE - 8);
      bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(length, more), (int) doubled));
    }
  }

  private void putVarint(int value) {
    int rest = value;
    while (rest >= 0x80) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
  }

  private void putRaw(byte[] source) {
    System.arraycopy(source, 0, bytes, length, source.length);
    length += source.length;
  }

  /** Decodes the records. */
  private final class Reader {

    private int at = HEADER_BYTES;

    void next(Handler handler) {
      byte tag = bytes[at++];
      boolean isKeyFamily = tag != VALUE && tag != DELETION;
      if (isKeyFamily) {
        at++;
      }
      int keyLength = varint();
      Space space = Space.KEY;
      if (!isKeyFamily) {
        space = Space.of(bytes[at++]);
        keyLength--;
      }
      byte[] key = raw(keyLength);
      if (tag == FAMILY_VALUE || tag == VALUE) {
        int size = varint();
        at += size;
        handler.put(space, key, bytes, at - size, size);
      } else if (tag == FAMILY_RANGE_DELETION) {
        handler.deleteVersions(key, raw(varint()));
      } else {
        handler.delete(space, key);
      }
    }

    private int varint() {
      int value = 0;
      int shift = 0;
      byte b;
      do {
        b = bytes[at++];
        value |= (b & 0x7f) << shift;
        shift += 7;
      } while (b < 0);
      return value;
    }

    private byte[] raw(int size) {
      byte[] copy = Arrays.copyOfRange(bytes, at, at + size);
      at += size;
      return copy;
    }
  }
}

package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.ScratchSpace;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.zip.CRC32C;

/**
 * A ring buffer that caches the current versions of keys that were read more than once. They are
 * stored in key order, so that one read returns many versions of a list; the backend stores them by
 * revision, scattered. A leaf of the key index holds the location of each key's last version
 * ({@link IndexEntry#location}), valid for that version alone, so no cached version is ever stale.
 * New versions overwrite the oldest.
 *
 * <pre>
 *   a record     checksum, 4 B | a version as it is stored | up to 7 B of padding
 *   a location   its position / 8, 46 bits | length of the version, 18 bits
 * </pre>
 *
 * <p>Positions only grow, and the checksum includes them, so that a reader detects a record that
 * was overwritten during the read. Thread-safe.
 */
final class ValueRing {

  /** Versions longer than this are read from the backend. */
  static final int MAX_LENGTH = (1 << 18) - 1;

  private static final int LENGTH_BITS = 18;
  private static final int POSITION_SHIFT = 3;
  private static final int ALIGNMENT = 1 << POSITION_SHIFT;
  private static final int HEAD_BYTES = Integer.BYTES;

  /**
   * A version that is not in the ring may have a negative location: twice its length, plus this bit
   * if it was read for a client. It is cached when it is read again.
   */
  private static final long READ_ONCE = 1;

  /** Room for the largest record, and for a whole leaf of versions of some KiB. */
  private static final int BUFFER_BYTES = MAX_LENGTH + 1 + ALIGNMENT;

  /** Readers share this many direct buffers; any more at the same time use the heap. */
  private static final int MAX_BUFFERS = 4;

  /** The ring checks the available space each time it has written this many bytes. */
  private static final long SPACE_CHECK_BYTES = 16L << 20;

  /** With less space than this the ring is not used. */
  private static final long MIN_SPACE_BYTES = 2L * BUFFER_BYTES;

  /**
   * The part of the position range that the scratch file holds.
   *
   * @param base the position stored at the beginning of the file
   * @param bytes the size of the ring, after which it wraps to the beginning
   */
  private record Extent(long base, long bytes) {}

  private final ScratchSpace scratch;
  private final Queue<ByteBuffer> idleBuffers = new ConcurrentLinkedQueue<>();
  private final Semaphore newBuffers = new Semaphore(MAX_BUFFERS);

  /** Null while there is no space. Written holding this object's lock. */
  private volatile Extent extent;

  /**
   * End of the last record; advances before the record is written. Written holding this object's
   * lock.
   */
  private volatile long head = ALIGNMENT;

  private long nextSpaceCheck;

  ValueRing(ScratchSpace scratch) {
    this.scratch = scratch;
  }

  /** The location of a version; 0 if it is not in the ring. */
  long locationOf(IndexEntry key, int entry) {
    long place = key.location(entry);
    return place > 0 && isPresent(positionOf(place)) ? place : 0;
  }

  /** The length of a version if an earlier read has noted it; otherwise 0. */
  static int knownLength(IndexEntry key, int entry) {
    long place = key.location(entry);
    return place < 0 ? (int) (-place >>> 1) : lengthAt(place);
  }

  /** Notes the length of a large last version, without counting it as read. */
  void measured(IndexEntry key, int entry, int length) {
    if (length >= scratch.minValueBytes() && entry == key.history().last()) {
      key.setLocation(entry, -2L * length);
    }
  }

  private boolean isPresent(long position) {
    Extent now = extent;
    return now != null && position >= now.base && head - position <= now.bytes;
  }

  private static long positionOf(long place) {
    return place >>> LENGTH_BITS << POSITION_SHIFT;
  }

  static int lengthAt(long place) {
    return (int) place & MAX_LENGTH;
  }

  private static int pieceBytes(int length) {
    return (HEAD_BYTES + length + ALIGNMENT - 1) & -ALIGNMENT;
  }

  /** Whether the second record directly follows the first, so that one read returns both. */
  static boolean follows(long place, long next) {
    return positionOf(next) == positionOf(place) + pieceBytes(lengthAt(place));
  }

  /** A version of a key; null if it is not in the ring. */
  KeyValue read(IndexEntry key, int entry) {
    long place = locationOf(key, entry);
    if (place == 0) {
      return null;
    }
    byte[] wire = new byte[lengthAt(place)];
    ByteBuffer piece = borrow(pieceBytes(wire.length));
    boolean found = fetch(positionOf(place), piece) && take(piece, place, wire, 0);
    giveBack(piece);
    return found ? KeyValue.parse(wire) : null;
  }

  private ByteBuffer borrow(int bytes) {
    ByteBuffer buffer = idleBuffers.poll();
    if (buffer == null) {
      buffer =
          newBuffers.tryAcquire()
              ? ByteBuffer.allocateDirect(BUFFER_BYTES)
              : ByteBuffer.allocate(bytes);
    }
    return buffer.clear().limit(bytes);
  }

  private void giveBack(ByteBuffer buffer) {
    if (buffer.isDirect()) {
      idleBuffers.add(buffer);
    }
  }

  /**
   * Reads versions that are stored one after the other ({@link #follows}), framed for a list.
   *
   * @return false if one of them is gone; the content of the target is then undefined
   */
  boolean readFramed(long[] places, int from, int to, byte[] target, int offset) {
    int at = offset;
    for (int next = from; next < to; ) {
      int first = next;
      int bytes = 0;
      while (next < to && bytes + pieceBytes(lengthAt(places[next])) <= BUFFER_BYTES) {
        bytes += pieceBytes(lengthAt(places[next++]));
      }
      ByteBuffer pieces = borrow(bytes);
      boolean found = fetch(positionOf(places[first]), pieces);
      for (int i = first; found && i < next; i++) {
        int length = lengthAt(places[i]);
        at = ListParts.putHead(target, at, length);
        found = take(pieces, places[i], target, at);
        at += length;
      }
      giveBack(pieces);
      if (!found) {
        return false;
      }
    }
    return true;
  }

  /** Fills the buffer with the bytes at a position; false if they have been overwritten. */
  private boolean fetch(long position, ByteBuffer buffer) {
    Extent now = extent;
    boolean read = now != null && scratch.read(buffer, (position - now.base) % now.bytes, position);
    buffer.flip();
    return read && isPresent(position);
  }

  /** Copies the next version out of the buffer; false if its checksum does not match. */
  private static boolean take(ByteBuffer pieces, long place, byte[] target, int offset) {
    int length = lengthAt(place);
    int begin = pieces.position();
    int checksum = pieces.getInt();
    pieces.get(target, offset, length).position(begin + pieceBytes(length));
    return checksum == checksum(target, offset, length, positionOf(place));
  }

  private static int checksum(byte[] bytes, int offset, int length, long position) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue() ^ (int) (position >>> POSITION_SHIFT) * 0x9e3779b9;
  }

  /**
   * Called when a version was read from the backend: whether to cache it. Only the second read of a
   * last version counts, so that a single scan of all keys does not write all of them.
   */
  boolean shouldCache(IndexEntry key, int entry, int length) {
    if (length < scratch.minValueBytes() || length > MAX_LENGTH || entry != key.history().last()) {
      return false;
    }
    long place = key.location(entry);
    if (place <= 0 && (place & READ_ONCE) == 0) {
      key.setLocation(entry, -(2L * length + READ_ONCE));
      return false;
    }
    return true;
  }

  /** Caches a version. */
  void cache(IndexEntry key, int entry, byte[] wire) {
    int[] length = {wire.length};
    cache(new IndexEntry[] {key}, new int[] {entry}, length, length, 0, 1, wire);
  }

  /**
   * Caches versions of several keys one after the other.
   *
   * @param entries the position of each version in its history
   * @param ends where each version ends in {@code bytes}
   */
  void cache(
      IndexEntry[] keys, int[] entries, int[] lengths, int[] ends, int from, int to, byte[] bytes) {
    for (int next = from; next < to; ) {
      int first = next;
      int size = 0;
      while (next < to && size + pieceBytes(lengths[next]) <= BUFFER_BYTES) {
        size += pieceBytes(lengths[next++]);
      }
      long position = scratch.tryAcquire(size) ? reserve(size) : -1;
      if (position < 0) {
        return;
      }
      ByteBuffer buffer = borrow(size);
      for (int i = first, at = 0; i < next; i++) {
        int offset = ends[i] - lengths[i];
        int checksum = checksum(bytes, offset, lengths[i], position + at);
        buffer.position(at).putInt(checksum).put(bytes, offset, lengths[i]);
        at += pieceBytes(lengths[i]);
      }
      boolean written = write(buffer.position(0), position);
      giveBack(buffer);
      if (written) {
        for (int i = first; i < next; i++) {
          keys[i].setLocation(entries[i], position >>> POSITION_SHIFT << LENGTH_BITS | lengths[i]);
          position += pieceBytes(lengths[i]);
        }
      }
    }
  }

  private boolean write(ByteBuffer pieces, long position) {
    Extent now = extent;
    return now != null
        && position >= now.base
        && scratch.write(pieces, (position - now.base) % now.bytes, position);
  }

  /** Reserves contiguous space after the last record; -1 if there is none. */
  private synchronized long reserve(int bytes) {
    if (head >= nextSpaceCheck) {
      nextSpaceCheck = head + SPACE_CHECK_BYTES;
      adjustToSpace(scratch.availableBytes() & -ALIGNMENT);
    }
    Extent now = extent;
    if (now == null) {
      head += bytes; // so that the ring checks the space again later
      return -1;
    }
    long inLap = (head - now.base) % now.bytes;
    long position = inLap + bytes < now.bytes ? head : head + now.bytes - inLap;
    head = position + bytes;
    return position;
  }

  /** Adapts the ring to the available space; if it uses far too much, it starts again empty. */
  private void adjustToSpace(long room) {
    Extent now = extent;
    long used = now == null ? Long.MAX_VALUE : head - now.base;
    if (room < MIN_SPACE_BYTES) {
      extent = null;
      scratch.clear();
    } else if (now == null || (used > room && room < now.bytes / 2) || room / 4 > now.bytes) {
      scratch.clear();
      extent = new Extent(head, room);
    } else if (used <= Math.min(room, now.bytes)) {
      extent = new Extent(now.base, room);
    }
  }

  /** The number of bytes in use. */
  long bytes() {
    Extent now = extent;
    return now == null ? 0 : Math.min(head - now.base, now.bytes);
  }
}

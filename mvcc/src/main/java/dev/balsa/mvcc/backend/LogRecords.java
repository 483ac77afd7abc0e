package dev.balsa.mvcc.backend;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The record format of RocksDB's manifests and logs.
 *
 * <pre>
 *   file    = block of 32,768 bytes ...           the last one may be shorter
 *   block   = record ... fewer than 7 zero bytes
 *   record  = crc (4, masked CRC-32C of type and content), length (2), type (1), content
 *   type    = 1 a whole change, 2 its beginning, 3 its middle, 4 its end; all 7 bytes 0: preallocated
 * </pre>
 */
final class LogRecords {

  static final int BLOCK_BYTES = 32_768;
  static final int HEADER_BYTES = 7;
  static final int LENGTH_AT = 4;
  static final int TYPE_AT = 6;

  static final int WHOLE = 1;
  static final int FIRST = 2;
  static final int MIDDLE = 3;
  static final int LAST = 4;

  private static final int CRC_ROTATED = 15;
  private static final int CRC_DELTA = 0xa282ead8;

  private LogRecords() {}

  /** RocksDB masks checksums, because a checksum of bytes that contain checksums would be weak. */
  static int masked(CRC32C crc) {
    return Integer.rotateRight((int) crc.getValue(), CRC_ROTATED) + CRC_DELTA;
  }

  /** Adds a change of any length to a log that has {@code position} bytes. */
  static byte[] encode(byte[] change, long position) {
    int records = change.length / (BLOCK_BYTES - HEADER_BYTES) + 2;
    int maxBytes = change.length + records * HEADER_BYTES + HEADER_BYTES;
    ByteBuffer log = ByteBuffer.allocate(maxBytes).order(ByteOrder.LITTLE_ENDIAN);
    int from = 0;
    do {
      int left = BLOCK_BYTES - (int) ((position + log.position()) % BLOCK_BYTES);
      if (left < HEADER_BYTES) {
        log.put(new byte[left]);
        left = BLOCK_BYTES;
      }
      int length = Math.min(left - HEADER_BYTES, change.length - from);
      boolean ends = from + length == change.length;
      int type = from == 0 ? (ends ? WHOLE : FIRST) : (ends ? LAST : MIDDLE);
      CRC32C crc = new CRC32C();
      crc.update(type);
      crc.update(change, from, length);
      log.putInt(masked(crc)).putShort((short) length).put((byte) type).put(change, from, length);
      from += length;
    } while (from < change.length);
    byte[] encoded = new byte[log.position()];
    log.flip().get(encoded);
    return encoded;
  }
}

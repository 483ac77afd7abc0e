package dev.balsa.mvcc;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** The format of a saved key index; the package documentation has a diagram. */
final class ImageFormat {

  static final byte[] MAGIC = "BALSAIDX".getBytes(StandardCharsets.US_ASCII);
  static final int VERSION = 1;

  /** Magic, version, revision, checksum. */
  static final int HEADER_BYTES = 8 + Integer.BYTES + Long.BYTES + Integer.BYTES;

  /** Kind, length of the payload, checksum of both and of the block's number. */
  static final int BLOCK_HEADER_BYTES = 1 + Integer.BYTES + Integer.BYTES;

  /** A block ends when it reaches this size; a single long entry may exceed it. */
  static final int BLOCK_BYTES = 64 << 10;

  static final byte KEYS = 'K';
  static final byte LEASES = 'L';
  static final byte END = 'E';

  private ImageFormat() {}

  /** The checksum includes the block's number, so that swapped blocks are detected. */
  static int checksum(long blockNumber, byte[] bytes, int from, int to) {
    CRC32C crc = new CRC32C();
    for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      crc.update((int) (blockNumber >>> shift));
    }
    crc.update(bytes, from, to - from);
    return (int) crc.getValue();
  }
}

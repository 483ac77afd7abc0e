package dev.balsa.wal;

import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32;

/**
 * Distinguishes a write interrupted by a crash from damage to durable data.
 *
 * <p>Reading stopped at a position of the last segment where no complete record begins. Before a
 * write, all bytes from there on are zero. A disk writes whole sectors, so after an interrupted
 * write each sector has either its old content (zeros from that position on) or its new one.
 * Therefore:
 *
 * <ol>
 *   <li>All bytes from here on are zero: the clean end of the log.
 *   <li>The file ends within the record's first eight bytes: the write would have extended it.
 *   <li>The record is torn only if one of its sectors is missing, that is, zero, and the part of
 *       its header in sectors that are not missing is consistent.
 *   <li>One batch is in flight at a time, and a batch that follows a synced one begins with a crc
 *       record (a sync mark). So a later sync mark proves that this position had been durable.
 * </ol>
 *
 * <p>Everything else is damage. Truncating there could lose acknowledged entries.
 */
final class TornTailDetector {

  private static final int READ_BYTES = 1 << 18;
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(READ_BYTES).asReadOnlyBuffer();

  private final int sectorBytes;
  private final long fileBytes;
  private final long offset;

  /** The bytes from {@link #offset} to the last non-zero byte of the file. */
  private final byte[] tail;

  private final FrameHeader header = new FrameHeader();
  private boolean headKnown;

  private TornTailDetector(DiskFile file, long offset) throws IOException {
    this.sectorBytes = file.sectorBytes();
    this.fileBytes = file.sizeBytes();
    this.offset = offset;
    this.tail = load(file, offset, lastNonZero(file, offset, fileBytes) + 1);
  }

  /** The position after the last non-zero byte of a file, searching from {@code from} on. */
  static long contentEnd(DiskFile file, long from) throws IOException {
    return Math.max(from, lastNonZero(file, from, file.sizeBytes()) + 1);
  }

  /**
   * Examines the end of the last segment.
   *
   * @param offset where no complete record begins
   * @param problem what the reader found there
   * @return null for the clean end of the log, otherwise the torn tail
   * @throws WalDamagedException if it is neither
   */
  static TornTail examine(DiskFile file, long offset, String problem) throws IOException {
    TornTailDetector detector = new TornTailDetector(file, offset);
    if (detector.tail.length == 0) {
      return null;
    }
    String damage = detector.damage(problem);
    if (damage != null) {
      throw new WalDamagedException(file.path(), offset, damage);
    }
    return new TornTail(file.path(), offset, "an unfinished write (" + problem + ")");
  }

  private String damage(String problem) {
    if (fileBytes - offset < FrameHeader.LENGTH_FIELD_BYTES) {
      return null; // A durable record has a durable length; this one exceeds the file.
    }
    int firstSectorBytes = sectorBytes - (int) (offset % sectorBytes);
    long searchFrom = firstSectorBytes;
    if (!isZero(0, firstSectorBytes)) {
      String damage = damageOfHead(firstSectorBytes, problem);
      if (damage != null) {
        return damage;
      }
      searchFrom = header.frameBytes();
    }
    SyncMarkSearch search = new SyncMarkSearch(tail, fileBytes - offset);
    long mark = search.find(searchFrom, headKnown, headKnown ? header.crc() : 0);
    return mark < 0
        ? null
        : problem
            + ", and the sync mark at byte "
            + (offset + mark)
            + " shows that it had been synced";
  }

  /**
   * The record's first sector exists: the rest must be consistent with it, and a sector must be
   * missing.
   */
  private String damageOfHead(int firstSectorBytes, String problem) {
    long field = ByteBuffer.wrap(padded(8)).order(ByteOrder.LITTLE_ENDIAN).getLong();
    if (field == 0) {
      return "the length field is zero, but the rest of its sector is not";
    }
    String damage = header.parseLength(field, Long.MAX_VALUE);
    if (damage != null) {
      return damage;
    }
    long firstMissing = firstMissingSector(firstSectorBytes);
    if (firstMissing < 0 && header.frameBytes() <= fileBytes - offset) {
      return problem;
    }
    long present = firstMissing < 0 ? header.recordEnd() : firstMissing;
    int known = (int) Math.min(Math.min(present, header.recordEnd()), fileBytes - offset);
    boolean headWhole = known >= FrameHeader.LENGTH_FIELD_BYTES + FrameHeader.MAX_OUTSIDE_BYTES;
    if (!headWhole && known < header.recordEnd()) {
      return null; // A part of the header is in the missing sector: nothing more to compare.
    }
    damage = header.parseRecord(padded(known), 0, known);
    headKnown = damage == null;
    return damage;
  }

  private long firstMissingSector(int firstSectorBytes) {
    long end = header.recordEnd();
    for (long at = firstSectorBytes; at < end; at += sectorBytes) {
      if (isZero(at, Math.min(at + sectorBytes, end))) {
        return at;
      }
    }
    return -1;
  }

  private boolean isZero(long from, long to) {
    for (long at = from; at < Math.min(to, tail.length); at++) {
      if (tail[(int) at] != 0) {
        return false;
      }
    }
    return true;
  }

  /** The first bytes of the tail, padded with the zeros that follow it in the file. */
  private byte[] padded(int length) {
    return Arrays.copyOf(tail, Math.max(length, 0));
  }

  private static long lastNonZero(DiskFile file, long from, long to) throws IOException {
    ByteBuffer chunk =
        ByteBuffer.allocateDirect((int) Math.min(READ_BYTES, Math.max(0, to - from)));
    long last = from - 1;
    for (long at = from; at < to; at += READ_BYTES) {
      chunk.clear().limit((int) Math.min(READ_BYTES, to - at));
      int count = file.read(chunk, at);
      int i = lastNonZero(chunk, count);
      last = i < 0 ? last : at + i;
    }
    return last;
  }

  private static int lastNonZero(ByteBuffer chunk, int count) {
    if (checksum(chunk.flip()) == checksum(ZEROS.slice(0, count))) {
      return -1;
    }
    int i = count;
    while (i > 0 && chunk.get(i - 1) == 0) {
      i--;
    }
    return i - 1;
  }

  /**
   * Nearly all bytes examined are zeros, and this runs at startup, when loops in Java are still
   * interpreted and slow. The JVM's CRC-32 is an intrinsic, and as reliable as the log's own
   * checksums.
   */
  private static long checksum(ByteBuffer bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes);
    return crc.getValue();
  }

  private static byte[] load(DiskFile file, long from, long to) throws IOException {
    byte[] bytes = new byte[Math.toIntExact(to - from)];
    file.read(ByteBuffer.wrap(bytes), from);
    return bytes;
  }
}

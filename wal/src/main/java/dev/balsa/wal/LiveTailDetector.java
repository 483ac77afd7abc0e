package dev.balsa.wal;

import dev.balsa.wal.disk.DamagedBlockException;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;

/**
 * Examines the end of a log to which a running member may be appending.
 *
 * <p>Suppose that the reader finds zeros at byte 800, and the member then appends two batches. The
 * {@link TornTailDetector} sees data and a sync mark after the end, which means damage in a log at
 * rest. But the member writes in order, and never changes a record. So if byte 800 has a valid
 * record <em>after</em> that examination, the log has only grown, and byte 800 was its end when the
 * reader got there. Real damage stays unreadable, however much is appended.
 */
final class LiveTailDetector {

  private LiveTailDetector() {}

  /**
   * As {@link TornTailDetector#examine}.
   *
   * @param crc the running checksum at {@code offset}
   */
  static TornTail examine(DiskFile file, long offset, int crc, String problem) throws IOException {
    try {
      return examineOnce(file, offset, crc, problem);
    } catch (WalDamagedException | DamagedBlockException unconfirmed) {
      // Unlike a crash, a concurrent write can show half a sector of a record that is unfinished.
      return examineOnce(file, offset, crc, problem);
    }
  }

  private static TornTail examineOnce(DiskFile file, long offset, int crc, String problem)
      throws IOException {
    try {
      TornTail torn = TornTailDetector.examine(file, offset, problem);
      return torn == null || hasRecord(file, offset, crc) ? null : torn;
    } catch (WalDamagedException | DamagedBlockException e) {
      if (hasRecord(file, offset, crc)) {
        return null;
      }
      throw e;
    }
  }

  private static boolean hasRecord(DiskFile file, long offset, int crc) throws IOException {
    RollingCrc running = new RollingCrc();
    running.seed(crc);
    return new RecordReader(file, offset).next(running) == RecordReader.Outcome.RECORD;
  }
}

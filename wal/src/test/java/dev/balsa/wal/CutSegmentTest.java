package dev.balsa.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A segment that was cut below its preallocated length does not pass as an unfinished write. */
class CutSegmentTest {
  private static final Path DIRECTORY = Path.of("/wal");
  private static final WalConfig CONFIG = WalConfig.DEFAULT.withSegmentBytes(2_048);
  private static final int ENTRIES = 5;

  private static Disk logCutTo(long length) throws IOException {
    Disk disk = new MemoryDisk();
    try (Wal wal = Wal.create(disk, DIRECTORY, CONFIG, new byte[] {1})) {
      for (int index = 1; index <= ENTRIES; index++) {
        Entry entry = new Entry(1, index, EntryType.NORMAL, new byte[40]);
        wal.append(new HardState(1, 1, index - 1), List.of(entry), true);
      }
    }
    Path segment = DIRECTORY.resolve(new SegmentName(0, 0).fileName());
    try (DiskFile file = disk.open(segment, Disk.Access.WRITE)) {
      file.resize(length);
    }
    return disk;
  }

  @Test
  void everyCutIsDamageOrLosesNothingExceptOneThatLeavesExactlyANewLog() throws IOException {
    List<Integer> lossy = new ArrayList<>();
    int intact = 0;
    for (int length = 0; length <= CONFIG.segmentBytes(); length++) {
      Recovered log;
      try {
        log = Wal.openPreallocated(logCutTo(length), DIRECTORY, CONFIG);
      } catch (WalDamagedException refused) {
        continue;
      }
      log.wal().close();
      if (log.entries().size() == ENTRIES) {
        intact++;
      } else {
        lossy.add(log.entries().size());
      }
    }
    assertEquals(List.of(0), lossy);
    assertTrue(intact > 1_000, "a cut in the zeros does no harm");
  }

  @Test
  void aReaderRefusesTheSameCutsAsRecovery() throws IOException {
    for (int length = 0; length <= CONFIG.segmentBytes(); length++) {
      Disk disk = logCutTo(length);
      assertEquals(isReadable(disk), isRecoverable(disk), "cut to " + length);
    }
  }

  private static boolean isReadable(Disk disk) throws IOException {
    try (WalReader reader = WalReader.openPreallocated(disk, DIRECTORY, CONFIG)) {
      while (reader.next() != null) {
        // until the end, where a cut shows
      }
      return true;
    } catch (WalDamagedException refused) {
      return false;
    }
  }

  private static boolean isRecoverable(Disk disk) throws IOException {
    try {
      Wal.openPreallocated(disk, DIRECTORY, CONFIG).wal().close();
      return true;
    } catch (WalDamagedException refused) {
      return false;
    }
  }
}

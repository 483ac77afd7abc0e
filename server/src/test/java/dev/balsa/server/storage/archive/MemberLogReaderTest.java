package dev.balsa.server.storage.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reading the log of a member that has caught up with a snapshot. */
class MemberLogReaderTest {

  private static List<Entry> entry(long index) {
    return List.of(new Entry(1, index, EntryType.NORMAL, new byte[] {1}));
  }

  @Test
  void anArchiveThatEndsBeforeAGapCannotBeContinuedAlthoughItsEntriesAreStillThere()
      throws IOException {
    MemoryDisk disk = new MemoryDisk();
    Path directory = Path.of("/wal");
    WalConfig small = WalConfig.DEFAULT.withSegmentBytes(20_000).withAllocateAheadBytes(0);
    try (Wal wal = Wal.create(disk, directory, small, new WalMetadata(1, 2).encode());
        MemberLogReader log = new MemberLogReader(disk, directory)) {
      wal.append(new HardState(1, 0, 1), entry(1), true);
      wal.saveSnapshot(new SnapshotMetadata(9, 1, Members.ofVoters(1L, 2L)));
      wal.append(new HardState(1, 0, 10), entry(10), true);

      assertTrue(log.startAfter(1));
      assertThrows(MemberLogReader.GapException.class, () -> log.take(10));
      assertFalse(log.startAfter(1));
      assertFalse(log.startAfter(8));
      assertTrue(log.startAfter(9));
      assertEquals(List.of(10L), log.take(10).stream().map(Entry::index).toList());
    }
  }
}

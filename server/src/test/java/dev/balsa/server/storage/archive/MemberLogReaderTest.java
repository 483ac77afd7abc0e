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
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reading the log of a member that has caught up with a snapshot. */
class MemberLogReaderTest {

  private static final WalConfig SMALL =
      WalConfig.DEFAULT.withSegmentBytes(20_000).withAllocateAheadBytes(0);

  private final MemoryDisk disk = new MemoryDisk();
  private final Path directory = Path.of("/wal");

  private static List<Entry> entries(long term, long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(index -> new Entry(term, index, EntryType.NORMAL, new byte[] {1}))
        .toList();
  }

  private Wal create() throws IOException {
    return Wal.create(disk, directory, SMALL, new WalMetadata(1, 2).encode());
  }

  @ParameterizedTest
  @CsvSource({"3, 5", "3, 6", "5, 5", "5, 6", "7, 5", "7, 6"})
  void uncommittedEntriesThatASnapshotReplacedAreNeverArchived(long lastStale, long applied)
      throws IOException {
    try (Wal wal = create();
        MemberLogReader log = new MemberLogReader(disk, directory, 8 << 20);
        MemberLogReader restarted = new MemberLogReader(disk, directory, 8 << 20)) {
      wal.append(new HardState(1, 0, 1), entries(1, 1, lastStale), true);
      assertTrue(log.startAfter(0));
      assertEquals(entries(1, 1, 1), log.take(1));
      wal.saveSnapshot(new SnapshotMetadata(5, 2, Members.ofVoters(1L, 2L)));
      wal.append(new HardState(2, 0, applied), entries(2, 6, applied), true);

      for (MemberLogReader each : List.of(log, restarted)) {
        assertTrue(each.startAfter(1));
        assertThrows(MemberLogReader.GapException.class, () -> each.take(applied));
        assertFalse(each.startAfter(4));
        assertTrue(each.startAfter(5));
        assertEquals(entries(2, 6, applied), each.take(applied));
      }
    }
  }

  @Test
  void aSnapshotOfEntriesThatTheLogHasLeavesNoGap() throws IOException {
    try (Wal wal = create();
        MemberLogReader log = new MemberLogReader(disk, directory, 8 << 20)) {
      wal.append(new HardState(1, 0, 0), entries(1, 1, 4), true);
      wal.append(new HardState(2, 0, 0), entries(2, 1, 4), true);
      wal.saveSnapshot(new SnapshotMetadata(3, 2, Members.ofVoters(1L, 2L)));
      assertTrue(log.startAfter(0));
      assertEquals(entries(2, 1, 3), log.take(3));

      wal.append(new HardState(2, 0, 5), entries(2, 5, 5), true);
      assertEquals(entries(2, 4, 5), log.take(5));
    }
  }

  @Test
  void anArchiveThatEndsBeforeAGapCannotBeContinuedAlthoughItsEntriesAreStillThere()
      throws IOException {
    try (Wal wal = create();
        MemberLogReader log = new MemberLogReader(disk, directory, 8 << 20)) {
      wal.append(new HardState(1, 0, 1), entries(1, 1, 1), true);
      wal.saveSnapshot(new SnapshotMetadata(9, 1, Members.ofVoters(1L, 2L)));
      wal.append(new HardState(1, 0, 10), entries(1, 10, 10), true);

      assertTrue(log.startAfter(1));
      assertThrows(MemberLogReader.GapException.class, () -> log.take(10));
      assertFalse(log.startAfter(1));
      assertFalse(log.startAfter(8));
      assertTrue(log.startAfter(9));
      assertEquals(List.of(10L), log.take(10).stream().map(Entry::index).toList());
    }
  }
}

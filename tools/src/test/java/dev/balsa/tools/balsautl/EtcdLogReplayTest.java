package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The replay of logs from a crashed etcd cluster. */
class EtcdLogReplayTest {

  private final Disk disk = new MemoryDisk();

  /** Creates a log with entries of one term, some of them marked as committed. */
  private EtcdLogReplay log(String name, long term, int count, long committed) throws IOException {
    Path directory = Path.of("/" + name);
    byte[] metadata = new WalMetadata(1, 7).encode();
    List<Entry> entries = new ArrayList<>();
    for (int index = 1; index <= count; index++) {
      entries.add(new Entry(term, index, EntryType.NORMAL, new byte[] {1}));
    }
    try (Wal wal = Wal.create(disk, directory, WalConfig.DEFAULT, metadata)) {
      wal.append(new HardState(term, 1, committed), entries, true);
    }
    return EtcdLogReplay.read(disk, directory, 2);
  }

  @Test
  void keepsEntriesThatAreNotMarkedCommitted() throws IOException {
    EtcdLogReplay tail = log("a", 3, 9, 5);
    assertEquals(7, tail.size());
    assertEquals(4, tail.undecided());
    assertEquals(7, tail.clusterId());
  }

  @Test
  void theLogThatWouldWinAnElectionIsAhead() throws IOException {
    EtcdLogReplay latest = log("b", 4, 6, 3);
    EtcdLogReplay longest = log("c", 3, 20, 3);
    EtcdLogReplay shorter = log("d", 4, 5, 5);
    assertTrue(latest.isAheadOf(longest));
    assertTrue(latest.isAheadOf(shorter));
    assertFalse(longest.isAheadOf(shorter));
    assertFalse(latest.isAheadOf(latest));
  }
}

package dev.balsa.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Reading the log while it is written. */
class WalTailTest {

  private static final Path DIR = Path.of("/data/member/wal");
  private static final WalConfig SMALL =
      WalConfig.DEFAULT.withSegmentBytes(3_000).withAllocateAheadBytes(2_000).withMaxSegments(2);
  private static final byte[] METADATA = new WalMetadata(0x1234, 0x5678).encode();

  private final MemoryDisk disk = new MemoryDisk();

  @Test
  void aTailSeesEverythingThatWasWritten() throws IOException {
    for (long seed = 1; seed <= 40; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Path dir = DIR.resolve("of-" + seed);
      List<Entry> written = new ArrayList<>();
      List<Entry> read = new ArrayList<>();
      try (Wal wal = Wal.create(disk, dir, SMALL.withMaxSegments(0), METADATA);
          WalTail tail = WalTail.after(disk, dir, 0)) {
        long term = 1;
        for (int batch = 0; batch < 200; batch++) {
          if (random.nextInt(20) == 0 && !written.isEmpty()) {
            term++; // another leader, which does not have the last entries
            int keep = Math.max(0, written.size() - random.nextInt(5));
            written.subList(keep, written.size()).clear();
          }
          List<Entry> entries = new ArrayList<>();
          for (int i = random.nextInt(4); i >= 0; i--) {
            byte[] data = new byte[random.nextInt(300)];
            random.nextBytes(data);
            long index = written.size() + entries.size() + 1L;
            entries.add(new Entry(term, index, EntryType.NORMAL, data));
          }
          wal.append(new HardState(term, 7, 0), entries, random.nextBoolean());
          written.addAll(entries);
          if (random.nextInt(3) == 0) {
            wal.doWork();
          }
          if (random.nextInt(5) == 0) {
            follow(tail, read);
            assertEquals(written, read, "seed " + seed);
          }
        }
        follow(tail, read);
        assertEquals(written, read, "seed " + seed);
        assertEquals(0x5678, tail.metadata().clusterId());
        assertFollowsFrom(dir, random.nextInt(written.size()), written);
      }
    }
  }

  private static void follow(WalTail tail, List<Entry> read) throws IOException {
    for (Entry entry = tail.next(); entry != null; entry = tail.next()) {
      read.subList((int) entry.index() - 1, read.size()).clear();
      read.add(entry);
    }
  }

  private void assertFollowsFrom(Path dir, int index, List<Entry> written) throws IOException {
    List<Entry> read = new ArrayList<>(written.subList(0, index));
    try (WalTail tail = WalTail.after(disk, dir, index)) {
      for (Entry entry = tail.next(); entry != null; entry = tail.next()) {
        if (entry.index() > index) {
          read.subList((int) entry.index() - 1, read.size()).clear();
          read.add(entry);
        }
      }
    }
    assertEquals(written, read);
  }

  @Test
  void aTailThatFallsBehindFails() throws IOException {
    try (Wal wal = Wal.create(disk, DIR, SMALL, METADATA);
        WalTail slow = WalTail.after(disk, DIR, 0)) {
      for (int i = 1; i <= 300; i++) {
        wal.append(new HardState(1, 7, i), List.of(WalTest.entry(1, i)), true);
      }
      wal.saveSnapshot(new SnapshotMetadata(300, 1, Members.ofVoters(7L)));
      Workload.releaseAll(wal, 300);
      assertThrows(
          NoSuchFileException.class,
          () -> {
            while (slow.next() != null) {
              // read to the end of the first segment
            }
          });
      assertNull(WalTail.after(disk, DIR, 0), "the log begins later");
    }
  }
}

package dev.balsa.wal;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.EncryptedDisk;
import dev.balsa.wal.disk.ForwardingDisk;
import dev.balsa.wal.disk.ForwardingFile;
import dev.balsa.wal.disk.MemoryDisk;
import dev.balsa.wal.disk.TestKeys;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads a log whose writer appends, begins segments and deletes them between the reader's calls.
 */
class LiveLogTest {
  private static final WalConfig SMALL =
      WalConfig.DEFAULT.withSegmentBytes(20_000).withMaxSegments(2);
  private static final Path LOG = Path.of("/wal");
  private static final long SEED = Long.getLong("fuzz.seed", System.nanoTime());

  private final Disk disk = new MemoryDisk();
  private final Random random = new Random(SEED);
  private Wal wal;
  private long written;

  /** How many more batches the writer may put between the reader's calls. */
  private int batchesLeft;

  @AfterEach
  void closeLog() throws IOException {
    wal.close();
  }

  private static Disk encryptedIf(boolean encrypted, Disk plain) {
    return encrypted ? new EncryptedDisk(plain, new TestKeys(1)) : plain;
  }

  private void create(boolean encrypted, WalConfig config) throws IOException {
    wal = Wal.create(encryptedIf(encrypted, disk), LOG, config, new WalMetadata(1, 1).encode());
  }

  private void append() throws IOException {
    byte[] data = new byte[100 + random.nextInt(3000)];
    random.nextBytes(data);
    written++;
    Entry entry = new Entry(1, written, EntryType.NORMAL, data);
    wal.append(new HardState(1, 1, written), List.of(entry), true);
    wal.saveSnapshot(new SnapshotMetadata(written, 1, Members.ofVoters(1L)));
    Closeable deleted = wal.release(written);
    if (deleted != null) {
      deleted.close();
    }
  }

  private void maybeAppend() throws IOException {
    while (random.nextInt(4) == 0 && batchesLeft-- > 0) {
      append();
    }
  }

  private WalReader openBesideWriter(boolean encrypted) throws IOException {
    batchesLeft = 30;
    Disk interleaved =
        new ForwardingDisk(disk) {
          @Override
          public DiskFile open(Path file, Access access) throws IOException {
            maybeAppend();
            return new ForwardingFile(super.open(file, access)) {
              @Override
              public int read(ByteBuffer target, long position) throws IOException {
                maybeAppend();
                return super.read(target, position);
              }
            };
          }
        };
    return WalReader.open(encryptedIf(encrypted, interleaved), LOG);
  }

  private static long lastIndexIn(WalReader reader) throws IOException {
    long last = 0;
    for (WalRecord record = reader.next(); record != null; record = reader.next()) {
      if (record.type() == RecordType.ENTRY) {
        assertTrue(last == 0 || record.entry().index() == last + 1, "a gap with seed " + SEED);
        last = record.entry().index();
      }
    }
    return last;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReaderGetsAllEarlierEntriesAndFindsNoFault(boolean encrypted) throws IOException {
    System.out.println("seed " + SEED);
    create(encrypted, SMALL);
    for (int round = 0; round < 200; round++) {
      long acknowledged = written;
      try (WalReader reader = openBesideWriter(encrypted)) {
        assertTrue(lastIndexIn(reader) >= acknowledged);
        assertNull(reader.torn());
      }
    }
  }

  /** A start finds the same bytes if the process is killed between two of these writes. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeBatchIsNoDamageBetweenItsWrites(boolean encrypted) throws IOException {
    WalConfig config = SMALL.withSegmentBytes(1_000_000);
    create(encrypted, config);
    wal.close();
    List<Long> seen = new ArrayList<>();
    Disk observed =
        new ForwardingDisk(disk) {
          @Override
          public DiskFile open(Path file, Access access) throws IOException {
            return new ForwardingFile(super.open(file, access)) {
              @Override
              public void write(ByteBuffer source, long position) throws IOException {
                super.write(source, position);
                try (WalReader reader = WalReader.open(encryptedIf(encrypted, disk), LOG)) {
                  seen.add(lastIndexIn(reader));
                }
              }
            };
          }
        };
    wal = Wal.open(encryptedIf(encrypted, observed), LOG, config).wal();
    byte[] data = "x".repeat(100).getBytes(StandardCharsets.US_ASCII);
    List<Entry> batch =
        LongStream.rangeClosed(1, 7000)
            .mapToObj(index -> new Entry(1, index, EntryType.NORMAL, data))
            .toList();
    wal.append(new HardState(1, 1, 0), batch, true);
    assertTrue(seen.size() > 3 && seen.contains(7000L), seen::toString);
  }

  @Test
  void aSegmentThatLosesItsUnusedSpaceIsReadToItsEnd() throws IOException {
    create(false, SMALL.withSegmentBytes(300_000));
    try (DiskFile segment = firstSegment()) {
      segment.resize(1_000_000); // etcd's segments are longer than ours
    }
    while (wal.writtenBytes() < 280_000) {
      append();
    }
    long acknowledged = written;
    try (WalReader reader = WalReader.open(disk, LOG)) {
      reader.next();
      while (wal.writtenBytes() < 310_000) {
        append();
      }
      assertTrue(lastIndexIn(reader) >= acknowledged);
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "false, 1", "true, 0", "true, 1"})
  void anOverwrittenSectorIsFoundWhileTheLogGrows(boolean encrypted, byte filler)
      throws IOException {
    create(encrypted, SMALL.withSegmentBytes(200_000));
    while (wal.writtenBytes() < 20_000) {
      append();
    }
    byte[] sector = new byte[512];
    Arrays.fill(sector, filler);
    try (DiskFile segment = firstSegment()) {
      segment.write(ByteBuffer.wrap(sector), 4096);
    }
    try (WalReader reader = openBesideWriter(encrypted)) {
      assertThrows(WalDamagedException.class, () -> lastIndexIn(reader), "seed " + SEED);
    }
  }

  private DiskFile firstSegment() throws IOException {
    return disk.open(LOG.resolve(new SegmentName(0, 0).fileName()), Disk.Access.WRITE);
  }
}

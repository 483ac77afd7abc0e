package dev.balsa.wal;

import static dev.balsa.wal.LogImage.DIR;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.ForwardingDisk;
import dev.balsa.wal.disk.SimulatedCrash;
import dev.balsa.wal.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What opening a log does to the disk, and what a failure in the middle of it leaves. */
class RecoveryTest {

  private static final WalConfig CONFIG =
      WalConfig.DEFAULT.withSegmentBytes(4_096).withAllocateAheadBytes(0);
  private static final Path SEGMENT = DIR.resolve(new SegmentName(0, 0).fileName());
  private static final Path BROKEN = DIR.resolve(SEGMENT.getFileName() + ".broken");

  private SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));

  private static Entry entry(long index, int bytes) {
    byte[] data = new byte[bytes];
    Arrays.fill(data, (byte) 'x');
    return new Entry(1, index, EntryType.NORMAL, data);
  }

  private Wal logWithOneEntry() throws IOException {
    Wal wal = Wal.create(disk, DIR, CONFIG, Workload.METADATA);
    wal.append(new HardState(1, 1, 0), List.of(entry(1, 600)), true);
    return wal;
  }

  private Disk platform(boolean replacesOpenFiles) {
    return new ForwardingDisk(disk) {
      @Override
      public boolean replacesOpenFiles() {
        return replacesOpenFiles;
      }
    };
  }

  private void change(long at, byte[] bytes) throws IOException {
    try (DiskFile file = disk.open(SEGMENT, Disk.Access.WRITE)) {
      file.write(ByteBuffer.wrap(bytes), at);
      file.sync();
    }
  }

  private void cutTo(long length) throws IOException {
    try (DiskFile file = disk.open(SEGMENT, Disk.Access.WRITE)) {
      file.resize(length);
    }
  }

  private int contentEnd() throws IOException {
    return LogImage.of(disk).contentEnd(SEGMENT.getFileName().toString());
  }

  private void tearSecondEntry() throws IOException {
    logWithOneEntry().append(null, List.of(entry(2, 1_500)), true);
    disk.kill();
    change(1_024, new byte[512]);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUnfinishedWriteIsSavedAndErasedAndTheSegmentKeepsItsLength(boolean replaces)
      throws IOException {
    tearSecondEntry();
    byte[] before = Arrays.copyOf(LogImage.read(disk, SEGMENT), contentEnd());
    disk.open(BROKEN, Disk.Access.CREATE).close();
    disk.open(LogDirectory.preparedFile(DIR, 0), Disk.Access.CREATE).close();

    Recovered log = Wal.open(platform(replaces), DIR, CONFIG);
    disk.restart();

    assertEquals(List.of(entry(1, 600)), log.entries());
    assertArrayEquals(Workload.METADATA, log.metadata());
    assertArrayEquals(before, LogImage.read(disk, BROKEN));
    assertEquals(CONFIG.segmentBytes(), LogImage.read(disk, SEGMENT).length);
    Matcher repair =
        Pattern.compile("truncated (\\d+) bytes .* at byte (\\d+)").matcher(log.repairs().get(0));
    assertTrue(repair.find());
    assertEquals(before.length, Long.parseLong(repair.group(1)) + Long.parseLong(repair.group(2)));
    assertEquals(List.of(), Wal.open(disk, DIR, CONFIG).repairs());
  }

  @Test
  void aCrashAtAnyStepOfARepairLosesNothingAcknowledged() throws IOException {
    for (int seed = 0; seed < 200; seed++) {
      disk = new SimulatedDisk(new SplittableRandom(seed));
      tearSecondEntry();
      disk.crashAt(1 + seed % 20);
      try {
        Wal.open(disk, DIR, CONFIG);
      } catch (SimulatedCrash expected) {
        assertTrue(disk.crashed());
      }
      disk.restart();
      assertEquals(List.of(entry(1, 600)), Wal.open(disk, DIR, CONFIG).entries(), "seed " + seed);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatWasReadAfterAFailedSyncSurvivesAPowerFailure(boolean replaces) throws IOException {
    for (int seed = 1; seed <= 10; seed++) {
      disk = new SimulatedDisk(new SplittableRandom(seed));
      Wal wal = logWithOneEntry();
      disk.duringSync(() -> disk.failAt(1));
      List<Entry> batch = List.of(entry(2, 1_500), entry(3, 1));
      assertThrows(IOException.class, () -> wal.append(null, batch, true));
      disk.duringSync(() -> {});
      disk.kill();
      List<Entry> read = Wal.open(platform(replaces), DIR, CONFIG).entries();
      disk.restart();
      assertEquals(read, Wal.open(disk, DIR, CONFIG).entries(), "seed " + seed);
    }
  }

  @Test
  void aReplacedSegmentStaysLockedAndTakesNoSpace() throws IOException {
    logWithOneEntry();
    disk.kill();
    DiskFile old = disk.open(SEGMENT, Disk.Access.WRITE);
    Wal wal = Wal.open(disk, DIR, CONFIG).wal();
    assertEquals(0, old.sizeBytes());
    assertFalse(old.tryLock());
    wal.close();
    assertTrue(old.tryLock());
  }

  @Test
  void aLogThatWasClosedIsNeitherCopiedNorChanged() throws IOException {
    logWithOneEntry().close();
    byte[] before = LogImage.read(disk, SEGMENT);
    DiskFile old = disk.open(SEGMENT, Disk.Access.READ);
    Wal.open(disk, DIR, CONFIG).wal().close();
    assertEquals(before.length, old.sizeBytes());
    assertArrayEquals(before, LogImage.read(disk, SEGMENT));
  }

  @Test
  void aSnapshotRecordWithoutItsHardStateIsCutOffAndTheLogGoesOn() throws IOException {
    logWithOneEntry();
    disk.kill();
    RollingCrc crc = new RollingCrc();
    try (DiskFile file = disk.open(SEGMENT, Disk.Access.WRITE)) {
      RecordReader reader = new RecordReader(file);
      while (reader.next(crc) == RecordReader.Outcome.RECORD) {
        // to the end
      }
      RecordWriter writer = new RecordWriter(crc);
      writer.startAt(file, reader.end());
      writer.snapshot(new SnapshotMetadata(2, 1, Members.ofVoters(1L)));
      writer.flush();
    }
    Recovered log = Wal.open(disk, DIR, CONFIG);
    assertTrue(log.repairs().get(0).contains("snapshot record without its hard state"));
    log.wal().append(new HardState(1, 1, 2), List.of(entry(2, 1)), true);
    log.wal().saveSnapshot(new SnapshotMetadata(1, 1, Members.ofVoters(1L)));
    disk.kill();
    Recovered again = Wal.open(disk, DIR, CONFIG);
    assertEquals(List.of(entry(2, 1)), again.entries());
    assertEquals(List.of(), again.repairs());
  }

  @Test
  void aCutIsDamageUnlessAnEmptyLengthFieldFollowsTheLastRecord() throws IOException {
    logWithOneEntry().close();
    int end = (contentEnd() + 7) / 8 * 8;
    for (int length : List.of(end + 7, end, 300)) {
      cutTo(length);
      assertThrows(WalDamagedException.class, () -> Wal.openPreallocated(disk, DIR, CONFIG));
    }
    disk = new SimulatedDisk(new SplittableRandom(1));
    logWithOneEntry().close();
    cutTo(end + 8);
    assertEquals(1, Wal.openPreallocated(disk, DIR, CONFIG).entries().size());
  }

  @Test
  void neitherANewLogNorAnUnfinishedWriteCountsAsACut() throws IOException {
    LogDirectory.createFirst(disk, DIR, Workload.METADATA, RestoredState.NOTHING);
    assertEquals(List.of(), Wal.openPreallocated(disk, DIR, CONFIG).repairs());
    disk = new SimulatedDisk(new SplittableRandom(1));
    tearSecondEntry();
    assertEquals(1, Wal.openPreallocated(disk, DIR, CONFIG).entries().size());
  }

  @Test
  void aFailedStartLeavesNothingThatLooksLikeACut() throws IOException {
    for (int step = 1; step <= 4; step++) {
      disk = new SimulatedDisk(new SplittableRandom(step));
      logWithOneEntry().close();
      disk.failAt(step);
      assertThrows(IOException.class, () -> Wal.open(disk, DIR, CONFIG));
      assertEquals(1, Wal.openPreallocated(disk, DIR, CONFIG).entries().size());
    }
  }

  @Test
  void aSegmentThatIsLargerThanTheBuffersIsCopiedUpToItsLastWholeRecord() throws IOException {
    WalConfig large = CONFIG.withSegmentBytes(900_000);
    List<Entry> entries = List.of(entry(1, 200_000), entry(2, 100_000), entry(3, 300_000));
    Wal wal = Wal.create(disk, DIR, large, Workload.METADATA);
    wal.append(new HardState(1, 1, 0), List.of(), true);
    wal.append(null, entries, true);
    disk.kill();
    change(800 * 512, new byte[512]);
    Wal.open(disk, DIR, large).wal().close();
    Recovered again = Wal.open(disk, DIR, large);
    assertEquals(entries.subList(0, 2), again.entries());
    assertEquals(List.of(), again.repairs());
  }

  @Test
  void theRecordOfTheNewestSegmentIsDurableAndReplacesAllOthers() throws IOException {
    for (int seed = 1; seed <= 8; seed++) {
      disk = new SimulatedDisk(new SplittableRandom(seed));
      Directories.createDurably(disk, DIR);
      for (String name :
          List.of(
              "newest-segment-0000000000000001",
              "newest-segment-0000000000000009",
              "newest-segment-x")) {
        disk.open(DIR.resolve(name), Disk.Access.CREATE).close();
      }
      NewestSegment.write(disk, DIR, new SegmentName(2, 0));
      disk.restart();
      assertEquals(2, NewestSegment.read(disk, DIR), "seed " + seed);
      assertEquals(2, disk.list(DIR).size());
    }
  }

  @Test
  void whatWasRecoveredOnceNeverPassesAsAnUnfinishedWrite() throws IOException {
    logWithOneEntry();
    disk.kill();
    Wal.open(disk, DIR, CONFIG).wal().append(null, List.of(entry(2, 1_500)), true);
    disk.kill();
    Wal.open(disk, DIR, CONFIG).wal().close();
    change(1_024, new byte[512]);
    assertThrows(WalDamagedException.class, () -> Wal.open(disk, DIR, CONFIG));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFullLastSegmentCausesAWarningUnlessTheNextOneWasBeingPrepared(boolean prepared)
      throws IOException {
    logWithOneEntry().append(null, List.of(entry(2, 1_500)), true);
    disk.kill();
    int end = (contentEnd() + 7) / 8 * 8;
    cutTo(end);
    if (prepared) {
      disk.open(LogDirectory.preparedFile(DIR, 1), Disk.Access.CREATE).close();
    }
    assertEquals(prepared, Wal.open(disk, DIR, CONFIG.withSegmentBytes(end)).repairs().isEmpty());
  }

  @Test
  void aHeaderIsAWholeSegmentButMustContinueTheChecksum() throws IOException {
    Directories.createDurably(disk, DIR);
    writeHeader(0);
    Wal.open(disk, DIR, CONFIG).wal().close();
    writeHeader(1);
    assertEquals(
        "checksum does not continue from the previous segment",
        assertThrows(WalDamagedException.class, () -> Wal.open(disk, DIR, CONFIG)).reason());
  }

  private void writeHeader(long sequence) throws IOException {
    try (DiskFile file =
        disk.open(DIR.resolve(new SegmentName(sequence, 0).fileName()), Disk.Access.CREATE)) {
      RecordWriter writer = new RecordWriter(new RollingCrc());
      writer.startAt(file, 0);
      writer.crcMark();
      writer.metadata(Workload.METADATA);
      writer.flush();
    }
  }

  @Test
  void aChangedByteIsReportedAsAChecksumMismatch() throws IOException {
    logWithOneEntry().close();
    change(300, new byte[] {'y'});
    assertEquals(
        "checksum mismatch",
        assertThrows(WalDamagedException.class, () -> Wal.open(disk, DIR, CONFIG)).reason());
  }
}

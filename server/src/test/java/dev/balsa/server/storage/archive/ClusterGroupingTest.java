package dev.balsa.server.storage.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Finds the owner of each file in a directory that several clusters share. */
class ClusterGroupingTest {

  private static final Path BACKUPS = Path.of("/backups");
  private static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");
  private static final Instant NOW = Instant.parse("2030-01-09T00:00:00Z");
  private static final long MINUTE = 60;

  private final Disk disk = new MemoryDisk();
  private final ArchiveDirectory directory = new ArchiveDirectory(disk, BACKUPS);

  /** The founding that the next files name. */
  private long founding = 0xf1;

  /** The lineages that the next chunks continue. */
  private Map<Long, Long> continues = Map.of();

  private void backup(int member, int minutes, long revision) throws IOException {
    disk.createDirectories(BACKUPS);
    Instant at = NOON.plusSeconds(minutes * MINUTE);
    BackupName name = new BackupName(member, at, revision, false);
    disk.open(directory.file(name), Disk.Access.CREATE).close();
    if (founding != BackupClaim.UNKNOWN) {
      new BackupClaim(name, founding).write(directory.store(), member);
    }
  }

  /** Writes a part of a log; a salt makes its entries different from those of other logs. */
  private void log(long line, int minutes, long first, long last, int salt, boolean sealed)
      throws IOException {
    List<Entry> entries =
        LongStream.rangeClosed(first, last)
            .mapToObj(i -> new Entry(1, i, EntryType.NORMAL, new byte[] {(byte) i, (byte) salt}))
            .toList();
    Instant at = NOON.plusSeconds(minutes * MINUTE);
    ChunkHeader header =
        new ChunkHeader(
            new ChunkHeader.Origin(9, founding, 1, "", 1, continues),
            first,
            last,
            List.of(new ChunkHeader.Mark(last, at.toEpochMilli())),
            MemberLogReader.linkOf(entries.get(entries.size() - 1)),
            false,
            List.of(),
            sealed);
    directory.write(
        new LogSegmentName(line, at, first, last),
        1,
        List.of(new Chunk(header, new ChunkPacker().pack(entries))));
  }

  private List<Set<Long>> linesOfClusters() throws IOException {
    return Archive.of(directory).clusters(NOW).stream().map(ArchivedCluster::lines).toList();
  }

  @Test
  void logsWithTheSameEntriesAreOfOneCluster() throws IOException {
    log(1, 0, 1, 20, 0, false);
    log(2, 90, 15, 40, 0, false);
    continues = Map.of(2L, 40L);
    log(3, 95, 50, 60, 0, false);
    continues = Map.of();
    log(4, 99, 1, 60, 7, false);
    assertEquals(List.of(Set.of(1L, 2L, 3L), Set.of(4L)), linesOfClusters());
  }

  @Test
  void encryptedLogsAreJoinedOnlyByAMemberThatContinuedOne() throws IOException {
    log(1, 0, 1, 20, 0, true);
    continues = Map.of(1L, 20L);
    log(2, 90, 15, 40, 0, true);
    continues = Map.of();
    log(3, 95, 30, 50, 7, true);
    assertEquals(List.of(Set.of(1L, 2L), Set.of(3L)), linesOfClusters());
  }

  @Test
  void aCopyDoesNotContinueWhatItsOriginalHasArchivedSince() throws IOException {
    log(1, 0, 1, 20, 0, false);
    log(1, 1, 21, 30, 0, false);
    continues = Map.of(1L, 20L);
    log(2, 90, 10, 20, 0, false);
    log(2, 95, 50, 60, 7, false);
    log(1, 2, 31, 35, 0, false);
    assertEquals(List.of(Set.of(1L), Set.of(2L)), linesOfClusters());
  }

  @Test
  void twoLogsThatContinueTheSameOneAreNotJoined() throws IOException {
    log(1, 0, 1, 20, 0, false);
    continues = Map.of(1L, 20L);
    log(2, 90, 30, 40, 0, false);
    log(3, 95, 50, 60, 7, false);
    assertEquals(List.of(Set.of(1L, 2L), Set.of(3L)), linesOfClusters());
  }

  @Test
  void toleratesSegmentsBeingMergedDuringTheScan() throws IOException {
    log(1, 0, 1, 20, 0, false);
    List<String> before = disk.list(BACKUPS);
    disk.delete(BACKUPS.resolve(before.get(0)));
    log(1, 0, 1, 40, 0, false);
    AtomicInteger looks = new AtomicInteger();
    Disk changing =
        StandIn.of(
            Disk.class,
            disk,
            (method, arguments) ->
                method.equals("list") && looks.getAndIncrement() == 0 ? before : null);
    ArchiveDirectory seen = new ArchiveDirectory(changing, BACKUPS);
    assertEquals(1, Archive.of(seen).clusters(NOW).size());
  }

  @ParameterizedTest
  @ValueSource(longs = {0xf1, 0xf2, BackupClaim.UNKNOWN})
  void aLogThatCouldContinueAnotherIsNotTakenForItsContinuation(long other) throws IOException {
    log(1, 0, 1, 20, 0, false);
    founding = other;
    log(2, 90, 50, 60, 7, false);
    assertEquals(List.of(Set.of(1L), Set.of(2L)), linesOfClusters());
  }

  @Test
  void aLogOfAnEarlierReleaseBelongsToTheFoundingThatHasItsEntries() throws IOException {
    founding = BackupClaim.UNKNOWN;
    log(1, 0, 1, 20, 0, false);
    founding = 0xf1;
    log(2, 90, 15, 40, 0, false);
    continues = Map.of(2L, 40L);
    log(3, 95, 50, 60, 0, false);
    assertEquals(List.of(Set.of(1L, 2L, 3L)), linesOfClusters());
  }

  @Test
  void backupsWithoutALogAreGroupedByTheirFoundingAlone() throws IOException {
    backup(1, 0, 10);
    backup(2, 1, 11);
    founding = 0xf2;
    backup(1, 60, 20);
    founding = BackupClaim.UNKNOWN;
    backup(1, 61, 30);
    backup(1, 90, 40);
    assertEquals(
        List.of(List.of(10L, 11L), List.of(20L), List.of(30L), List.of(40L)),
        Archive.of(directory).clusters(NOW).stream()
            .map(each -> each.restorePaths().stream().map(way -> way.backup().revision()).toList())
            .toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLogThatContinuesTwoOthersJoinsThemUnlessTheyDiffer(boolean differ) throws IOException {
    log(1, 0, 1, 20, 0, false);
    log(2, 90, differ ? 15 : 30, 40, 7, false);
    continues = Map.of(1L, 20L, 2L, 40L);
    log(3, 95, 50, 60, 0, false);
    assertEquals(
        differ ? List.of(Set.of(1L, 3L), Set.of(2L)) : List.of(Set.of(1L, 2L, 3L)),
        linesOfClusters());
  }

  @Test
  void aCommonPastDoesNotJoinTwoLogs() throws IOException {
    continues = Map.of(3L, 20L);
    log(1, 0, 30, 40, 0, false);
    log(2, 90, 50, 60, 7, false);
    continues = Map.of();
    log(3, 95, 1, 20, 0, false);
    assertEquals(List.of(Set.of(1L, 3L), Set.of(2L)), linesOfClusters());
  }
}

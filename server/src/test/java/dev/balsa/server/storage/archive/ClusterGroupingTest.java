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
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Finds the owner of each file in a directory that several clusters share. */
class ClusterGroupingTest {

  private static final Path BACKUPS = Path.of("/backups");
  private static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");
  private static final Instant NOW = Instant.parse("2030-01-09T00:00:00Z");
  private static final long MINUTE = 60;

  private final Disk disk = new MemoryDisk();
  private final ArchiveDirectory directory = new ArchiveDirectory(disk, BACKUPS);

  private void backup(int member, int minutes, long revision) throws IOException {
    disk.createDirectories(BACKUPS);
    Instant at = NOON.plusSeconds(minutes * MINUTE);
    BackupName name = new BackupName(member, at, revision, false);
    disk.open(directory.file(name), Disk.Access.CREATE).close();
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
            new ChunkHeader.Origin(9, 1, "", 1),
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
    return Archive.of(directory).clusters(Archive.MemberLookup.NONE, NOW).stream()
        .map(ArchivedCluster::lines)
        .toList();
  }

  @Test
  void logsWithTheSameEntriesAreOfOneCluster() throws IOException {
    log(1, 0, 1, 20, 0, false);
    log(2, 90, 15, 40, 0, false);
    log(3, 95, 50, 60, 0, false);
    log(4, 99, 1, 60, 7, false);
    assertEquals(List.of(Set.of(1L, 2L, 3L), Set.of(4L)), linesOfClusters());
  }

  @Test
  void encryptedLogsAreToldApartByTheirTimes() throws IOException {
    log(1, 0, 1, 20, 0, true);
    log(2, 90, 15, 40, 0, true);
    log(3, 95, 1, 10, 7, true);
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
    assertEquals(1, Archive.of(seen).clusters(Archive.MemberLookup.NONE, NOW).size());
  }

  @Test
  void groupsBackupsOfTheFirstReleaseByTheirContent() throws IOException {
    backup(1, 0, 10);
    backup(2, 1, 11);
    backup(3, 2, 10);
    backup(1, 60, 20);
    backup(7, 61, 5);
    backup(1, 90, 4); // a restored cluster that had the old IDs
    Archive.MemberLookup lookup =
        backup -> backup.memberId() == 7 ? Set.of(7L) : Set.of(1L, 2L, 3L);
    assertEquals(
        List.of(List.of(10L, 10L, 11L, 20L), List.of(5L), List.of(4L)),
        Archive.of(directory).clusters(lookup, NOW).stream()
            .map(each -> each.restorePaths().stream().map(way -> way.backup().revision()).toList())
            .toList());
  }
}

package dev.balsa.server.storage.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The files for which the operator's upload command runs. */
class BackupUploaderTest {

  private static final Path BACKUPS = Path.of("/backups");
  private static final long MEMBER = 7;
  private static final long SECOND = 1_000_000_000L;

  private final MemoryDisk disk = new MemoryDisk();
  private final ArchiveDirectory directory = new ArchiveDirectory(disk, BACKUPS);
  private final ManualEnvironment environment = new ManualEnvironment(disk, 1);

  private LogSegmentName segment(long index) throws IOException {
    return segment(1, index, Instant.ofEpochSecond(index));
  }

  private LogSegmentName segment(long line, long index, Instant at) throws IOException {
    LogSegmentName name = new LogSegmentName(line, at, index, index - 1);
    ChunkHeader header =
        new ChunkHeader(
            new ChunkHeader.Origin(1, 7, MEMBER, "", 1),
            index,
            index - 1,
            List.of(new ChunkHeader.Mark(index - 1, index * 1_000)),
            null,
            false,
            List.of(),
            false);
    directory.write(name, MEMBER, List.of(new Chunk(header, new ChunkPacker().pack(List.of()))));
    return name;
  }

  @Test
  void aDamagedSegmentDoesNotBlockLaterUploads() throws IOException {
    LogSegmentName first = segment(1);
    LogSegmentName damaged = segment(2);
    LogSegmentName last = segment(3);
    try (DiskFile file = disk.open(directory.file(damaged), Disk.Access.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[8]), 0);
    }
    List<Path> carried = deliver();
    assertEquals(List.of(directory.file(first), directory.file(last)), carried);
  }

  /** The files that a member uploads after a start. */
  private List<Path> deliver() throws IOException {
    return deliver("member");
  }

  private List<Path> deliver(String dataDir) throws IOException {
    disk.createDirectories(Path.of("/", dataDir));
    List<Path> carried = new ArrayList<>();
    BackupUploader courier =
        new BackupUploader(
            environment,
            new Metrics().archive,
            MEMBER,
            BACKUPS,
            Path.of("/", dataDir, "uploaded"),
            carried::add,
            new BackupCoordination(() -> 7));
    for (int i = 0; i < 10; i++) {
      environment.advance(SECOND);
      courier.doWork(environment.clock().nanoTime());
    }
    return carried;
  }

  private Path backup(String time, int revision) throws IOException {
    Path file = BACKUPS.resolve("balsa-7-" + time + "-r" + revision + ".db");
    disk.createDirectories(BACKUPS);
    disk.open(file, Disk.Access.CREATE).close();
    return file;
  }

  @Test
  void aClockThatWasAheadDoesNotBlockLaterUploads() throws IOException {
    Path ahead = backup("20990101T000000Z", 1);
    Path logAhead = directory.file(segment(1, 1, Instant.parse("2099-01-01T00:00:00Z")));
    assertEquals(List.of(ahead, logAhead), deliver());
    Path next = backup("20300102T000000Z", 2);
    Path sameRevision = backup("20300103T000000Z", 2);
    Path otherLog = directory.file(segment(2, 1, Instant.parse("2030-01-02T00:00:00Z")));
    assertEquals(List.of(next, sameRevision, otherLog), deliver());
    assertEquals(List.of(), deliver());
  }

  /** Two members that were started with the same flags have the same ID. */
  @Test
  void uploadsOfAnotherClusterDoNotCountAsOwn() throws IOException {
    Path backup = backup("20300101T000000Z", 1);
    assertEquals(List.of(backup), deliver("theirs"));
    assertEquals(List.of(backup), deliver("ours"));
    assertEquals(List.of(), deliver("ours"));
  }

  @Test
  void uploadsOnlyWhatAnEarlyReleaseSkipped() throws IOException {
    backup("20300101T000000Z", 1);
    Path ahead = backup("20990101T000000Z", 2);
    Path passedOver = backup("20300102T000000Z", 3);
    LogSegmentName delivered = segment(1);
    Path next = directory.file(segment(2));
    String note = ahead.getFileName() + "\n" + delivered.text() + "\n";
    try (DiskFile file = disk.open(BACKUPS.resolve("balsa-7.delivered"), Disk.Access.CREATE)) {
      file.write(ByteBuffer.wrap(note.getBytes(StandardCharsets.UTF_8)), 0);
    }
    assertEquals(List.of(passedOver, next), deliver());
    assertEquals(List.of(), deliver());
  }
}

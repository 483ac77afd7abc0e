package dev.balsa.server.storage.archive;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the points in time that can be restored from a directory of backups and log segments: each
 * backup, and the archived log that follows it without a gap.
 */
public final class Archive {

  /**
   * A readable segment of the archived log.
   *
   * @param chunks the headers of its chunks
   */
  public record LogSegment(LogSegmentName name, List<ChunkHeader> chunks) {

    private boolean mentions(Set<String> backups) {
      return chunks.stream()
          .flatMap(chunk -> chunk.backups().stream())
          .anyMatch(backup -> backups.contains(backup.name()));
    }

    /** When the last of its entries was applied. */
    public long lastMillis() {
      List<ChunkHeader.Mark> marks = chunks.get(chunks.size() - 1).marks();
      return marks.get(marks.size() - 1).wallMillis();
    }
  }

  /**
   * A restore path: a backup, and the log that follows it without a gap.
   *
   * @param lastIndex of the newest entry; that of the backup if nothing follows it; 0 if the log
   *     was not archived
   * @param lastMillis when it was applied
   * @param obstacle why the path ends although there are later segments; empty if there are none
   */
  public record RestorePath(
      BackupName backup,
      long firstIndex,
      long lastIndex,
      long lastMillis,
      List<LogSegment> segments,
      String obstacle) {

    /** The last entry that had been applied at a time, as far as the members recorded it. */
    public long indexAt(long wallMillis) {
      long index = firstIndex;
      for (LogSegment segment : segments) {
        for (ChunkHeader chunk : segment.chunks()) {
          for (ChunkHeader.Mark mark : chunk.marks()) {
            if (mark.wallMillis() <= wallMillis) {
              index = Math.max(index, mark.index());
            }
          }
        }
      }
      return index;
    }

    /** When the last entry of its last segment was applied; there must be a segment. */
    long lastSegmentMillis() {
      return segments.get(segments.size() - 1).lastMillis();
    }

    RestorePath endingAt(long millis) {
      return new RestorePath(backup, firstIndex, lastIndex, millis, segments, obstacle);
    }

    /** The lineage of its log; 0 if there is none. */
    public long line() {
      return segments.isEmpty() ? 0 : segments.get(0).name().line();
    }

    /** The origin of its log; null if there is none. */
    public ChunkHeader.Origin origin() {
      return segments.isEmpty() ? null : segments.get(0).chunks().get(0).origin();
    }
  }

  /** Finds the members that a cluster had when a backup was taken. */
  @FunctionalInterface
  public interface MemberLookup {
    /** For callers that only need the file names. */
    MemberLookup NONE = backup -> Set.of();

    /** The member IDs; empty if the file cannot be read. */
    Set<Long> membersIn(BackupName backup) throws IOException;
  }

  private record LogPosition(long line, long index) {}

  private static final int MAX_ATTEMPTS = 5;

  private final ArchiveDirectory directory;
  private final Map<Long, List<LogSegment>> lines = new TreeMap<>();
  private final Map<String, LogPosition> places = new HashMap<>();

  /** Why a segment cannot be read, by its lineage and first entry. */
  private final Map<LogPosition, String> damage = new HashMap<>();

  private Archive(ArchiveDirectory directory) {
    this.directory = directory;
  }

  /** Reads the names and headers in a directory, but no entries. */
  public static Archive of(ArchiveDirectory directory) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return read(directory);
      } catch (NoSuchFileException joined) { // merged by a running member
        if (attempt == MAX_ATTEMPTS) {
          throw joined;
        }
      }
    }
  }

  private static Archive read(ArchiveDirectory directory) throws IOException {
    Archive archive = new Archive(directory);
    for (LogSegmentName name : directory.segments()) {
      archive.add(name);
    }
    archive
        .lines
        .values()
        .forEach(
            segments ->
                segments.sort(
                    Comparator.comparingLong((LogSegment segment) -> segment.name().firstIndex())));
    return archive;
  }

  private void add(LogSegmentName name) throws IOException {
    try {
      List<ChunkHeader> chunks = directory.headers(name);
      lines
          .computeIfAbsent(name.line(), line -> new ArrayList<>())
          .add(new LogSegment(name, chunks));
      for (ChunkHeader chunk : chunks) {
        for (ChunkHeader.Backup backup : chunk.backups()) {
          places.put(backup.name(), new LogPosition(name.line(), backup.index()));
        }
      }
    } catch (Chunk.DamagedException e) {
      damage.put(new LogPosition(name.line(), name.firstIndex()), e.getMessage());
    }
  }

  /** All restore paths, that of the oldest backup first. */
  public List<RestorePath> restorePaths() throws IOException {
    List<RestorePath> restorePaths = new ArrayList<>();
    for (BackupName backup : directory.backups()) {
      LogPosition place = places.get(backup.text());
      restorePaths.add(
          place == null
              ? new RestorePath(backup, 0, 0, backup.at().toEpochMilli(), List.of(), "")
              : follow(backup, place));
    }
    return restorePaths;
  }

  /**
   * The same restore paths, grouped by cluster.
   *
   * @param lookup for backups that no log mentions
   * @param now the wall-clock time
   */
  public List<ArchivedCluster> clusters(MemberLookup lookup, Instant now) throws IOException {
    ClusterGrouping grouping = new ClusterGrouping(directory, lines);
    List<RestorePath> unmentioned = new ArrayList<>();
    for (RestorePath way : restorePaths()) {
      LogPosition place = places.get(way.backup().text());
      if (place == null) {
        unmentioned.add(way);
      } else {
        grouping.add(way, place.line());
      }
    }
    for (RestorePath way : unmentioned) {
      grouping.add(way, lookup, now);
    }
    return grouping.clusters(now);
  }

  /**
   * The segments of a cluster's log that precede all backups. A segment that mentions a needed
   * backup is kept.
   *
   * @param backups the names of the backups to keep
   * @param line the lineage being written; its last segment is kept, because members recognize
   *     their log by it
   * @param index of the last entry in the newest backup, which the log may not mention yet
   */
  public List<LogSegmentName> unneeded(
      ArchivedCluster cluster, Set<String> backups, long line, long index) {
    long oldest =
        backups.stream()
            .map(places::get)
            .filter(Objects::nonNull)
            .mapToLong(LogPosition::index)
            .reduce(index, Math::min);
    List<LogSegmentName> unneeded = new ArrayList<>();
    for (long each : cluster.lines()) {
      List<LogSegment> segments = lines.get(each);
      List<LogSegment> removable =
          each == line ? segments.subList(0, segments.size() - 1) : segments;
      removable.stream()
          .filter(segment -> segment.name().lastIndex() <= oldest && !segment.mentions(backups))
          .forEach(segment -> unneeded.add(segment.name()));
    }
    return unneeded;
  }

  private RestorePath follow(BackupName backup, LogPosition place) {
    List<LogSegment> way = new ArrayList<>();
    long index = place.index();
    long millis = backup.at().toEpochMilli();
    List<LogSegment> segments = lines.get(place.line());
    for (LogSegment segment : segments) {
      if (segment.name().firstIndex() > index + 1) {
        break;
      }
      if (segment.name().lastIndex() > index) {
        way.add(segment);
        index = segment.name().lastIndex();
        millis = Math.max(millis, segment.lastMillis());
      }
    }
    return new RestorePath(
        backup, place.index(), index, millis, way, obstacle(place.line(), index, segments));
  }

  private String obstacle(long line, long index, List<LogSegment> segments) {
    String damaged = damage.get(new LogPosition(line, index + 1));
    if (damaged != null) {
      return damaged;
    }
    return segments.stream()
        .filter(segment -> segment.name().firstIndex() > index + 1)
        .findFirst()
        .map(
            next ->
                "the log from entry %d to %d is missing: found %s, but not the segment before it"
                    .formatted(index + 1, next.name().firstIndex() - 1, next.name().text()))
        .orElse("");
  }
}

package dev.balsa.server.storage.archive;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the points in time that can be restored from a directory of backups and log segments: each
 * backup, and the archived log that follows it without a gap.
 */
public final class Archive {

  /**
   * A segment of the archived log.
   *
   * @param chunks the headers of its chunks; empty if an {@link #outline} has not read them
   */
  public record LogSegment(LogSegmentName name, List<ChunkHeader> chunks) {

    private boolean mentions(Set<String> backups) {
      return chunks.stream()
          .flatMap(chunk -> chunk.backups().stream())
          .anyMatch(backup -> backups.contains(backup.name()));
    }

    /** When the last of its entries was applied; to the second if it was not read. */
    public long lastMillis() {
      if (chunks.isEmpty()) {
        return name.at().toEpochMilli();
      }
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
        if (segment.chunks().isEmpty() && segment.lastMillis() <= wallMillis) {
          index = Math.max(index, segment.name().lastIndex());
        }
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

    /** The origin of its log; there must be a segment. */
    public ChunkHeader.Origin origin(ArchiveDirectory directory) throws IOException {
      LogSegment first = segments.get(0);
      return (first.chunks().isEmpty() ? directory.headers(first.name()) : first.chunks())
          .get(0)
          .origin();
    }
  }

  private record LogPosition(long line, long index) {}

  private static final int MAX_ATTEMPTS = 5;

  private final ArchiveDirectory directory;
  private final Map<Long, List<LogSegment>> lines = new TreeMap<>();
  private final Map<String, LogPosition> places = new HashMap<>();

  private final List<BackupName> backups;
  private final Map<BackupName, Long> foundings;
  private final List<LogSegmentName> names;

  /** The segments that cannot be read, oldest first, with the reasons. */
  private final Map<LogSegmentName, String> unreadable = new LinkedHashMap<>();

  private Archive(
      ArchiveDirectory directory, List<String> files, List<LogSegmentName> names, HeaderScan scan) {
    this.directory = directory;
    this.backups = ArchiveDirectory.backupsIn(files);
    this.foundings = BackupClaim.foundings(files);
    this.names = names;
    for (LogSegmentName name : names) {
      scan.failure(name)
          .ifPresentOrElse(why -> unreadable.put(name, why), () -> add(name, scan.headers(name)));
    }
    for (List<LogSegment> segments : lines.values()) {
      segments.sort(Comparator.comparingLong(segment -> segment.name().firstIndex()));
    }
  }

  /** Reads the names and headers in a directory, but no entries. */
  public static Archive of(ArchiveDirectory directory) throws IOException {
    return read(directory, Optional.empty());
  }

  /**
   * Reads only the headers that choose the restore path to a moment, and trusts the names of other
   * segments. If one of those proves unreadable, {@link #of} finds what can still be restored.
   *
   * @param moment {@link Instant#MAX} unless the restore goes by time
   */
  public static Archive outline(ArchiveDirectory directory, Instant moment) throws IOException {
    return read(directory, Optional.of(moment));
  }

  private static Archive read(ArchiveDirectory directory, Optional<Instant> moment)
      throws IOException {
    HeaderScan scan = new HeaderScan(directory);
    List<LogSegmentName> names = List.of();
    for (int attempt = 1; ; attempt++) {
      Set<LogSegmentName> gone = new HashSet<>(names);
      names = directory.segments();
      names.forEach(gone::remove);
      scan.forget(gone);
      // After the segments, or the mention of a new backup could pass for that of a deleted one.
      List<String> files = directory.store().list();
      try {
        if (moment.isPresent() && attempt == 1) {
          scan.readOutline(names, ArchiveDirectory.backupsIn(files), moment.get());
        } else {
          scan.readAll(names);
        }
        return new Archive(directory, files, names, scan);
      } catch (NoSuchFileException merged) { // by a running member
        if (attempt == MAX_ATTEMPTS) {
          throw merged;
        }
      }
    }
  }

  private void add(LogSegmentName name, List<ChunkHeader> chunks) {
    lines.computeIfAbsent(name.line(), line -> new ArrayList<>()).add(new LogSegment(name, chunks));
    for (ChunkHeader chunk : chunks) {
      for (ChunkHeader.Backup backup : chunk.backups()) {
        places.put(backup.name(), new LogPosition(name.line(), backup.index()));
      }
    }
  }

  /** A message for each segment that could not be read. */
  public List<String> unreadable() {
    return List.copyOf(unreadable.values());
  }

  /** Whether a {@link BackupClaim} names a backup. */
  public boolean isClaimed(BackupName backup) {
    return foundings.containsKey(backup);
  }

  /** All restore paths, that of the oldest backup first. */
  public List<RestorePath> restorePaths() {
    List<RestorePath> restorePaths = new ArrayList<>();
    for (BackupName backup : backups) {
      LogPosition place = places.get(backup.text());
      restorePaths.add(
          place == null
              ? new RestorePath(
                  backup, 0, 0, backup.at().toEpochMilli(), List.of(), hiddenLog(backup))
              : follow(backup, place));
    }
    return restorePaths;
  }

  /**
   * The same restore paths, grouped by cluster.
   *
   * @param now the wall-clock time
   */
  public List<ArchivedCluster> clusters(Instant now) throws IOException {
    ClusterGrouping grouping = new ClusterGrouping(directory, lines);
    for (RestorePath way : restorePaths()) {
      LogPosition place = places.get(way.backup().text());
      if (place == null) {
        grouping.addUnmentioned(way, foundings.getOrDefault(way.backup(), BackupClaim.UNKNOWN));
      } else {
        grouping.addMentioned(way, place.line());
      }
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
      unreadable.keySet().stream()
          .filter(name -> name.line() == each && name.lastIndex() <= oldest)
          .forEach(unneeded::add);
    }
    for (BackupName backup : this.backups) {
      if (!unreadable.isEmpty()
          && backups.contains(backup.text())
          && !places.containsKey(backup.text())) {
        // Its place may be in a segment that returns from cold storage.
        unneeded.removeIf(name -> mayFollow(name, backup));
      }
    }
    return unneeded;
  }

  private static boolean mayFollow(LogSegmentName name, BackupName backup) {
    return !name.at().isBefore(backup.at().minus(TimestampSearch.MAX_CLOCK_SKEW));
  }

  /** The obstacle for a backup that only an unreadable segment may connect with later entries. */
  private String hiddenLog(BackupName backup) {
    Set<Long> continued =
        names.stream()
            .filter(name -> name.hasEntries() && !name.at().isBefore(backup.at()))
            .map(LogSegmentName::line)
            .collect(Collectors.toSet());
    return failure(name -> continued.contains(name.line()) && mayFollow(name, backup));
  }

  /** Why the oldest unreadable one of some segments cannot be read; empty if there is none. */
  private String failure(Predicate<LogSegmentName> among) {
    return unreadable.keySet().stream().filter(among).findFirst().map(unreadable::get).orElse("");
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
        if (!way.isEmpty()
            && way.get(way.size() - 1).name().firstIndex() == segment.name().firstIndex()) {
          way.remove(way.size() - 1); // a merged file's part, which is about to be deleted
        }
        way.add(segment);
        index = segment.name().lastIndex();
        millis = Math.max(millis, segment.lastMillis());
      }
    }
    return new RestorePath(
        backup, place.index(), index, millis, way, obstacle(place.line(), index, segments));
  }

  private String obstacle(long line, long index, List<LogSegment> segments) {
    String failure = failure(name -> name.line() == line && name.lastIndex() > index);
    if (!failure.isEmpty()) {
      return failure;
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

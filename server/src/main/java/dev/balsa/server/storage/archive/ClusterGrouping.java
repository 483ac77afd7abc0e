package dev.balsa.server.storage.archive;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Groups the files of a backup directory by the cluster that wrote them. IDs are not enough:
 * clusters started with the same flags have the same IDs, and in early releases restored clusters
 * had them too. Two logs belong together if they have the same entries.
 */
final class ClusterGrouping {

  private static final long MAX_CLOCK_SKEW_MILLIS = Duration.ofMinutes(1).toMillis();

  /** The result of comparing two logs. */
  private enum Overlap {
    SAME,
    DIFFERENT,
    /** They have no readable entry in common. */
    UNKNOWN
  }

  private static final class Group {
    private final long clusterId;
    private final Set<Long> memberIds = new TreeSet<>();
    private final Set<Long> lines = new TreeSet<>();
    private final List<Archive.RestorePath> restorePaths = new ArrayList<>();

    Group(long clusterId) {
      this.clusterId = clusterId;
    }
  }

  private final ArchiveDirectory directory;
  private final Map<Long, List<Archive.LogSegment>> lines;
  private final List<Group> groups = new ArrayList<>();

  /**
   * @param lines the segments of each lineage, in log order
   */
  ClusterGrouping(ArchiveDirectory directory, Map<Long, List<Archive.LogSegment>> lines)
      throws IOException {
    this.directory = directory;
    this.lines = lines;
    List<Long> oldestFirst = new ArrayList<>(lines.keySet());
    oldestFirst.sort(Comparator.comparing(line -> lines.get(line).get(0).name().at()));
    for (long line : oldestFirst) {
      add(line);
    }
  }

  private void add(long line) throws IOException {
    List<Archive.LogSegment> segments = lines.get(line);
    long clusterId =
        segments.stream()
            .flatMap(each -> each.chunks().stream())
            .findFirst()
            .orElseThrow()
            .origin()
            .clusterId();
    Group found = null;
    for (Group group : groups) {
      if (found == null && group.clusterId == clusterId && isSameLog(line, group.lines)) {
        found = group;
      }
    }
    if (found == null) {
      found = new Group(clusterId);
      groups.add(found);
    }
    found.lines.add(line);
    for (Archive.LogSegment segment : segments) {
      for (ChunkHeader chunk : segment.chunks()) {
        found.memberIds.add(chunk.origin().memberId());
      }
    }
  }

  private boolean isSameLog(long line, Set<Long> others) throws IOException {
    boolean possible = true;
    for (long other : others) {
      Overlap overlap = compare(lines.get(line), lines.get(other));
      if (overlap == Overlap.UNKNOWN) {
        overlap = compare(lines.get(other), lines.get(line));
      }
      if (overlap != Overlap.UNKNOWN) {
        return overlap == Overlap.SAME;
      }
      possible &= agreeInTime(lines.get(line), lines.get(other));
    }
    return possible;
  }

  /** Compares the newest entry of one log that the other one should also contain. */
  private Overlap compare(List<Archive.LogSegment> some, List<Archive.LogSegment> others)
      throws IOException {
    for (int i = some.size() - 1; i >= 0; i--) {
      List<ChunkHeader> chunks = some.get(i).chunks();
      ChunkHeader.Link link = chunks.get(chunks.size() - 1).link();
      Overlap overlap = link == null ? Overlap.UNKNOWN : find(link, others);
      if (overlap != Overlap.UNKNOWN) {
        return overlap;
      }
    }
    return Overlap.UNKNOWN;
  }

  private Overlap find(ChunkHeader.Link link, List<Archive.LogSegment> segments)
      throws IOException {
    for (Archive.LogSegment segment : segments) {
      if (segment.chunks().stream().anyMatch(chunk -> covers(chunk, link))) {
        try {
          return has(segment.name(), link) ? Overlap.SAME : Overlap.DIFFERENT;
        } catch (UnreadableFileException | NoSuchFileException unreadable) {
          return Overlap.UNKNOWN; // a restore that needs this segment reports the damage
        }
      }
    }
    return Overlap.UNKNOWN;
  }

  private boolean covers(ChunkHeader chunk, ChunkHeader.Link link) {
    return chunk.firstIndex() <= link.index()
        && link.index() <= chunk.lastIndex()
        && directory.canOpen(chunk);
  }

  private boolean has(LogSegmentName segment, ChunkHeader.Link link) throws IOException {
    for (Chunk chunk : directory.read(segment)) {
      if (covers(chunk.header(), link)) {
        int at = (int) (link.index() - chunk.header().firstIndex());
        return link.equals(MemberLogReader.linkOf(directory.entries(chunk).get(at)));
      }
    }
    return false;
  }

  /**
   * Whether the times of two logs are consistent: in the same log, a higher index is applied later.
   */
  private static boolean agreeInTime(
      List<Archive.LogSegment> some, List<Archive.LogSegment> others) {
    for (Archive.LogSegment segment : some) {
      for (Archive.LogSegment other : others) {
        long later = segment.lastMillis() - other.lastMillis();
        int order = Long.compare(segment.name().lastIndex(), other.name().lastIndex());
        if (Math.abs(later) > MAX_CLOCK_SKEW_MILLIS && order == -Long.signum(later)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Adds a backup that is followed by an archived log. */
  void add(Archive.RestorePath restorePath, long line) {
    for (Group group : groups) {
      if (group.lines.contains(line)) {
        group.memberIds.add(restorePath.backup().memberId());
        group.restorePaths.add(restorePath);
      }
    }
  }

  /**
   * Adds a backup that is not mentioned in any log, such as those of the first release.
   *
   * @param now the wall-clock time; names with a later time are wrong
   */
  void add(Archive.RestorePath restorePath, Archive.MemberLookup lookup, Instant now)
      throws IOException {
    Set<Long> members = new TreeSet<>(lookup.membersIn(restorePath.backup()));
    members.add(restorePath.backup().memberId());
    Group found = null;
    for (Group group : groups) {
      boolean related = group.memberIds.stream().anyMatch(members::contains);
      if (found == null && related && follows(restorePath.backup(), group, now)) {
        found = group;
      }
    }
    if (found == null) {
      found = new Group(0);
      groups.add(found);
    }
    found.memberIds.addAll(members);
    found.restorePaths.add(restorePath);
  }

  /** Whether a backup can belong to a group: the revisions of a member never decrease. */
  private static boolean follows(BackupName backup, Group group, Instant now) {
    return group.restorePaths.stream()
        .map(Archive.RestorePath::backup)
        .filter(other -> other.memberId() == backup.memberId())
        .filter(other -> !other.at().isAfter(now) && !backup.at().isAfter(now))
        .allMatch(
            other ->
                backup.at().isAfter(other.at())
                    ? backup.revision() >= other.revision()
                    : backup.at().equals(other.at()) || backup.revision() <= other.revision());
  }

  /**
   * All clusters found, each with its backups in the order of their revisions.
   *
   * @param now the wall-clock time
   */
  List<ArchivedCluster> clusters(Instant now) {
    return groups.stream()
        .map(
            group ->
                new ArchivedCluster(
                    group.clusterId,
                    group.memberIds,
                    group.lines,
                    inOrder(group.restorePaths, now)))
        .toList();
  }

  /**
   * Sorts backups by revision. If the time in a name is in the future, the time of the next backup
   * is used.
   */
  private static List<Archive.RestorePath> inOrder(
      List<Archive.RestorePath> restorePaths, Instant now) {
    List<Archive.RestorePath> ordered = new ArrayList<>(restorePaths);
    ordered.sort(
        Comparator.comparingLong(
                (Archive.RestorePath restorePath) -> restorePath.backup().revision())
            .thenComparing(restorePath -> restorePath.backup().at()));
    long next = now.toEpochMilli();
    for (int i = ordered.size() - 1; i >= 0; i--) {
      Archive.RestorePath restorePath = ordered.get(i);
      if (restorePath.backup().at().isAfter(now)) {
        ordered.set(
            i,
            restorePath.endingAt(
                restorePath.segments().isEmpty() ? next : restorePath.lastSegmentMillis()));
      } else {
        next = restorePath.backup().at().toEpochMilli();
      }
    }
    return ordered;
  }
}

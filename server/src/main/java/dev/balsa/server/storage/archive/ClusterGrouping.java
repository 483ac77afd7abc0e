package dev.balsa.server.storage.archive;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Groups the files of a backup directory by the cluster that wrote them. Cluster and member IDs do
 * not tell: clusters started with the same flags have the same ones. Files belong together only if
 * their logs have the same entries, if a member has continued one log with the other, or if a log
 * mentions a backup. One founding is not enough, because its logs can diverge, after {@code
 * --force-new-cluster} or on copied disks. A backup without a log goes by its founding; any other
 * file is a group of its own.
 */
final class ClusterGrouping {

  /** The result of comparing two logs. */
  private enum Overlap {
    SAME,
    DIFFERENT,
    /** Neither is known to lead to the end of the other. */
    UNKNOWN
  }

  private static final class Group {
    private final long clusterId;
    private long founding;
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
    long founding =
        segments.stream()
            .flatMap(each -> each.chunks().stream())
            .mapToLong(chunk -> chunk.origin().founding())
            .reduce(BackupClaim.UNKNOWN, ClusterGrouping::known);
    Group found = null;
    for (Group group : List.copyOf(groups)) {
      if (group.clusterId != clusterId || !isSameLog(line, founding, group)) {
        continue;
      }
      if (found == null) {
        found = group;
      } else if (continues(line, found) && continues(line, group) && !differ(found, group)) {
        found.founding = known(found.founding, group.founding);
        found.lines.addAll(group.lines);
        found.memberIds.addAll(group.memberIds);
        groups.remove(group);
      }
    }
    if (found == null) {
      found = new Group(clusterId);
      groups.add(found);
    }
    found.founding = known(found.founding, founding);
    found.lines.add(line);
    for (Archive.LogSegment segment : segments) {
      for (ChunkHeader chunk : segment.chunks()) {
        found.memberIds.add(chunk.origin().memberId());
      }
    }
  }

  /** An upgraded member continues a log whose earlier chunks name no founding. */
  private static long known(long earlier, long later) {
    return later == BackupClaim.UNKNOWN ? earlier : later;
  }

  /** Whether a log has the end of a group, and not just a part of its past. */
  private boolean continues(long line, Group group) throws IOException {
    long last = Collections.max(group.lines, Comparator.comparingLong(this::lastIndex));
    return compare(last, line) == Overlap.SAME;
  }

  private boolean differ(Group first, Group second) throws IOException {
    for (long one : first.lines) {
      for (long other : second.lines) {
        if (compare(one, other) == Overlap.DIFFERENT || compare(other, one) == Overlap.DIFFERENT) {
          return true;
        }
      }
    }
    return isOfAnotherFounding(first, second.founding);
  }

  private static boolean isOfAnotherFounding(Group group, long founding) {
    boolean bothKnown = founding != BackupClaim.UNKNOWN && group.founding != BackupClaim.UNKNOWN;
    return bothKnown && founding != group.founding;
  }

  private boolean isSameLog(long line, long founding, Group group) throws IOException {
    if (isOfAnotherFounding(group, founding)) {
      return false;
    }
    long reach = -1;
    for (long other : group.lines) {
      Overlap one = compare(line, other);
      Overlap reverse = compare(other, line);
      if (one == Overlap.DIFFERENT || reverse == Overlap.DIFFERENT) {
        return false;
      } else if (one == Overlap.SAME || reverse == Overlap.SAME) {
        reach = Math.max(reach, lastIndex(other));
      }
    }
    // If the group has gone on elsewhere, the two may only have their past in common.
    long latestStart =
        group.lines.stream()
            .mapToLong(other -> lines.get(other).getFirst().name().firstIndex())
            .max()
            .orElseThrow();
    return reach >= 0 && latestStart <= reach + 1;
  }

  private long lastIndex(long line) {
    return lines.get(line).stream().mapToLong(each -> each.name().lastIndex()).max().orElseThrow();
  }

  /** Compares the newest entry of one log that the other one should also contain. */
  private Overlap compare(long line, long other) throws IOException {
    long end = lastIndex(line);
    if (lines.get(other).stream()
        .flatMap(segment -> segment.chunks().stream())
        .anyMatch(chunk -> chunk.origin().continues().getOrDefault(line, -1L) >= end)) {
      return Overlap.SAME;
    }
    for (Archive.LogSegment segment : lines.get(line).reversed()) {
      ChunkHeader.Link link = segment.chunks().getLast().link();
      Overlap overlap = link == null ? Overlap.UNKNOWN : find(link, lines.get(other));
      if (overlap != Overlap.UNKNOWN) {
        // Logs that have diverged agree on earlier entries, too.
        boolean tells = overlap == Overlap.DIFFERENT || segment.name().lastIndex() == end;
        return tells ? overlap : Overlap.UNKNOWN;
      }
    }
    return Overlap.UNKNOWN;
  }

  private Overlap find(ChunkHeader.Link link, List<Archive.LogSegment> segments)
      throws IOException {
    for (Archive.LogSegment segment : segments) {
      for (ChunkHeader chunk : segment.chunks()) {
        if (chunk.link() != null && chunk.link().index() == link.index()) {
          return chunk.link().equals(link) ? Overlap.SAME : Overlap.DIFFERENT;
        }
      }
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

  /** Adds a backup that is followed by an archived log. */
  void addMentioned(Archive.RestorePath restorePath, long line) {
    for (Group group : groups) {
      if (group.lines.contains(line)) {
        group.memberIds.add(restorePath.backup().memberId());
        group.restorePaths.add(restorePath);
      }
    }
  }

  /** Adds a backup that no log mentions, with the founding that has claimed it. */
  void addUnmentioned(Archive.RestorePath restorePath, long founding) {
    List<Group> named =
        groups.stream()
            .filter(group -> founding != BackupClaim.UNKNOWN && group.founding == founding)
            .toList();
    // Among the diverged logs of a founding, such backups make one more group, which is the last.
    if (named.isEmpty() || (named.size() > 1 && !named.getLast().lines.isEmpty())) {
      named = List.of(new Group(0));
      groups.addAll(named);
    }
    Group found = named.getLast();
    found.founding = founding;
    found.memberIds.add(restorePath.backup().memberId());
    found.restorePaths.add(restorePath);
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
                    group.founding,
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

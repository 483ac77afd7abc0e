package dev.balsa.server.storage.archive;

import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The other lineages that a member knows to be its own log. After a gap, nothing in the archive
 * tells them from those of a server on a copy of the data directory, so its chunks name them.
 *
 * <p>Each is known only up to an index: a copy has the same knowledge, but not what the original
 * has archived since.
 */
final class Predecessors {

  private final ArchiveDirectory directory;
  private final MemberLogReader log;
  private final ArchiveSource member;

  /** Where the member notes, for its next start, how far it has followed a lineage. */
  private final MarkerFile position;

  /** The last writers of the founding's unknown lineages, unless they had been removed. */
  private Set<Long> otherWriters = Set.of();

  Predecessors(
      ArchiveDirectory directory, MemberLogReader log, ArchiveSource member, MarkerFile position) {
    this.directory = directory;
    this.log = log;
    this.member = member;
    this.position = position;
  }

  /** Notes that a lineage is this member's log up to an index. */
  void remember(long line, long index) throws IOException {
    position.set(List.of("%x-%x".formatted(line, index)));
  }

  /** Whether a member has been removed since the last search, so that another may find more. */
  boolean isOutdated() {
    return otherWriters.stream().anyMatch(member::wasRemoved);
  }

  /**
   * The known lineages in the archive, each with the index up to which it is this log.
   *
   * @param earlier the result of the last search
   */
  Map<Long, Long> find(long founding, Map<Long, Long> earlier) throws IOException {
    Map<Long, Long> known = new TreeMap<>(earlier);
    for (String value : position.values()) {
      int dash = value.indexOf('-');
      known.merge(
          Long.parseUnsignedLong(value.substring(0, dash), 16),
          Long.parseLong(value.substring(dash + 1), 16),
          Math::max);
    }
    Map<Long, LogSegmentName> lastSegments = LineageSearch.ends(directory.segments());
    Map<Long, ChunkHeader> ends = new TreeMap<>();
    // The lowest index at which any log has left each lineage.
    Map<Long, Long> leftAt = new TreeMap<>(known);
    for (LogSegmentName last : lastSegments.values()) {
      try {
        ChunkHeader end = directory.headers(last).getLast();
        ends.put(last.line(), end);
        end.origin().continues().forEach((line, index) -> leftAt.merge(line, index, Math::min));
      } catch (UnreadableFileException | NoSuchFileException _) {
        // the lineage is known only as far as it was noted; retention reports the damage
      }
    }
    Set<Long> writers = new HashSet<>();
    for (long line : ends.keySet()) {
      ChunkHeader end = ends.get(line);
      ChunkHeader.Link link = end.link();
      boolean ofFounding = founding != BackupClaim.UNKNOWN && end.origin().founding() == founding;
      boolean ofRemoved = ofFounding && member.wasRemoved(end.origin().memberId());
      // --force-new-cluster removes members, too, and their log may have writes that this one
      // lacks. Once this log is truncated, only the index at which it was left tells.
      boolean replaced = ofRemoved && leftAt.getOrDefault(line, Long.MAX_VALUE) >= end.lastIndex();
      if (known.getOrDefault(line, -1L) >= end.lastIndex() || isOwn(link, replaced)) {
        known.merge(line, end.lastIndex(), Math::max);
        end.origin().continues().forEach((other, index) -> known.merge(other, index, Math::max));
      } else if (ofRemoved && link != null) {
        known.putIfAbsent(line, 0L); // so that the chunks record that it is another log
      } else if (ofFounding && !ofRemoved) {
        writers.add(end.origin().memberId());
      }
    }
    otherWriters = writers;
    known.keySet().retainAll(lastSegments.keySet());
    return known;
  }

  /** Whether this log has a lineage's end, or begins after that of a member that it replaces. */
  private boolean isOwn(ChunkHeader.Link end, boolean replaced) throws IOException {
    return end != null
        && end.index() <= member.index()
        && (log.has(end) || (replaced && log.beginsAfter(end.index())));
  }
}

package dev.balsa.server.storage.archive;

import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The other lineages that a member knows to be its own log. After a gap, nothing in the archive
 * tells them from those of a server on a copy of the data directory, so its chunks name them.
 *
 * <p>Each is known only up to an index: a copy has the same knowledge, but not what the original
 * has archived since.
 *
 * @param position where the member notes, for its next start, how far it has followed a lineage
 */
record Predecessors(
    ArchiveDirectory directory, MemberLogReader log, ArchiveSource member, MarkerFile position) {

  /** Notes that a lineage is this member's log up to an index. */
  void remember(long line, long index) throws IOException {
    position.set(List.of("%x-%x".formatted(line, index)));
  }

  /** The known lineages in the archive, each with the index up to which it is this log. */
  Map<Long, Long> find(long founding) throws IOException {
    Map<Long, Long> known = new TreeMap<>();
    for (String value : position.values()) {
      int dash = value.indexOf('-');
      known.put(
          Long.parseUnsignedLong(value.substring(0, dash), 16),
          Long.parseLong(value.substring(dash + 1), 16));
    }
    Map<Long, LogSegmentName> ends = LineageSearch.ends(directory.segments());
    for (LogSegmentName last : ends.values()) {
      ChunkHeader end;
      try {
        end = directory.headers(last).getLast();
      } catch (UnreadableFileException | NoSuchFileException _) {
        continue; // the lineage is known only as far as it was noted; retention reports the damage
      }
      if (known.getOrDefault(last.line(), -1L) >= end.lastIndex() || isOwn(end, founding)) {
        known.merge(last.line(), end.lastIndex(), Math::max);
        end.origin().continues().forEach((line, index) -> known.merge(line, index, Math::max));
      }
    }
    known.keySet().retainAll(ends.keySet());
    return known;
  }

  /** Whether this log has a lineage's end, or begins after that of a member that it replaces. */
  private boolean isOwn(ChunkHeader end, long founding) throws IOException {
    ChunkHeader.Link link = end.link();
    if (link == null || link.index() > member.index()) {
      return false;
    }
    return log.has(link)
        || (founding != BackupClaim.UNKNOWN
            && end.origin().founding() == founding
            && member.wasRemoved(end.origin().memberId())
            && log.beginsAfter(link.index()));
  }
}

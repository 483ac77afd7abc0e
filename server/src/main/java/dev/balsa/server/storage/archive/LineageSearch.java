package dev.balsa.server.storage.archive;

import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the lineage in the archive that a member can continue: the newest one whose end is in the
 * member's own log. Names and ids are not enough: a restored cluster has those of the old one, but
 * a different log.
 */
final class LineageSearch {

  private static final Log LOG = Log.of(LineageSearch.class);

  /** Maximum number of lineages to check; older ones end before any log that still exists. */
  private static final int MAX_LINES = 16;

  /**
   * A lineage that this member's log continues.
   *
   * @param at the time of its newest segment
   * @param lastIndex of its newest entry
   * @param writer the member that wrote it
   */
  record Found(
      long line, Instant at, long lastIndex, ChunkHeader.Link link, boolean based, long writer) {}

  private final ArchiveDirectory directory;
  private final MemberLogReader log;
  private boolean isAhead;

  LineageSearch(ArchiveDirectory directory, MemberLogReader log) {
    this.directory = directory;
    this.log = log;
  }

  /**
   * Searches the archive.
   *
   * @param applied the applied index of the member
   * @return null if there is none, or the member has to apply more entries first
   */
  Found find(long applied) throws IOException {
    List<LogSegmentName> all = directory.segments();
    Map<Long, LogSegmentName> ends = ends(all);
    Set<Long> seen = new HashSet<>();
    for (int i = all.size() - 1; i >= 0 && seen.size() < MAX_LINES; i--) {
      LogSegmentName newest = ends.get(all.get(i).line());
      if (seen.add(newest.line())) {
        Found found = inspect(newest, applied);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  /** The last segment of each lineage; by index, because the writers' clocks may differ. */
  static Map<Long, LogSegmentName> ends(List<LogSegmentName> oldestFirst) {
    Map<Long, LogSegmentName> ends = new TreeMap<>();
    for (LogSegmentName segment : oldestFirst) {
      ends.merge(
          segment.line(), segment, (one, next) -> next.lastIndex() < one.lastIndex() ? one : next);
    }
    return ends;
  }

  private Found inspect(LogSegmentName newest, long applied) throws IOException {
    List<ChunkHeader> chunks;
    try {
      chunks = directory.headers(newest);
    } catch (UnreadableFileException e) {
      LOG.warn(
          "cannot resume the archive from an unreadable log segment", "reason", e.getMessage());
      return null;
    }
    ChunkHeader end = chunks.get(chunks.size() - 1);
    ChunkHeader.Link link = end.link();
    boolean known = link != null && log.has(link);
    if (end.lastIndex() > applied) {
      isAhead |= known || (link != null && link.index() > applied);
      return null;
    } else if (!known || log.hasGapAfter(end.lastIndex())) {
      return null;
    }
    return new Found(
        newest.line(), newest.at(), end.lastIndex(), link, end.based(), end.origin().memberId());
  }

  /** Whether there may be a lineage to continue once this member has applied more entries. */
  boolean isAhead() {
    return isAhead;
  }
}

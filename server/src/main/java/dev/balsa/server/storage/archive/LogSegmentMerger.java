package dev.balsa.server.storage.archive;

import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Merges the log segments of each past hour into one file, because a segment every few seconds
 * would make thousands of files a day.
 *
 * <p>The merged file is complete before the others are removed, so that nothing is missing at any
 * time. Files left by a crash are removed when that hour is checked again.
 */
final class LogSegmentMerger {

  /** Maximum size of a merged file, which is held in memory while it is written. */
  private final long maxBytes;

  private static final Log LOG = Log.of(LogSegmentMerger.class);

  private final ArchiveDirectory directory;
  private final long memberId;

  /** Segments from before this hour are already merged. */
  private Instant done = Instant.EPOCH;

  LogSegmentMerger(ArchiveDirectory directory, long memberId, long maxBytes) {
    this.maxBytes = maxBytes;
    this.directory = directory;
    this.memberId = memberId;
  }

  /**
   * Merges the segments of one past hour, if there is one that was not checked yet.
   *
   * @param coordination the lineage of the segments
   * @param now the wall-clock time
   */
  void merge(BackupCoordination coordination, Instant now) throws IOException {
    Instant present = now.truncatedTo(ChronoUnit.HOURS);
    if (!done.isBefore(present)) {
      return;
    }
    List<LogSegmentName> past =
        directory.segments().stream()
            .filter(segment -> segment.line() == coordination.id())
            .filter(segment -> !segment.at().isBefore(done) && segment.at().isBefore(present))
            .toList();
    if (past.isEmpty()) {
      done = present;
      return;
    }
    Instant hour = past.get(0).at().truncatedTo(ChronoUnit.HOURS);
    Instant next = hour.plus(1, ChronoUnit.HOURS);
    List<LogSegmentName> segments =
        past.stream()
            .filter(segment -> segment.at().isBefore(next))
            .sorted(
                Comparator.comparingLong(LogSegmentName::firstIndex)
                    .thenComparing(LogSegmentName::hasEntries)
                    .thenComparing(LogSegmentName::lastIndex, Comparator.reverseOrder()))
            .toList();
    if (!segments.stream().allMatch(coordination::mayMerge)) {
      return;
    }
    try {
      merge(segments);
    } catch (Chunk.DamagedException e) {
      LOG.warn(
          "failed to merge archived log segments; leaving them unmerged", "reason", e.getMessage());
    }
    done = next;
  }

  private void merge(List<LogSegmentName> segments) throws IOException {
    List<LogSegmentName> group = new ArrayList<>();
    long bytes = 0;
    for (LogSegmentName segment : segments) {
      long last = group.isEmpty() ? 0 : group.get(group.size() - 1).lastIndex();
      boolean follows = group.isEmpty() || segment.firstIndex() <= last + 1;
      long size = directory.size(segment);
      if (!follows || bytes + size > maxBytes) {
        write(group);
        group.clear();
        bytes = 0;
      }
      group.add(segment);
      bytes += size;
    }
    write(group);
  }

  private void write(List<LogSegmentName> group) throws IOException {
    if (group.size() < 2) {
      return;
    }
    List<Chunk> chunks = new ArrayList<>();
    LogSegmentName first = group.get(0);
    LogSegmentName newest = first;
    long last = 0;
    for (LogSegmentName segment : group) {
      boolean adds = segment.lastIndex() > last;
      for (Chunk chunk : directory.read(segment)) {
        if (adds || !chunk.header().backups().isEmpty()) {
          chunks.add(chunk);
        }
      }
      last = Math.max(last, segment.lastIndex());
      newest = segment.at().isAfter(newest.at()) ? segment : newest;
    }
    LogSegmentName merged = new LogSegmentName(first.line(), newest.at(), first.firstIndex(), last);
    directory.write(merged, memberId, chunks);
    for (LogSegmentName segment : group) {
      if (!segment.equals(merged)) {
        directory.delete(segment);
      }
    }
  }
}

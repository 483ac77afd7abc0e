package dev.balsa.server.storage.archive;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Copies consecutive log segments into one file, a segment in each step. It deletes nothing. */
final class SegmentMerge implements Closeable {

  private static final Comparator<LogSegmentName> LOG_ORDER =
      Comparator.comparingLong(LogSegmentName::firstIndex)
          .thenComparing(LogSegmentName::hasEntries)
          .thenComparing(LogSegmentName::lastIndex, Comparator.reverseOrder());

  private final ArchiveDirectory directory;
  private final long memberId;
  private final List<LogSegmentName> group;
  private final LogSegmentName merged;
  private final Set<ChunkHeader.Backup> mentioned = new HashSet<>();

  /** Null until a segment has been read, which shows that the drive is mounted. */
  private BackupStore.Upload upload;

  private int copied;
  private long lastIndex;

  /**
   * @param group one of {@link #groups}
   */
  SegmentMerge(ArchiveDirectory directory, long memberId, List<LogSegmentName> group) {
    this.directory = directory;
    this.memberId = memberId;
    this.group = group;
    this.merged =
        new LogSegmentName(
            group.get(0).line(),
            group.stream().map(LogSegmentName::at).max(Comparator.naturalOrder()).orElseThrow(),
            group.get(0).firstIndex(),
            group.stream().mapToLong(LogSegmentName::lastIndex).max().orElseThrow());
  }

  /** Divides segments into groups of two or more that have no gap and fit into one file. */
  static List<List<LogSegmentName>> groups(
      List<LogSegmentName> segments, ToLongFunction<LogSegmentName> sizes, long maxBytes) {
    List<List<LogSegmentName>> groups = new ArrayList<>();
    long bytes = 0;
    long last = 0;
    for (LogSegmentName segment : segments.stream().sorted(LOG_ORDER).toList()) {
      long size = sizes.applyAsLong(segment);
      if (groups.isEmpty() || segment.firstIndex() > last + 1 || bytes + size > maxBytes) {
        groups.add(new ArrayList<>());
        bytes = 0;
        last = 0;
      }
      groups.get(groups.size() - 1).add(segment);
      bytes += size;
      last = Math.max(last, segment.lastIndex());
    }
    groups.removeIf(group -> group.size() < 2);
    return groups;
  }

  /** The segment that the next step reads. */
  LogSegmentName next() {
    return group.get(copied);
  }

  /** Copies a segment; returns false once the file is complete and durable. */
  boolean step() throws IOException {
    List<Chunk> chunks = directory.read(next());
    if (upload == null) {
      String temporary = ArchiveDirectory.unfinished("merge", merged, memberId);
      upload = directory.store().create(merged.text(), temporary);
    }
    for (Chunk chunk : chunks) {
      if (mentioned.addAll(chunk.header().backups()) || next().lastIndex() > lastIndex) {
        chunk.writeTo(upload.out());
      }
    }
    lastIndex = Math.max(lastIndex, next().lastIndex());
    if (++copied < group.size()) {
      return true;
    }
    upload.commit();
    return false;
  }

  /** The segments that the complete file makes redundant. It may have the name of one. */
  List<LogSegmentName> replaced() {
    return group.stream().filter(segment -> !segment.equals(merged)).toList();
  }

  @Override
  public void close() throws IOException {
    if (upload != null) {
      upload.close();
    }
  }
}

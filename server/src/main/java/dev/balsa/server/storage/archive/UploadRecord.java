package dev.balsa.server.storage.archive;

import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Records which files of a backup directory have been uploaded: backups by name, and each lineage
 * up to a segment. Times in names are not used, because clocks may jump. The file is in the
 * member's data directory, because members of other clusters may have the same ID and backup
 * directory.
 *
 * <pre>
 *   balsa-8e9e05c52164694d-20300102T030405Z-r42.db           the last backup, and the last segment,
 *   balsa-log-1f0c3a5e9b7d2468-20300102T030410Z-52-7012.seg  which is all that early releases write
 *   balsa-8e9e05c52164694d-20300101T030405Z-r17.db           all uploaded backups and ends of lineages, in any order
 *   ...
 * </pre>
 */
final class UploadRecord {

  /** Number of lines in the file of an early release. */
  private static final int EARLY_LINES = 2;

  private final Disk disk;
  private final Path file;
  private final Path earlier;
  private final Set<String> backups = new TreeSet<>();
  private final Map<Long, LogSegmentName> ends = new TreeMap<>();
  private String lastBackup = "";
  private String lastSegment = "";

  /**
   * @param earlier the file of releases that kept it in the backup directory, used until there is
   *     one of this release
   */
  UploadRecord(Disk disk, Path file, Path earlier) {
    this.disk = disk;
    this.file = file;
    this.earlier = earlier;
  }

  /**
   * Reads the file, if it exists.
   *
   * @param directory its files tell what an early release has uploaded
   * @param now the wall-clock time
   */
  void load(ArchiveDirectory directory, Instant now) throws IOException {
    Path found = disk.exists(file) ? file : earlier;
    if (!disk.exists(found)) {
      return;
    }
    List<String> lines;
    try (DiskFile input = disk.open(found, Disk.Access.READ)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) input.sizeBytes());
      input.read(bytes, 0);
      lines =
          new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8).lines().toList();
    }
    for (String line : lines) {
      BackupName.parse(line).ifPresent(this::add);
      LogSegmentName.parse(line).ifPresent(this::add);
    }
    lastBackup = lines.isEmpty() ? "" : lines.get(0);
    lastSegment = lines.size() < EARLY_LINES ? "" : lines.get(1);
    if (lines.size() <= EARLY_LINES) {
      addEarlier(directory, now);
    }
  }

  /**
   * Adds the files that an early release had uploaded or skipped. Those releases compared the times
   * in the names, and skipped files that seemed to be older.
   */
  private void addEarlier(ArchiveDirectory directory, Instant now) throws IOException {
    Optional<BackupName> backup = BackupName.parse(lastBackup);
    if (backup.isPresent()) {
      for (BackupName each : directory.backups()) {
        if (!each.at().isAfter(backup.get().at()) && each.revision() <= backup.get().revision()) {
          backups.add(each.text());
        }
      }
    }
    Optional<LogSegmentName> segment = LogSegmentName.parse(lastSegment);
    if (segment.isPresent() && !segment.get().at().isAfter(now)) {
      for (LogSegmentName each : directory.segments()) {
        if (each.line() != segment.get().line() && !each.at().isAfter(segment.get().at())) {
          ends.merge(each.line(), each, (a, b) -> b.isBehind(a) ? b : a);
        }
      }
    }
  }

  boolean has(BackupName backup) {
    return backups.contains(backup.text());
  }

  boolean has(LogSegmentName segment) {
    LogSegmentName end = ends.get(segment.line());
    return end != null && !segment.isBehind(end);
  }

  /** The last uploaded segment of each lineage. */
  Collection<LogSegmentName> ends() {
    return ends.values();
  }

  void add(BackupName backup) {
    lastBackup = backup.text();
    backups.add(lastBackup);
  }

  void add(LogSegmentName segment) {
    lastSegment = segment.text();
    ends.put(segment.line(), segment);
  }

  /** Writes the file, without entries for removed files. */
  void save(List<BackupName> presentBackups, List<LogSegmentName> presentSegments)
      throws IOException {
    backups.retainAll(presentBackups.stream().map(BackupName::text).toList());
    ends.keySet().retainAll(presentSegments.stream().map(LogSegmentName::line).toList());
    StringBuilder text = new StringBuilder(lastBackup + "\n" + lastSegment + "\n");
    backups.forEach(name -> text.append(name).append('\n'));
    ends.values().forEach(segment -> text.append(segment.text()).append('\n'));
    if (backups.isEmpty() && ends.isEmpty()) {
      text.append('\n');
    }
    Path unfinished = file.resolveSibling(file.getFileName() + BackupName.UNFINISHED);
    if (disk.exists(unfinished)) {
      disk.delete(unfinished);
    }
    try (DiskFile input = disk.open(unfinished, Disk.Access.CREATE)) {
      input.write(ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8)), 0);
      input.sync();
    }
    disk.rename(unfinished, file);
  }
}

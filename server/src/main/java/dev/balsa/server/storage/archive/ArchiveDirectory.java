package dev.balsa.server.storage.archive;

import dev.balsa.raft.Entry;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.wal.disk.BackupDisk;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Reads and writes log segments in a directory that may contain other files. A segment gets its
 * name only when it is complete and durable.
 */
public final class ArchiveDirectory {

  private static final Log LOG = Log.of(ArchiveDirectory.class);

  private final BackupStore store;
  private final Identities identities;

  /** The disk for backups, which need not support everything that a member's own disk must. */
  public static Disk disk(Environment environment) {
    return new BackupDisk(
        environment.disk(),
        (directory, why) ->
            LOG.warn(
                "the backup directory's file system does not support directory fsync; the newest"
                    + " files may be lost in a power failure",
                "directory",
                directory,
                "error",
                why.getMessage()));
  }

  /** For writing, and for reading unencrypted headers. */
  public ArchiveDirectory(Disk disk, Path directory) {
    this(new DirectoryStore(disk, directory), Identities.NONE);
  }

  /**
   * For reading entries.
   *
   * @param identities the private keys for encrypted entries
   */
  public ArchiveDirectory(BackupStore store, Identities identities) {
    this.store = store;
    this.identities = identities;
  }

  /** Where the files are. */
  public BackupStore store() {
    return store;
  }

  /** All segments in chronological order, those of a lineage in log order. */
  public List<LogSegmentName> segments() throws IOException {
    return segmentsIn(store.list());
  }

  /** The segments of a lineage from a time on. A bucket lists them without paging through all. */
  List<LogSegmentName> segments(long line, Instant since) throws IOException {
    String prefix = LogSegmentName.prefix(line);
    return segmentsIn(store.list(prefix, prefix + BackupName.TIME.format(since)));
  }

  private static List<LogSegmentName> segmentsIn(List<String> names) {
    List<LogSegmentName> found = new ArrayList<>();
    for (String name : names) {
      LogSegmentName.parse(name).ifPresent(found::add);
    }
    found.sort(
        Comparator.comparing(LogSegmentName::at)
            .thenComparingLong(LogSegmentName::lastIndex)
            .thenComparingLong(LogSegmentName::firstIndex));
    return found;
  }

  /** All complete backups, oldest first. */
  public List<BackupName> backups() throws IOException {
    return backupsIn(store.list());
  }

  /** The complete backups among these file names, oldest first. */
  public static List<BackupName> backupsIn(List<String> names) {
    List<BackupName> found = new ArrayList<>();
    for (String name : names) {
      BackupName.parse(name).ifPresent(found::add);
    }
    found.sort(Comparator.comparing(BackupName::at).thenComparingLong(BackupName::revision));
    return found;
  }

  /** The path of a backup. */
  public Path file(BackupName name) {
    return store.path(name.text());
  }

  /** The path of a segment. */
  public Path file(LogSegmentName name) {
    return store.path(name.text());
  }

  /**
   * Writes a segment.
   *
   * @param writer the id of this member; another one may write the same segment at the same time
   * @return its size in bytes
   */
  long write(LogSegmentName name, long writer, List<Chunk> chunks) throws IOException {
    BackupStore.Upload upload = store.create(name.text(), unfinished("log", name, writer));
    try (upload) {
      for (Chunk chunk : chunks) {
        chunk.writeTo(upload.out());
      }
      upload.commit();
    }
    return upload.sizeBytes();
  }

  /** Has the lineage in it, because a member of another cluster may have the writer's ID. */
  static String unfinished(String task, LogSegmentName name, long writer) {
    return "balsa-%s-%x-%x%s".formatted(task, writer, name.line(), BackupName.UNFINISHED);
  }

  /** Removes a segment, unless another member has already done so. */
  void delete(LogSegmentName name) throws IOException {
    store.delete(name.text());
  }

  /**
   * Reads the chunks of a segment.
   *
   * @throws Chunk.DamagedException if it is damaged
   */
  public List<Chunk> read(LogSegmentName name) throws IOException {
    return read(name, false);
  }

  /**
   * Reads the headers of the chunks in a segment, but not their entries.
   *
   * @throws Chunk.DamagedException if the part that is read is damaged
   */
  public List<ChunkHeader> headers(LogSegmentName name) throws IOException {
    return read(name, true).stream().map(Chunk::header).toList();
  }

  private List<Chunk> read(LogSegmentName name, boolean skipBodies) throws IOException {
    List<Chunk> chunks = new ArrayList<>();
    try (InputStream in = store.open(name.text())) {
      Chunk chunk = Chunk.read(in, skipBodies);
      while (chunk != null) {
        chunks.add(chunk);
        chunk = Chunk.read(in, skipBodies);
      }
      if (chunks.isEmpty()) {
        throw new Chunk.DamagedException("the file is empty");
      }
    } catch (Chunk.DamagedException e) {
      throw new Chunk.DamagedException(file(name) + " is damaged: " + e.getMessage());
    }
    return chunks;
  }

  /**
   * Decodes the entries of a chunk.
   *
   * @throws Chunk.DamagedException if they do not match its header
   * @throws IOException if they are encrypted and no key fits
   */
  public List<Entry> entries(Chunk chunk) throws IOException {
    ChunkHeader header = chunk.header();
    return Chunk.unpack(header, header.sealed() ? identities.open(chunk.body()) : chunk.body());
  }

  /**
   * Whether the entries of a chunk can be read: they are not encrypted, or there is a private key.
   */
  boolean canOpen(ChunkHeader chunk) {
    return !chunk.sealed() || !identities.isEmpty();
  }
}

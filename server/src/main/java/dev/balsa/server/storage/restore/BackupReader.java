package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.MvccException;
import dev.balsa.server.storage.archive.Archive.LogSegment;
import dev.balsa.server.storage.archive.Archive.RestorePath;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.ArchiveReplay;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Chunk;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.archive.UnreadableFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.LongConsumer;

/**
 * Reads the backup and the archived log of a restore path, for a member and for {@code balsautl}.
 *
 * @param scratch a downloaded or decrypted copy goes into this directory, or one above it
 */
public record BackupReader(BackupStore store, Identities identities, Path scratch) {

  public ArchiveDirectory directory() {
    return new ArchiveDirectory(store, identities);
  }

  public BackupFile open(RestorePath path) throws IOException {
    return BackupFile.open(store, path.backup(), identities, scratch);
  }

  /**
   * Whether a path ends before a log index. The name of a backup that no log mentions cannot tell:
   * a member that was cut off takes new backups of an old state.
   */
  public boolean endsBefore(RestorePath path, long index) throws IOException {
    if (index == 0 || path.lastIndex() > 0) {
      return path.lastIndex() < index;
    }
    try (BackupFile backup = open(path)) {
      return backup.index() < index;
    } catch (MvccException e) {
      throw new IOException("cannot read " + path.backup().text() + ": " + e.getMessage(), e);
    }
  }

  /**
   * Applies the log of a path, until the replay is done or has reached an index.
   *
   * @param progress receives the number of entries that were applied so far
   */
  public void replay(RestorePath path, ArchiveReplay replay, long lastIndex, LongConsumer progress)
      throws IOException {
    ArchiveDirectory directory = directory();
    Instant reached = path.backup().at();
    for (LogSegment segment : path.segments()) {
      if (replay.index() >= lastIndex || replay.isDone()) {
        return;
      }
      try {
        for (Chunk chunk : directory.read(segment.name())) {
          if (chunk.header().lastIndex() > replay.index()) {
            replay.apply(chunk.header(), directory.entries(chunk), lastIndex);
            progress.accept(replay.index() - path.firstIndex());
          }
        }
      } catch (UnreadableFileException e) {
        throw new IOException(e.getMessage() + until(reached), e);
      } catch (IllegalStateException | MvccException e) {
        throw new IOException(
            "%s cannot be applied: %s%s"
                .formatted(directory.file(segment.name()), e.getMessage(), until(reached)),
            e);
      }
      reached = Instant.ofEpochMilli(segment.lastMillis());
    }
  }

  private static String until(Instant reached) {
    return "; a restore is possible until --at " + reached.truncatedTo(ChronoUnit.SECONDS);
  }
}

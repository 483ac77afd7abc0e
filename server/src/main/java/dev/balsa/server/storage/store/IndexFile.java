package dev.balsa.server.storage.store;

import dev.balsa.mvcc.SavedIndex;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.View;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.DiskInputStream;
import dev.balsa.wal.disk.DiskOutputStream;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Path;

/**
 * The saved key index in a store's directory; also decides when it should be saved again.
 *
 * <p>The cost of saving depends on the number of keys. Without saving, the next start has to read
 * all revisions since the last save. So the index is saved when these are half as many as the
 * records (sooner in a very large store), and never for a small store, which is read quickly
 * anyway. Used by one thread at a time.
 */
final class IndexFile implements SavedIndex {

  static final String NAME = DirectoryEntry.KEY_INDEX.label();
  static final String TEMP_NAME = NAME + ".new";

  /** Fewer records than this are read in a tenth of a second at the start. */
  static final long MIN_RECORDS = 50_000;

  /** So are files of this size, however few records they have. */
  static final long MIN_BYTES = 16L << 20;

  /** With fewer new revisions than this, the index is not saved at a stop. */
  private static final long MIN_REVISIONS_AT_STOP = 10_000;

  /** A start reads about this many changes in half a minute. */
  private static final long LONG_START_CHANGES = 8_000_000;

  /** A rebuild reads this many records in a few seconds. A multiple of the store's own interval. */
  private static final long RECORDS_PER_LOG_LINE = 1 << 21;

  private static final int BUFFER_BYTES = 1 << 20;
  private static final Log LOG = Log.of(IndexFile.class);

  private final Disk disk;
  private final Path directory;
  private final long minRecords;

  /** The revision of the saved index; 0 if it cannot be used. Written by the thread that saves. */
  private volatile long savedRevision;

  /** The number of versions in the history at that time. */
  private volatile long savedVersions;

  /**
   * @param minRecords the index of a store with fewer records is not saved, unless it has been
   *     before
   */
  IndexFile(Disk disk, Path directory, long minRecords) {
    this.disk = disk;
    this.directory = directory;
    this.minRecords = minRecords;
  }

  // ---- At the start.

  @Override
  public ReadableByteChannel open() throws IOException {
    removeUnfinished();
    Path file = directory.resolve(NAME);
    if (!disk.exists(file)) {
      return null;
    }
    InputStream in = new DiskInputStream(disk.open(file, Disk.Access.READ));
    return Channels.newChannel(new BufferedInputStream(in, BUFFER_BYTES));
  }

  @Override
  public void used(long revision, long storeRevision) {
    savedRevision = revision;
    LOG.info("loaded the key index", "saved-at", revision, "revision", storeRevision);
  }

  @Override
  public void refused(String reason) {
    LOG.warn(
        "ignoring the saved key index; rebuilding it from the history",
        "file",
        directory.resolve(NAME),
        "reason",
        reason);
  }

  /** Shows the operator that a long start makes progress. */
  static void logRebuild(long records) {
    if (records > 0 && records % RECORDS_PER_LOG_LINE == 0) {
      LOG.info("rebuilding the key index", "records", records);
    }
  }

  /** Called when the store is open, whether or not the saved index was used. */
  void opened(View view) {
    if (savedRevision > 0) {
      savedVersions = view.versionCount() - (view.revision() - savedRevision);
    }
  }

  // ---- When to save.

  /** How much a start would have to read in addition to the saved index. */
  private long changes(View view) {
    return Math.max(view.revision() - savedRevision, view.versionCount() - savedVersions);
  }

  /** Whether enough has changed to slow down the next start noticeably. */
  boolean isDue(View view) {
    long records = view.versionCount();
    return records >= minRecords && changes(view) >= Math.max(2 * minRecords, maxChanges(records));
  }

  /** Saving costs a fixed share of the work of writing, so the limit must grow with the store. */
  private static long maxChanges(long records) {
    return Math.max(Math.min(records / 2, LONG_START_CHANGES), records / 16);
  }

  /** Whether the index must be saved before a compaction at this revision, to remain usable. */
  boolean isDueBefore(long compactRevision, View view) {
    return savedRevision > 0 && savedRevision < compactRevision;
  }

  /** Whether saving it now makes the next start faster. */
  boolean isDueAtStop(View view) {
    return view.versionCount() >= minRecords
        && (changes(view) >= Math.min(minRecords, MIN_REVISIONS_AT_STOP)
            || savedRevision < view.compactRevision());
  }

  // ---- Saving.

  /**
   * Writes a new file, which replaces the old one when it is durable.
   *
   * @throws IOException if it cannot be written; the old file remains
   */
  void save(Store store) throws IOException {
    removeUnfinished();
    Path temporary = directory.resolve(TEMP_NAME);
    long versions = store.view().versionCount();
    long revision;
    try (DiskFile file = disk.open(temporary, Disk.Access.CREATE)) {
      OutputStream out = new BufferedOutputStream(new DiskOutputStream(file), BUFFER_BYTES);
      revision = store.saveIndex(Channels.newChannel(out));
      out.flush();
      file.sync();
    }
    disk.rename(temporary, directory.resolve(NAME));
    disk.syncDirectory(directory);
    savedRevision = revision;
    savedVersions = versions;
  }

  private void removeUnfinished() throws IOException {
    Path temporary = directory.resolve(TEMP_NAME);
    if (disk.exists(temporary)) {
      disk.delete(temporary);
    }
  }
}

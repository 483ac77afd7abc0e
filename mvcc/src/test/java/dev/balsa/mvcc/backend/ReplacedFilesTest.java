package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompactionOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** RocksDB's own merges replace files while a {@link SpaceReclaimer} looks at them. */
class ReplacedFilesTest {

  @TempDir Path directory;

  @Test
  void deletionsThatAMergeMovesBetweenListingAndReadingStillFreeTheirSpace() throws Exception {
    RocksLibrary.load(directory);
    try (RocksOptions options = new RocksOptions(RocksConfig.MINIMAL);
        Options manual = new Options().setCreateIfMissing(true).setDisableAutoCompactions(true);
        RocksDB db = RocksDB.open(manual, directory.toString());
        MergingAfterListing racing = new MergingAfterListing(db)) {
      byte[] key = {1};
      db.put(key, new byte[10_000]);
      db.flush(options.flush);
      mergeFirstLevel(db, db.getLiveFilesMetaData(), 6);
      db.delete(key);
      db.flush(options.flush);
      SpaceReclaimer reclaimer =
          new SpaceReclaimer(
              racing,
              db.getDefaultColumnFamily(),
              options,
              new ColumnFamilyCompaction(db),
              (from, to) -> false);

      assertTrue(reclaimer.step(new byte[] {2}), "the first step finds the deletion");

      assertFalse(reclaimer.step(new byte[] {2}));
      assertEquals(List.of(), db.getLiveFilesMetaData());
    }
  }

  private static void mergeFirstLevel(RocksDB db, List<LiveFileMetaData> files, int target)
      throws RocksDBException {
    List<String> names =
        files.stream().filter(file -> file.level() == 0).map(LiveFileMetaData::fileName).toList();
    if (!names.isEmpty()) {
      try (CompactionOptions merge = new CompactionOptions()) {
        db.compactFiles(merge, names, target, 0, null);
      }
    }
  }

  /** Replaces the flushed files of a database as soon as it has listed them. */
  private static final class MergingAfterListing extends RocksDB {

    MergingAfterListing(RocksDB db) {
      super(db.getNativeHandle());
      disOwnNativeHandle();
    }

    @Override
    public List<LiveFileMetaData> getLiveFilesMetaData() {
      List<LiveFileMetaData> files = super.getLiveFilesMetaData();
      try {
        mergeFirstLevel(this, files, 5);
      } catch (RocksDBException e) {
        throw new AssertionError(e);
      }
      return files;
    }
  }
}

package dev.balsa.mvcc.backend;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.ReadOptions;
import org.rocksdb.WriteOptions;

/**
 * RocksDB's configuration, with the reasons; owns every native options object.
 *
 * <ul>
 *   <li>RocksDB's own WAL is off: the Raft log replaces it. Flushes are atomic across both column
 *       families, so after a restart the content is that of a prefix of the batches.
 *   <li>The history has its own column family. Its keys ascend, so files do not overlap and move
 *       down the levels without being rewritten; a single overwritten record among them would
 *       prevent that.
 *   <li>The store's metadata, which every batch overwrites, is in the same column family as the
 *       leases, so each new file there overlaps with all older ones. Compactions therefore wait for
 *       several files, and the first level is small: the files below it contain leases with
 *       ascending ids and move down without being rewritten. Otherwise every compaction would
 *       rewrite all leases.
 *   <li>Deletions may be scattered over the whole history, and merging a few of them would rewrite
 *       all of it. So they wait in the upper levels, each of which is half as large as the next.
 *       That sets no limit on the space of deleted records; {@link SpaceReclaimer} does. Files
 *       without deletions overlap with nothing, and are moved first.
 *   <li>Files and merges are small, so that the parts of the history with many deletions are
 *       rewritten and the others left alone.
 *   <li>A read has to look into each level's file of deletions; a Bloom filter spares it that.
 *   <li>Large values of one kind share much of their text, but each has a block of its own. A
 *       dictionary for each file lets LZ4 use that. Zstandard makes Kubernetes' pods two fifths
 *       smaller still, but a write of one takes a sixth more CPU time.
 *   <li>Blocks of 4 KiB: reads of single versions were measured a third faster than with 8 KiB.
 *   <li>One thread writes, so the support for concurrent writers is off.
 *   <li>One background thread flushes and one compacts, because machines may have only two cores. A
 *       second thread compacts only if flushed files pile up during a long compaction, so that
 *       writes do not stall until it ends.
 *   <li>Many flushed files may wait for a compaction before writes slow down. Every checkpoint
 *       flushes, so under load there are several small files a second, and while old versions are
 *       removed they overlap with all others. RocksDB's limit of 36 files would stop writes during
 *       one long compaction, and the leader would give up its role.
 *   <li>Every read verifies checksums; paranoid checks reject inconsistent files.
 * </ul>
 */
final class RocksOptions implements AutoCloseable {

  /**
   * Every supported RocksDB reads and writes this format, so applications may change their version.
   * The default changes between versions; format 7 only adds custom compression, and needs 10.4.
   */
  private static final int TABLE_FORMAT = 6;

  private static final long SMALL_WRITE_BUFFER_BYTES = 8L << 20;
  private static final long SMALL_LEVEL_BYTES = 2L << 20;
  private static final int SMALL_FILES_MERGED = 8;
  private static final int FILES_THAT_SLOW_WRITES = 160;
  private static final int FILES_THAT_STOP_WRITES = 320;
  static final long BLOCK_BYTES = 4L << 10;
  private static final long SCAN_READAHEAD_BYTES = 1L << 20;
  private static final long MAX_LOG_BYTES = 1L << 20;

  /**
   * RocksDB uses one for flushes, one for compactions, and the third only for compactions under
   * pressure.
   */
  private static final int MAX_BACKGROUND_JOBS = 3;

  static final int MERGE_THREADS = MAX_BACKGROUND_JOBS - 1;

  private static final long HISTORY_LEVEL_BYTES = 8L << 20;
  private static final int HISTORY_LEVEL_FACTOR = 2;
  private static final long HISTORY_FILE_BYTES = 8L << 20;
  private static final int FILTER_BITS_PER_KEY = 8;
  private static final int DICTIONARY_BYTES = 24 << 10;
  private static final int NEVER_SECONDS = 1_000_000_000;
  static final int RANGES_IN_MEMORY = 2_000;
  private static final int SAMPLE_BYTES = 1 << 20;

  private final Deque<AutoCloseable> owned = new ArrayDeque<>();

  final DBOptions database;
  final ColumnFamilyOptions history;
  final ColumnFamilyOptions small;
  final WriteOptions write;
  final ReadOptions read;
  final ReadOptions list;
  final ReadOptions fullScan;
  final FlushOptions flush;

  /**
   * An upper bound for the bytes of unflushed records: twice the size of all buffers, because a
   * buffer is full only after the batch that fills it.
   */
  final long maxWaitingBytes;

  RocksOptions(RocksConfig config) {
    LRUCache cache = own(new LRUCache(config.blockCacheBytes()));
    database = own(databaseOptions(config));
    history =
        own(withoutSetters(config))
            .setWriteBufferSize(config.writeBufferBytes())
            .setMaxWriteBufferNumber(config.writeBuffers())
            .setLevel0FileNumCompactionTrigger(1)
            .setMaxBytesForLevelBase(HISTORY_LEVEL_BYTES)
            .setMaxBytesForLevelMultiplier(HISTORY_LEVEL_FACTOR)
            .setTargetFileSizeBase(HISTORY_FILE_BYTES)
            .setMaxCompactionBytes(2 * HISTORY_FILE_BYTES)
            .setTableFormatConfig(
                table(cache).setFilterPolicy(own(new BloomFilter(FILTER_BITS_PER_KEY))));
    small =
        own(new ColumnFamilyOptions())
            .setWriteBufferSize(SMALL_WRITE_BUFFER_BYTES)
            .setMaxWriteBufferNumber(config.writeBuffers())
            .setLevel0FileNumCompactionTrigger(SMALL_FILES_MERGED)
            .setMaxBytesForLevelBase(SMALL_LEVEL_BYTES)
            .setTargetFileSizeBase(SMALL_LEVEL_BYTES / 4)
            .setTableFormatConfig(table(cache));
    for (ColumnFamilyOptions family : List.of(history, small)) {
      family
          .setLevel0SlowdownWritesTrigger(FILES_THAT_SLOW_WRITES)
          .setLevel0StopWritesTrigger(FILES_THAT_STOP_WRITES);
    }
    write = own(new WriteOptions()).setDisableWAL(true);
    read = own(new ReadOptions()).setVerifyChecksums(true);
    list = own(new ReadOptions()).setVerifyChecksums(true).setFillCache(false);
    list.setValueSizeSoftLimit(1 << 20); // the caller cannot know how large the values are
    fullScan =
        own(new ReadOptions())
            .setVerifyChecksums(true)
            .setFillCache(false)
            .setReadaheadSize(SCAN_READAHEAD_BYTES);
    maxWaitingBytes =
        2L * config.writeBuffers() * (config.writeBufferBytes() + SMALL_WRITE_BUFFER_BYTES);
    // A flush may stall writes: otherwise the log would keep growing.
    flush = own(new FlushOptions()).setWaitForFlush(true).setAllowWriteStall(true);
  }

  /**
   * Options that Java has no setters for. Without the sample's size, a file is buffered as a whole.
   */
  private static ColumnFamilyOptions withoutSetters(RocksConfig config) {
    Properties options = new Properties();
    options.setProperty("compression", config.compression() ? "kLZ4Compression" : "kNoCompression");
    options.setProperty(
        "compression_opts",
        "{max_dict_bytes=" + DICTIONARY_BYTES + ";max_dict_buffer_bytes=" + SAMPLE_BYTES + "}");
    // Otherwise closing a snapshot rewrites every file that was moved to the last level, even if
    // nothing in it is deleted.
    options.setProperty("bottommost_file_compaction_delay", String.valueOf(NEVER_SECONDS));
    // The first read after a range deletion sorts all that are in memory, so they must stay few.
    options.setProperty("memtable_max_range_deletions", String.valueOf(RANGES_IN_MEMORY));
    return ColumnFamilyOptions.getColumnFamilyOptionsFromProps(options);
  }

  private static BlockBasedTableConfig table(LRUCache cache) {
    return withoutSearchHints(new BlockBasedTableConfig())
        .setFormatVersion(TABLE_FORMAT)
        .setBlockCache(cache)
        .setBlockSize(BLOCK_BYTES)
        .setChecksumType(ChecksumType.kXXH3);
  }

  /**
   * RocksDB 11 marks index blocks with evenly spaced keys in any table format, and older versions
   * take the mark for corruption. The binary search that the store uses ignores it.
   */
  private static BlockBasedTableConfig withoutSearchHints(BlockBasedTableConfig table) {
    try {
      return table.setUniformCvThreshold(-1);
    } catch (NoSuchMethodError olderVersion) {
      return table; // it writes no such marks
    }
  }

  private static DBOptions databaseOptions(RocksConfig config) {
    return new DBOptions()
        .setCreateIfMissing(true)
        .setCreateMissingColumnFamilies(true)
        .setAtomicFlush(true)
        .setParanoidChecks(true)
        .setMaxBackgroundJobs(MAX_BACKGROUND_JOBS)
        .setMaxOpenFiles(OpenFileLimit.allow(config.maxOpenFiles()))
        .setAllowConcurrentMemtableWrite(false)
        .setEnableWriteThreadAdaptiveYield(false)
        .setBytesPerSync(1L << 20)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setKeepLogFileNum(2)
        .setMaxLogFileSize(MAX_LOG_BYTES)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setSkipStatsUpdateOnDbOpen(true);
  }

  private <T extends AutoCloseable> T own(T resource) {
    owned.push(resource);
    return resource;
  }

  @Override
  public void close() {
    while (!owned.isEmpty()) {
      try {
        owned.pop().close();
      } catch (Exception e) {
        throw new IllegalStateException("unexpected failure while closing options", e);
      }
    }
  }
}

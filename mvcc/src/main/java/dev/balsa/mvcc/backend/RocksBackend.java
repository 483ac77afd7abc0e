package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Env;
import org.rocksdb.Priority;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/**
 * A backend on disk with RocksDB. The history ({@link Space#KEY}) is in the column family {@code
 * key}; all other spaces share the default one, with the space's number as the first byte of each
 * key.
 *
 * <p>A read is one native call; a batch is three, regardless of its size.
 */
public final class RocksBackend implements Backend {

  private static final byte[] HISTORY_FAMILY = "key".getBytes(StandardCharsets.US_ASCII);

  private final NativeMemoryGuard nativeGuard = new NativeMemoryGuard();

  /** Open snapshots. Guarded by itself. */
  private final List<RocksSnapshot> pinned = new ArrayList<>();

  private final Path directory;
  final EnginePath path;
  private final RocksOptions options;
  final RocksDB db;
  private final ColumnFamilyHandle small;
  private final ColumnFamilyHandle history;

  private final RocksSizes sizes;
  private final DeletionThrottle throttle;
  private final ScratchSpace scratch;
  private final boolean readOnly;

  private RocksBackend(
      Path directory,
      EnginePath path,
      RocksOptions options,
      RocksDB db,
      List<ColumnFamilyHandle> families,
      boolean readOnly,
      ScratchSpace.Factory scratch) {
    this.scratch = scratch.create(directory, this::sizeBytes);
    this.readOnly = readOnly;
    this.directory = directory;
    this.path = path;
    this.options = options;
    this.db = db;
    this.small = families.get(0);
    this.history = families.get(1);
    this.sizes = new RocksSizes(db, small, history, options, this::hasSnapshot);
    this.throttle = new DeletionThrottle(db, history, options);
  }

  /**
   * Starts RocksDB's threads for compactions, which inherit the CPU priority of the caller. To be
   * called on a thread with a lower one before anything is opened, so that reads and writes go
   * first. RocksDB itself can only give its threads the lowest priority, with which a compaction of
   * a few kilobytes takes minutes while other processes are busy. Does nothing if the native
   * library still has to be unpacked.
   */
  public static void startMergeThreads() {
    if (RocksLibrary.isUnpacked()) {
      RocksLibrary.load(Path.of(""));
      Env.getDefault().incBackgroundThreadsIfNeeded(RocksOptions.MERGE_THREADS, Priority.LOW);
    }
  }

  /** Opens a directory with the default sizes, and without scratch space. */
  public static RocksBackend open(Path directory) {
    return open(directory, RocksConfig.DEFAULT);
  }

  /**
   * Opens a directory for a server, with scratch space for values that are read repeatedly.
   *
   * @param encrypted whether the records will be encrypted, so that they cannot be compressed
   */
  public static RocksBackend open(Path directory, ScratchSpace.Factory scratch, boolean encrypted) {
    return open(directory, RocksConfig.DEFAULT, scratch, encrypted);
  }

  /** The same with other sizes than the default ones. */
  public static RocksBackend open(
      Path directory, RocksConfig config, ScratchSpace.Factory scratch, boolean encrypted) {
    return open(directory, encrypted ? config.withoutCompression() : config, scratch);
  }

  /**
   * Opens a directory and creates it if necessary.
   *
   * @throws MvccException NEWER_FORMAT if a newer version wrote it; CORRUPT if files are damaged or
   *     missing; STORAGE if it cannot be read or another process has it open
   */
  public static RocksBackend open(Path directory, RocksConfig config) {
    return open(directory, config, ScratchSpace.Factory.NONE);
  }

  private static RocksBackend open(
      Path directory, RocksConfig config, ScratchSpace.Factory scratch) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new MvccException(
          Kind.STORAGE, "cannot create " + directory + ": " + ReadFailures.reasonOf(e), e);
    }
    return open(directory, config, false, scratch);
  }

  /**
   * Opens a directory read-only. Calls that change something fail with STORAGE.
   *
   * @throws MvccException NEWER_FORMAT, CORRUPT; STORAGE if it cannot be read
   */
  public static RocksBackend openReadOnly(Path directory) {
    return open(directory, RocksConfig.MINIMAL, true, ScratchSpace.Factory.NONE);
  }

  private static RocksBackend open(
      Path directory, RocksConfig config, boolean readOnly, ScratchSpace.Factory scratch) {
    RocksLibrary.load(directory);
    DowngradeCheck.check(directory);
    ManifestCheck.check(directory);
    FamilyCheck.check(directory, HISTORY_FAMILY);
    EnginePath path = EnginePath.of(directory, !readOnly);
    RocksOptions options = new RocksOptions(config);
    // RocksDB takes a file that it may not look up for missing, and would replace the database.
    options.database.setCreateIfMissing(Files.notExists(directory.resolve("CURRENT")));
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    List<ColumnFamilyDescriptor> families =
        List.of(
            new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options.small),
            new ColumnFamilyDescriptor(HISTORY_FAMILY, options.history));
    RocksDB db = null;
    try {
      db =
          readOnly
              ? RocksDB.openReadOnly(options.database, path.toString(), families, handles)
              : RocksDB.open(options.database, path.toString(), families, handles);
      RocksBackend backend =
          new RocksBackend(directory, path, options, db, handles, readOnly, scratch);
      backend.checkFamilyNumber(directory);
      return backend;
    } catch (RocksDBException e) {
      options.close();
      path.close();
      throw TableCheck.blame(directory, toMvccException("open " + directory, e));
    } catch (OutOfMemoryError e) {
      if (db != null) {
        db.close(); // with its handles and its lock
      }
      options.close();
      path.close();
      throw e;
    }
  }

  /** Batches refer to the history's column family by its number. */
  private void checkFamilyNumber(Path directory) {
    if (history.getID() != Batch.KEY_FAMILY) {
      int number = history.getID();
      close();
      throw new MvccException(
          Kind.CORRUPT,
          directory + " is damaged: the history column family has the unexpected ID " + number);
    }
  }

  static MvccException toMvccException(String what, RocksDBException e) {
    String message = ReadFailures.messageOf(e);
    boolean corrupt = ReadFailures.isDamage(e);
    if (!corrupt && ReadFailures.isLocked(message)) {
      message = "it is locked by another process (" + message + ")";
    }
    return new MvccException(
        corrupt ? Kind.CORRUPT : Kind.STORAGE, "cannot " + what + ": " + message, e);
  }

  ColumnFamilyHandle family(Space space) {
    return space == Space.KEY ? history : small;
  }

  static byte[] stored(Space space, byte[] key) {
    if (space == Space.KEY) {
      return key;
    }
    byte[] stored = new byte[key.length + 1];
    stored[0] = (byte) space.number();
    System.arraycopy(key, 0, stored, 1, key.length);
    return stored;
  }

  @Override
  public byte[] get(Space space, byte[] key) {
    nativeGuard.enter();
    try {
      return db.get(family(space), options.read, stored(space, key));
    } catch (RocksDBException e) {
      throw toMvccException("read", e);
    } finally {
      nativeGuard.leave();
    }
  }

  @Override
  public List<byte[]> getVersions(List<byte[]> keys) {
    return getVersions(keys, Long.MAX_VALUE);
  }

  /** One native call, which reads and decompresses each block once. */
  @Override
  public List<byte[]> getVersions(List<byte[]> keys, long maxBytes) {
    if (keys.isEmpty()) {
      return List.of();
    }
    List<ColumnFamilyHandle> families = Collections.nCopies(keys.size(), history);
    List<byte[]> values =
        new ArrayList<>(guarded("read", () -> db.multiGetAsList(options.list, families, keys)));
    int count = 0;
    for (long bytes = 0; count < keys.size() && (bytes < maxBytes || count == 0); count++) {
      // Null also stands for an error, which only a single read reports, and for the size limit.
      byte[] value =
          values.get(count) != null ? values.get(count) : get(Space.KEY, keys.get(count));
      values.set(count, value);
      bytes += value == null ? 0 : value.length;
    }
    return values.subList(0, count);
  }

  private interface EngineCall<T> {
    T call() throws RocksDBException;
  }

  private interface EngineTask {
    void run() throws RocksDBException;
  }

  private void run(String what, EngineTask task) {
    guarded(
        what,
        () -> {
          task.run();
          return null;
        });
  }

  private <T> T guarded(String what, EngineCall<T> call) {
    nativeGuard.enter();
    try {
      return call.call();
    } catch (RocksDBException e) {
      throw toMvccException(what, e);
    } finally {
      nativeGuard.leave();
    }
  }

  @Override
  public void scan(Space space, byte[] from, byte[] to, Visitor visitor) {
    byte[] end = to == null ? endOf(space) : stored(space, to);
    int prefix = space == Space.KEY ? 0 : 1;
    ReadOptions how = to == null && space == Space.KEY ? options.fullScan : options.read;
    nativeGuard.enter();
    try (RocksIterator iterator = db.newIterator(family(space), how)) {
      iterator.seek(stored(space, from == null ? new byte[0] : from));
      while (iterator.isValid()) {
        byte[] key = iterator.key();
        if (end != null && Arrays.compareUnsigned(key, end) >= 0) {
          return;
        }
        byte[] bare = prefix == 0 ? key : Arrays.copyOfRange(key, prefix, key.length);
        if (!visitor.visit(bare, iterator.value())) {
          return;
        }
        iterator.next();
      }
      // An iterator becomes invalid when it finds damage; only its status reports it.
      iterator.status();
    } catch (RocksDBException e) {
      throw toMvccException("scan " + space, e);
    } finally {
      nativeGuard.leave();
    }
  }

  private static byte[] endOf(Space space) {
    return space == Space.KEY ? null : new byte[] {(byte) (space.number() + 1)};
  }

  @Override
  public void write(Batch batch) {
    nativeGuard.enter();
    try (WriteBatch records = new WriteBatch(batch.encoded())) {
      db.write(options.write, records);
      sizes.wrote(batch);
      throttle.wrote(batch);
    } catch (RocksDBException e) {
      throw toMvccException("write to " + directory, e);
    } finally {
      nativeGuard.leave();
    }
  }

  @Override
  public boolean takesDeletions() {
    return guarded("count the deletions in memory", throttle::isOpen);
  }

  @Override
  public void flush() {
    nativeGuard.enter();
    try {
      if (scratch.sizeBytes() / 2 > scratch.availableBytes()) {
        scratch.clear(); // the disk is filling up, and records have priority
      }
      sizes.flush();
    } catch (RocksDBException e) {
      throw toMvccException("flush " + directory, e);
    } finally {
      nativeGuard.leave();
    }
  }

  @Override
  public void checkpoint(Path directory) {
    nativeGuard.enter();
    try (EnginePath parent = EnginePath.of(directory.toAbsolutePath().getParent());
        Checkpoint checkpoint = Checkpoint.create(db)) {
      checkpoint.createCheckpoint(parent.resolve(directory));
    } catch (RocksDBException e) {
      throw toMvccException("write a checkpoint to " + directory, e);
    } finally {
      nativeGuard.leave();
    }
  }

  @Override
  public BackendSnapshot snapshot() {
    nativeGuard.enter();
    try {
      RocksSnapshot moment = new RocksSnapshot(this, db, nativeGuard);
      synchronized (pinned) {
        pinned.add(moment);
      }
      return moment;
    } finally {
      nativeGuard.leave();
    }
  }

  private boolean hasSnapshot(long from, long to) {
    synchronized (pinned) {
      return pinned.stream().anyMatch(each -> from <= each.sequence && each.sequence < to);
    }
  }

  void unpin(RocksSnapshot moment) {
    synchronized (pinned) {
      pinned.remove(moment);
    }
  }

  @Override
  public void defragment(long historyRecords) {
    run("defragment " + directory, () -> sizes.flushAndMerge(historyRecords));
  }

  @Override
  public void giveBack() {
    run("reclaim space in " + directory, sizes::reclaimSpace);
  }

  @Override
  public boolean reclaimStep(byte[] deletedBelow) {
    return guarded("reclaim space in " + directory, () -> sizes.reclaimStep(deletedBelow));
  }

  @Override
  public void purge(boolean withHistory) {
    run("remove overwritten records in " + directory, () -> sizes.purge(withHistory));
  }

  @Override
  public boolean isPurged() {
    return guarded("check for obsolete files", () -> sizes.isPurged());
  }

  @Override
  public void stopMerging() {
    sizes.stopMerging();
  }

  @Override
  public long sizeBytes() {
    return guarded("get the size", () -> sizes.bytes());
  }

  /** Records of the history, including deleted ones that no compaction has removed yet. */
  public long storedRecords() {
    return guarded("get the size", () -> sizes.storedRecords());
  }

  @Override
  public long sizeInUseBytes(long historyRecords) {
    return guarded("get the size", () -> sizes.bytesInUse(historyRecords));
  }

  private long property(String name) {
    return guarded(
        "get " + name, () -> db.getLongProperty(small, name) + db.getLongProperty(history, name));
  }

  @Override
  public Map<String, Long> statistics() {
    Map<String, Long> statistics = new TreeMap<>();
    for (String name : RocksProperties.SUMMED) {
      statistics.put(name, property("rocksdb." + name));
    }
    statistics.put("scratch-file-size", scratch.sizeBytes());
    for (String name : RocksProperties.SHARED) {
      String property = "rocksdb." + name;
      statistics.put(name, guarded("get " + name, () -> db.getLongProperty(small, property)));
    }
    return statistics;
  }

  @Override
  public FileCheck checkFiles() {
    return new RocksFileCheck(
        directory,
        () -> guarded("list the files", db::getLiveFilesMetaData),
        () -> guarded("list the files", () -> db.getLiveFiles(false).manifestFileSize));
  }

  @Override
  public ScratchSpace scratch() {
    return scratch;
  }

  /** For tests: every native options object. */
  RocksOptions options() {
    return options;
  }

  /** For tests: whether the database or a column family is still open. */
  boolean isOwningAnything() {
    return db.isOwningHandle() || small.isOwningHandle() || history.isOwningHandle();
  }

  @Override
  public void discard() {
    stopMerging(); // otherwise closing the guard would wait for them
    if (nativeGuard.closeAndWait()) {
      release();
    }
  }

  private void release() {
    scratch.close();
    synchronized (pinned) {
      pinned.forEach(RocksSnapshot::release);
    }
    small.close();
    history.close();
    db.close();
    options.close();
    path.close();
  }

  @Override
  public void close() {
    stopMerging();
    if (!nativeGuard.closeAndWait()) {
      return;
    }
    try {
      if (!readOnly) {
        sizes.flush();
      }
    } catch (RocksDBException e) {
      throw toMvccException("flush " + directory + " while closing", e);
    } finally {
      release();
    }
  }
}

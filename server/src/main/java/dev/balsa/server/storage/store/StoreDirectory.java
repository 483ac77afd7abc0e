package dev.balsa.server.storage.store;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.PreparedStore;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.EncryptedBackend;
import dev.balsa.mvcc.backend.FileCheck;
import dev.balsa.mvcc.backend.Reencryption;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.MemorySettings;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Keeps a member's store in RocksDB on a real disk; the package documentation describes the
 * directories.
 */
public final class StoreDirectory implements StoreLocation {

  private static final Log LOG = Log.of(StoreDirectory.class);

  private final Path dataDir;
  private final Path memberDir;
  private final Set<Path> expected;
  private final Disk disk;
  private final DataEncryption encryption;
  private final StoreBackends backends;
  private final StoreGenerations generations;
  private final SnapshotSource snapshots;
  private final SnapshotRoom room;
  private final long minIndexRecords;
  private final StoreLoader loader;

  /** Held while the key index is saved. Acquired before {@code this}. */
  private final Object saving = new Object();

  /** The member's directory; null until the store is opened. */
  private volatile DirectoryIdentity identity;

  private volatile DirectoryIdentity storeIdentity;

  // ---- Guarded by this; never held during long operations.

  private Store store;

  /** The store's backend. */
  private Backend backend;

  /** The name of the directory that the store uses. */
  private String inUse = StoreGenerations.STORE;

  /** The saved key index in that directory. */
  private IndexFile index;

  /** A complete snapshot that is neither installed nor discarded; null if there is none. */
  private PreparedStore received;

  private Backend receivedBackend;
  private String receivedName;
  private IndexFile receivedIndex;
  private boolean closed;

  /** The store of a member with this configuration; uses no disk before {@link #open}. */
  public StoreDirectory(BalsaConfig config, Disk disk) {
    this(config, new DataEncryption(config, disk));
  }

  /** On a disk that may encrypt; the encryption must be ready when {@link #open} is called. */
  public StoreDirectory(BalsaConfig config, DataEncryption encryption) {
    this(config, encryption, Runnable::run);
  }

  /**
   * As the other constructors, for a store that serves clients.
   *
   * @param background runs tasks that no request waits for
   */
  public StoreDirectory(
      BalsaConfig config, DataEncryption encryption, Consumer<Runnable> background) {
    this(config, encryption, background, IndexFile.MIN_RECORDS);
  }

  /** For tests with few keys: saves the key index from this many records on. */
  public static StoreDirectory withSmallIndex(
      BalsaConfig config, DataEncryption encryption, long minIndexRecords) {
    return new StoreDirectory(config, encryption, Runnable::run, minIndexRecords);
  }

  /**
   * Saves the key index of a store that no member has used yet, if that speeds up the first start.
   *
   * @param directory the store's directory
   */
  public static void saveIndex(Disk disk, Path directory, Store store) throws IOException {
    IndexFile file = new IndexFile(disk, directory, IndexFile.MIN_RECORDS);
    if (file.isDueAtStop(store.view()) || store.sizeBytes() >= IndexFile.MIN_BYTES) {
      file.save(store);
    }
  }

  private StoreDirectory(
      BalsaConfig config,
      DataEncryption encryption,
      Consumer<Runnable> background,
      long minIndexRecords) {
    this.loader = new StoreLoader(config);
    this.minIndexRecords = minIndexRecords;
    this.dataDir = config.dataDir();
    this.memberDir = config.memberDir();
    this.expected = DataDirectories.expected(config);
    this.encryption = encryption;
    this.disk = encryption.disk();
    this.backends =
        new StoreBackends(encryption::records, background, MemorySettings.plan(config).engine());
    this.generations = new StoreGenerations(disk, memberDir, backends);
    this.room = new SnapshotRoom(disk, dataDir, memberDir);
    this.snapshots = new SnapshotSource(disk, generations, backends, minIndexRecords);
  }

  /**
   * {@inheritDoc}
   *
   * <p>Creates missing directories.
   */
  @Override
  public Store open(long logMarkIndex) throws IOException {
    DataDirectories.check(dataDir, expected);
    disk.createDirectories(memberDir);
    identity = DirectoryIdentity.of(memberDir);
    generations.recover(logMarkIndex);
    Path directory = generations.path(StoreGenerations.STORE);
    if (!disk.exists(directory.resolve("CURRENT"))) {
      Directories.createDurably(disk, directory);
    }
    storeIdentity = DirectoryIdentity.of(directory);
    IndexFile saved = indexIn(StoreGenerations.STORE);
    Backend raw = backends.open(directory);
    Store opened;
    try {
      if (raw instanceof EncryptedBackend encrypted) {
        encrypted.markNew();
      }
      opened = loader.open(raw, saved);
      saved.opened(opened.view());
    } catch (RuntimeException | StartException | Error e) {
      HeapProbe.awaitRoomAfter(e);
      raw.close();
      throw e;
    }
    synchronized (this) {
      store = opened;
      backend = raw;
      index = saved;
    }
    return opened;
  }

  @Override
  public void requirePresent() throws IOException {
    if (identity != null) {
      identity.require("its data directory");
    }
  }

  /** The directory of the open store. A snapshot changes it before the former one is removed. */
  public DirectoryIdentity storeIdentity() {
    return storeIdentity;
  }

  @Override
  public Optional<Path> dataDirectory() {
    return Optional.of(dataDir);
  }

  @Override
  public void noteLog() throws IOException {
    generations.logMark().setNumber(1);
  }

  @Override
  public boolean hadLog() throws IOException {
    return generations.logMark().number() != 0;
  }

  /** Rewrites the store in use after a change of its encryption; empty if it never had any. */
  public synchronized Optional<Reencryption> reencryption() {
    return backend instanceof EncryptedBackend encrypted
        ? Optional.of(encrypted.reencryption())
        : Optional.empty();
  }

  /** The revision of the store in use. */
  public long revision() {
    return view().revision();
  }

  private synchronized View view() {
    return store.view();
  }

  /**
   * Whether the disk has space for rewritten records beside the old ones, and no snapshot is being
   * sent, which would keep old files.
   */
  public boolean hasRoomToRewrite() {
    long stored;
    synchronized (this) {
      stored =
          backend instanceof EncryptedBackend encrypted
              ? encrypted.storedBytes()
              : backend.sizeBytes();
    }
    return generations.hasRoomToRewrite(stored);
  }

  /** Ends a running {@link #reencryption} soon, shortly before this store is closed. */
  public synchronized void stopReencryption() {
    backend.stopMerging();
  }

  /** The encryption of this member's data, which is off unless the settings ask for it. */
  public DataEncryption encryption() {
    return encryption;
  }

  public SnapshotRoom snapshotRoom() {
    return room;
  }

  private IndexFile indexIn(String directoryName) {
    return new IndexFile(disk, generations.path(directoryName), minIndexRecords);
  }

  @Override
  public StoreLocation.Outgoing copy() throws IOException {
    return snapshots.copy(storeInUse(), backends.areEncrypted());
  }

  @Override
  public StoreLocation.Outgoing copyRecords() throws IOException {
    return snapshots.copyDespiteLostFiles(storeInUse());
  }

  private synchronized Store storeInUse() throws IOException {
    requireOpen();
    return store;
  }

  @Override
  public StoreLocation.Incoming receive(SnapshotMetadata mark, long sizeBytes) throws IOException {
    synchronized (this) {
      requireOpen();
    }
    room.require(sizeBytes);
    String name = StoreGenerations.incoming(mark.index());
    Path directory = generations.createEmpty(name);
    ReceivedFiles files =
        backends.areEncrypted()
            ? ReceivedFiles.intoStore(
                backends.open(directory), ReceivedFiles.onDisk(disk, directory))
            : ReceivedFiles.onDisk(disk, directory);
    return room.watch(
        new SnapshotFileReceiver(
            disk, generations, name, files, sizeBytes, () -> prepare(name, mark.index())));
  }

  @Override
  public StoreLocation.Incoming receiveEtcdFile(SnapshotMetadata mark) throws IOException {
    synchronized (this) {
      requireOpen();
    }
    String name = StoreGenerations.incoming(mark.index());
    Path unused = generations.createEmpty(name);
    return room.watch(
        new ReceivedEtcdFile(disk, generations, name, mark, () -> prepare(name, mark.index())));
  }

  /**
   * Renames the directory of a received snapshot, whose files are durable, to that of a store, and
   * opens it.
   */
  private PreparedStore prepare(String incoming, long index) throws IOException {
    String name = StoreGenerations.received(index);
    generations.remove(name);
    generations.rename(incoming, name);
    PreparedStore copy = null;
    try {
      Backend raw = backends.open(generations.path(name));
      IndexFile saved = indexIn(name);
      try {
        if (disk.exists(DirectoryEntry.KEY_INDEX.in(generations.path(name)))) {
          // With an index, nothing else reads the files, and the sender's damage would spread.
          try (FileCheck check = raw.checkFiles()) {
            check.finish();
          }
        }
        copy = loader.prepare(raw, saved, view());
      } finally {
        if (copy == null) {
          raw.close();
        }
      }
      synchronized (this) {
        requireOpen();
        received = copy;
        receivedBackend = raw;
        receivedName = name;
        receivedIndex = saved;
      }
      return copy;
    } catch (MvccException | IOException e) {
      if (copy != null) {
        copy.close();
      }
      generations.remove(name);
      throw new IOException("unusable snapshot: " + e.getMessage(), e);
    }
  }

  private void requireOpen() throws IOException {
    if (closed || store == null) {
      throw new IOException("the store is not open");
    }
  }

  @Override
  public void installed() throws IOException {
    Store now;
    String replaced;
    String name;
    synchronized (this) {
      if (closed) {
        return; // the next start cleans up
      }
      now = store;
      replaced = inUse;
      name = receivedName;
      inUse = name;
      backend = receivedBackend;
      index = receivedIndex;
      index.opened(now.view());
      received = null;
      receivedName = null;
    }
    now.closeRetired();
    storeIdentity = DirectoryIdentity.of(generations.path(name));
    generations.remove(replaced);
  }

  @Override
  public void discard(PreparedStore copy) throws IOException {
    String name;
    synchronized (this) {
      if (closed || copy != received) {
        return;
      }
      name = receivedName;
      received = null;
      receivedName = null;
    }
    copy.close();
    generations.remove(name);
  }

  @Override
  public synchronized boolean isIndependent(long memberId) throws IOException {
    return independence().values().contains("%016x".formatted(memberId));
  }

  @Override
  public synchronized void markIndependent(long memberId) throws IOException {
    requireOpen();
    independence().set(List.of("%016x".formatted(memberId)));
  }

  private MarkerFile independence() {
    return DirectoryEntry.INDEPENDENT.marker(encryption.plainDisk(), generations.path(inUse));
  }

  @Override
  public void flushed() {
    synchronized (saving) {
      saveIndexIf(IndexFile::isDue);
    }
  }

  @Override
  public synchronized boolean wantsSaving(long compactRevision) {
    return !closed && index.isDueBefore(compactRevision, store.view());
  }

  @Override
  public void saveBefore(long compactRevision) {
    synchronized (saving) {
      saveIndexIf((file, view) -> file.isDueBefore(compactRevision, view));
    }
  }

  /**
   * Saves the key index if it is due. A failure to write the file only makes the next start slower.
   * Must be called holding {@code saving}.
   */
  private void saveIndexIf(BiPredicate<IndexFile, View> due) {
    IndexFile file;
    Store source;
    synchronized (this) {
      file = index;
      source = store;
    }
    // The store read here is the one in the file's directory, or newer than any state that a
    // start can find there.
    if (file == null || !due.test(file, source.view())) {
      return;
    }
    try {
      file.save(source);
    } catch (IOException e) {
      LOG.warn("failed to save the key index; the next start will rebuild it from the history", e);
    }
  }

  @Override
  public void close() {
    synchronized (saving) {
      try {
        saveIndexIf(IndexFile::isDueAtStop);
      } catch (MvccException e) {
        warnOfMissingFlush(e);
      } finally {
        closeAll();
      }
    }
  }

  private void closeAll() {
    Runnable[] steps;
    synchronized (this) {
      if (closed) {
        return;
      }
      Runnable unused = CloseSteps.ifStarted(received, PreparedStore::close); // unless installed
      steps = new Runnable[] {unused, CloseSteps.ifStarted(store, StoreDirectory::flushAndClose)};
      closed = true; // last, so that a close that has run out of memory can be repeated
    }
    CloseSteps.runAll(steps);
  }

  private static void flushAndClose(Store store) {
    try {
      store.close();
    } catch (MvccException e) {
      warnOfMissingFlush(e);
    }
  }

  private static void warnOfMissingFlush(MvccException cause) {
    LOG.warn("failed to flush the store; missing writes will be replayed from the WAL", cause);
  }
}

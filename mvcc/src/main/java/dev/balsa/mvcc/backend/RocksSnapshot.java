package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/**
 * A snapshot of a {@link RocksBackend}: RocksDB's snapshot, which keeps compactions from removing
 * its records. Every native call holds the backend's {@link NativeMemoryGuard}, so that closing the
 * backend never frees memory in use; the backend then releases all open snapshots.
 */
final class RocksSnapshot implements BackendSnapshot {

  private static final long READAHEAD_BYTES = 1L << 20;
  private static final int SHORT_BYTES = 512;

  /** That of the last record which it sees. */
  final long sequence;

  private final RocksBackend backend;
  private final RocksDB db;
  private final NativeMemoryGuard nativeGuard;
  private final Snapshot snapshot;
  private final ReadOptions options;
  private final List<RocksIterator> iterators = new ArrayList<>();
  private boolean released;

  /** The caller must hold the guard. */
  RocksSnapshot(RocksBackend backend, RocksDB db, NativeMemoryGuard gate) {
    this.backend = backend;
    this.db = db;
    this.nativeGuard = gate;
    this.snapshot = db.getSnapshot();
    this.sequence = snapshot.getSequenceNumber();
    this.options =
        new ReadOptions()
            .setSnapshot(snapshot)
            .setVerifyChecksums(true)
            .setFillCache(false)
            .setReadaheadSize(READAHEAD_BYTES);
  }

  @Override
  public byte[] get(Space space, byte[] key) {
    enter();
    try {
      return db.get(backend.family(space), options, RocksBackend.stored(space, key));
    } catch (RocksDBException e) {
      throw RocksBackend.toMvccException("read", e);
    } finally {
      nativeGuard.leave();
    }
  }

  @Override
  public Cursor cursor(Space space, byte[] from) {
    enter();
    try {
      RocksIterator iterator = db.newIterator(backend.family(space), options);
      iterators.add(iterator);
      return new RocksCursor(space, from, iterator);
    } finally {
      nativeGuard.leave();
    }
  }

  private void enter() {
    nativeGuard.enter();
    if (released) {
      nativeGuard.leave();
      throw new MvccException(MvccException.Kind.CLOSED, "the backend snapshot is closed");
    }
  }

  @Override
  public void close() {
    try {
      nativeGuard.enter();
    } catch (MvccException backendClosed) {
      return; // closing the backend has released this snapshot
    }
    try {
      backend.unpin(this);
      release();
    } finally {
      nativeGuard.leave();
    }
  }

  /** Frees the native objects. The caller holds the guard or has closed it. */
  void release() {
    if (released) {
      return;
    }
    released = true;
    iterators.forEach(RocksIterator::close);
    options.close();
    db.releaseSnapshot(snapshot);
  }

  private final class RocksCursor implements Cursor {

    private final byte[] probe = new byte[1];

    /** Short keys and values pass through here, because native code allocates arrays slowly. */
    private final byte[] buffer = new byte[SHORT_BYTES];

    private final Space space;
    private final byte[] from;
    private final RocksIterator iterator;
    private boolean started;

    RocksCursor(Space space, byte[] from, RocksIterator iterator) {
      this.space = space;
      this.from = from;
      this.iterator = iterator;
    }

    @Override
    public boolean next() {
      enter();
      try {
        if (started) {
          iterator.next();
        } else {
          started = true;
          iterator.seek(RocksBackend.stored(space, from));
        }
        if (iterator.isValid()) {
          return space == Space.KEY || iterator.key()[0] == (byte) space.number();
        }
        // An iterator becomes invalid when it finds damage; only its status reports it.
        iterator.status();
        return false;
      } catch (RocksDBException e) {
        throw RocksBackend.toMvccException("scan " + space, e);
      } finally {
        nativeGuard.leave();
      }
    }

    @Override
    public byte[] key() {
      enter();
      try {
        int length = iterator.key(buffer);
        byte[] key = length <= buffer.length ? buffer : iterator.key();
        return Arrays.copyOfRange(key, space == Space.KEY ? 0 : 1, length);
      } finally {
        nativeGuard.leave();
      }
    }

    @Override
    public byte[] value() {
      enter();
      try {
        int length = iterator.value(buffer);
        return length <= buffer.length ? Arrays.copyOf(buffer, length) : iterator.value();
      } finally {
        nativeGuard.leave();
      }
    }

    @Override
    public int valueLength() {
      enter();
      try {
        return iterator.value(probe);
      } finally {
        nativeGuard.leave();
      }
    }

    @Override
    public void close() {
      try {
        nativeGuard.enter();
      } catch (MvccException backendClosed) {
        return;
      }
      try {
        if (iterators.remove(iterator)) {
          iterator.close();
        }
      } finally {
        nativeGuard.leave();
      }
    }
  }
}

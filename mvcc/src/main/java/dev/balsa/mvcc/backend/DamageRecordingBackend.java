package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Remembers the first damage that a read has met, and the last read of values that failed for
 * another reason. Otherwise only the client of that read would learn of it.
 */
public final class DamageRecordingBackend extends ForwardingBackend {
  private volatile MvccException damage;

  /** The keys of that read; null if there is none, or if it has succeeded since. */
  private volatile List<byte[]> unread;

  public DamageRecordingBackend(Backend engine) {
    super(engine);
  }

  @Override
  public Optional<MvccException> damage() {
    return Optional.ofNullable(damage);
  }

  private MvccException recorded(MvccException failure) {
    if (failure.kind() == MvccException.Kind.CORRUPT && damage == null) {
      damage = failure;
    }
    return failure;
  }

  private <T> T call(Supplier<T> read) {
    try {
      return read.get();
    } catch (MvccException e) {
      throw recorded(e);
    }
  }

  private void run(Runnable read) {
    try {
      read.run();
    } catch (MvccException e) {
      throw recorded(e);
    }
  }

  @Override
  public byte[] get(Space space, byte[] key) {
    return call(() -> target().get(space, key));
  }

  @Override
  public List<byte[]> getVersions(List<byte[]> keys, long maxBytes) {
    try {
      return target().getVersions(keys, maxBytes);
    } catch (MvccException e) {
      if (e.kind() == MvccException.Kind.STORAGE) {
        unread = keys.stream().map(byte[]::clone).toList();
      }
      throw recorded(e);
    }
  }

  @Override
  public void repeatFailedRead() {
    List<byte[]> keys = unread;
    if (keys != null) {
      for (int at = 0; at < keys.size(); ) {
        at += getVersions(keys.subList(at, keys.size()), 0).size();
      }
      unread = null;
    }
  }

  @Override
  public void scan(Space space, byte[] from, byte[] to, Visitor visitor) {
    run(() -> target().scan(space, from, to, visitor));
  }

  @Override
  public void checkpoint(Path directory) {
    run(() -> target().checkpoint(directory));
  }

  @Override
  public boolean reclaimStep(byte[] deletedBelow) {
    return call(() -> target().reclaimStep(deletedBelow));
  }

  @Override
  public void defragment(long historyRecords) {
    run(() -> target().defragment(historyRecords));
  }

  @Override
  public BackendSnapshot snapshot() {
    BackendSnapshot snapshot = target().snapshot();
    return new BackendSnapshot() {
      @Override
      public byte[] get(Space space, byte[] key) {
        return call(() -> snapshot.get(space, key));
      }

      @Override
      public Cursor cursor(Space space, byte[] from) {
        return new RecordingCursor(call(() -> snapshot.cursor(space, from)));
      }

      @Override
      public void close() {
        snapshot.close();
      }
    };
  }

  private final class RecordingCursor implements BackendSnapshot.Cursor {
    private final BackendSnapshot.Cursor cursor;

    RecordingCursor(BackendSnapshot.Cursor cursor) {
      this.cursor = cursor;
    }

    @Override
    public boolean next() {
      return call(cursor::next);
    }

    @Override
    public byte[] key() {
      return cursor.key();
    }

    @Override
    public byte[] value() {
      return call(cursor::value);
    }

    @Override
    public int valueLength() {
      return cursor.valueLength();
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}

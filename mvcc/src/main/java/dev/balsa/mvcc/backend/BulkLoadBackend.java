package dev.balsa.mvcc.backend;

import java.nio.file.Path;
import java.util.concurrent.Executor;

/**
 * A new {@link RocksBackend} whose history is written straight into finished table files, on
 * several cores, instead of passing through memtables and their single flush thread.
 *
 * <p>Puts to the history must ascend while it is loaded. Loading ends with the first call that
 * needs the loaded records, such as a read of the history or a flush; from then on this is an
 * ordinary backend. Until then batches are not atomic, so a directory is of no use after a crash or
 * a failure. Used by one thread at a time.
 */
public final class BulkLoadBackend extends ForwardingBackend {

  private final RocksBackend rocks;
  private final Batch others = new Batch();

  /** Null once loading has ended. */
  private TableLoader loader;

  private BulkLoadBackend(RocksBackend rocks, TableLoader loader) {
    super(rocks);
    this.rocks = rocks;
    this.loader = loader;
  }

  /**
   * Opens a directory without history, with sizes that suit a heap, of which its buffers take an
   * eighth.
   *
   * @param encrypted whether the records will be encrypted, so that they cannot be compressed
   * @param workers writes the files; receives about one task for each core at a time
   */
  public static BulkLoadBackend open(
      Path directory, long heapBytes, boolean encrypted, Executor workers) {
    RocksConfig config = RocksConfig.forHeap(heapBytes);
    return open(
        directory, encrypted ? config.withoutCompression() : config, heapBytes / 8, workers);
  }

  static BulkLoadBackend open(
      Path directory, RocksConfig config, long bufferBytes, Executor workers) {
    int fileBytes = Math.toIntExact(config.writeBufferBytes()); // as large as flushed files
    RocksBackend rocks = RocksBackend.open(directory, config);
    return new BulkLoadBackend(
        rocks, new TableLoader(rocks, directory, fileBytes, bufferBytes, workers));
  }

  @Override
  protected Backend target() {
    if (loader != null && loader.hasRecords()) {
      loader.finish();
      loader = null;
    }
    return rocks;
  }

  @Override
  public byte[] get(Space space, byte[] key) {
    return (space == Space.KEY ? target() : rocks).get(space, key);
  }

  @Override
  public void write(Batch batch) {
    if (loader == null) {
      rocks.write(batch);
      return;
    }
    others.clear();
    batch.forEach(new Splitter());
    if (!others.isEmpty()) {
      rocks.write(others);
    }
  }

  /** Passes the history to the loader, and collects the other records. */
  private final class Splitter implements Batch.Handler {
    @Override
    public void put(Space space, byte[] key, byte[] value) {
      others.put(space, key, value);
    }

    @Override
    public void put(Space space, byte[] key, byte[] source, int from, int length) {
      if (space == Space.KEY && loader != null) {
        loader.add(key, source, from, length);
      } else {
        Batch.Handler.super.put(space, key, source, from, length);
      }
    }

    @Override
    public void delete(Space space, byte[] key) {
      if (space == Space.KEY) {
        finishLoading();
      }
      others.delete(space, key);
    }

    @Override
    public void deleteVersions(byte[] from, byte[] to) {
      finishLoading();
      others.deleteVersions(from, to, 0);
    }

    private void finishLoading() {
      if (loader != null) {
        loader.finish();
        loader = null;
      }
    }
  }

  @Override
  public void discard() {
    if (loader != null) {
      loader.awaitWorkers(); // they use the database's native objects
      loader = null;
    }
    rocks.discard();
  }

  @Override
  public void close() {
    try {
      target().close();
    } finally {
      discard();
    }
  }
}

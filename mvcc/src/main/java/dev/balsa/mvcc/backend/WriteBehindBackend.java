package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import java.util.Arrays;

/**
 * Holds batches back, so that clients need not wait until the engine has written them, and so that
 * small ones share a write. The next call that could tell the difference writes them first, on
 * whichever thread.
 */
public final class WriteBehindBackend extends ForwardingBackend {

  /** A larger write would save little: its records cost more than the native call. */
  private static final int MAX_GATHERED_BYTES = 16 << 10;

  private final Backend engine;

  /** Copies of small batches, in order. Guarded by {@code this}. */
  private final Batch gathered = new Batch();

  /** The lowest key of the history in {@link #gathered}; null if it has none. */
  private volatile byte[] lowestGathered;

  /** The batch that did not fit into {@link #gathered}; null if there is none. */
  private volatile Batch overflow;

  /** Whether any batch is held back. */
  private volatile boolean waiting;

  /** What the batches held back will add to the size of the engine. */
  private volatile long waitingBytes;

  /** Why the engine did not take a batch; it must not be used any more. */
  private volatile MvccException failure;

  public WriteBehindBackend(Backend engine) {
    super(engine);
    this.engine = engine;
  }

  /**
   * Holds a batch back until {@link #writeWaiting}, or until a call needs its records. If this
   * backend {@link #isFull} afterwards, the caller must call {@link #writeWaiting} before it
   * changes the batch or passes another one.
   */
  public synchronized void writeLater(Batch batch) {
    waiting = true;
    waitingBytes = gathered.contentBytes() + batch.contentBytes();
    if (failure != null || gathered.sizeBytes() + batch.sizeBytes() > MAX_GATHERED_BYTES) {
      overflow = batch;
      return;
    }
    gathered.addAll(batch);
    lowestGathered = gathered.lowestHistoryKey();
  }

  private boolean isBelowGathered(byte[] key) {
    byte[] lowest = lowestGathered;
    return lowest == null || Arrays.compareUnsigned(key, lowest) < 0;
  }

  /** Whether any batch is held back. */
  public boolean isWaiting() {
    return waiting;
  }

  /** Whether no further batch can be held back. */
  public boolean isFull() {
    return overflow != null;
  }

  /** Writes the batches that were held back. */
  public void writeWaiting() {
    if (waiting) {
      writeFirst();
    }
  }

  private synchronized void writeFirst() {
    if (failure != null) {
      throw failure;
    }
    try {
      if (!gathered.isEmpty()) {
        engine.write(gathered);
        gathered.clear();
        lowestGathered = null;
      }
      if (overflow != null) {
        engine.write(overflow);
        overflow = null;
      }
    } catch (MvccException e) {
      failure = e;
      throw e;
    }
    waitingBytes = 0;
    waiting = false;
  }

  /** Reading a version does not cause a write, which would take much longer. */
  @Override
  public byte[] get(Space space, byte[] key) {
    if (space != Space.KEY || isFull() || failure != null) {
      return super.get(space, key);
    } else if (isBelowGathered(key)) {
      return engine.get(space, key);
    }
    byte[] value = gatheredVersion(key);
    return value != null ? value : super.get(space, key);
  }

  private synchronized byte[] gatheredVersion(byte[] key) {
    return failure == null && overflow == null ? gathered.historyValue(key) : null;
  }

  /**
   * Includes the batches held back, because the quota depends on it, but does not wait for a write.
   * They are counted first, so a concurrent write cannot hide them.
   */
  @Override
  public long sizeBytes() {
    return waitingBytes + engine.sizeBytes();
  }

  @Override
  protected Backend target() {
    writeWaiting();
    return engine;
  }

  // These can do without the records held back, and must not wait or fail because of them.

  @Override
  public void stopMerging() {
    engine.stopMerging();
  }

  @Override
  public ScratchSpace scratch() {
    return engine.scratch();
  }

  @Override
  public void discard() {
    engine.discard();
  }

  @Override
  public void close() {
    try {
      writeWaiting();
    } finally {
      engine.close();
    }
  }
}

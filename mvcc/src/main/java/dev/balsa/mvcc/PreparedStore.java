package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Backend;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A loaded and verified snapshot of another member's store, ready for {@link Store#install}.
 * Loading takes long and runs on the calling thread, while the store continues to work.
 *
 * <p>Owns the backend until it is installed. Thread-safe.
 */
public final class PreparedStore implements AutoCloseable {

  private final StoreContents contents;

  /** Whether the contents were taken or closed. */
  private final AtomicBoolean consumed = new AtomicBoolean();

  private PreparedStore(StoreContents contents) {
    this.contents = contents;
  }

  /**
   * Rebuilds the index and the leases from a backend and takes ownership of the backend. Its
   * content must already be durable: installing it counts as a flush.
   *
   * @throws MvccException NEWER_FORMAT, CORRUPT (naming key and revision), STORAGE; the caller must
   *     then close the backend
   */
  public static PreparedStore open(Backend backend, StoreConfig config) {
    return open(backend, config, SavedIndex.NONE);
  }

  /** As {@link #open(Backend, StoreConfig)}, but reads only the history after a saved index. */
  public static PreparedStore open(Backend backend, StoreConfig config, SavedIndex saved) {
    return open(backend, config, saved, usage -> {});
  }

  /**
   * As {@link #open(Backend, StoreConfig, SavedIndex)}, for a store that may not fit into the heap.
   *
   * @param heapCheck receives the heap that is taken so far, very often; if it throws, loading ends
   *     with that exception
   */
  public static PreparedStore open(
      Backend backend, StoreConfig config, SavedIndex saved, Consumer<HeapUsage> heapCheck) {
    return new PreparedStore(
        new StoreContents(
            Objects.requireNonNull(backend, "backend"),
            Objects.requireNonNull(config, "config"),
            Objects.requireNonNull(saved, "saved"),
            Objects.requireNonNull(heapCheck, "heapCheck")));
  }

  /**
   * Sets how much of an old index slow readers may keep after a compaction; by default, as much as
   * the caches take.
   *
   * @return this store
   */
  public PreparedStore limitPinnedBytes(long bytes) {
    contents.pins.limit(bytes);
    return this;
  }

  /** Index of the last log entry in the snapshot. */
  public long appliedIndex() {
    return contents.position.appliedIndex();
  }

  /** Term of the last log entry in the snapshot. */
  public long appliedTerm() {
    return contents.position.appliedTerm();
  }

  StoreContents take() {
    if (!consumed.compareAndSet(false, true)) {
      throw new IllegalStateException("this prepared store is already installed or closed");
    }
    return contents;
  }

  /** Closes the backend, unless it was installed. Idempotent. */
  @Override
  public void close() {
    if (consumed.compareAndSet(false, true)) {
      contents.backend.discard();
    }
  }
}

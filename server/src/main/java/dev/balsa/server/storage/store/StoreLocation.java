package dev.balsa.server.storage.store;

import dev.balsa.mvcc.PreparedStore;
import dev.balsa.mvcc.Store;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.raft.node.Snapshot;
import dev.balsa.server.state.apply.ClusterSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a member keeps its store, and how it sends and receives snapshots of it.
 *
 * <pre>
 *   a member that lags                                        its leader
 *   ------------------                                        ----------
 *                                                             copy()          as of now, with its mark
 *   receive(mark, size)          &lt;-- part by part --          next()
 *   write() ... finish()         durable beside the store     close()         the snapshot is removed
 *   the log saves the mark       [COMMIT POINT]
 *   Store.install
 *   installed()                  the replaced store is removed
 * </pre>
 *
 * <p>After a crash, an unfinished snapshot is ignored. A finished one is used if the log has its
 * mark; {@link #open} checks that.
 *
 * <p>Thread-safe. All calls may block on the disk, so all except {@link #open} and {@link #close}
 * are made in the background.
 */
public interface StoreLocation extends AutoCloseable {

  /**
   * Opens the store when the member starts. If there is a received snapshot beside it, the store
   * that has reached the log's mark is opened and the other one removed.
   *
   * @param logMarkIndex the index up to which the store must contain the log; 0 if there is no log
   *     yet
   * @throws IOException if the store cannot be opened; the message is for the operator
   */
  Store open(long logMarkIndex) throws IOException;

  /** The data directory; empty for a store on the heap. */
  default Optional<Path> dataDirectory() {
    return Optional.empty();
  }

  /**
   * Records durably that the opened store has a log. Until the store is first flushed, nothing else
   * tells a member that has lost its whole log from a new one.
   */
  default void noteLog() throws IOException {}

  /** Whether {@link #noteLog} was called for the opened store, at any start. */
  default boolean hadLog() throws IOException {
    return false;
  }

  /**
   * Checks that the next start would find the opened store. It takes one system call at most.
   *
   * @throws dev.balsa.server.platform.errors.DataDamagedException if it would not
   */
  default void requirePresent() throws IOException {}

  /**
   * Makes a consistent snapshot of the store as it is now.
   *
   * @throws IOException if it cannot be made
   */
  Outgoing copy() throws IOException;

  /**
   * As {@link #copy}, in the form that every member accepts: one that encrypts its store refuses
   * others. May take longer, and also works if the store has lost a file that it keeps open.
   */
  default Outgoing copyRecords() throws IOException {
    return copy();
  }

  /**
   * Starts receiving a snapshot of another member's store. Only one is received at a time.
   *
   * @param mark the snapshot's position in the log
   * @param sizeBytes how many bytes will be written
   * @throws IOException if there is no room
   */
  Incoming receive(SnapshotMetadata mark, long sizeBytes) throws IOException;

  /**
   * Starts receiving a snapshot of an etcd member's store: a bbolt file. Only one snapshot is
   * received at a time.
   *
   * @param mark the snapshot's position in the log
   * @throws IOException if it cannot be received
   */
  default Incoming receiveEtcdFile(SnapshotMetadata mark) throws IOException {
    throw new IOException("this store does not accept etcd snapshots");
  }

  /**
   * The received snapshot is installed and the log has its mark: the replaced store may be removed.
   */
  void installed() throws IOException;

  /** Removes a received snapshot that is not needed. */
  void discard(PreparedStore received) throws IOException;

  /**
   * Called after the store was flushed, to save data that speeds up the next start if that is worth
   * it. If saving fails, that is logged.
   *
   * @throws dev.balsa.mvcc.MvccException if the store itself has failed
   */
  default void flushed() {}

  /**
   * Whether {@link #saveBefore} should run before a compaction at this revision removes data,
   * because the next start would otherwise lack it. Never blocks.
   */
  default boolean wantsSaving(long compactRevision) {
    return false;
  }

  /** Saves the data that {@link #wantsSaving} is about. Throws as {@link #flushed} does. */
  default void saveBefore(long compactRevision) {}

  /**
   * Whether the store in use has the mark of {@link #markIndependent}. The mark is no part of a
   * snapshot and goes with the store that one replaces, under any release. It names the member, so
   * it does not hold for a store that an operator has copied to another.
   */
  default boolean isIndependent(long memberId) throws IOException {
    return false;
  }

  /** Marks the store in use as more than a copy of another member's. */
  default void markIndependent(long memberId) throws IOException {}

  /** Whether the log beside this store may grow for members that lag; not if it takes heap. */
  default boolean hasRoomForLog() {
    return true;
  }

  /** Closes the store and everything else that is open. Idempotent. */
  @Override
  void close();

  /**
   * A consistent snapshot of this member's store, to be sent to another member. Used by one thread
   * at a time; reading blocks.
   */
  interface Outgoing extends Snapshot {

    /**
     * The snapshot's position in the log and the members at that point, both read from the snapshot
     * itself.
     */
    @Override
    SnapshotMetadata mark();

    /**
     * The cluster's state at that point; null if the receiver reads it from the snapshot itself.
     */
    default ClusterSnapshot cluster() {
      return null;
    }

    /** The total number of bytes that {@link #next} returns. */
    long sizeBytes();

    /**
     * The next bytes.
     *
     * @param maxBytes the most bytes to return
     * @return null at the end; never empty
     */
    byte[] next(int maxBytes) throws IOException;

    /**
     * Removes the snapshot. Idempotent. Never fails: a snapshot that is left behind is removed at
     * the next start.
     */
    @Override
    void close();
  }

  /**
   * A snapshot of another member's store that is being received. Used by one thread at a time;
   * every call blocks.
   */
  interface Incoming extends AutoCloseable {

    /**
     * Used instead of a size: the snapshot is an etcd member's bbolt file, whose size is not known
     * in advance.
     */
    long ETCD_FILE = -1;

    /**
     * Writes the next bytes from {@link StoreLocation.Outgoing#next}; they may be split anywhere.
     *
     * @throws IOException if the disk is full or fails, or the bytes are no snapshot of a store
     */
    void write(byte[] bytes) throws IOException;

    /**
     * Ends the snapshot: makes it durable, checks it and opens it.
     *
     * @return the snapshot, to be installed or to be handed to {@link StoreLocation#discard}
     * @throws IOException if the snapshot is incomplete; what was written is removed by {@link
     *     #close}
     */
    PreparedStore finish() throws IOException;

    /** Gives up the snapshot for this reason; otherwise the same as {@link #close}. */
    default void abort(String reason) {
      close();
    }

    /** Removes what was written, unless it is finished. Idempotent. */
    @Override
    void close();
  }
}

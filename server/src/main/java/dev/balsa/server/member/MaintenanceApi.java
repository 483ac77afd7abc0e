package dev.balsa.server.member;

import dev.balsa.mvcc.backend.BackendSnapshot;
import java.util.function.Consumer;

/** Maintenance of this member's store. See {@link MemberApi} for the threading rules. */
public interface MaintenanceApi {

  /** {@code dbSize}: the bytes of the store's files, and of data that will be written to them. */
  long storeSizeBytes();

  /** {@code dbSizeInUse}: the part of that which compaction has not removed. */
  long storeSizeInUseBytes();

  /**
   * Pins this member's whole state at one moment, for a long read while writes go on. The caller
   * must close it.
   *
   * @throws dev.balsa.mvcc.MvccException when the store fails or is closed
   */
  BackendSnapshot pin();

  /**
   * Returns the space of removed revisions to the file system while reads and writes go on. A
   * second call during a defragmentation starts after it.
   *
   * @param whenDone called with null when finished, else with what went wrong
   */
  void defragment(Consumer<Throwable> whenDone);

  /** Like {@link #defragment}, but also rewrites a large store that seems to gain little. */
  default void defragmentFully(Consumer<Throwable> whenDone) {
    defragment(whenDone);
  }

  /**
   * Proposes the automatic compaction that is due, without waiting for a tick. For tests that
   * advance the clock. A member without periodic tasks has none.
   *
   * @param then called when a later proposal would follow that compaction
   */
  default void compactIfDue(Runnable then) {
    then.run();
  }

  /** Whether the revisions of a compaction are still being removed. */
  boolean isCompacting();

  /** What this member knows about damage in its own data. */
  DamageMonitor damage();

  /** See {@link DamageMonitor#hasLostFiles}. */
  default boolean hasLostFiles() {
    return damage().hasLostFiles();
  }
}

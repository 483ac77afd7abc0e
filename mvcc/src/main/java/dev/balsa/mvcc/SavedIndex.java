package dev.balsa.mvcc;

import java.io.IOException;
import java.nio.channels.ReadableByteChannel;

/**
 * Storage for a store's key index between two runs. The saved index was written by {@link
 * Store#saveIndex} for the same backend, but may be missing, damaged or out of date; the store
 * checks that and reads its whole history if it cannot use the index.
 */
public interface SavedIndex {

  /** No storage: the whole history is read whenever a store is opened. */
  SavedIndex NONE =
      new SavedIndex() {
        @Override
        public ReadableByteChannel open() {
          return null;
        }

        @Override
        public void used(long savedRevision, long revision) {
          throw new IllegalStateException("no index was saved");
        }

        @Override
        public void refused(String reason) {
          throw new IllegalStateException("no index was saved");
        }
      };

  /** Opens the last saved index at its start; null if there is none. */
  ReadableByteChannel open() throws IOException;

  /**
   * Called when the store has loaded the saved index.
   *
   * @param savedRevision the revision at which it was saved
   * @param revision the store's revision; only the history after the saved revision was read
   */
  void used(long savedRevision, long revision);

  /** Called when the saved index cannot be used and the whole history will be read. */
  void refused(String reason);

  /**
   * Called instead of {@link #refused} if the saved index is intact but does not match the store's
   * revision.
   */
  default void outOfDate(String reason) {
    refused(reason);
  }
}

package dev.balsa.server.storage.store;

import dev.balsa.mvcc.PreparedStore;
import dev.balsa.mvcc.SavedIndex;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.MemorySettings;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.memory.MemoryPlan;
import java.io.IOException;

/** Loads the key index and the leases of a store, and stops before they exhaust the heap. */
final class StoreLoader {

  private final HeapShare share;
  private final StoreConfig config;
  private final long pinnedBytes;

  StoreLoader(BalsaConfig settings) {
    MemoryPlan plan = MemorySettings.plan(settings);
    share = HeapShare.of(settings);
    config = plan.caches().withRebuildProgress(IndexFile::logRebuild);
    pinnedBytes = plan.pinnedIndexBytes();
  }

  /** Opens the member's own store. If that fails, the caller closes the backend. */
  Store open(Backend backend, SavedIndex saved) throws StartException {
    try {
      return Store.open(
          PreparedStore.open(backend, config, saved, share.loadCheck(0))
              .limitPinnedBytes(pinnedBytes));
    } catch (HeapShare.TooSmallException e) {
      throw new StartException(e.getMessage(), e);
    }
  }

  /** Loads a snapshot beside the current store. If that fails, the caller closes the backend. */
  PreparedStore prepare(Backend backend, SavedIndex saved, View current) throws IOException {
    try {
      long currentBytes = HeapShare.bytesOf(current.heapUsage());
      return PreparedStore.open(backend, config, saved, share.loadCheck(currentBytes))
          .limitPinnedBytes(pinnedBytes);
    } catch (HeapShare.TooSmallException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}

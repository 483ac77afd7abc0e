package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.FileCheck;
import java.util.Optional;

/** Finds damage in a store that is in use. Thread-safe; no method blocks. */
public record StoreIntegrity(Store store) {
  /** The first damage that a read has met since the store was opened or replaced. */
  public Optional<MvccException> damage() {
    return store.view().backend().damage();
  }

  /** Begins a pass over the store's files; {@link FileCheck#NONE} for a store in memory. */
  public FileCheck checkFiles() {
    return store.view().backend().checkFiles();
  }
}

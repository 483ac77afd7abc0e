package dev.balsa.comparison.stores;

import java.util.concurrent.CompletionStage;

/** A member of a key-value store inside this process, and its client. Thread-safe. */
interface Store {

  int VALUE_BYTES = 100;

  boolean isLeader();

  /** The revision up to which the history is compacted; 0 if the store keeps no history. */
  default long compactRevision() {
    return 0;
  }

  /** Writes a value through consensus. */
  CompletionStage<?> put(String key);

  /** Like {@link #put}, and may share a log entry with other puts. RheaKV's puts always may. */
  default CompletionStage<?> putShared(String key) {
    return put(key);
  }

  /** Reads a key linearizably. */
  CompletionStage<?> get(String key);
}

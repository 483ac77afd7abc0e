package dev.balsa.comparison.stores;

import java.util.concurrent.CompletionStage;

/** A member of a key-value store inside this process, and its client. Thread-safe. */
interface Store {

  int VALUE_BYTES = 100;

  boolean isLeader();

  /** Writes a value through consensus. */
  CompletionStage<?> put(String key);

  /** Reads a key linearizably. */
  CompletionStage<?> get(String key);
}

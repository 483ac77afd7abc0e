package dev.balsa.mvcc;

/** Reads the versions that the index refers to. */
@FunctionalInterface
interface ValueSource {

  /**
   * The version of {@code key} at an entry of its history.
   *
   * @throws MissingVersionException if it is not stored: it was compacted since the index was read,
   *     or the storage is damaged
   */
  KeyValue value(byte[] key, long main, int sub);

  /** The version at a position of a key's history. */
  default KeyValue value(IndexEntry entry, int position) {
    return value(entry.key(), entry.history().main(position), entry.history().sub(position));
  }
}

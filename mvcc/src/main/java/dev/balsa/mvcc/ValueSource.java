package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.List;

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

  /** The versions that keys have at a revision; fewer if they are larger than about this size. */
  default List<KeyValue> at(long revision, List<IndexEntry> entries, long maxBytes) {
    List<KeyValue> kvs = new ArrayList<>();
    for (long bytes = 0; bytes <= maxBytes && kvs.size() < entries.size(); ) {
      IndexEntry entry = entries.get(kvs.size());
      KeyValue kv = value(entry, entry.history().visible(revision));
      kvs.add(kv);
      bytes += kv.wire().length;
    }
    return kvs;
  }
}

package dev.balsa.client;

import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * What a {@link RangeFollower} keeps of a key. Its tree, its hash table and its indexes all refer
 * to this one object. Immutable.
 *
 * @param <T> the type of the value
 */
class CacheEntry<T> {

  /** An entry, the array of its ID, its slots in the tree and the table, and one more object. */
  private static final int OVERHEAD_BYTES = 100;

  /** The key without the prefix of its map. */
  final byte[] id;

  /** That of {@link IdHash#of(byte[])}. */
  final int hash;

  final T value;
  final long revision;

  /** An estimate of the heap that the entry takes with its value. */
  final int bytes;

  private final int checksum;

  CacheEntry(byte[] id, KeyValue stored, T value, int valueBytes) {
    this.id = id;
    this.value = value;
    hash = IdHash.of(id);
    revision = stored.modRevision();
    bytes = OVERHEAD_BYTES + id.length + valueBytes;
    checksum = checksumOf(stored);
  }

  /** Returns an entry with the whole key and its value, in which the key exists only once. */
  static CacheEntry<KeyValue> of(byte[] key, KeyValue stored) {
    KeyValue kept =
        new KeyValue(
            Bytes.wrap(key),
            stored.value(),
            stored.createRevision(),
            stored.modRevision(),
            stored.version(),
            stored.lease());
    return new CacheEntry<>(key, stored, kept, OVERHEAD_BYTES + stored.value().size());
  }

  private static int checksumOf(KeyValue stored) {
    CRC32C sum = new CRC32C();
    sum.update(stored.value().toByteString().asReadOnlyByteBuffer());
    return (int) sum.getValue();
  }

  /** Tells the versions of a key apart. After a restore, a revision may hold another value. */
  final boolean isVersionOf(KeyValue stored) {
    return revision == stored.modRevision() && checksum == checksumOf(stored);
  }

  /** Returns the place of an ID in the order in which servers sort keys. */
  static <V extends CacheEntry<?>> SortedTree.Position<V> at(byte[] id) {
    return entry -> Arrays.compareUnsigned(id, entry.id);
  }
}

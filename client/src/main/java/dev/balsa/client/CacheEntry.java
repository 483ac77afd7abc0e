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

  /** That of {@link #hashOf}. */
  final int hash;

  final T value;
  final long revision;

  /** An estimate of the heap that the entry takes with its value. */
  final int bytes;

  private final int checksum;

  CacheEntry(byte[] id, KeyValue stored, T value, int valueBytes) {
    this.id = id;
    this.value = value;
    hash = hashOf(id);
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

  /** For ASCII, it is the hash code of the text, which a string that is looked up has cached. */
  static int hashOf(byte[] id) {
    int ascii = 0;
    int other = 0; // with 31, numbers in binary would often collide
    int signs = 0;
    for (byte each : id) {
      ascii = 31 * ascii + each;
      other = 16_777_619 * other + each;
      signs |= each;
    }
    return signs < 0 ? other : ascii;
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

  /** Whether this text is the ID, and consists of ASCII. */
  final boolean hasAsciiId(String text) {
    if (text.length() != id.length) {
      return false;
    }
    int difference = 0;
    for (int i = 0; i < id.length; i++) {
      difference |= text.charAt(i) ^ id[i];
    }
    return difference == 0;
  }

  /** Returns the place of an ID in the order in which servers sort keys. */
  static <V extends CacheEntry<?>> SortedTree.Position<V> at(byte[] id) {
    return entry -> Arrays.compareUnsigned(id, entry.id);
  }
}

package dev.balsa.tools.balsautl;

import dev.balsa.api.KeyValue;
import dev.balsa.mvcc.bolt.BoltCursor;
import dev.balsa.mvcc.bolt.BoltFile;
import java.io.IOException;
import java.util.UUID;
import org.agrona.collections.LongHashSet;

/**
 * Counts the keys of a snapshot that are not deleted. If their digests might not fit into memory,
 * it reads the records several times, each time for a share of the keys.
 */
final class LiveKeyCounter {

  /** The length of a revision with the mark of a deletion. */
  private static final int TOMBSTONE_BYTES = 18;

  /** What a digest takes at most, while the set grows. */
  private static final int BYTES_PER_KEY = 40;

  private LiveKeyCounter() {}

  /**
   * @param records the number of records in the bucket of keys
   */
  static long count(BoltFile bolt, long records, long memoryBytes) throws IOException {
    long shares = Math.floorDiv(records * BYTES_PER_KEY + memoryBytes - 1, memoryBytes);
    long count = 0;
    for (long share = 0; share < shares; share++) {
      LongHashSet keys = new LongHashSet();
      for (BoltCursor cursor = bolt.cursor("key", null); cursor.next(); ) {
        byte[] name = KeyValue.parseFrom(cursor.value()).getKey().toByteArray();
        long digest = UUID.nameUUIDFromBytes(name).getLeastSignificantBits();
        if (cursor.key().length == TOMBSTONE_BYTES) {
          keys.remove(digest);
        } else if (Math.floorMod(digest, shares) == share) {
          keys.add(digest);
        }
      }
      count += keys.size();
    }
    return count;
  }
}

package dev.balsa.client;

import com.google.protobuf.UnknownFieldSet;
import dev.balsa.api.RangeRequest;

/**
 * The position in a read of a whole range, which tells the request for the next page.
 *
 * <p>Servers limit a page only by its number of keys. So the first page is short, and each further
 * one gets as many keys as {@link #PAGE_BYTES} hold if they are like those of the last.
 *
 * @param rest reads all keys that remain
 * @param oneRevision whether all pages have the revision of the first; otherwise each is current
 * @param left how many keys the caller still wants
 */
record Pager(RangeRequest rest, boolean oneRevision, long left, int maxKeys, long keys) {

  static final int PAGE_BYTES = 4 << 20;

  /** An embedded member answers a get of this many keys at once. */
  private static final int FIRST_KEYS = 16;

  /** The first keys say little about the others. */
  private static final int MAX_GROWTH = 16;

  /** What the objects for a key take on the heap besides its bytes. */
  private static final int KEY_BYTES = 200;

  /** Begins a read, whose limit applies to all pages together. */
  static Pager of(RangeRequest get, boolean oneRevision, int maxKeys) {
    long limit = get.getLimit();
    long keys = get.getKeysOnly() ? FIRST_KEYS * MAX_GROWTH : FIRST_KEYS;
    return new Pager(get, oneRevision, limit > 0 ? limit : Long.MAX_VALUE, maxKeys, keys);
  }

  static Pager of(RangeRequest get, boolean oneRevision) {
    return of(get, oneRevision, Integer.MAX_VALUE);
  }

  static long bytesOf(KeyValue stored) {
    return KEY_BYTES + (long) stored.key().size() + stored.value().size();
  }

  RangeRequest request() {
    return rest.toBuilder().setLimit(Math.min(Math.min(keys, maxKeys), left)).build();
  }

  /** Returns the revision at which the page of {@link #request} was read. */
  long revisionOf(GetResult page) {
    return rest.getRevision() > 0 ? rest.getRevision() : page.revision();
  }

  /** Returns the position after the page of {@link #request}; null if that was the last. */
  Pager after(GetResult page) {
    int read = page.kvs().size();
    if (!page.more() || read >= left) {
      return null;
    }
    long fitting = (long) PAGE_BYTES * read / page.kvs().stream().mapToLong(Pager::bytesOf).sum();
    long next = Math.max(1, Math.min(fitting, (long) MAX_GROWTH * read));
    RangeRequest get =
        rest.toBuilder()
            .setKey(page.kvs().get(read - 1).key().plus("\0").toByteString())
            .setRevision(oneRevision ? revisionOf(page) : 0)
            // Linearizable, because another member may not have the revision yet.
            .setSerializable(false)
            .setUnknownFields(UnknownFieldSet.getDefaultInstance())
            .build();
    return new Pager(get, oneRevision, left - read, maxKeys, next);
  }
}

package dev.balsa.client;

import dev.balsa.api.RangeRequest;

/**
 * The position in a read of a whole range, which tells the request for the next page.
 *
 * <p>Servers limit a page only by its number of keys. So the first page is short, and each further
 * one gets as many keys as {@link #PAGE_BYTES} hold if they are like those of the last.
 *
 * <p>etcd counts all keys in the range of a request, whatever its limit, which would make a long
 * read quadratic. So the request for a large page ends soon after the keys that it is expected to
 * return. A page may therefore be short or empty without being the last.
 *
 * @param rest reads all keys that remain
 * @param oneRevision whether all pages have the revision of the first; otherwise each is current
 * @param left how many keys the caller still wants
 * @param maxKeys the caller's limit for each page
 * @param keys how many keys probably fill the next page
 * @param span how far the next request reaches; null for the end of the range
 */
record Pager(
    RangeRequest rest, boolean oneRevision, long left, int maxKeys, long keys, KeySpan span) {

  static final int PAGE_BYTES = 4 << 20;

  /** An embedded member answers a get of this many keys at once. */
  private static final int FIRST_KEYS = 16;

  /** The first keys say little about the others. */
  private static final int MAX_GROWTH = 16;

  /** Counting the keys of this many pages costs less than reading one. */
  private static final int MAX_COUNTED_PAGES = 8;

  /** What the objects for a key take on the heap besides its bytes. */
  private static final int KEY_BYTES = 200;

  /** Begins a read, whose limit applies to all pages together. */
  static Pager of(RangeRequest get, boolean oneRevision, int maxKeys) {
    long limit = get.getLimit();
    long keys = get.getKeysOnly() ? FIRST_KEYS * MAX_GROWTH : FIRST_KEYS;
    return new Pager(get, oneRevision, limit > 0 ? limit : Long.MAX_VALUE, maxKeys, keys, null);
  }

  static Pager of(RangeRequest get, boolean oneRevision) {
    return of(get, oneRevision, Integer.MAX_VALUE);
  }

  static long bytesOf(KeyValue stored) {
    return KEY_BYTES + (long) stored.key().size() + stored.value().size();
  }

  /** Returns the key from which the rest is read. */
  Bytes position() {
    return Bytes.from(rest.getKey());
  }

  RangeRequest request() {
    Bytes end = earlyEnd();
    return rest.toBuilder()
        .setRangeEnd(end == null ? rest.getRangeEnd() : end.toByteString())
        .setLimit(Math.min(Math.min(keys, maxKeys), left))
        .build();
  }

  /** Returns the end of the span; null unless that is inside the range. */
  private Bytes earlyEnd() {
    Bytes end = span == null ? null : span.endFrom(position());
    KeyRange range = KeyRange.between(position(), Bytes.from(rest.getRangeEnd()));
    return end != null && range.contains(end) ? end : null;
  }

  /** Returns the revision at which the page of {@link #request} was read. */
  long revisionOf(GetResult page) {
    return rest.getRevision() > 0 ? rest.getRevision() : page.revision();
  }

  /** Returns the position after the page of {@link #request}; null if that was the last. */
  Pager after(GetResult page) {
    int read = page.kvs().size();
    Bytes end = earlyEnd();
    if (read >= left || (!page.more() && end == null)) {
      return null;
    } else if (!page.more()) {
      return from(end, page, keys, span.wider());
    }
    long bytes = page.kvs().stream().mapToLong(Pager::bytesOf).sum();
    long next = Math.clamp((long) PAGE_BYTES * read / bytes, 1, (long) MAX_GROWTH * read);
    // A wrong estimate costs a round trip, which only a large page makes negligible.
    boolean endsEarly =
        bytes >= PAGE_BYTES / 4
            && read > 1
            && (end != null || page.count() > MAX_COUNTED_PAGES * next);
    Bytes last = page.kvs().getLast().key();
    KeySpan ahead = endsEarly ? KeySpan.ofPage(page.kvs().getFirst().key(), last) : null;
    return from(last.plus("\0"), page, next, ahead);
  }

  private Pager from(Bytes key, GetResult page, long next, KeySpan ahead) {
    RangeRequest get =
        rest.toBuilder()
            .setKey(key.toByteString())
            .setRevision(oneRevision ? revisionOf(page) : 0)
            .build();
    return new Pager(get, oneRevision, left - page.kvs().size(), maxKeys, next, ahead);
  }
}

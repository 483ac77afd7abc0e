package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.RecordedReply;

/**
 * A step of the search.
 *
 * @param entry the operation to place, null for an expiry
 * @param open number of the open operation, -1 for a settled one or an expiry
 * @param lease the lease that expires, or the ID that the server chose for an unanswered grant;
 *     else 0
 */
record SearchStep(Kind kind, SearchEntry entry, int open, long lease) {

  enum Kind {
    SETTLED,
    OPEN,
    EXPIRY
  }

  /** The server's choices that this step assumes, if any. */
  RecordedReply hint() {
    if (kind == Kind.SETTLED) {
      return entry.reply;
    }
    return lease == 0 ? null : new RecordedReply.Grant(0, lease, 0);
  }

  static SearchStep settled(SearchEntry entry) {
    return new SearchStep(Kind.SETTLED, entry, -1, 0);
  }

  static SearchStep open(SearchEntry entry, int number) {
    return new SearchStep(Kind.OPEN, entry, number, 0);
  }

  static SearchStep openGrant(SearchEntry entry, int number, long lease) {
    return new SearchStep(Kind.OPEN, entry, number, lease);
  }

  static SearchStep expiry(long lease) {
    return new SearchStep(Kind.EXPIRY, null, -1, lease);
  }
}

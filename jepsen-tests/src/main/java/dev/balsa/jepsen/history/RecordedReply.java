package dev.balsa.jepsen.history;

import java.util.List;

/** A server's answer; {@code revision} is that of the response header. */
public sealed interface RecordedReply {

  /** Revision of the store when the request was executed. */
  long revision();

  /**
   * Whether the answer shows that the request created a revision. The answer to a revocation does
   * not show it.
   */
  default boolean madeRevision() {
    return switch (this) {
      case Put _ -> true;
      case Delete delete -> delete.deleted() > 0;
      case Txn txn -> txn.replies().stream().anyMatch(RecordedReply::madeRevision);
      case Range _, Compact _, Grant _, Revoke _, KeepAlive _, TimeToLive _ -> false;
    };
  }

  /**
   * Answer to a range.
   *
   * @param count number of keys in the interval, regardless of the limit
   */
  record Range(long revision, List<KeyVersion> kvs, boolean more, long count)
      implements RecordedReply {}

  /**
   * Answer to a put.
   *
   * @param prev the previous version, null if there was none or it was not requested
   */
  record Put(long revision, KeyVersion prev) implements RecordedReply {}

  /** Answer to a delete; {@code prevs} is empty if they were not requested. */
  record Delete(long revision, long deleted, List<KeyVersion> prevs) implements RecordedReply {}

  /** Answer to a transaction: a reply for each request of the branch that was executed. */
  record Txn(long revision, boolean succeeded, List<RecordedReply> replies)
      implements RecordedReply {}

  record Compact(long revision) implements RecordedReply {}

  /** Answer to a grant, with the ID and the TTL that the server chose. */
  record Grant(long revision, long id, long ttlSeconds) implements RecordedReply {}

  record Revoke(long revision) implements RecordedReply {}

  /** Answer to a keep-alive; a TTL of 0 means that the lease does not exist. */
  record KeepAlive(long revision, long ttlSeconds) implements RecordedReply {}

  /** Answer to time-to-live; -1 means that the lease does not exist. */
  record TimeToLive(long revision, long ttlSeconds, long grantedTtlSeconds, List<String> keys)
      implements RecordedReply {}
}

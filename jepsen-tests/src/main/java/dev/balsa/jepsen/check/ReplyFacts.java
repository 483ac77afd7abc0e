package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.ByteText;
import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import java.util.ArrayList;
import java.util.List;

/** Normalizes replies and extracts what they say about keys. */
final class ReplyFacts {

  private ReplyFacts() {}

  /** The reply to a range, given all versions in its interval. */
  static RecordedReply.Range cut(Request.Range range, long revision, List<KeyVersion> all) {
    if (range.countOnly()) {
      return new RecordedReply.Range(revision, List.of(), false, all.size());
    }
    boolean more = range.limit() > 0 && all.size() > range.limit();
    List<KeyVersion> kvs = more ? all.subList(0, (int) range.limit()) : all;
    return new RecordedReply.Range(
        revision, range.keysOnly() ? withoutValues(kvs) : List.copyOf(kvs), more, all.size());
  }

  /** Servers differ in whether a version without a value includes the lease, so it is ignored. */
  private static List<KeyVersion> withoutLeases(List<KeyVersion> kvs) {
    List<KeyVersion> bare = new ArrayList<>(kvs.size());
    for (KeyVersion kv : kvs) {
      bare.add(
          new KeyVersion(
              kv.key(), kv.value(), kv.createRevision(), kv.modRevision(), kv.version(), 0));
    }
    return bare;
  }

  private static List<KeyVersion> withoutValues(List<KeyVersion> kvs) {
    List<KeyVersion> bare = new ArrayList<>(kvs.size());
    for (KeyVersion kv : kvs) {
      bare.add(
          new KeyVersion(kv.key(), "", kv.createRevision(), kv.modRevision(), kv.version(), 0));
    }
    return bare;
  }

  /**
   * Removes from a reply what servers may choose: the lease in a keys-only answer, the revision of
   * a nested transaction.
   */
  static RecordedReply canonical(Request request, RecordedReply reply) {
    if (request instanceof Request.Range range && reply instanceof RecordedReply.Range response) {
      return range.keysOnly()
          ? new RecordedReply.Range(
              response.revision(), withoutLeases(response.kvs()), response.more(), response.count())
          : response;
    }
    if (request instanceof Request.Txn txn && reply instanceof RecordedReply.Txn response) {
      List<Request> branch = response.succeeded() ? txn.success() : txn.failure();
      List<RecordedReply> replies = new ArrayList<>();
      for (int i = 0; i < response.replies().size(); i++) {
        RecordedReply inner = response.replies().get(i);
        RecordedReply plain = i < branch.size() ? canonical(branch.get(i), inner) : inner;
        replies.add(
            plain instanceof RecordedReply.Txn nested
                ? new RecordedReply.Txn(0, nested.succeeded(), nested.replies())
                : plain);
      }
      return new RecordedReply.Txn(response.revision(), response.succeeded(), replies);
    }
    return reply;
  }

  static boolean mayDelete(Request request, String key) {
    return request
        .parts()
        .anyMatch(
            part ->
                part instanceof Request.Delete delete
                    && ByteText.covers(delete.key(), delete.end(), key));
  }

  static boolean mayWrite(Request request) {
    return switch (request) {
      case Request.Txn txn ->
          txn.success().stream().anyMatch(ReplyFacts::mayWrite)
              || txn.failure().stream().anyMatch(ReplyFacts::mayWrite);
      case Request.Put _, Request.Delete _, Request.Revoke _ -> true;
      case Request.Range _,
          Request.Compact _,
          Request.Grant _,
          Request.KeepAlive _,
          Request.TimeToLive _ ->
          false;
    };
  }
}

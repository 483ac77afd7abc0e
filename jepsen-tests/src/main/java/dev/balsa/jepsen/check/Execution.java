package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.OperationOutcome;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Refusals;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.TxnCondition;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes requests on the {@link Model} by etcd's rules: the sequential specification that every
 * history must fit.
 *
 * <p>A request that changes keys creates exactly one revision, which all its changes carry. The
 * compares and the validation of a transaction see the state before it; its ranges see its own
 * earlier writes.
 */
final class Execution {

  private final Model model;

  /** The keys that the last execution wrote or deleted. */
  final List<String> changed = new ArrayList<>();

  private long before;

  Execution(Model model) {
    this.model = model;
  }

  /**
   * Executes a request.
   *
   * @param hint the recorded reply, for values that the server chooses: a lease's ID and TTL; null
   *     if there was none
   */
  OperationOutcome execute(Request request, RecordedReply hint) {
    changed.clear();
    before = model.revision();
    String refusal = refusal(request);
    if (refusal != null) {
      return new OperationOutcome.Refused(refusal);
    }
    RecordedReply reply = run(request, hint);
    if (!changed.isEmpty()) {
      model.revision(before + 1);
    }
    return new OperationOutcome.Answered(reply);
  }

  /** Expires a lease, which the leader does without a request. */
  void expire(long lease) {
    changed.clear();
    before = model.revision();
    revoke(lease);
    if (!changed.isEmpty()) {
      model.revision(before + 1);
    }
  }

  private String refusal(Request request) {
    return switch (request) {
      case Request.Range range when range.revision() > 0 ->
          pastOrFuture(range.revision() < model.compactRevision(), range.revision());
      case Request.Put put ->
          put.lease() != 0 && !model.hasLease(put.lease()) ? Refusals.LEASE_NOT_FOUND : null;
      case Request.Compact(long revision) ->
          pastOrFuture(revision <= model.compactRevision(), revision);
      case Request.Grant(long id, _) ->
          id != 0 && model.hasLease(id) ? Refusals.LEASE_EXISTS : null;
      case Request.Revoke(long id) -> model.hasLease(id) ? null : Refusals.LEASE_NOT_FOUND;
      case Request.Txn txn -> {
        String refusal = refusal(txn, true);
        yield refusal == null ? refusal(txn, false) : refusal;
      }
      case Request.Range _, Request.Delete _, Request.KeepAlive _, Request.TimeToLive _ -> null;
    };
  }

  /** Like etcd, validates all puts of a transaction before its first read. */
  private String refusal(Request.Txn txn, boolean ofPuts) {
    for (Request inner : holds(txn) ? txn.success() : txn.failure()) {
      String refusal = null;
      if (inner instanceof Request.Txn nested) {
        refusal = refusal(nested, ofPuts);
      } else if (inner instanceof Request.Put == ofPuts) {
        refusal = refusal(inner);
      }
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  private String pastOrFuture(boolean compacted, long revision) {
    if (compacted) {
      return Refusals.COMPACTED;
    }
    return revision > before ? Refusals.FUTURE_REVISION : null;
  }

  private RecordedReply run(Request request, RecordedReply hint) {
    return switch (request) {
      case Request.Range range -> range(range);
      case Request.Put put -> put(put);
      case Request.Delete delete -> delete(delete);
      case Request.Txn txn -> {
        boolean succeeded = holds(txn);
        List<RecordedReply> replies = new ArrayList<>();
        for (Request inner : succeeded ? txn.success() : txn.failure()) {
          replies.add(run(inner, null));
        }
        yield new RecordedReply.Txn(visibleRevision(), succeeded, replies);
      }
      case Request.Compact(long revision) -> {
        model.compact(revision);
        yield new RecordedReply.Compact(before);
      }
      case Request.Grant grant -> grant(grant, hint);
      case Request.Revoke(long id) -> {
        revoke(id);
        yield new RecordedReply.Revoke(visibleRevision());
      }
      case Request.KeepAlive _, Request.TimeToLive _ ->
          throw new IllegalArgumentException(
              "not part of the sequential specification: " + request);
    };
  }

  private RecordedReply grant(Request.Grant grant, RecordedReply hint) {
    RecordedReply.Grant decided = hint instanceof RecordedReply.Grant recorded ? recorded : null;
    long id = grant.id() != 0 || decided == null ? grant.id() : decided.id();
    long ttl = decided == null ? grant.ttlSeconds() : decided.ttlSeconds();
    if (id != 0 && !model.hasLease(id)) {
      model.grant(id);
    }
    return new RecordedReply.Grant(before, id, Math.max(ttl, grant.ttlSeconds()));
  }

  private void revoke(long lease) {
    for (String key : model.keysOf(lease)) {
      remove(key);
    }
    model.forget(lease);
  }

  private long visibleRevision() {
    return changed.isEmpty() ? before : before + 1;
  }

  private RecordedReply range(Request.Range range) {
    long at = range.revision() > 0 ? range.revision() : visibleRevision();
    return ReplyFacts.cut(range, visibleRevision(), model.range(range.key(), range.end(), at));
  }

  private RecordedReply put(Request.Put put) {
    long now = before + 1;
    KeyVersion old = model.at(put.key(), now);
    long create = old == null ? now : old.createRevision();
    long version = old == null ? 1 : old.version() + 1;
    model.write(new KeyVersion(put.key(), put.value(), create, now, version, put.lease()));
    changed.add(put.key());
    return new RecordedReply.Put(now, put.prevKv() ? old : null);
  }

  private RecordedReply delete(Request.Delete delete) {
    List<KeyVersion> gone = model.range(delete.key(), delete.end(), before + 1);
    for (KeyVersion kv : gone) {
      remove(kv.key());
    }
    return new RecordedReply.Delete(
        visibleRevision(), gone.size(), delete.prevKv() ? List.copyOf(gone) : List.of());
  }

  private void remove(String key) {
    model.write(new KeyVersion(key, "", 0, before + 1, 0, 0));
    changed.add(key);
  }

  private boolean holds(Request.Txn txn) {
    for (TxnCondition compare : txn.compares()) {
      List<KeyVersion> found = model.range(compare.key(), compare.end(), before);
      if (found.isEmpty() ? !compare.holds(null) : !found.stream().allMatch(compare::holds)) {
        return false;
      }
    }
    return true;
  }
}

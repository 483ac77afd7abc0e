package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.DeleteRangeResponse;
import dev.balsa.api.LeaseRevokeResponse;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.api.RequestOp;
import dev.balsa.api.ResponseOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The revision of a client's last write under each prefix that has a {@link MapCache}. It sees the
 * response to every write before the caller does. A put looks up only the prefixes of its key.
 * Thread-safe.
 */
final class OwnWrites {

  /**
   * A revision that a cache has to reach; 0 for none.
   *
   * @param changedPrefix false if that is unknown, so that no event may tell the cache of it
   */
  record LastWrite(long epoch, long revision, boolean changedPrefix) {}

  private static final class Prefix {
    private int caches;

    /** Whether any of its keys has had a lease, so that revoking one may change it. */
    private boolean leased;

    private LastWrite last = new LastWrite(-1, 0, true);

    /** The last revocation, which counts once a key is known to have had a lease. */
    private LastWrite revocation = last;

    private void noteLease() {
      leased = true;
      if (revocation.epoch() >= last.epoch()) {
        note(revocation.epoch(), revocation.revision(), revocation.changedPrefix());
      }
    }

    private void note(long epoch, long revision, boolean changedPrefix) {
      if (epoch != last.epoch()
          || revision > last.revision()
          || (revision == last.revision() && changedPrefix)) {
        last = new LastWrite(epoch, revision, changedPrefix);
      }
    }
  }

  private final Bytes namespace;

  // Guarded by this. The prefixes are as they are stored, with the namespace.
  private final Map<Bytes, Prefix> prefixes = new LinkedHashMap<>();

  /** The lengths that prefixes have had. */
  private final BitSet lengths = new BitSet();

  /** Spares a client without caches the monitor. */
  private volatile boolean hasCaches;

  OwnWrites(Bytes namespace) {
    this.namespace = namespace;
  }

  synchronized void add(Bytes prefix) {
    Bytes stored = namespace.plus(prefix);
    lengths.set(stored.size());
    prefixes.computeIfAbsent(stored, _ -> new Prefix()).caches++;
    hasCaches = true;
  }

  synchronized void remove(Bytes prefix) {
    prefixes.computeIfPresent(namespace.plus(prefix), (_, it) -> --it.caches == 0 ? null : it);
    hasCaches = !prefixes.isEmpty();
  }

  /** Counts only the writes since this many restores were noticed. */
  synchronized LastWrite last(Bytes prefix, long epoch) {
    Prefix found = prefixes.get(namespace.plus(prefix));
    return found != null && found.last.epoch() == epoch
        ? found.last
        : new LastWrite(epoch, 0, true);
  }

  /** Notes that a cache has seen a key with a lease. */
  synchronized void hasLeasedKeys(Bytes prefix) {
    Prefix found = prefixes.get(namespace.plus(prefix));
    if (found != null) {
      found.noteLease();
    }
  }

  /** Notes the revision of a record that an update has found as it wanted it. */
  void found(Bytes key, long epoch, long revision) {
    if (hasCaches) {
      changed(namespace.plus(key).toByteString(), false, epoch, revision);
    }
  }

  /** Notes the response to a write of any kind. */
  void answered(Object request, Object response, long epoch) {
    if (!hasCaches) {
      return;
    }
    switch (response) {
      case PutResponse put when request instanceof PutRequest sent ->
          changed(sent.getKey(), sent.getLease() != 0, epoch, put.getHeader().getRevision());
      case DeleteRangeResponse delete when request instanceof DeleteRangeRequest sent ->
          deleted(sent, delete, epoch, delete.getHeader().getRevision());
      case TxnResponse txn when request instanceof TxnRequest sent ->
          committed(sent, txn, epoch, txn.getHeader().getRevision());
      case LeaseRevokeResponse revoke -> revoked(epoch, revoke.getHeader().getRevision());
      default -> {}
    }
  }

  private void committed(TxnRequest sent, TxnResponse result, long epoch, long revision) {
    List<RequestOp> steps = result.getSucceeded() ? sent.getSuccessList() : sent.getFailureList();
    for (int i = 0; i < result.getResponsesCount(); i++) {
      RequestOp step = steps.get(i);
      ResponseOp outcome = result.getResponses(i);
      switch (step.getRequestCase()) {
        case REQUEST_PUT ->
            changed(
                step.getRequestPut().getKey(),
                step.getRequestPut().getLease() != 0,
                epoch,
                revision);
        case REQUEST_DELETE_RANGE ->
            deleted(
                step.getRequestDeleteRange(), outcome.getResponseDeleteRange(), epoch, revision);
        case REQUEST_TXN ->
            committed(step.getRequestTxn(), outcome.getResponseTxn(), epoch, revision);
        case REQUEST_RANGE, REQUEST_NOT_SET -> {}
      }
    }
  }

  private void deleted(
      DeleteRangeRequest sent, DeleteRangeResponse result, long epoch, long revision) {
    if (result.getDeleted() > 0 && sent.getRangeEnd().isEmpty()) {
      changed(sent.getKey(), false, epoch, revision);
    } else if (result.getDeleted() > 0) {
      KeyRange range = KeyRange.between(Bytes.from(sent.getKey()), Bytes.from(sent.getRangeEnd()));
      mayHaveChanged(range, epoch, revision);
    }
  }

  private synchronized void changed(ByteString key, boolean leased, long epoch, long revision) {
    for (int n = lengths.nextSetBit(0); n >= 0 && n <= key.size(); n = lengths.nextSetBit(n + 1)) {
      Prefix prefix = prefixes.get(Bytes.from(key.substring(0, n)));
      if (prefix != null) {
        prefix.leased |= leased;
        prefix.note(epoch, revision, true);
      }
    }
  }

  /** The response does not name the keys of the lease. */
  private synchronized void revoked(long epoch, long revision) {
    for (Prefix each : prefixes.values()) {
      if (epoch != each.revocation.epoch() || revision > each.revocation.revision()) {
        each.revocation = new LastWrite(epoch, revision, false);
      }
      if (each.leased) {
        each.noteLease();
      }
    }
  }

  /** Notes that some key of a range has changed. */
  private synchronized void mayHaveChanged(KeyRange range, long epoch, long revision) {
    prefixes.forEach(
        (start, prefix) -> {
          KeyRange cached = KeyRange.prefix(start);
          if (cached.contains(range.key()) || range.contains(cached.key())) {
            boolean inside =
                cached.contains(range.key())
                    && (range.end().equals(cached.end()) || range.end().startsWith(start));
            prefix.note(epoch, revision, inside && !range.equals(KeyRange.all()));
          }
        });
  }
}
